package schema

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Problem is one mistake in what somebody wrote, and its place. All packages report mistakes in
// this form; [Problems] has its views as text, JSON and SARIF. The code that checks a decoded
// value sets code, severity, path, message and hint; the code that has read the file adds the
// place.
type Problem struct {
	Code     Code     `json:"code"`               // what class of problem, see [Codes]
	Severity Severity `json:"severity"`           // the zero value is an error
	File     string   `json:"file,omitempty"`     // empty if the text came from no file
	Line     int      `json:"line,omitempty"`     // of the place in the file, from 1; 0 if it is not known
	Column   int      `json:"column,omitempty"`   // from 1, in characters; 0 if it is not known
	Document int      `json:"document,omitempty"` // which document of the file, from 0
	Path     Path     `json:"path,omitempty"`     // of the value, in its document
	Message  string   `json:"message"`            // what is wrong, in words of the author: no capital, no full stop
	Hint     string   `json:"hint,omitempty"`     // what to do about it, such as the nearest valid name; may be empty
	Origin   []string `json:"origin,omitempty"`   // what the value was made from, the author's own place first; empty if the author wrote it
}

// Severity says whether a problem stops what was asked for.
type Severity int

// The severities.
const (
	SeverityError   Severity = iota // nothing comes of it
	SeverityWarning                 // it is done, and probably not what was meant
	SeverityNote                    // it is done, as somebody asked to be told
)

var severities = []string{SeverityError: "error", SeverityWarning: "warning", SeverityNote: "note"} // as SARIF calls its levels

func (s Severity) String() string { return severities[s] }

// MarshalText is the severity as a word, for JSON.
func (s Severity) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText reads what MarshalText wrote.
func (s *Severity) UnmarshalText(text []byte) error {
	i := slices.Index(severities, string(text))
	if i < 0 {
		return fmt.Errorf("there is no severity %q", text)
	}
	*s = Severity(i)
	return nil
}

// Problems are the problems of one run.
type Problems []Problem

// Failed reports whether one of them is an error.
func (ps Problems) Failed() bool {
	return ps.Errors() > 0
}

// Errors returns how many of them are errors.
func (ps Problems) Errors() int {
	n := 0
	for _, p := range ps {
		if p.Severity == SeverityError {
			n++
		}
	}
	return n
}

// Err returns nil if none of the problems is an error. Otherwise the text of the error has those
// that are, and errors.Is finds their codes in it.
func (ps Problems) Err() error {
	errs := slices.DeleteFunc(slices.Clone(ps), func(p Problem) bool { return p.Severity != SeverityError })
	if len(errs) == 0 {
		return nil
	}
	return problemsError(errs)
}

type problemsError Problems

func (e problemsError) Error() string { return strings.TrimSuffix(Problems(e).Text(), "\n") }

func (e problemsError) Unwrap() []error {
	codes := make([]error, len(e))
	for i, p := range e {
		codes[i] = p.Code
	}
	return codes
}

// appendLimited adds a problem found in one document, up to the limit of problems.
func (ps Problems) appendLimited(p Problem) Problems {
	switch {
	case len(ps) == maxProblems:
		p.Code, p.Hint, p.Message = YAMLLimit, "", fmt.Sprintf("the document has more than %d problems; this one and those after it are not told", maxProblems)
	case len(ps) > maxProblems:
		return ps
	}
	return append(ps, p)
}

// Sort sorts problems by file, place, path and message, so that equal input gives equal output.
func (ps Problems) Sort() { slices.SortStableFunc(ps, compareProblems) }

// Sorted returns a sorted copy without duplicates. A warning that repeats an error is a duplicate.
func (ps Problems) Sorted() Problems {
	ps = slices.Clone(ps)
	ps.Sort()
	ps = slices.CompactFunc(ps, func(a, b Problem) bool { return compareProblems(a, b) == 0 })
	return slices.DeleteFunc(slices.Clone(ps), func(p Problem) bool {
		if p.Severity != SeverityWarning {
			return false
		}
		p.Severity = SeverityError
		_, repeats := slices.BinarySearchFunc(ps, p, compareProblems)
		return repeats
	})
}

func compareProblems(a, b Problem) int {
	return cmp.Or(
		cmp.Compare(a.File, b.File),
		cmp.Compare(a.Line, b.Line),
		cmp.Compare(a.Column, b.Column),
		cmp.Compare(a.Document, b.Document),
		a.Path.Compare(b.Path),
		cmp.Compare(a.Severity, b.Severity),
		cmp.Compare(a.Code, b.Code),
		cmp.Compare(a.Message, b.Message),
		cmp.Compare(a.Hint, b.Hint),
		slices.Compare(a.Origin, b.Origin),
	)
}
