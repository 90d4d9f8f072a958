package redact

import (
	"bytes"
	"cmp"
	"iter"
	"math"
	"slices"
	"unicode/utf8"
)

// search finds values in texts.
type search struct {
	first  [256]bool           // the bytes that one of them begins with
	starts map[string][]needle // by their first four bytes
	minLen int                 // of the shortest one
}

// needle is one text to search for.
type needle struct {
	text   []byte
	asWord bool
}

// span is a part of a text.
type span struct{ from, to int }

// newSearch prepares the search for values.
func newSearch(values iter.Seq[value]) *search {
	s := &search{starts: map[string][]needle{}, minLen: math.MaxInt}
	for v := range values {
		text := bytes.TrimSpace(v.text)
		s.add(needle{text, v.visibility == asWord})
		parts := [][]byte{text}
		if bytes.IndexByte(text, '\n') >= 0 {
			for _, line := range secretLines(text) {
				s.add(needle{text: line})
				parts = append(parts, line)
			}
		}
		for _, part := range parts {
			if len(part) >= 8 && len(text) < 1000 && bytes.ContainsAny(part, "0123456789") { // a key or a certificate is not changed so
				s.add(needle{text: bytes.ToUpper(part)})
				s.add(needle{text: bytes.ToLower(part)})
			}
		}
	}
	return s
}

func (s *search) add(n needle) {
	s.first[n.text[0]], s.minLen = true, min(s.minLen, len(n.text))
	start := string(n.text[:shortest])
	s.starts[start] = append(s.starts[start], n)
}

// spans returns the parts of a text that contain values, in order and without overlaps.
func (s *search) spans(text string) []span {
	var found []span
	s.find([]byte(text), 3, func(from, to int) { found = append(found, span{from, to}) })
	slices.SortFunc(found, func(a, b span) int { return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.to, b.to)) })
	var apart []span
	for _, next := range found {
		if n := len(apart); n > 0 && next.from < apart[n-1].to {
			apart[n-1].to = max(apart[n-1].to, next.to)
			continue
		}
		apart = append(apart, next)
	}
	return apart
}

// find calls mark for each value in a text, and in the decoded forms of its parts, down to a
// depth.
func (s *search) find(text []byte, depth int, mark func(from, to int)) {
	if len(text) < s.minLen { // no decoding makes a text longer
		return
	}
	for i, b := range text {
		if s.first[b] {
			if n := s.matchAt(text, i); n > 0 {
				mark(i, i+n)
			}
		}
	}
	if depth == 0 {
		return
	}
	for _, unescape := range escapes {
		if plain, at := unescape(text); at != nil {
			s.find(plain, depth-1, func(from, to int) { mark(at[from], at[to]) })
		}
	}
	var part span
	markPart := func(int, int) { mark(part.from, part.to) }
	for _, decode := range encodings {
		for at, plain := range decode(text) {
			part = at
			if utf8.Valid(plain) {
				s.find(plain, depth-1, markPart)
			} else {
				s.find(plain, 0, markPart)
			}
		}
	}
}

// matchAt returns the length of the longest value that begins at an index; 0 if there is none.
func (s *search) matchAt(text []byte, i int) int {
	if len(text)-i < shortest {
		return 0
	}
	n := 0
	for _, one := range s.starts[string(text[i:i+shortest])] {
		end := i + len(one.text)
		if len(one.text) <= n || !bytes.HasPrefix(text[i:], one.text) {
			continue
		}
		if !one.asWord || (i == 0 || !isWordByte(text[i-1])) && (end == len(text) || !isWordByte(text[end])) {
			n = len(one.text)
		}
	}
	return n
}

func isWordByte(b byte) bool {
	return b >= 'a' && b <= 'z' || b >= 'A' && b <= 'Z' || b >= '0' && b <= '9'
}
