package network

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"

	"golang.org/x/sys/unix"
)

// Publish writes the files that [Enter] needs to a directory.
func (n *Network) Publish(dir string) error {
	resolver := fmt.Appendf(nil, "nameserver %s\nsearch default.svc.%s svc.%[2]s %[2]s\noptions ndots:5\n", Gateway, Domain)
	return errors.Join(os.WriteFile(filepath.Join(dir, "resolv.conf"), resolver, 0o644), os.WriteFile(filepath.Join(dir, "netns"), fmt.Append(nil, n.Fd()), 0o600))
}

// Enter locks the calling goroutine to its thread and moves that into the network which the process
// has published in the directory. A program that the thread executes has the addresses and names of the plane.
func Enter(pid int, dir string) error {
	path, err := findNamespace(pid, dir)
	if err != nil {
		return err
	}
	ns, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = ns.Close() }()
	runtime.LockOSThread()
	if err := errors.Join(unix.Setns(int(ns.Fd()), unix.CLONE_NEWNET), unix.Unshare(unix.CLONE_NEWNS)); err != nil {
		return err
	}
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_SLAVE, ""); err != nil { // the machine must not see the next mount
		return err
	}
	return unix.Mount(filepath.Join(dir, "resolv.conf"), "/etc/resolv.conf", "", unix.MS_BIND, "")
}

// WrapCommand is [Enter] without root: it returns a command line that runs the command in the network.
// It uses util-linux, because a process with threads, as every Go program is, cannot join a user namespace.
func WrapCommand(pid int, dir string, command []string) ([]string, error) {
	path, err := findNamespace(pid, dir)
	if err != nil {
		return nil, err
	}
	nsenter, err := exec.LookPath("nsenter")
	if err != nil {
		return nil, fmt.Errorf("%w; install the package util-linux", err)
	}
	return append([]string{
		nsenter, "--preserve-credentials", fmt.Sprintf("--user=/proc/%d/ns/user", pid), "--net=" + path,
		"unshare", "--mount", "--propagation=slave",
		"sh", "-c", `mount --no-mtab --bind "$0" /etc/resolv.conf && exec "$@"`, filepath.Join(dir, "resolv.conf"),
		"unshare", fmt.Sprint("--map-user=", os.Geteuid()), fmt.Sprint("--map-group=", os.Getegid()), "--",
	}, command...), nil
}

func findNamespace(pid int, dir string) (string, error) {
	fd, err := os.ReadFile(filepath.Join(dir, "netns"))
	return fmt.Sprintf("/proc/%d/fd/%s", pid, fd), err
}
