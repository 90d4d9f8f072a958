package cli

import (
	"strconv"
	"strings"
	"unicode"
)

// Escape sequences that set the style of the text after them.
const (
	Bold   = "\x1b[1m"
	Red    = "\x1b[31m"
	Green  = "\x1b[32m"
	Yellow = "\x1b[33m"
	Reset  = "\x1b[0m"
)

// EscapeLine returns a text as one line that cannot control a terminal: white space becomes
// blanks, and other unprintable characters become Go escapes.
func EscapeLine(text string) string {
	var b strings.Builder
	for _, r := range text {
		switch {
		case unicode.IsSpace(r):
			b.WriteByte(' ')
		case unicode.IsPrint(r):
			b.WriteRune(r)
		default:
			b.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		}
	}
	return b.String()
}
