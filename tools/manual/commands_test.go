package manual

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"
)

// testedElsewhere names the tests of the pages that work in a module of their own.
var testedElsewhere = map[string]string{
	"docs/guides/first-operator.md": "tools/outside",
	"docs/guides/kubebuilder.md":    "tools/outside",
}

// skipStatus is the exit status of the function need in testdata/prelude.sh.
const skipStatus = 77

// Pages run one after another, because they install and remove the same CRDs.
func TestCommands(t *testing.T) {
	env := startPlane(t)
	for _, p := range readManual(t) {
		for _, b := range p.blocks {
			if b.skipReason != "" {
				t.Logf("%s: not run: %s", p.path, b.skipReason)
			}
		}
		script, want := p.script()
		if script == "" || testedElsewhere[p.path] != "" {
			continue
		}
		name := strings.ToLower(path.Base(strings.TrimSuffix(strings.TrimSuffix(p.path, "/README.md"), ".md")))
		t.Run(name, func(t *testing.T) {
			if err := runScript(t, append(env, "PAGE="+name), "source \"$TESTDATA/prelude.sh\"\n"+script+"verify", want); err != nil {
				t.Errorf("%s: %v", p.path, err)
			}
		})
	}
}

func TestFailingCommandsAreFound(t *testing.T) {
	for text, passes := range map[string]bool{
		"```sh\nfalse\ntrue\n```":                   false,
		"```sh\nfalse | cat\n```":                   false,
		"```sh\ntrue # exits with 4\n```":           false,
		"```sh\n(exit 4) # exits with 4\n```":       true,
		"```console\n$ echo yes\nyes\n```":          true,
		"```console\n$ true yes\nyes\n```":          false,
		"<!-- not run: why -->\n```sh\nexit 1\n```": true,
	} {
		script, want := parsePage("page.md", text).script()
		if err := runScript(t, nil, script, want); (err == nil) != passes {
			t.Errorf("%q: got %v, want success to be %t", text, err, passes)
		}
	}
}

var exitComment = regexp.MustCompile(`# exits with (\d+)`)

// script returns the commands of the page, and the lines that it shows as their output.
func (p page) script() (string, []string) {
	var commands, output []string
	for _, b := range p.blocks {
		if b.skipReason != "" || b.language != "sh" && b.language != "console" {
			continue
		}
		for line := range strings.Lines(b.code) {
			command, prompted := strings.CutPrefix(line, "$ ")
			if b.language == "console" && !prompted {
				output = append(output, strings.TrimSpace(line))
			} else if !strings.HasPrefix(command, "make ") {
				commands = append(commands, exitComment.ReplaceAllString(command, "&& status=0 || status=$$?; test $$status = $1 #"))
			}
		}
	}
	return strings.Join(commands, ""), output
}

// runScript runs the script in an empty directory, which is also its home, and looks for the wanted lines.
func runScript(t *testing.T, env []string, script string, want []string) error {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	shell := exec.CommandContext(ctx, "bash", "-eE", "-o", "pipefail", "-c", script)
	shell.Dir = t.TempDir()
	shell.Env = append([]string{"HOME=" + shell.Dir, "PATH=" + os.Getenv("PATH")}, env...)
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	shell.Cancel = func() error { return syscall.Kill(-shell.Process.Pid, syscall.SIGTERM) }
	shell.WaitDelay = time.Minute
	out, err := shell.CombinedOutput()
	if shell.ProcessState.ExitCode() == skipStatus {
		t.Skipf("%s", out)
	}
	t.Logf("%s", out)
	for _, line := range want {
		if !strings.Contains(string(out), line) {
			err = errors.Join(err, fmt.Errorf("the output lacks %q", line))
		}
	}
	return err
}

// startPlane starts a plane that ends with the test, and returns the variables that the prelude reads.
func startPlane(t *testing.T) []string {
	t.Helper()
	repo, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}
	program := cmp.Or(os.Getenv("ARMATURE_PLANE"), repo+"/bin/plane")
	for _, file := range []string{program, repo + "/bin/kubectl-armature"} {
		if _, err := os.Stat(file); err != nil {
			t.Skipf("needs make build: %v", err)
		}
	}
	plane := exec.CommandContext(t.Context(), program, "up", "--foreground", "--dir", t.TempDir())
	plane.Cancel = func() error { return plane.Process.Signal(syscall.SIGTERM) }
	plane.Stderr = t.Output()
	stdout, err := plane.StdoutPipe()
	if err := errors.Join(err, plane.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { plane.Wait() })
	line, err := bufio.NewReader(stdout).ReadString('\n')
	kubeconfig, ready := strings.CutPrefix(strings.TrimSpace(line), "ready ")
	if !ready {
		t.Fatalf("the plane printed %q: %v", line, err)
	}
	return []string{"REPO=" + repo, "TESTDATA=" + repo + "/tools/manual/testdata", "ARMATURE_PLANE=" + program, "SHARED_KUBECONFIG=" + kubeconfig}
}
