package armaturetest

import (
	"fmt"
	"slices"
	"strings"
)

// contextLines is how many equal lines surround a difference.
const contextLines = 3

// diffLine is a line of a difference: in both texts (' '), only in the first ('-') or only in
// the second ('+').
type diffLine struct {
	mark byte
	line string
}

// unifiedDiff returns the difference of two texts as diff -u prints it; empty if they are
// equal.
func unifiedDiff(oldName, newName, before, after string) string {
	edits := diffLines(slices.Collect(strings.Lines(before)), slices.Collect(strings.Lines(after)))
	var out strings.Builder
	for start := 0; ; {
		first := slices.IndexFunc(edits[start:], diffLine.differs)
		if first < 0 {
			return out.String()
		}
		first += start
		last := first
		for i := first; i < len(edits) && i <= last+2*contextLines; i++ {
			if edits[i].differs() {
				last = i
			}
		}
		if out.Len() == 0 {
			fmt.Fprintf(&out, "--- %s\n+++ %s\n", oldName, newName)
		}
		end := min(len(edits), last+1+contextLines)
		writeHunk(&out, edits, max(start, first-contextLines), end)
		start = end
	}
}

func (e diffLine) differs() bool { return e.mark != ' ' }

// writeHunk writes some lines of a difference, with their header.
func writeHunk(out *strings.Builder, edits []diffLine, start, end int) {
	oldAt, oldLen := hunkRange(edits, start, end, '+')
	newAt, newLen := hunkRange(edits, start, end, '-')
	fmt.Fprintf(out, "@@ -%d,%d +%d,%d @@\n", oldAt, oldLen, newAt, newLen)
	for _, e := range edits[start:end] {
		fmt.Fprintf(out, "%c%s", e.mark, e.line)
		if !strings.HasSuffix(e.line, "\n") {
			out.WriteString("\n\\ No newline at end of file\n")
		}
	}
}

// hunkRange returns the position and number of lines of a hunk in one of the texts: the one
// whose lines do not have the mark.
func hunkRange(edits []diffLine, start, end int, without byte) (at, length int) {
	count := func(part []diffLine) (n int) {
		for _, e := range part {
			if e.mark != without {
				n++
			}
		}
		return n
	}
	at, length = count(edits[:start]), count(edits[start:end])
	if length > 0 {
		at++ // lines are numbered from 1; an empty range names the line before it
	}
	return at, length
}

// diffLines returns a shortest edit from one list of lines to the other.
func diffLines(a, b []string) []diffLine {
	var edits []diffLine
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		edits = append(edits, diffLine{' ', a[0]})
		a, b = a[1:], b[1:]
	}
	var tail []diffLine
	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] {
		tail = append(tail, diffLine{' ', a[len(a)-1]})
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	slices.Reverse(tail)
	common := make([][]int, len(a)+1) // length of the longest common part of a[i:] and b[j:]
	for i := range common {
		common[i] = make([]int, len(b)+1)
	}
	for i, line := range slices.Backward(a) {
		for j := range slices.Backward(b) {
			common[i][j] = max(common[i+1][j], common[i][j+1])
			if line == b[j] {
				common[i][j] = common[i+1][j+1] + 1
			}
		}
	}
	i, j := 0, 0
	for i < len(a) || j < len(b) {
		switch {
		case i < len(a) && j < len(b) && a[i] == b[j]:
			edits = append(edits, diffLine{' ', a[i]})
			i, j = i+1, j+1
		case j == len(b) || i < len(a) && common[i+1][j] >= common[i][j+1]:
			edits = append(edits, diffLine{'-', a[i]})
			i++
		default:
			edits = append(edits, diffLine{'+', b[j]})
			j++
		}
	}
	return append(edits, tail...)
}
