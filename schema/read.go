package schema

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"sync"

	"go.yaml.in/yaml/v3"
)

// What a text may cost. An honest document is far below each of these.
const (
	maxDocument = 3 << 20 // bytes of one document: what the API server takes as one request
	maxDepth    = 500     // objects and lists within each other
	maxRepeated = 4 << 20 // size of what aliases repeat, see reader.spend
	maxProblems = 1000    // of one document
)

const bufferSize = 16 << 10

// Document is one document of a file: its value, and the place of everything in it.
// It is safe for concurrent use as long as nobody changes it.
type Document struct {
	File   string
	Number int // of the document in the file, from 0; empty ones do not count
	Value  any // as the API server would read it: map[string]any, []any, string, int64, float64, bool or nil

	Substituted bool // Value has the values of parameters where the text has their placeholders

	text       []byte     // nil if nothing can be read of it
	nodes      *yaml.Node // of the text, once a place in it was asked for: they take far more memory than the value
	once       sync.Once
	lineOffset int // lines of the file before its text
}

// Text returns the text of the document, without the lines that separate it from others; nil if it
// could not be read at all. Do not change it.
func (d *Document) Text() []byte { return d.text }

// Documents reads a file of YAML or JSON documents, one after the other, in the way
// kubectl does: documents are divided by lines that begin with ---, and empty ones
// are skipped; objects of JSON need no such line between them, if each begins on a line of
// its own. Each document comes with the problems of its text, in their order; it
// is nil if it cannot be read at all, and whoever goes on with one that has problems
// does it to find more of them. What is wrong with one document hides nothing of the
// next. The reader is read once, and never more of it is held than one document.
//
// The text is UTF-8, or UTF-16 with a byte order mark. A document has at most 3 MiB. Of a longer
// List, as kubectl get writes it, each item is a document, and the List without items comes last.
//
// Values are those of sigs.k8s.io/yaml, so yes is true and 010 is 8. What that reads
// in silence and no author means is a problem: a key that stands twice, or before a
// merge key (<<) that sets it again.
func Documents(file string, r io.Reader) iter.Seq2[*Document, Problems] {
	return func(yield func(*Document, Problems) bool) {
		s := splitter{in: bufio.NewReaderSize(asUTF8(r), bufferSize)}
		number := 0
		for s.next() {
			d := &Document{File: file, Number: number, lineOffset: s.first - 1}
			problems := d.parse(&s)
			if d.text == nil && problems == nil {
				continue
			}
			if d.text == nil {
				d = nil
			}
			if number++; !yield(d, problems) {
				return
			}
		}
		if s.err != nil {
			yield(nil, Problems{{Code: FileUnreadable, File: file, Line: s.line, Document: number, Message: s.err.Error()}})
		}
	}
}

// splitter splits a file into the texts of its documents.
type splitter struct {
	in   *bufio.Reader
	line int // lines that have been read
	err  error
	last bool      // the end of the file has been reached
	list *longList // nil outside of its items

	// The document at hand.
	text  []byte
	first int    // the line that it begins on
	long  bool   // it is longer than it may be, and text is its beginning
	asked bool   // whether it was checked for being a JSON object, which no later line changes
	junk  string // what follows the --- before it, which has to be nothing
	tail  string // what follows the --- after it
}

// next reads the next document, and reports whether there is one.
func (s *splitter) next() bool {
	s.text, s.first, s.long, s.asked, s.junk, s.tail = nil, s.line+1, false, false, s.tail, ""
	if s.list != nil && s.nextItem() {
		return true
	}
	for begin := true; !s.last; {
		if begin && s.objectEnds() {
			return true
		}
		part, err := s.in.ReadSlice('\n')
		if begin && len(part) > 0 {
			s.line++
			if rest, ok := bytes.CutPrefix(part, []byte("---")); ok {
				s.setTail(rest)
				s.skipLine(err)
				return true
			}
		}
		if s.beginList(part) {
			return s.next()
		}
		s.addText(part)
		begin = !errors.Is(err, bufio.ErrBufferFull)
		s.setError(err)
	}
	return s.err == nil && (len(s.text) > 0 || s.long || s.junk != "")
}

// setTail keeps what follows --- on its line, unless that is a comment.
func (s *splitter) setTail(rest []byte) {
	if rest = bytes.TrimSpace(rest); len(rest) > 0 && rest[0] != '#' {
		s.tail = string(rest[:min(len(rest), 20)])
	}
}

// addText adds to the current text, up to the limit of a document.
func (s *splitter) addText(part []byte) {
	if s.long = s.long || len(s.text)+len(part) > maxDocument; !s.long {
		s.text = append(s.text, part...)
	}
}

// objectEnds reports whether the current document is a JSON object, and the next line begins
// another one.
func (s *splitter) objectEnds() bool {
	next, err := s.in.Peek(1)
	if s.asked || err != nil || next[0] != '{' || !bytes.HasSuffix(bytes.TrimRight(s.text, " \t\r\n"), []byte("}")) {
		return false
	}
	s.asked = true
	return json.Valid(s.text)
}

// skipLine reads the rest of a line.
func (s *splitter) skipLine(err error) {
	for errors.Is(err, bufio.ErrBufferFull) {
		_, err = s.in.ReadSlice('\n')
	}
	s.setError(err)
}

// setError notes how a read ended.
func (s *splitter) setError(err error) {
	switch {
	case err == nil, errors.Is(err, bufio.ErrBufferFull):
	case errors.Is(err, io.EOF):
		s.last = true
	default:
		s.last, s.err = true, err
	}
}

// parse parses the current text of the splitter. It returns no problems and sets no text if there
// is no document in it.
func (d *Document) parse(s *splitter) Problems {
	switch {
	case s.junk != "":
		return Problems{{
			Code: YAMLSyntax, File: d.File, Line: d.lineOffset, Column: 5, Document: d.Number,
			Message: fmt.Sprintf("%q follows --- on its line", s.junk),
			Hint:    "begin the document on the next line",
		}}
	case s.long:
		return Problems{{
			Code: YAMLLimit, File: d.File, Line: s.first, Column: 1, Document: d.Number,
			Message: fmt.Sprintf("the document is longer than %d MiB, which is more than the API server takes as one object", maxDocument>>20),
			Hint:    "split it into several documents, a list in JSON for example with jq '.items[]'",
		}}
	}
	root, problem := parseDocument(s.text)
	if problem != nil {
		problem.File, problem.Document = d.File, d.Number
		problem.Line += d.lineOffset
		return Problems{*problem}
	}
	if root == nil {
		return nil
	}
	d.text = s.text
	r := reader{doc: d}
	d.Value = r.readValue(root)
	if r.stopped {
		d.text = nil
	}
	r.problems.Sort()
	return r.problems
}

// rootNode returns the text as nodes with their places. The text has been parsed before, without a
// problem.
func (d *Document) rootNode() *yaml.Node {
	d.once.Do(func() { d.nodes, _ = parseDocument(d.text) })
	return d.nodes
}
