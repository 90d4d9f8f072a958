package emit

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// IndexFile lists the files that builds have written into a directory, one on each line.
const IndexFile = ".armature-files"

// Update brings a directory to the files of a build.
type Update struct {
	Stale []string // files of earlier builds that this one does not have, sorted

	dir      string
	files    map[string][]byte
	isListed map[string]bool // by the index; it also has the new files
}

// PlanUpdate compares a directory, which need not exist, with files by their paths. It writes
// nothing, and refuses paths that leave the directory or lead through a symbolic link.
func PlanUpdate(dir string, files map[string][]byte) (*Update, error) {
	u := &Update{dir: dir, files: files, isListed: map[string]bool{}}
	index, err := os.ReadFile(u.join(IndexFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for name := range files {
		u.isListed[name] = false
	}
	for name := range strings.FieldsSeq(string(index)) {
		u.isListed[name] = true
	}
	for _, name := range slices.Sorted(maps.Keys(u.isListed)) {
		if err := u.checkPath(name); err != nil {
			return nil, err
		}
		_, err := os.Lstat(u.join(name))
		switch _, isWanted := files[name]; {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return nil, err
		case !isWanted:
			u.Stale = append(u.Stale, name)
		}
	}
	return u, nil
}

// FindForeign returns a YAML file in the directory that no build has written, or "". It skips hidden
// and unreadable entries.
func (u *Update) FindForeign() (found string) {
	_ = fs.WalkDir(os.DirFS(u.dir), ".", func(name string, entry fs.DirEntry, _ error) error {
		switch ext, isHidden := path.Ext(name), strings.HasPrefix(path.Base(name), "."); {
		case isHidden && name != "." && entry.IsDir():
			return fs.SkipDir
		case isHidden || ext != ".yaml" && ext != ".yml" || entry.IsDir() || u.isListed[name] || u.hasContent(name, u.files[name]):
			return nil
		}
		found = u.join(name)
		return fs.SkipAll
	})
	return found
}

// FindReplaced returns one of the given files that the update would replace or remove, or "". It
// ignores those that do not exist.
func (u *Update) FindReplaced(files []string) string {
	dir, err := os.Stat(u.dir)
	for _, file := range files {
		resolved, resolveErr := filepath.EvalSymlinks(file)
		parent, _ := os.Stat(filepath.Dir(resolved))
		if _, isOurs := u.isListed[filepath.Base(resolved)]; isOurs && err == nil && resolveErr == nil && os.SameFile(dir, parent) {
			return file
		}
	}
	return ""
}

func (u *Update) join(name string) string { return filepath.Join(u.dir, filepath.FromSlash(name)) }

func (u *Update) checkPath(name string) error {
	if _, err := filepath.Localize(name); err != nil || path.Ext(name) != ".yaml" {
		return fmt.Errorf("%s: %.80q is no YAML file in the directory; remove that line", u.join(IndexFile), name)
	}
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		if info, err := os.Lstat(u.join(dir)); err == nil && !info.IsDir() {
			return fmt.Errorf("%s is a link or a file where the output has a directory; move it away", u.join(dir))
		}
	}
	return nil
}

func (u *Update) hasContent(name string, text []byte) bool {
	existing, err := os.ReadFile(u.join(name))
	return err == nil && bytes.Equal(existing, text)
}

// Write writes the files that differ. It lists them in the index first, so that the next build can
// clean up after an interruption.
func (u *Update) Write() error {
	if err := u.writeIndex(u.Stale); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(u.files)) {
		if err := u.writeFile(name, u.files[name]); err != nil {
			return err
		}
	}
	return nil
}

// Prune removes the stale files, and the directories that this leaves empty. Call it after Write.
func (u *Update) Prune() error {
	for _, name := range u.Stale {
		if err := os.Remove(u.join(name)); err != nil {
			return err
		}
		for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
			_ = os.Remove(u.join(dir)) // which fails unless it is empty
		}
	}
	return u.writeIndex(nil)
}

func (u *Update) writeIndex(stale []string) error {
	names := slices.AppendSeq(slices.Clone(stale), maps.Keys(u.files))
	slices.Sort(names)
	return u.writeFile(IndexFile, []byte(strings.Join(names, "\n")+"\n"))
}

func (u *Update) writeFile(name string, text []byte) error {
	if u.hasContent(name, text) {
		return nil
	}
	if err := os.MkdirAll(u.join(path.Dir(name)), 0o755); err != nil {
		return err
	}
	return replaceFile(u.join(name), text)
}
