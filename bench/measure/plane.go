package measure

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// Plane is a throw-away plane: an API server with its controllers and nodes.
type Plane struct {
	Kubeconfig string
	Audit      string // path of the log

	cmd   *exec.Cmd
	alive io.Closer // it lives as long as this is open
}

// StartPlane runs the program with a command that waits for the end of its input, so
// that the plane goes, and cleans up, however this process ends.
func StartPlane(program string, stderr io.Writer) (*Plane, error) {
	cmd := exec.Command(program, "run", "--audit", "--", "sh", "-c", `echo "$KUBECONFIG"; cat`)
	cmd.Env = append(os.Environ(), fmt.Sprintf("PLANE_PARENT=%d", os.Getpid()))
	var said strings.Builder
	cmd.Stderr = &said
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("starting the plane: %w; make plane builds it", err)
	}
	line := make(chan string, 1)
	go func() {
		first, _ := bufio.NewReader(out).ReadString('\n') // an empty line says that there was none
		line <- strings.TrimSpace(first)
	}()
	p := &Plane{cmd: cmd, alive: in}
	select {
	case p.Kubeconfig = <-line:
	case <-time.After(2 * Patience):
	}
	if p.Kubeconfig == "" {
		err := errors.Join(errors.New("no API server came up"), cmd.Process.Kill(), cmd.Wait())
		fmt.Fprint(stderr, said.String())
		return nil, err
	}
	p.Audit = filepath.Join(filepath.Dir(p.Kubeconfig), "audit.log")
	return p, nil
}

// Stop ends the plane, which removes everything of it.
func (p *Plane) Stop() error { return errors.Join(p.alive.Close(), p.cmd.Wait()) }

// CPUTime is what all processes of a plane have used, user and system. The plane must be stopped.
func (p *Plane) CPUTime() time.Duration {
	return p.cmd.ProcessState.UserTime() + p.cmd.ProcessState.SystemTime()
}
