package crd

import (
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
)

// The tests in kind/crdtest hold the verdicts of narrowed rules against a real server.
func TestFindReadFields(t *testing.T) {
	const unknown = "?"
	for rule, want := range map[string]string{
		"has(self.a) && self.b.c == oldSelf.d": "a b d message",
		"self.myself.all(x, x.size() > 0)":     "myself message",
		"self == oldSelf":                      unknown,
		"self.a == 1 || [self].size() == 1":    unknown,
		"oldSelf.hasValue ()":                  unknown,
		"self.?a.hasValue()":                   unknown,
		"self . a":                             unknown,
		"self.a__dash__b":                      unknown,
	} {
		s := &structuralschema.Structural{}
		s.XValidations = apiextensionsv1.ValidationRules{{Rule: rule, MessageExpression: "self.message"}}
		got := unknown
		if names, known := findReadFields(s); known {
			got = strings.Join(names, " ")
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", rule, got, want)
		}
	}
}
