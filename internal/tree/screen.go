package tree

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/term"

	"github.com/armature-go/armature/internal/cli"
)

// Screen shows a text that changes. On a terminal a new text replaces the previous one, cut to
// the size of the terminal; elsewhere it follows after an empty line.
type Screen struct {
	out   io.Writer
	fd    int // of the terminal; -1 if there is none
	lines int // of the text to replace
	shown bool
}

// NewScreen returns a screen that shows nothing yet.
func NewScreen(out io.Writer) *Screen {
	s := &Screen{out: out, fd: -1}
	if f, ok := out.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		s.fd = int(f.Fd())
	}
	return s
}

// Terminal reports whether the output is a terminal.
func (s *Screen) Terminal() bool { return s.fd >= 0 }

// Colour says whether the screen shows colours.
func (s *Screen) Colour() Colour {
	if s.Terminal() && os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb" {
		return ANSI
	}
	return NoColour
}

// Columns returns the width of the terminal, or the standard width of output.
func (s *Screen) Columns() int {
	if width, _, err := term.GetSize(s.fd); s.Terminal() && err == nil && width > 0 {
		return width
	}
	return cli.Columns
}

// Show replaces the text.
func (s *Screen) Show(text string) {
	if !s.Terminal() {
		if s.shown {
			fmt.Fprintln(s.out)
		}
		s.shown = true
		fmt.Fprint(s.out, text)
		return
	}
	width, height, err := term.GetSize(s.fd)
	if err != nil {
		width, height = 80, 24
	}
	text = fitText(text, width, height-1)
	if s.lines > 0 {
		fmt.Fprintf(s.out, "\x1b[%dA\x1b[J", s.lines)
	}
	fmt.Fprint(s.out, text)
	s.lines = strings.Count(text, "\n")
}

// Keep leaves the text where it is: the next one follows below.
func (s *Screen) Keep() { s.lines, s.shown = 0, false }

// fitText cuts a text to a number of columns and lines. A size below two counts as unknown, and
// cuts nothing.
func fitText(text string, columns, lines int) string {
	all := strings.SplitAfter(strings.TrimSuffix(text, "\n"), "\n")
	if lines > 1 && len(all) > lines {
		all = append(all[:lines-1], fmt.Sprintf("… and %d more lines\n", len(all)-lines+1))
	}
	var b strings.Builder
	for _, l := range all {
		b.WriteString(fitLine(strings.TrimSuffix(l, "\n"), columns) + "\n")
	}
	return b.String()
}

// fitLine cuts a line to a number of columns. Escape sequences for colours count as none.
func fitLine(line string, columns int) string {
	if columns < 2 || utf8.RuneCountInString(colourSequence.ReplaceAllString(line, "")) <= columns {
		return line
	}
	var b strings.Builder
	column, escape := 0, false
	for _, r := range line {
		switch {
		case r == '\x1b':
			escape = true
		case escape:
			escape = r != 'm'
		case column == columns-1:
			return b.String() + "…" + cli.Reset
		default:
			column++
		}
		b.WriteRune(r)
	}
	return b.String()
}

var colourSequence = regexp.MustCompile("\x1b\\[[0-9;]*m")
