package validate

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/armature-go/armature/cmd/armature/application"
	"github.com/armature-go/armature/schema"
)

// stdin is the name of standard input on the command line, and in problems.
const (
	stdin     = "-"
	stdinName = "stdin"
)

// extensions are those of the files to read in a directory. A file on the command line may have
// any name.
var extensions = []string{".yaml", ".yml", ".json"}

// input is one file.
type input struct {
	name string // in reports
	path string // empty if head and rest are all that there is
	head []byte // of what can be read only once: what has been looked through for definitions
	rest io.Reader
}

// maxHead is how much of standard input, or of a pipe, is searched for definitions before the
// objects in it are checked.
const maxHead = 32 << 20

// bufferInput returns an input that cannot be opened again, with its first part in memory.
func bufferInput(name string, in io.Reader) (input, error) {
	head, err := io.ReadAll(io.LimitReader(in, maxHead))
	return input{name: name, head: head, rest: in}, err
}

// open opens the file; of what can be read only once, its head.
func (i input) open() (io.ReadCloser, error) {
	if i.path == "" {
		return io.NopCloser(bytes.NewReader(i.head)), nil
	}
	return os.Open(i.path)
}

// inputs returns the files of the command line, and those in and below its directories.
func (r *run) inputs(ctx context.Context) []input {
	var all []input
	for _, name := range r.Files {
		if name == stdin {
			all = r.add(all, stdinName, r.In)
			continue
		}
		root := name
		if info, err := os.Stat(name); err == nil && info.IsDir() {
			root += string(filepath.Separator) // otherwise a link to a directory is not entered
		}
		err := filepath.WalkDir(root, func(file string, entry fs.DirEntry, err error) error {
			switch {
			case ctx.Err() != nil:
				return fs.SkipAll
			case err != nil:
				r.reportUnreadable(file, err)
			case entry.IsDir() && file != root && strings.HasPrefix(entry.Name(), "."):
				return fs.SkipDir // such as .github, with files of others
			case entry.IsDir() && application.IsPackage(file):
				all = r.addFile(all, filepath.Join(file, "app.yaml"))
				return fs.SkipDir // with values, charts and examples
			case entry.IsDir(), file != root && !slices.Contains(extensions, filepath.Ext(file)):
			default:
				all = r.addFile(all, file)
			}
			return nil
		})
		if err != nil {
			r.reportUnreadable(name, err)
		}
	}
	return all
}

// addFile adds a file, with the first part of one that cannot be read twice.
func (r *run) addFile(all []input, name string) []input {
	f, err := os.Open(name)
	if err != nil {
		r.reportUnreadable(name, err)
		return all
	}
	info, err := f.Stat()
	if err == nil && !info.Mode().IsRegular() {
		return r.add(all, name, f) // and is open until the program ends
	}
	_ = f.Close() // after reading alone
	return append(all, input{name: name, path: name})
}

// add adds an input that can be read only once.
func (r *run) add(all []input, name string, in io.Reader) []input {
	i, err := bufferInput(name, in)
	if err != nil {
		r.reportUnreadable(name, err)
	}
	return append(all, i)
}

// checkFile checks the objects of a file.
func (r *run) checkFile(ctx context.Context, i input) {
	f, err := i.open()
	if err != nil {
		r.reportUnreadable(i.name, err)
		return
	}
	defer f.Close() //nolint:errcheck // it was only read
	if i.rest == nil {
		r.checkObjects(ctx, i.name, f)
		return
	}
	r.checkObjects(ctx, i.name, io.MultiReader(f, i.rest))
}

// reportUnreadable reports why a file or directory cannot be read; its name stands before
// the message anyway.
func (r *run) reportUnreadable(name string, err error) {
	if wrapped, ok := errors.AsType[*fs.PathError](err); ok {
		err = wrapped.Err
	}
	r.report(schema.Problem{Code: schema.FileUnreadable, File: name, Message: err.Error()})
}
