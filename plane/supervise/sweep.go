package supervise

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/armature-go/armature/plane/internal/disk"
	"github.com/armature-go/armature/plane/oci"
)

// portFile holds the port of last time. It is written by who has the lock, so
// that a directory with a port and a free lock is that of a plane which ended.
const portFile = "port"

// Remove deletes the directory of a plane that has ended. Should it be
// interrupted, [Sweep] can tell what is left.
func Remove(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if slices.Contains([]string{portFile, "lock"}, e.Name()) {
			continue
		}
		if err := disk.RemoveAll(filepath.Join(dir, e.Name())); err != nil {
			return err
		}
	}
	return os.RemoveAll(dir)
}

// Sweep removes the directories that match the pattern and belong to planes
// that were killed before they could do it. It is best effort: the next one
// tries again.
func Sweep(pattern string) {
	dirs, err := filepath.Glob(pattern)
	if err != nil {
		return
	}
	for _, dir := range dirs {
		l := layoutOf(dir)
		if mine(dir) != nil || !disk.Has(l.path(portFile)) || !disk.Has(l.path("lock")) {
			continue // not a plane's, or that of one which is just starting
		}
		lock, err := l.lock()
		if err != nil {
			continue // it lives
		}
		l.removeSockets()
		if oci.RemoveCgroups(l.containersDir()) == nil {
			_ = Remove(dir)
		}
		_ = lock.Close()
	}
}
