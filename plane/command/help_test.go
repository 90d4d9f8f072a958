package command

import (
	"fmt"
	"io"
	"strings"
	"testing"
)

// runLine returns the output of a command line. Its kubectl prints the arguments.
func runLine(t *testing.T, line string) string {
	t.Helper()
	t.Setenv("PLANE_DIR", t.TempDir())
	t.Setenv("KUBECONFIG", "") // plane kubectl sets it
	var out strings.Builder
	program := Program{Kubectl: func(args []string) int {
		fmt.Fprintln(&out, args)
		return 0
	}}
	if code := Main(t.Context(), strings.Split(line, " "), Streams{Out: &out, Err: io.Discard}, program); code != 0 {
		t.Errorf("plane %s: exit status %d", line, code)
	}
	return out.String()
}

func TestHelpFitsAndHasExitStatuses(t *testing.T) {
	names := []string{"help", "fault proxy", throwAwayName}
	for _, v := range verbs() {
		if v.name != "kubectl" && v.name != "run" { // other processes answer for these
			names = append(names, v.name)
		}
	}
	for _, name := range names {
		help := runLine(t, name+" --help")
		if !strings.HasPrefix(help, "plane ") || !strings.Contains(help, "\nExit status:\n  0  ") {
			t.Errorf("the help of %s is\n%s", name, help)
		}
		for line := range strings.Lines(help) {
			if len(line) > columns+1 {
				t.Errorf("%s: %d columns: %s", name, len(line)-1, line)
			}
		}
	}
}

func TestCompletion(t *testing.T) {
	for line, want := range map[string]string{
		"ku":                      "kubeconfig kubectl",
		"up --no":                 "--nodes",
		"run --audit --con":       "--containers",
		"fault ":                  "apiserver kill proxy",
		"fault apiserver fr":      "freeze",
		"fault --dir d kill e":    "etcd",
		"fault proxy --retry":     "--retry-after",
		"completion z":            "zsh",
		"kubectl --dir d get pod": "[__completeNoDesc get pod]",
	} {
		offers, _, _ := strings.Cut(runLine(t, "__completeNoDesc "+line), ":")
		if got := strings.Join(strings.Fields(offers), " "); got != want {
			t.Errorf("%q completes to %q, want %q", line, got, want)
		}
	}
	for _, shell := range shells {
		if script := runLine(t, "completion "+shell); !strings.Contains(script, "# "+shell+" completion") {
			t.Errorf("the script for %s is\n%s", shell, script)
		}
	}
}
