// Package disk has the operations on files that package os lacks.
package disk

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// Has reports whether the path leads to a file or a directory.
func Has(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// RemoveAll is like [os.RemoveAll], but also removes directories that their owner may not write to.
// Images have those, and so does overlayfs.
func RemoveAll(path string) error {
	if err := os.RemoveAll(path); !errors.Is(err, fs.ErrPermission) {
		return err
	}
	err := filepath.WalkDir(path, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return err
		}
		return os.Chmod(path, 0o700)
	})
	return errors.Join(err, os.RemoveAll(path))
}
