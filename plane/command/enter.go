package command

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/armature-go/armature/plane/guard"
	"github.com/armature-go/armature/plane/network"
	"github.com/armature-go/armature/plane/oci"
	"github.com/armature-go/armature/plane/supervise"
)

// enter replaces this process by a command in the network of a plane.
func enter(e *env, fs *flag.FlagSet, args []string) error {
	dir := dirFlag(fs)
	if err := parse(fs, args); err != nil {
		return err
	}
	program, err := findProgram(fs, "plane enter -- curl web.default")
	if err != nil {
		return err
	}
	remote, err := lookup(*dir)
	if err != nil {
		return err
	}
	s, err := remote.Status(e.ctx)
	if err != nil {
		return err
	}
	agent := slices.IndexFunc(s.Components, func(c supervise.Component) bool { return c.Name == supervise.Agent })
	if s.Containers == "" || agent < 0 {
		return fmt.Errorf("the plane in %s has no network; start it with --containers", s.Dir)
	}
	runtime.LockOSThread()
	argv, pid := fs.Args(), s.Components[agent].PID
	if !oci.IsRootless() {
		err = network.Enter(pid, s.Containers)
	} else if argv, err = network.WrapCommand(pid, s.Containers, argv); err == nil {
		program = argv[0]
	}
	if err != nil {
		return fmt.Errorf("entering the network of the plane: %w", err)
	}
	if os.Getenv(guard.ParentEnv) != "" { // the signal that plane run has asked for is set on another thread
		if err := unix.Prctl(unix.PR_SET_PDEATHSIG, uintptr(unix.SIGKILL), 0, 0, 0); err != nil {
			return err
		}
	}
	cmd := exec.Cmd{Env: append(guard.Clean(os.Environ()), "KUBECONFIG="+s.Kubeconfig, "PLANE_DIR="+s.Dir)}
	return fmt.Errorf("starting %s: %w", program, syscall.Exec(program, argv, cmd.Environ()))
}

// findProgram returns the path of the command that follows the flags.
func findProgram(fs *flag.FlagSet, example string) (string, error) {
	if fs.NArg() == 0 {
		return "", &usageError{"there is nothing to run", "put a command after --, for example: " + example}
	}
	program, err := exec.LookPath(fs.Arg(0))
	if err != nil {
		return "", &usageError{fmt.Sprintf("there is no program %q", fs.Arg(0)), "check its name and PATH, or give its path"}
	}
	return program, nil
}
