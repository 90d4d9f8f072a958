package application

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/armature-go/armature/compose"
)

// Digests collects the SHA-256 digests of a build's inputs. The zero value is ready, and safe for
// concurrent use. Nil collects nothing.
type Digests struct {
	mu    sync.Mutex
	lines map[string]string // by the name of the input
}

// Text lists the inputs by name, in the format of sha256sum. Those that are no files are comments.
func (d *Digests) Text() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(d.lines)) {
		b.WriteString(d.lines[name])
	}
	return b.String()
}

var nameEscapes = strings.NewReplacer(`\`, `\\`, "\n", `\n`, "\r", `\r`)

func (d *Digests) add(name, sum string) {
	escaped := nameEscapes.Replace(name)
	if escaped != name {
		sum = `\` + sum
	}
	if name == stdinName || strings.Contains(name, "://") {
		sum = "# " + sum
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.lines == nil {
		d.lines = map[string]string{}
	}
	d.lines[name] = sum + "  " + escaped + "\n"
}

// hashWhileReading calls read, and adds the digest of what it has read.
func (d *Digests) hashWhileReading(name string, in io.Reader, read func(io.Reader, string)) {
	if d == nil {
		read(in, name)
		return
	}
	hash := sha256.New()
	read(io.TeeReader(in, hash), name)
	d.add(filepath.Clean(name), fmt.Sprintf("%x", hash.Sum(nil)))
}

// addFiles adds a file, or all files below a directory. Like Helm, it follows links.
func (d *Digests) addFiles(name string) error {
	info, err := os.Stat(name)
	if err != nil {
		return err
	}
	if info.Mode().IsRegular() {
		data, err := os.ReadFile(name)
		d.add(name, fmt.Sprintf("%x", sha256.Sum256(data)))
		return err
	}
	var entries []fs.DirEntry
	if info.IsDir() && info.Name() != ".git" {
		entries, err = os.ReadDir(name)
	}
	for i := 0; err == nil && i < len(entries); i++ {
		err = d.addFiles(filepath.Join(name, entries[i].Name()))
	}
	return err
}

type loadFunc = func(context.Context, compose.Request) (compose.Content, error)

// wrapLoader adds the downloads and the local charts that a loader reads.
func (d *Digests) wrapLoader(load loadFunc) loadFunc {
	if d == nil {
		return load
	}
	return func(ctx context.Context, r compose.Request) (compose.Content, error) {
		content, err := load(ctx, r)
		switch {
		case err != nil:
			return content, err
		case r.Path != "":
			return content, d.addFiles(r.Path)
		}
		name, query, _ := strings.Cut(r.URL, "?")
		if query != "" { // it may hold a token
			name += fmt.Sprintf("?%.4x", sha256.Sum256([]byte(query)))
		}
		if r.Chart != nil {
			name = strings.TrimSpace(name + " " + r.Chart.Name + " " + r.Chart.Version)
		}
		d.add(name, strings.TrimPrefix(content.Digest, "sha256:"))
		return content, nil
	}
}
