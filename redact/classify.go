package redact

import (
	"bytes"
	"regexp"
	"slices"
)

// visibility says where in texts to look for a value.
type visibility int

const (
	ordinary   visibility = iota // nowhere: it is no secret, and stands in many texts
	asWord                       // where no letter or digit is next to it
	everywhere                   // also inside of a word
)

const (
	shortest = 4 // bytes of a value that can be found
	longer   = 6 // bytes of one that no word has in it by chance
)

// publicKeys are the keys under which a Secret has public values, and what these look like: a word
// such as postgres, or the name of a host or of the custom resource, appears in many texts.
var publicKeys = []struct{ key, text *regexp.Regexp }{
	{regexp.MustCompile(`(?i)(^|[-_.])(user|username|db|dbname|database|namespace)$`), regexp.MustCompile(`^[a-z]+([-_][a-z]+|[-_]?\d{1,2})*$`)},
	{
		regexp.MustCompile(`(?i)(^|[-_.])(host|hostname|port|server|endpoint|region|bucket|provider|type|engine|driver|mode|sslmode|level|env|environment)$`),
		regexp.MustCompile(`^([a-z]+://)?[a-z0-9][-a-z0-9.]*(:\d+)?/?$`),
	},
}

var (
	secretKeys = regexp.MustCompile(`(?i)(pass|password|passwd|passphrase|pwd|secret|token|pin)$`) // keys of secrets, even if the value is a word
	plain      = regexp.MustCompile(`^([A-Za-z][a-z]*|[A-Z]+|\d+)$`)                               // a word or a number
)

// classify returns where to look for the value of a key. An empty key means that the value is
// secret.
func classify(key string, text []byte) visibility {
	text = bytes.TrimSpace(text)
	if len(text) < shortest {
		return ordinary
	}
	for _, n := range publicKeys {
		if key != "" && len(text) < 100 && n.key.MatchString(key) && n.text.Match(text) {
			return ordinary
		}
	}
	switch {
	case len(text) >= longer:
		return everywhere
	case key != "" && !secretKeys.MatchString(key) && plain.Match(text):
		return ordinary
	default:
		return asWord
	}
}

// secretSetting matches a line that gives a value of some length to a key such as password.
var secretSetting = regexp.MustCompile(`(?i)^[\w ."'-]*(password|passwd|passphrase|secret|token)["']?\s*[:=]\s*\S.{5}`)

// secretLines returns the lines of a value, without those that consist of words: lines such as
// kind: Config appear in many texts. A line that sets a password counts even so.
func secretLines(text []byte) [][]byte {
	var all [][]byte
	for line := range bytes.Lines(text) {
		line = bytes.TrimSpace(line)
		parts := bytes.FieldsFunc(line, func(r rune) bool { return r <= ' ' || bytes.ContainsRune([]byte(`:="',;`), r) })
		if len(parts) == 1 && len(line) > longer && len(parts[0]) == len(line) || secretSetting.Match(line) ||
			slices.ContainsFunc(parts, func(part []byte) bool { return len(part) >= longer && bytes.ContainsAny(part, "0123456789") }) {
			all = append(all, line)
		}
	}
	return all
}
