package acceptance

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/armature-go/armature/plane/oci"
)

func requireContainers(t *testing.T) {
	t.Helper()
	if err := oci.Check(); err != nil || oci.IsRootless() {
		t.Skipf("needs root, and crun or runc: user %d, %v", os.Geteuid(), err)
	}
}

// publicDir returns a temporary directory that every user can read.
func publicDir(t *testing.T) string {
	t.Helper()
	dir := tempDir(t)
	if err := os.Chmod(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	return dir
}

// containerFlags builds the program app, and returns the flags of a plane with the image "app", which
// has it in its PATH. It skips the test on a machine that cannot run containers.
func containerFlags(t *testing.T) (flags []string, app string) {
	t.Helper()
	requireContainers(t)
	dir := publicDir(t)
	app = filepath.Join(dir, "app")
	build := exec.Command("go", "build", "-trimpath", "-gcflags=all=-dwarf=false", "-ldflags=-s -w", "-o", app, "./app")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if err := os.Chmod(app, 0o755); err != nil {
		t.Fatal(err)
	}
	return []string{"--containers", "--image", "app=" + dir + ":/usr/local/bin,entrypoint=sh,entrypoint=-ec,env=FROM_IMAGE=yes"}, app
}

// user works with kubectl in a namespace.
type user struct {
	*testing.T

	bin, dir, ns string
	app          string // the program, on this machine
}

func (p *instance) user(t *testing.T, app string) user {
	t.Helper()
	u := user{T: t, bin: p.bin, dir: p.dir, ns: p.world(t).ns, app: app}
	t.Cleanup(func() {
		if t.Failed() {
			state, _ := u.try("", "get", "pods,events")
			log, _ := os.ReadFile(filepath.Join(p.dir, "logs", "agent.log"))
			t.Logf("%s\n%s", state, log[max(0, len(log)-600):])
		}
	})
	return u
}

func (u user) command(args ...string) *exec.Cmd {
	return exec.Command(u.bin, append([]string{"kubectl", "--dir", u.dir, "-n", u.ns}, args...)...)
}

// plane runs a command of plane, which has to succeed.
func (u user) plane(args ...string) string {
	u.Helper()
	out, err := exec.Command(u.bin, args...).CombinedOutput()
	if err != nil {
		u.Fatalf("plane %q: %v\n%s", args, err, out)
	}
	return string(out)
}

func (u user) try(stdin string, args ...string) (string, error) {
	cmd := u.command(args...)
	cmd.Stdin = strings.NewReader(stdin)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func (u user) kubectl(args ...string) string {
	u.Helper()
	out, err := u.try("", args...)
	if err != nil {
		u.Fatalf("kubectl %q: %v\n%s", args, err, out)
	}
	return out
}

func (u user) apply(manifest string) {
	u.Helper()
	if out, err := u.try("---\n"+manifest, "apply", "--server-side", "--validate=false", "-f", "-"); err != nil {
		u.Fatalf("%v\n%s", err, out)
	}
}

// pod creates a pod with the label app=NAME.
func (u user) pod(name, spec string) {
	u.Helper()
	u.apply(fmt.Sprintf("apiVersion: v1\nkind: Pod\nmetadata: {name: %s, labels: {app: %[1]s}}\nspec:\n  %s", name, strings.ReplaceAll(spec, "\n", "\n  ")))
}

// prints waits until a kubectl command prints the text.
func (u user) prints(want string, args ...string) {
	u.Helper()
	eventually(u.T, fmt.Sprintf("%q from kubectl %q", want, args), func() error {
		if out, _ := u.try("", args...); !strings.Contains(out, want) {
			time.Sleep(200 * time.Millisecond) // each kubectl costs CPU
			return fmt.Errorf("it prints\n%s", out)
		}
		return nil
	})
}

// status waits until the status of a pod, as JSON with sorted keys, has the text.
func (u user) status(pod, want string) {
	u.Helper()
	u.prints(want, "get", "pod", pod, "-o", "jsonpath={.status}")
}

const readyCondition = `"status":"True","type":"Ready"`

// shell waits until a script in a pod prints the text.
func (u user) shell(pod, script, want string) {
	u.Helper()
	u.prints(want, "exec", pod, "--", "sh", "-c", script)
}
