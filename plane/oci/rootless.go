package oci

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	securejoin "github.com/cyphar/filepath-securejoin"
	specs "github.com/opencontainers/runtime-spec/specs-go"
)

// IsRootless reports whether this process has only one user ID to run containers with: it is not root,
// or root of a user namespace with no other user.
func IsRootless() bool {
	text, _ := os.ReadFile("/proc/self/uid_map") // a kernel may have no user namespaces
	mapping := strings.Fields(string(text))
	return os.Geteuid() != 0 || len(mapping) == 3 && mapping[2] == "1"
}

// makeRootless takes cgroups and further groups out of a configuration. A user other than root gets a
// user namespace in which our only IDs appear as theirs.
func makeRootless(spec *specs.Spec) {
	linux, user := spec.Linux, &spec.Process.User
	linux.CgroupsPath, linux.Resources, user.AdditionalGids = "", nil, nil
	spec.Mounts = slices.DeleteFunc(spec.Mounts, func(m specs.Mount) bool { return m.Type == "cgroup" })
	if user.UID != 0 || user.GID != 0 {
		linux.Namespaces = append(linux.Namespaces, specs.LinuxNamespace{Type: specs.UserNamespace})
		linux.UIDMappings = []specs.LinuxIDMapping{{ContainerID: user.UID, Size: 1}}
		linux.GIDMappings = []specs.LinuxIDMapping{{ContainerID: user.GID, Size: 1}}
	}
}

// mountHostPiecewise lays the layers over each directory of this machine in turn. In a user namespace,
// a directory with mounts in it cannot be a layer, and / always has some.
func (c *Container) mountHostPiecewise(layers, mountPoints []string) error {
	own := c.runtime.runPath(c.ID, "own")
	if err := makeOwnLayer(own, mountPoints); err != nil {
		return err
	}
	layers = append(layers, own)
	if err := c.overlay(c.Root, layers...); err != nil {
		return err
	}
	for _, name := range hostDirectories {
		if !isDirectory("/"+name) || !isDirectory(filepath.Join(c.Root, name)) {
			continue
		}
		var lower []string
		for _, layer := range layers {
			if dir := filepath.Join(layer, name); isDirectory(dir) {
				lower = append(lower, dir)
			}
		}
		if err := c.overlay(filepath.Join(c.Root, name), append(lower, "/"+name)...); err != nil {
			return fmt.Errorf("%w; if /%s has mounts in it, use an OCI image or run plane with sudo", err, name)
		}
	}
	return nil
}

// makeOwnLayer makes a layer with our own copy of what has to change before a container starts:
// /etc/passwd and the parents of mount points. Overlayfs does not copy up the files of the real root for us.
func makeOwnLayer(dir string, mountPoints []string) error {
	passwd, err := os.ReadFile("/etc/passwd")
	errs := []error{err, os.MkdirAll(filepath.Join(dir, "etc"), 0o755), os.WriteFile(filepath.Join(dir, "etc", "passwd"), passwd, 0o644)}
	for _, name := range hostDirectories {
		if target, err := os.Readlink("/" + name); err == nil {
			errs = append(errs, os.Symlink(target, filepath.Join(dir, name)))
		} else if isDirectory("/" + name) {
			errs = append(errs, os.MkdirAll(filepath.Join(dir, name), 0o755))
		}
	}
	for _, path := range mountPoints {
		parent, err := securejoin.SecureJoin("/", filepath.Dir(path))
		if err == nil && slices.Contains(hostDirectories, strings.Split(parent, "/")[1]) {
			errs = append(errs, os.MkdirAll(filepath.Join(dir, parent), 0o755))
		}
	}
	return errors.Join(errs...)
}

func isDirectory(path string) bool {
	info, err := os.Lstat(path)
	return err == nil && info.IsDir()
}
