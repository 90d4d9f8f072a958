package oci

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/armature-go/armature/plane/internal/disk"
)

const cgroupRoot = "/sys/fs/cgroup"

func isCgroupV2() bool {
	var stat unix.Statfs_t
	return unix.Statfs(cgroupRoot, &stat) == nil && stat.Type == unix.CGROUP2_SUPER_MAGIC
}

// HasController reports whether containers can be limited with a cgroup controller, such as cpu or memory.
func HasController(name string) bool {
	enabled, _ := os.ReadFile(filepath.Join(cgroupRoot, "cgroup.controllers")) // v1 has a directory for each instead
	return !IsRootless() && (slices.Contains(strings.Fields(string(enabled)), name) || disk.Has(filepath.Join(cgroupRoot, name, "tasks")))
}

// CgroupName returns the name of the cgroup that has all containers of the runtime in dir.
func CgroupName(dir string) string {
	sum := sha256.Sum256([]byte(dir))
	return fmt.Sprintf("plane-%x", sum[:8])
}

func (c *Container) cgroup() string { return "/" + CgroupName(c.runtime.dir) + "/" + c.ID }

// mountCgroups mounts the hierarchies of cgroup v1 again, now rooted at the cgroup of this process:
// containers stay within the limits of whoever started the plane. With v2 they cannot, since a cgroup
// with processes can have no children with limits.
func mountCgroups() error {
	if IsRootless() { // we use none, and crun refuses some hierarchies even then
		return mount("tmpfs", cgroupRoot, "mode=755")
	}
	if isCgroupV2() {
		return nil
	}
	own, err := os.ReadFile("/proc/self/cgroup")
	if err = errors.Join(err, Unmount(cgroupRoot), mount("tmpfs", cgroupRoot, "mode=755")); err != nil {
		return err
	}
	var errs []error
	for line := range strings.Lines(string(own)) {
		controllers := strings.Split(line, ":")[1]
		switch name, named := strings.CutPrefix(controllers, "name="); {
		case name == "": // the unused v2 hierarchy of a hybrid machine, which crun refuses
		case named:
			errs = append(errs, mount("cgroup", filepath.Join(cgroupRoot, name), "none,"+controllers))
		default:
			errs = append(errs, mount("cgroup", filepath.Join(cgroupRoot, name), controllers))
			for one := range strings.SplitSeq(name, ",") {
				if one != name {
					errs = append(errs, os.Symlink(name, filepath.Join(cgroupRoot, one)))
				}
			}
		}
	}
	return errors.Join(errs...)
}

var oomKills = regexp.MustCompile(`(?m)^oom_kill [1-9]`)

// OOMKilled reports whether the kernel has killed a process of the container for lack of memory.
func (c *Container) OOMKilled() bool {
	file := filepath.Join(cgroupRoot, "memory", c.cgroup(), "memory.oom_control")
	if isCgroupV2() {
		file = filepath.Join(cgroupRoot, c.cgroup(), "memory.events")
	}
	counters, err := os.ReadFile(file)
	return err == nil && oomKills.Match(counters)
}

// RemoveCgroups removes the cgroups of the runtime in dir, whose process has ended or was killed. It
// returns once the containers are dead, so a new runtime can use their volumes.
func RemoveCgroups(dir string) error {
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	name := CgroupName(dir)
	return filepath.WalkDir(cgroupRoot, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.Name() != name {
			return nil //nolint:nilerr // cgroups of others come and go
		}
		if err := removeCgroup(path); err != nil {
			return err
		}
		return filepath.SkipDir
	})
}

func removeCgroup(path string) error {
	children, err := os.ReadDir(path)
	for _, child := range children {
		if child.IsDir() && err == nil {
			err = removeCgroup(filepath.Join(path, child.Name()))
		}
	}
	if err != nil {
		return err
	}
	for range 3000 {
		if err = os.Remove(path); !errors.Is(err, unix.EBUSY) {
			break
		}
		time.Sleep(10 * time.Millisecond)
	}
	return err
}
