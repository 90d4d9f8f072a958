package outside

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
)

// step is what a reader of a page does next: edits a file, or types a command.
type step struct {
	file, before, after string // equal texts say that the file has this code
	command             string
	prints              []string // lines that the page shows
}

// block matches a code block, and the file that the sentence before it ends with.
var block = regexp.MustCompile("(?s)(?:`([^`\\s]+)`:\n\n)?```(\\w+)\n(.*?)```\n")

// readSteps returns the steps of a guide.
func readSteps(t *testing.T, guide string) []step {
	t.Helper()
	page, err := os.ReadFile(root + "/docs/guides/" + guide)
	if err != nil {
		t.Fatal(err)
	}
	var steps []step
	for _, m := range block.FindAllStringSubmatch(string(page), -1) {
		switch file, language, text := m[1], m[2], m[3]; {
		case language == "console":
			steps = append(steps, parseConsole(text)...)
		case language == "diff" && file != "":
			steps = append(steps, step{file: file, before: diffSide(text, '-'), after: diffSide(text, '+')})
		case file != "":
			steps = append(steps, step{file: file, before: text, after: text})
		default:
			t.Fatalf("%s has a block that is neither typed nor from a file:\n%s", guide, text)
		}
	}
	return steps
}

func parseConsole(text string) []step {
	var steps []step
	for line := range strings.Lines(text) {
		if command, typed := strings.CutPrefix(strings.TrimSpace(line), "$ "); typed {
			steps = append(steps, step{command: command})
		} else if command != "" {
			last := &steps[len(steps)-1]
			last.prints = append(last.prints, command)
		}
	}
	return steps
}

// diffSide returns the text before (-) or after (+) a change.
func diffSide(diff string, sign byte) string {
	var side strings.Builder
	for line := range strings.Lines(diff) {
		if line[0] == ' ' || line[0] == sign {
			side.WriteString(line[1:])
		}
	}
	return side.String()
}

// editFunction replaces a text in a file, and fails if the file does not have it.
const editFunction = `
edit() {
	local text=$(cat "$1")$'\n'
	[[ $text == *"$2"* ]] || { echo "$1 does not have: $2"; exit 1; }
	printf %s "${text/"$2"/"$3"}" >"$1"
}
`

// write adds a step to a script, which ends where a command fails. A comment names another exit
// status than 0.
func (s step) write(script *strings.Builder) {
	if s.file != "" {
		fmt.Fprintln(script, "edit", quote(s.file), quote(s.before), quote(s.after))
		return
	}
	_, status, _ := strings.Cut(s.command, "# exits with ")
	fmt.Fprintf(script, "echo %s\n%s\n", quote("$ "+s.command), s.command)
	fmt.Fprintf(script, "status=$?; [ $status -eq 0%s ] || { echo \"exit status $status\"; exit 1; }\n", status)
}

func quote(text string) string { return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'" }

// varying is what differs each time: times, how often something happened, directories, other numbers, and
// how wide columns are.
var varying = regexp.MustCompile(`(?:(?:\d+[dhms])+|<unknown>)(?: \(x\d+ over \w+\))?|/\S+/|\d+|\s+`)

// compare holds what commands have printed against what the page shows.
func compare(t *testing.T, steps []step, log string) {
	t.Helper()
	for _, s := range steps {
		if s.command == "" || len(s.prints) == 0 {
			continue
		}
		_, printed, _ := strings.Cut(log, "$ "+s.command+"\n")
		printed, log, _ = strings.Cut(printed, "\n$ ")
		log = "\n$ " + log
		there := map[string]bool{}
		for line := range strings.Lines(printed) {
			there[varying.ReplaceAllString(strings.TrimSpace(line), "#")] = true
		}
		for _, line := range s.prints {
			if line != "…" && !there[varying.ReplaceAllString(line, "#")] {
				t.Errorf("%s\ndoes not print\n%s\nas the guide has it, but\n%s", s.command, line, printed)
			}
		}
	}
}
