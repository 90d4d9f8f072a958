package scaffold

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// snapshot is the content of some files and directories, which need not exist.
type snapshot struct {
	roots   []string
	entries map[string]savedEntry // by path
}

type savedEntry struct {
	mode fs.FileMode
	data []byte // of a regular file
}

// takeSnapshot saves paths of a directory. It also notes which of their parents do not exist.
func takeSnapshot(dir string, paths []string) (*snapshot, error) {
	s := &snapshot{entries: map[string]savedEntry{}}
	for _, path := range paths {
		root := filepath.Join(dir, path)
		for parent := filepath.Dir(root); parent != root && isAbsent(parent); parent = filepath.Dir(root) {
			root = parent
		}
		s.roots = append(s.roots, root)
	}
	return s, s.walk(func(path string, mode fs.FileMode) (err error) {
		saved := savedEntry{mode: mode}
		if mode.IsRegular() {
			saved.data, err = os.ReadFile(path)
		}
		s.entries[path] = saved
		return err
	})
}

// restore removes what is new, and rewrites the files that have changed.
func (s *snapshot) restore() error {
	errs := []error{s.walk(func(path string, _ fs.FileMode) error {
		if _, existed := s.entries[path]; existed {
			return nil
		}
		return os.RemoveAll(path)
	})}
	for path, saved := range s.entries {
		if !saved.mode.IsRegular() {
			continue
		}
		if now, err := os.ReadFile(path); err != nil || !bytes.Equal(now, saved.data) {
			errs = append(errs, writeFile(path, saved.data, saved.mode))
		}
	}
	return errors.Join(errs...)
}

// walk visits everything that exists in the roots.
func (s *snapshot) walk(visit func(path string, mode fs.FileMode) error) error {
	var errs []error
	for _, root := range s.roots {
		errs = append(errs, filepath.Walk(root, func(path string, info fs.FileInfo, err error) error {
			switch {
			case errors.Is(err, fs.ErrNotExist):
				return nil
			case err != nil:
				return err
			}
			return visit(path, info.Mode())
		}))
	}
	return errors.Join(errs...)
}

func isAbsent(path string) bool {
	_, err := os.Lstat(path)
	return errors.Is(err, fs.ErrNotExist)
}
