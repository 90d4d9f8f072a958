// Package emit answers: what does the output of a build look like?
//
// As a stream it is one YAML document for each object; as a directory it is a file for
// each application. Keys are sorted, and the order of the objects is that of the build,
// so the same documents give the same bytes.
package emit

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/armature-go/armature/compose"
)

// Stream writes the objects of all results, with a line --- between them.
func Stream(w io.Writer, results []compose.Result) error {
	var all []*compose.Object
	for _, r := range results {
		all = append(all, r.Objects()...)
	}
	return Objects(w, all)
}

// Document writes one tree in the form that it has in a stream.
func Document(w io.Writer, tree map[string]any) error {
	var b bytes.Buffer
	if err := encode(&b, tree); err != nil {
		return err
	}
	_, err := w.Write(b.Bytes())
	return err
}

// Objects writes objects as they come, with a line --- between them.
func Objects(w io.Writer, objects []*compose.Object) error {
	const writeSize = 64 << 10
	var b bytes.Buffer
	for i, o := range objects {
		if i > 0 {
			b.WriteString("---\n")
		}
		if err := encode(&b, o.Tree); err != nil {
			return fmt.Errorf("writing %s %s: %w", o.GVK().Kind, o.Name(), err)
		}
		if b.Len() < writeSize && i < len(objects)-1 {
			continue
		}
		if _, err := b.WriteTo(w); err != nil {
			return err
		}
	}
	return nil
}

// Files returns the files of a directory by name: application.yaml, or namespace_application.yaml
// if several applications share the name. No name contains _, so no two applications share a file.
// An application without objects has no file.
func Files(results []compose.Result) (map[string][]byte, error) {
	names := map[string]int{}
	for _, r := range results {
		names[r.Application.Name]++
	}
	files := map[string][]byte{}
	for _, r := range results {
		objects := r.Objects()
		if len(objects) == 0 {
			continue
		}
		name := r.Application.Name + ".yaml"
		if names[r.Application.Name] > 1 && r.Application.Namespace != "" {
			name = r.Application.Namespace + "_" + name
		}
		var b bytes.Buffer
		if err := Objects(&b, objects); err != nil {
			return nil, err
		}
		files[name] = b.Bytes()
	}
	return files, nil
}

// Directory writes the files into a directory, which it creates if necessary. It leaves other
// files alone, and replaces a file as a whole or not at all.
func Directory(dir string, results []compose.Result) error {
	files, err := Files(results)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for name, text := range files {
		if err := replaceFile(filepath.Join(dir, name), text); err != nil {
			return err
		}
	}
	return nil
}

func replaceFile(name string, text []byte) error {
	f, err := os.CreateTemp(filepath.Dir(name), "."+filepath.Base(name)+".*")
	if err != nil {
		return err
	}
	_, err = f.Write(text)
	if err == nil {
		err = f.Chmod(0o644)
	}
	if closed := f.Close(); err == nil {
		err = closed
	}
	if err == nil {
		err = os.Rename(f.Name(), name)
	}
	if err != nil {
		_ = os.Remove(f.Name()) // it is of no use to anybody
	}
	return err
}
