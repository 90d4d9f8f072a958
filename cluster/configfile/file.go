// Package configfile renders a product's configuration files with the user's overrides applied.
//
// [Render] returns the text of one file and says which layer set each value. [Pack] lays texts out
// for a ConfigMap or a Secret. Both are pure. docs/config-files.md lists the formats and limits.
package configfile

import (
	"errors"
	"fmt"
	"strings"
)

// File is a configuration file as the product wants it. Set at most one of Values, Lines and Text.
type File struct {
	// Path is relative and may lie in a directory: "catalog/tpch.properties".
	Path string
	// Format is optional. If it is nil, a file with Lines or with a Text that starts with "#!" is a
	// list of lines, and [DefaultSuffixes] decides for the others.
	Format Format
	// Values is the document: strings, booleans, numbers, maps with string keys, and slices.
	Values map[string]any
	// Lines is the content of a list of lines, such as jvm.config.
	Lines []string
	// Text is finished content. Render parses it only if an override edits it.
	Text string
	// Sensitive keeps values out of the trace. The caller puts such a file into a Secret.
	Sensitive bool
	// Reloadable tells the caller that the product rereads the file, so a change needs no restart.
	Reloadable bool
}

// Override is what one layer changes in a file. Its fields apply in the order of their declaration.
type Override struct {
	Layer string
	// Text replaces the file. It stays byte for byte unless something edits it afterwards.
	Text *string
	// MergePatch follows RFC 7386, and JSONPatch RFC 6902.
	MergePatch, JSONPatch []byte
	// Keys sets values, or removes them with [Delete]. In YAML, JSON, TOML and INI, a key that starts
	// with a slash is a JSON pointer, such as "/server/port". Every other key is a top-level name.
	Keys  map[string]string
	Lines LineEdit
}

// LineEdit removes lines from a list of lines, then appends others. A regular expression must match
// the whole line.
type LineEdit struct{ Remove, RemoveRegex, Add []string }

const (
	// Delete is the value in [Override.Keys] that removes a key. A merge patch can set this literal text.
	Delete = "$delete"
	// ProductLayer is the layer of a file's own content.
	ProductLayer = "product"
)

// Error is the type of every error from [Render] and [Pack]. Layer is the layer that set the
// offending value. Layer and Key may be empty. No field quotes a value.
type Error struct{ File, Layer, Key, Problem string }

func (e *Error) Error() string {
	var place []string
	for _, part := range [][2]string{{"file", e.File}, {"layer", e.Layer}, {"key", e.Key}} {
		if part[1] != "" {
			place = append(place, fmt.Sprintf("%s %.256q", part[0], part[1]))
		}
	}
	if len(place) == 0 {
		return e.Problem
	}
	return strings.Join(place, ", ") + ": " + e.Problem
}

// toError returns an Error that the caller may change.
func toError(err error) *Error {
	if known, ok := errors.AsType[*Error](err); ok {
		return new(*known)
	}
	return &Error{Problem: err.Error()}
}

func refuseKey(problem string, path ...string) error {
	return &Error{Key: formatPath(path), Problem: problem}
}

// refuseSyntax stands in for the errors of parsers, which quote their input. Line 0 is unknown.
func refuseSyntax(format string, line int) error {
	if line == 0 {
		return fmt.Errorf("the text is not valid %s; correct its syntax", format)
	}
	return fmt.Errorf("the text is not valid %s; check line %d", format, line)
}

// refuseEdit reports valid text that would change its meaning if it were parsed and encoded again.
func refuseEdit(feature string) error {
	return fmt.Errorf("%w: editing keys in a text with %s; replace the whole text instead", errors.ErrUnsupported, feature)
}
