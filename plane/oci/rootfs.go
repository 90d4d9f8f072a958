package oci

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	securejoin "github.com/cyphar/filepath-securejoin"
	"golang.org/x/sys/unix"
)

// Rootfs says what a root file system is made of. A container changes none of it.
type Rootfs struct {
	Dir    string // empty for none
	OnHost bool   // the directory lies over the programs of this machine
	At     string // where it does so; empty means at the root
}

// hostDirectories are what containers see of this machine: no home directories, and no data.
var hostDirectories = []string{"bin", "etc", "lib", "lib32", "lib64", "libx32", "opt", "sbin", "usr"}

// emptyDirectories replace those of this machine, parents first.
var emptyDirectories = []struct {
	path string
	mode fs.FileMode
}{
	{".", 0o755},
	{"home", 0o755},
	{"root", 0o700},
	{"run", 0o755},
	{"tmp", fs.ModeSticky | 0o777},
	{"var", 0o755},
	{"var/lib", 0o755},
	{"var/log", 0o755},
	{"var/tmp", fs.ModeSticky | 0o777},
}

// makeHostLayers makes the layers that lie between a container and the root of this machine: one of
// whiteouts, and over it one of empty directories.
func (r *Runtime) makeHostLayers() error {
	entries, err := os.ReadDir("/")
	errs := []error{err, os.Mkdir(r.runPath("mask"), 0o755), os.Mkdir(r.runPath("empty"), 0o755)}
	for _, e := range entries {
		if !slices.Contains(hostDirectories, e.Name()) {
			errs = append(errs, unix.Mknod(r.runPath("mask", e.Name()), unix.S_IFCHR, 0))
		}
	}
	for _, d := range emptyDirectories {
		errs = append(errs, MakeDir(r.runPath("skeleton", d.path), d.mode))
	}
	return errors.Join(append(errs, os.Symlink("../run", r.runPath("skeleton", "var", "run")))...)
}

// Create makes the root file system of a new container, in which the runtime can create the mount points.
func (r *Runtime) Create(root Rootfs, mountPoints []string) (*Container, error) {
	id := strings.ToLower(rand.Text())
	c := &Container{ID: id, Root: r.runPath(id, "rootfs"), runtime: r}
	if err := c.mountRoot(root, mountPoints); err != nil {
		return nil, errors.Join(err, c.Remove())
	}
	return c, nil
}

func (c *Container) mountRoot(root Rootfs, mountPoints []string) error {
	r := c.runtime
	if !root.OnHost {
		return c.overlay(c.Root, root.Dir)
	}
	lower := []string{r.runPath("skeleton")}
	if root.Dir != "" && root.At == "" { // overlayfs refuses a layer inside of another, unless it is a file system of its own
		wrapped := r.runPath(c.ID, "image")
		if err := c.mountOverlay(wrapped, "lowerdir="+joinOverlayPaths(root.Dir, r.runPath("empty"))); err != nil {
			return err
		}
		lower = slices.Insert(lower, 0, wrapped)
	}
	var err error
	if IsRootless() {
		err = c.mountHostPiecewise(lower, append(mountPoints, root.At))
	} else {
		err = c.overlay(c.Root, append(lower, r.runPath("mask"), "/")...)
	}
	if err != nil || root.At == "" {
		return err
	}
	target, err := securejoin.SecureJoin(c.Root, root.At)
	if err != nil {
		return err
	}
	return c.overlay(target, root.Dir)
}

// overlay mounts a writable layer over the directories, the topmost first.
func (c *Container) overlay(target string, lower ...string) error {
	layer := c.runtime.layerPath(c.ID, fmt.Sprint(len(c.mounts)))
	upper, work := filepath.Join(layer, "upper"), filepath.Join(layer, "work")
	if err := errors.Join(MakeDir(upper, 0o755), MakeDir(work, 0o700)); err != nil {
		return err
	}
	// Without volatile, each unmount would sync the whole disk.
	return c.mountOverlay(target, "volatile,lowerdir="+joinOverlayPaths(lower...)+",upperdir="+joinOverlayPaths(upper)+",workdir="+joinOverlayPaths(work))
}

func (c *Container) mountOverlay(target, options string) error {
	if IsRootless() {
		options += ",userxattr"
	}
	err := mount("overlay", target, options)
	if err == nil {
		c.mounts = slices.Insert(c.mounts, 0, target) // in the order of unmounting
	}
	return err
}

var overlayEscapes = strings.NewReplacer(`\`, `\\`, `,`, `\,`, `:`, `\:`)

func joinOverlayPaths(paths ...string) string {
	escaped := make([]string, len(paths))
	for i, path := range paths {
		escaped[i] = overlayEscapes.Replace(path)
	}
	return strings.Join(escaped, ":")
}

// MakeDir creates a directory and its parents, and gives it exactly the mode.
func MakeDir(path string, mode fs.FileMode) error {
	if err := os.MkdirAll(path, 0o755); err != nil {
		return err
	}
	return os.Chmod(path, mode)
}

// MountMemory mounts a tmpfs of that many bytes, which everybody may write to; 0 means no limit.
func MountMemory(target string, size int64) error {
	return mount("tmpfs", target, fmt.Sprint("mode=1777,size=", size))
}

func mount(fileSystem, target, options string) error {
	if err := os.MkdirAll(target, 0o755); err != nil {
		return err
	}
	if err := unix.Mount(fileSystem, target, fileSystem, 0, options); err != nil {
		return fmt.Errorf("mounting %s at %s: %w", fileSystem, target, err)
	}
	return nil
}

// Unmount removes a mount, even one that is in use.
func Unmount(target string) error {
	if err := unix.Unmount(target, unix.MNT_DETACH); err != nil {
		return fmt.Errorf("unmounting %s: %w", target, err)
	}
	return nil
}
