package configfile

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/util/sets"
)

// Lines is the format of an ordered list of lines, such as jvm.config or a script.
type Lines struct{}

var errNoKeys = errors.New("a list of lines has no keys; add or remove lines, or replace the whole text")

// Encode refuses every document: the content belongs in [File.Lines].
func (Lines) Encode(map[string]any) (string, error) { return "", errNoKeys }

func (d *document) editLines(edit LineEdit) error {
	if !d.isLineList() {
		return errors.New("the file is not a list of lines; set keys, or replace the whole text")
	}
	d.removeLines(sets.New(edit.Remove...).Has)
	for i, source := range edit.RemoveRegex {
		pattern, err := regexp.Compile(source)
		if err != nil {
			return fmt.Errorf("removeRegex[%d] is not a regular expression; use RE2 syntax", i)
		}
		pattern.Longest()
		d.removeLines(func(line string) bool { return slices.Equal(pattern.FindStringIndex(line), []int{0, len(line)}) })
	}
	for i, line := range edit.Add {
		if strings.ContainsAny(line, "\r\n\x00") || !utf8.ValidString(line) {
			return fmt.Errorf("added line %d has a line break or binary data; write one line of UTF-8 per item", i+1)
		}
	}
	d.addLines(edit.Add)
	d.text = nil
	return nil
}

func (d *document) removeLines(isRemoved func(string) bool) {
	d.lines = slices.DeleteFunc(d.lines, func(line string) bool {
		if !isRemoved(line) {
			return false
		}
		d.record([]string{line}, nil)
		return true
	})
}

func (d *document) addLines(lines []string) {
	if d.lines = append(d.lines, lines...); d.untraced {
		return
	}
	for _, line := range lines {
		d.record([]string{line}, line)
	}
}

var lineEndReplacer = strings.NewReplacer("\r\n", "\n", "\r", "\n")

func splitLines(text string) []string {
	text = lineEndReplacer.Replace(strings.TrimPrefix(text, byteOrderMark))
	if text == "" {
		return nil
	}
	return strings.Split(strings.TrimSuffix(text, "\n"), "\n")
}
