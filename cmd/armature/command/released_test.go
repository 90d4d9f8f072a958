package command

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/armature-go/armature/internal/released"
)

// What was typed for the released programs does the same with today's: commands, flags, exit statuses,
// and the fields of JSON with their values. Texts for people may change.
func TestReleasedCommandLines(t *testing.T) {
	before, ok := released.Build(t, "../../..", map[string]string{"operators": "./cmd/webapp-operator", "cmd/armature": "."})
	if !ok {
		return
	}
	built, err := build()
	if err != nil {
		t.Fatal(err)
	}
	former, today := programDir(before), programDir(filepath.Dir(built.armature))
	for _, program := range []string{"armature", "webapp-operator"} {
		flags := 0
		for _, line := range former.flags(t, program) {
			flags++
			if _, status := today.run(t, append(line, "--help")...); status != 0 {
				t.Errorf("%s is no longer known", strings.Join(line, " "))
			}
		}
		if flags < 20 {
			t.Errorf("%s has %d flags; the help was not read", program, flags)
		}
	}

	wrong := filepath.Join(t.TempDir(), "wrong.yaml")
	if err := os.WriteFile(wrong, []byte("apiVersion: examples.armature.dev/v1alpha1\nkind: WebApp\nmetadata: {name: shop}\nspec: {replicas: many, colour: red}\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, line := range [][]string{
		{"armature", "validate", "--crds", "../../../operators/webapp/crd", "-o", "json", wrong},
		{"armature", "validate", "--crds", "../../../operators/webapp/crd", "-o", "json", "../../../operators/webapp/sample.yaml"},
		{"armature", "validate", "-o", "sarif", "--crds", "../../../operators/webapp/crd", wrong},
		{"armature", "build", "-o", "json", wrong},
		{"armature", "validate", "missing.yaml"},
		{"armature", "validate"},
		{"armature", "tree", "webapp/shop", "--kubeconfig", wrong},
		{"webapp-operator", "render", "-o", "json", "-f", "../../../operators/webapp/sample.yaml"},
		{"webapp-operator", "render", "-f", wrong},
		{"webapp-operator", "plan", "--kubeconfig", "missing", "--all"},
		{"webapp-operator", "run", "--nothing"},
	} {
		said, status := former.run(t, line...)
		says, now := today.run(t, line...)
		if status != now {
			t.Errorf("%s: exit status %d, was %d\n%s", strings.Join(line, " "), now, status, says)
		}
		var was, is any
		if json.Unmarshal([]byte(said), &was) != nil {
			continue
		}
		if err := json.Unmarshal([]byte(says), &is); err != nil {
			t.Errorf("%s: no JSON any more: %v", strings.Join(line, " "), err)
		}
		if lost := missingIn(is, was, ""); lost != "" {
			t.Errorf("%s: %s", strings.Join(line, " "), lost)
		}
	}
}

// programDir is a directory with programs.
type programDir string

// run returns what a program prints, on standard output if there is anything, and its exit status.
func (d programDir) run(t *testing.T, line ...string) (string, int) {
	t.Helper()
	cmd := exec.Command(filepath.Join(string(d), line[0]), line[1:]...)
	cmd.Env = append(os.Environ(), "KUBECONFIG="+string(d)+"/none")
	var out, log strings.Builder
	cmd.Stdout, cmd.Stderr = &out, &log
	err := cmd.Run()
	if _, ended := errors.AsType[*exec.ExitError](err); err != nil && !ended {
		t.Fatal(err)
	}
	if out.Len() == 0 {
		return log.String(), cmd.ProcessState.ExitCode()
	}
	return out.String(), cmd.ProcessState.ExitCode()
}

var (
	listedCommand = regexp.MustCompile(`(?m)^  ([a-z][\w-]*)  +\S`)
	listedFlag    = regexp.MustCompile(`(?m)^ +(?:(-\w), )?(--[\w-]+)(?: ([a-zA-Z]+))?  `)
)

// values are some that flags of each type take.
var values = map[string]string{"": "", "int": "=1", "duration": "=1s", "uint": "=1", "format": "=json"}

// flags returns a command line for every flag of every command of a program.
func (d programDir) flags(t *testing.T, command ...string) [][]string {
	t.Helper()
	help, _ := d.run(t, append(command, "--help")...)
	var all [][]string
	_, listed, _ := strings.Cut(help, "\nFlags:\n")
	for _, m := range listedFlag.FindAllStringSubmatch(listed, -1) {
		value, known := values[m[3]]
		if !known {
			value = "=x"
		}
		all = append(all, append(slices.Clone(command), m[2]+value))
	}
	if _, commands, ok := strings.Cut(help, "Available Commands:\n"); ok {
		commands, _, _ = strings.Cut(commands, "\n\n")
		for _, m := range listedCommand.FindAllStringSubmatch(commands, -1) {
			if m[1] != "help" {
				all = append(all, d.flags(t, append(slices.Clone(command), m[1])...)...)
			}
		}
	}
	return all
}

// texts are the fields that people read, and programs show without looking into them.
var texts = []string{"message", "hint", "text", "version", "semanticVersion", "shortDescription", "fullDescription", "help"}

// missingIn says what was in a value and is not the same any more. More may be there.
func missingIn(is, was any, at string) string {
	switch was := was.(type) {
	case map[string]any:
		now, ok := is.(map[string]any)
		if !ok {
			return fmt.Sprintf("%s is %v, was %v", at, is, was)
		}
		for name, value := range was {
			if slices.Contains(texts, name) {
				continue
			}
			if _, there := now[name]; !there {
				return at + "." + name + " is gone"
			}
			if lost := missingIn(now[name], value, at+"."+name); lost != "" {
				return lost
			}
		}
	case []any:
		now, ok := is.([]any)
		if !ok || len(now) != len(was) {
			return fmt.Sprintf("%s is %v, was %v", at, is, was)
		}
		for i := range was {
			if lost := missingIn(now[i], was[i], fmt.Sprintf("%s[%d]", at, i)); lost != "" {
				return lost
			}
		}
	default:
		if is != was {
			return fmt.Sprintf("%s is %v, was %v", at, is, was)
		}
	}
	return ""
}
