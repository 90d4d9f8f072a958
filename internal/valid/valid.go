// Package valid checks names as Kubernetes does, and remembers recent ones that passed.
//
// The checks are regular expressions, and each pass asks about the same few names.
package valid

import (
	"hash/maphash"
	"regexp"
	"strings"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/util/validation"
)

// The checks report whether a text is such a name. They are safe for concurrent use.
var (
	DNSLabel      = cacheValidNames(validation.IsDNS1123Label)
	DNSSubdomain  = cacheValidNames(validation.IsDNS1123Subdomain)
	LabelValue    = cacheValidNames(validation.IsValidLabelValue)
	PortName      = cacheValidNames(validation.IsValidPortName)
	QualifiedName = cacheValidNames(validation.IsQualifiedName)
)

// Matching returns a check for texts that match a regular expression. It panics if that does not compile.
func Matching(pattern string) func(string) bool {
	return cacheTrueResults(regexp.MustCompile(pattern).MatchString)
}

func cacheValidNames(problems func(string) []string) func(string) bool {
	return cacheTrueResults(func(name string) bool { return len(problems(name)) == 0 })
}

// slots is how many names a check remembers at most.
const slots = 256

func cacheTrueResults(isValid func(string) bool) func(string) bool {
	var passed [slots]atomic.Pointer[string]
	seed := maphash.MakeSeed()
	return func(name string) bool {
		slot := &passed[maphash.String(seed, name)%slots]
		if known := slot.Load(); known != nil && *known == name {
			return true
		}
		if !isValid(name) {
			return false
		}
		slot.Store(new(strings.Clone(name))) // it may be part of a large text
		return true
	}
}
