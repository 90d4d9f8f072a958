// Package oci runs containers with the OCI runtime of the machine.
//
// The process that calls [Open] is the first one in namespaces of its own, see [ProcessAttributes]. It
// inherits the containers as its children, and when it ends, however that happens, the kernel ends
// them and drops their mounts. Only cgroups outlive it; [RemoveCgroups] removes those.
package oci

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	specs "github.com/opencontainers/runtime-spec/specs-go"
	"golang.org/x/sys/unix"

	"github.com/armature-go/armature/plane/internal/disk"
)

// ProcessAttributes returns the namespaces of the process that runs containers.
func ProcessAttributes() *syscall.SysProcAttr {
	attr := &syscall.SysProcAttr{Cloneflags: unix.CLONE_NEWPID | unix.CLONE_NEWNS}
	switch {
	case IsRootless():
		attr.Cloneflags |= unix.CLONE_NEWUSER
		attr.UidMappings = []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}}
		attr.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}}
	case !isCgroupV2():
		attr.Cloneflags |= unix.CLONE_NEWCGROUP
	}
	return attr
}

// Check returns why this process cannot run containers, and what to do about it; nil if it can.
func Check() error {
	program, err := findRuntime()
	if err != nil {
		return err
	}
	cmd := exec.Command(program, "--version")
	cmd.SysProcAttr = ProcessAttributes()
	cmd.SysProcAttr.Unshareflags = unix.CLONE_NEWNET | unix.CLONE_NEWNS // some machines grant a user namespace, but no rights in it
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("--containers needs the right to make namespaces (%w); allow user namespaces, or run plane with sudo or in a privileged container", err)
	}
	return nil
}

func findRuntime() (string, error) {
	names := []string{"crun", "runc"}
	if IsRootless() {
		names = names[:1] // runc refuses a user namespace that has no root
	}
	for _, name := range names {
		if path, err := exec.LookPath(name); err == nil {
			return path, nil
		}
	}
	return "", fmt.Errorf("--containers needs %s in PATH; install the package crun", strings.Join(names, " or "))
}

// Runtime starts containers. It is safe for concurrent use.
type Runtime struct {
	program string
	dir     string

	commands sync.RWMutex // held for reading while a command of the runtime runs
	awaited  sync.Map     // IDs of the processes that somebody waits for
	reaping  atomic.Bool  // reapOrphans is scheduled
}

// Open prepares the namespaces of this process. The runtime keeps its files in dir.
func Open(dir string) (*Runtime, error) {
	if os.Getpid() != 1 {
		return nil, errors.New("containers need a process with namespaces of its own; start it with plane up --containers")
	}
	program, err := findRuntime()
	if err != nil {
		return nil, err
	}
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_SLAVE, ""); err != nil {
		return nil, fmt.Errorf("detaching mounts from those of the machine: %w", err)
	}
	r := &Runtime{program: program, dir: dir}
	if err := errors.Join(mount("proc", "/proc", ""), mount("tmpfs", r.runPath(), "mode=700"), mountCgroups(), RemoveLayers(dir)); err != nil {
		return nil, err
	}
	return r, r.makeHostLayers()
}

// Name returns the name of the OCI runtime.
func (r *Runtime) Name() string { return filepath.Base(r.program) }

// runPath is in memory, and only this process sees it.
func (r *Runtime) runPath(names ...string) string {
	return filepath.Join(r.dir, "run", filepath.Join(names...))
}

// layerPath is on disk, so that what a container writes does not count as its memory.
func (r *Runtime) layerPath(names ...string) string {
	return filepath.Join(r.dir, "layers", filepath.Join(names...))
}

// RemoveLayers removes what the containers of the runtime in dir have written. None of them may run.
func RemoveLayers(dir string) error { return disk.RemoveAll((&Runtime{dir: dir}).layerPath()) }

// Container is one run of a container.
type Container struct {
	ID      string
	Root    string      // its root file system, as this process sees it
	Process *os.Process // nil until it is started

	runtime *Runtime
	mounts  []string
	process specs.Process
}

// Start starts the container, with its standard output and error going to the file.
func (c *Container) Start(spec *specs.Spec, output *os.File) (err error) {
	bundle := c.runtime.runPath(c.ID)
	spec.Version, spec.Root.Path, spec.Linux.CgroupsPath = "1.0.2", c.Root, c.cgroup()
	if spec.Root.Readonly { // the runtime protects only the topmost mount
		for _, target := range c.mounts {
			if path, inside := strings.CutPrefix(target, c.Root+"/"); inside {
				spec.Linux.ReadonlyPaths = slices.Concat(spec.Linux.ReadonlyPaths, []string{"/" + path})
			}
		}
	}
	if IsRootless() {
		makeRootless(spec)
	}
	c.process = *spec.Process
	if err := writeJSON(filepath.Join(bundle, "config.json"), spec); err != nil {
		return err
	}
	c.Process, err = c.runtime.detach(bundle, [3]*os.File{nil, output, output}, "run", "--no-new-keyring", "--bundle", bundle, c.ID)
	return err
}

// detach runs a command of the runtime that leaves a process behind, and returns that process.
func (r *Runtime) detach(scratch string, stdio [3]*os.File, verb string, args ...string) (*os.Process, error) {
	log, pidFile := filepath.Join(scratch, "log"), filepath.Join(scratch, "pid")
	cmd := r.command(append([]string{"--log", log, "--log-format", "json", verb, "--detach", "--pid-file", pidFile}, args...)...)
	if stdio[0] != nil {
		cmd.Stdin = stdio[0]
	}
	if stdio[1] != nil {
		cmd.Stdout, cmd.Stderr = stdio[1], stdio[2]
	}
	r.commands.RLock()
	defer r.commands.RUnlock()
	if !r.reaping.Swap(true) {
		time.AfterFunc(time.Second, r.reapOrphans)
	}
	if err := cmd.Run(); err != nil {
		return nil, fmt.Errorf("%s: %w", r.Name(), loggedError(log, err))
	}
	text, err := os.ReadFile(pidFile)
	if err != nil {
		return nil, err
	}
	pid, err := strconv.Atoi(strings.TrimSpace(string(text)))
	if err != nil {
		return nil, err
	}
	r.awaited.Store(pid, true)
	return os.FindProcess(pid)
}

// reapOrphans waits for the children that commands have left to us: their helpers, and processes that
// could not start. A container cannot end while one of them is a zombie in it.
func (r *Runtime) reapOrphans() {
	r.commands.Lock()
	defer r.commands.Unlock()
	r.reaping.Store(false)
	entries, _ := os.ReadDir("/proc") // we have mounted it
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if _, awaited := r.awaited.Load(pid); err == nil && !awaited {
			go func() { _, _ = unix.Wait4(pid, nil, unix.WALL, nil) }() // it fails at once for what is not our child
		}
	}
}

func (r *Runtime) command(args ...string) *exec.Cmd {
	if IsRootless() {
		args = append([]string{"--cgroup-manager=disabled"}, args...)
	}
	return exec.Command(r.program, append([]string{"--root", r.runPath("state")}, args...)...)
}

// loggedError returns the last message in the log of the runtime, or the fallback if it has none.
func loggedError(log string, fallback error) error {
	text, _ := os.ReadFile(log) // it may have written none
	for line := range strings.Lines(string(text)) {
		var entry struct {
			Message string `json:"msg"`
		}
		if json.Unmarshal([]byte(line), &entry) == nil && entry.Message != "" {
			fallback = errors.New(entry.Message)
		}
	}
	return fallback
}

// Wait returns the exit code of the container once all of its processes have ended.
func (c *Container) Wait() int { return c.runtime.waitForExit(c.Process) }

func (r *Runtime) waitForExit(p *os.Process) int {
	defer r.awaited.Delete(p.Pid)
	state, err := p.Wait()
	// The process becomes our child only when the runtime's helper that started it has ended.
	for errors.Is(err, syscall.ECHILD) && p.Signal(syscall.Signal(0)) == nil {
		<-time.After(5 * time.Millisecond)
		state, err = p.Wait()
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "the exit code of process %d is lost: %v\n", p.Pid, err)
		return 255
	}
	if status, ok := state.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		return 128 + int(status.Signal())
	}
	return state.ExitCode()
}

// Remove removes the cgroup and the files of a container that does not run.
func (c *Container) Remove() error {
	var err error
	if c.Process != nil {
		c.runtime.commands.RLock()
		err = c.runtime.command("delete", "--force", c.ID).Run()
		c.runtime.commands.RUnlock()
	}
	for _, target := range c.mounts {
		if err := Unmount(target); err != nil {
			return err
		}
	}
	return errors.Join(err, os.RemoveAll(c.runtime.runPath(c.ID)), os.RemoveAll(c.runtime.layerPath(c.ID)))
}

func writeJSON(path string, value any) error {
	data, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return os.WriteFile(path, data, 0o600)
}
