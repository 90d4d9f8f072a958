package supervise

import (
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/armature-go/armature/plane/internal/disk"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// TestArguments is a golden test of every component's command line.
func TestArguments(t *testing.T) {
	l := layoutOf("/data")
	for name, o := range map[string]Options{
		"plain":  {Nodes: 3},
		"all":    {Nodes: 5, Audit: true, LoadBalancer: true, HPA: true, Pace: Calm},
		"simple": {Scheduler: NoScheduler},
	} {
		var b strings.Builder
		for _, c := range append(first(o, l, 6443), others(o, l)...) {
			fmt.Fprintf(&b, "%s\n", c.name)
			for _, a := range c.args {
				fmt.Fprintf(&b, "  %s\n", strings.ReplaceAll(a, ",", ",\n    "))
			}
		}
		path := filepath.Join("testdata", name+".txt")
		if *update {
			if err := os.WriteFile(path, []byte(b.String()), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		want, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if b.String() != string(want) {
			t.Errorf("%s: the command lines differ from %s; if that is meant, run with -update\n%s", name, path, b.String())
		}
	}
}

func TestReservedPort(t *testing.T) {
	r, err := reserve(0)
	if err != nil {
		t.Fatal(err)
	}
	defer r.release()
	addr := fmt.Sprintf("127.0.0.1:%d", r.port)
	if c, err := net.Dial("tcp", addr); err == nil {
		_ = c.Close()
		t.Error("a reserved port accepts connections")
	}
	if l, err := net.Listen("tcp", addr); err == nil {
		_ = l.Close()
		t.Error("a reserved port can be taken by others")
	}
	if other, err := reserve(r.port); err == nil {
		other.release()
		t.Error("a port can be reserved twice")
	} else if want := fmt.Sprintf("port %d is taken", r.port); !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "--port") {
		t.Errorf("the error is %q, want %q and what to do", err, want)
	}
	share := net.ListenConfig{Control: func(_, _ string, c syscall.RawConn) error {
		return c.Control(func(fd uintptr) { _ = syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, soReusePort, 1) })
	}}
	for range 2 { // as often as the component is restarted
		l, err := share.Listen(t.Context(), "tcp", addr)
		if err != nil {
			t.Fatalf("a child cannot share the port: %v", err)
		}
		_ = l.Close()
	}
}

func TestSocketsHaveShortPaths(t *testing.T) {
	for _, row := range []struct {
		name             string
		length           int    // of the directory's path
		sockets, control string // where they are; D is the directory, S a stand-in
	}{
		{"short", 20, "D/sockets", "D/control.sock"},
		{"just short enough", socketPath - len("/sockets/control.sock"), "D/sockets", "D/control.sock"},
		{"too long for a directory more", socketPath - len("/control.sock"), "S", "D/control.sock"},
		{"long", 200, "S", "S/control.sock"},
	} {
		dir := "/" + strings.Repeat("x", row.length-1)
		l := layoutOf(dir)
		short := strings.NewReplacer(dir, "D", standIn(dir), "S")
		if got := short.Replace(l.sockets); got != row.sockets {
			t.Errorf("%s: the sockets are in %s, want %s", row.name, got, row.sockets)
		}
		if got := short.Replace(l.control()); got != row.control {
			t.Errorf("%s: the control socket is found by %s, want %s", row.name, got, row.control)
		}
		for _, path := range []string{l.socket("control"), l.control()} {
			if len(path) > socketPath {
				t.Errorf("%s: %s is too long", row.name, path)
			}
		}
	}
	if standIn("/x") == standIn("/y") {
		t.Error("two directories share their sockets")
	}
}

func TestDirectoryIsHeldByOne(t *testing.T) {
	l := layoutOf(t.TempDir())
	if l.held() {
		t.Error("a fresh directory is held")
	}
	f, err := l.lock()
	if err != nil {
		t.Fatal(err)
	}
	if !l.held() {
		t.Error("a locked directory is free")
	}
	if _, err := l.lock(); err == nil || !strings.Contains(err.Error(), "already up") {
		t.Errorf("a second lock: %v", err)
	}
	_ = f.Close()
	if l.held() {
		t.Error("the lock outlives its file")
	}
}

// TestControlSocketIsFoundByEveryRelease asks as the first release did, whose
// socket lay in the directory itself, and answers as it did.
func TestControlSocketIsFoundByEveryRelease(t *testing.T) {
	dir := t.TempDir()
	first := filepath.Join(dir, "control.sock")
	p := &Plane{layout: layoutOf(dir), opts: Options{Dir: dir}, port: &reservation{}}
	for _, prepare := range []func() error{p.layout.make, p.layout.makeRooms} {
		if err := prepare(); err != nil {
			t.Fatal(err)
		}
	}
	lock, err := p.layout.lock()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = lock.Close() }()
	if err := os.WriteFile(first, nil, 0o600); err != nil { // as a supervisor that was killed left it
		t.Fatal(err)
	}
	if err := p.listen(t.Context()); err != nil {
		t.Fatal(err)
	}
	if c, err := net.Dial("unix", first); err != nil {
		t.Errorf("the first release does not find the supervisor: %v", err)
	} else {
		_ = c.Close()
	}
	_ = p.control.Close()
	if err := os.Remove(first); err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("unix", first)
	if err != nil {
		t.Fatal(err)
	}
	old := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"step":"up"}`)
	})}
	defer func() { _ = old.Close() }()
	go func() { _ = old.Serve(l) }()
	remote, err := Find(dir)
	if err != nil {
		t.Fatal(err)
	}
	if s, err := remote.Status(t.Context()); err != nil || s.Step != "up" {
		t.Errorf("the supervisor of the first release answers %+v, %v", s, err)
	}
}

func TestSweepSparesWhatLives(t *testing.T) {
	root := t.TempDir()
	var alive *os.File
	for name, files := range map[string][]string{
		"run-dead":     {"lock", portFile, "kubeconfig"},
		"run-half":     {"lock", portFile}, // its removal was interrupted
		"run-alive":    {"lock", portFile, "kubeconfig"},
		"run-starting": {"lock"},
		"run-unlocked": {portFile, "kubeconfig"}, // somebody has cleaned up in /tmp
		"run-of-books": {"notes"},
		"other":        {"lock", portFile},
	} {
		dir := filepath.Join(root, name)
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			if err := os.WriteFile(filepath.Join(dir, file), []byte("1\n"), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if name == "run-alive" {
			var err error
			if alive, err = layoutOf(dir).lock(); err != nil {
				t.Fatal(err)
			}
		}
	}
	Sweep(filepath.Join(root, "run-*"))
	left, err := os.ReadDir(root)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, e := range left {
		names = append(names, e.Name())
	}
	if got, want := strings.Join(names, " "), "other run-alive run-of-books run-starting run-unlocked"; got != want {
		t.Errorf("left are %s, want %s", got, want)
	}
	_ = alive.Close()
	Sweep(filepath.Join(root, "run-alive"))
	if disk.Has(filepath.Join(root, "run-alive")) {
		t.Error("what has ended stays")
	}
}

func TestTail(t *testing.T) {
	path := filepath.Join(t.TempDir(), "log")
	var b strings.Builder
	for i := range 5000 {
		fmt.Fprintf(&b, "line %d\n", i)
	}
	if err := os.WriteFile(path, []byte(b.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := tail(path, 2); got != "line 4998\nline 4999" {
		t.Errorf("the tail is %q", got)
	}
	if err := os.WriteFile(path, []byte("one\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := tail(path, 2); got != "one" {
		t.Errorf("the tail of a short log is %q", got)
	}
	if got := tail(path+"-missing", 2); got != "" {
		t.Errorf("the tail of nothing is %q", got)
	}
}

func TestDeadErrorSaysWhich(t *testing.T) {
	err := &DeadError{Component: "etcd", How: "ended with exit code 1", Log: "/x/etcd.log", Tail: "disk full"}
	if got, want := err.Error(), "etcd ended with exit code 1; the end of its log /x/etcd.log:\ndisk full"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestHow(t *testing.T) {
	for script, want := range map[string]string{"exit 4": "ended with exit code 4", "kill -9 $$": "was killed by signal killed"} {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", script)
		_ = cmd.Run()
		if got := how(cmd.ProcessState); got != want {
			t.Errorf("%s: %q, want %q", script, got, want)
		}
	}
}

// TestBoundChildrenDie starts this test binary as a parent that starts a
// child and is killed.
func TestBoundChildrenDie(t *testing.T) {
	if os.Getenv("PLANE_TEST_PARENT") == "1" {
		cmd := exec.Command("sleep", "300")
		if err := StartBound(cmd, syscall.SIGKILL); err != nil {
			t.Fatal(err)
		}
		if _, err := fmt.Printf("child %d\n", cmd.Process.Pid); err != nil {
			t.Fatal(err)
		}
		_ = cmd.Wait()
		return
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	parent := exec.CommandContext(t.Context(), self, "-test.run=^TestBoundChildrenDie$")
	parent.Env = append(os.Environ(), "PLANE_TEST_PARENT=1")
	out, err := parent.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := parent.Start(); err != nil {
		t.Fatal(err)
	}
	var pid int
	if _, err := fmt.Fscanf(out, "child %d\n", &pid); err != nil {
		t.Fatal(err)
	}
	if err := parent.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = parent.Wait()
	for range 200 {
		if data, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid)); err != nil || strings.Contains(string(data), ") Z ") {
			return
		}
		time.Sleep(20 * time.Millisecond)
	}
	_ = syscall.Kill(pid, syscall.SIGKILL)
	t.Error("the child outlives its parent")
}

func TestReserveWaitsForAPortThatIsBeingReleased(t *testing.T) {
	old, err := reserve(0)
	if err != nil {
		t.Fatal(err)
	}
	time.AfterFunc(2*releasePoll, old.release)
	r, err := reserve(old.port)
	if err != nil {
		t.Fatal(err)
	}
	r.release()
}
