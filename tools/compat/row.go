package main

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// row is a combination of client libraries, named by their minor versions, and the directories
// whose packages cannot be built with it.
type row struct {
	name, runtime, k8s string
	without            []string
	unneeded           []string // path prefixes of modules that only those require, and that want newer libraries
}

// rows are the combinations that are supported; see docs/compatibility.md.
var rows = []row{
	{"0.25/0.37", "v0.25.2", "v0.37.2", nil, nil},
	{"0.24/0.36", "v0.24.1", "v0.36.6", nil, nil},
	{"0.23/0.35", "v0.23.3", "v0.35.10", []string{"kinds", "cmd/armature", "compose/internal/acceptance"}, []string{"github.com/cloudnative-pg/", "helm.sh/"}},
}

// choose returns the row of a name, or all.
func choose(name string) ([]row, error) {
	if name == "" {
		return rows, nil
	}
	i := slices.IndexFunc(rows, func(r row) bool { return r.name == name })
	if i < 0 {
		return nil, fmt.Errorf("there is no row %q; there are %s", name, names())
	}
	return rows[i : i+1], nil
}

func names() string {
	var all []string
	for _, r := range rows {
		all = append(all, r.name)
	}
	return strings.Join(all, ", ")
}

// required is what a go.mod requires, as go mod edit -json prints it.
type required struct {
	Require []requirement `json:"Require"`
}

type requirement struct {
	Path     string `json:"Path"`
	Version  string `json:"Version"`
	Indirect bool   `json:"Indirect"`
}

// moves are the modules that have no minor version of their own for a version of
// Kubernetes: which of their commits belongs to it is what k8s.io/apiserver requires.
var moves = []string{"k8s.io/kube-openapi", "sigs.k8s.io/structured-merge-diff/v6"}

// version is the version of a module in this row; empty where the row has no say.
func (r row) version(module string) string {
	switch module {
	case "sigs.k8s.io/controller-runtime":
		return r.runtime
	case "k8s.io/api", "k8s.io/apiextensions-apiserver", "k8s.io/apimachinery", "k8s.io/apiserver", "k8s.io/client-go", "k8s.io/component-base":
		return r.k8s
	}
	return ""
}

// swap makes a module require the versions of a row. What is required indirectly is
// forgotten, and found anew.
func (t trial) swap(ctx context.Context, dir string, r row) error {
	before, err := t.requires(ctx, dir)
	if err != nil {
		return err
	}
	edit := []string{"mod", "edit"}
	for _, m := range before {
		version := r.version(m.Path)
		unneeded := slices.ContainsFunc(r.unneeded, func(prefix string) bool { return strings.HasPrefix(m.Path, prefix) })
		switch {
		case m.Indirect, slices.Contains(moves, m.Path), unneeded:
			edit = append(edit, "-droprequire="+m.Path)
		case version != "":
			edit = append(edit, "-require="+m.Path+"@"+version)
		}
	}
	if _, err := t.goes(ctx, dir, edit...); err != nil {
		return err
	}
	if _, err := t.goes(ctx, dir, "mod", "tidy"); err != nil {
		return err
	}
	after, err := t.requires(ctx, dir)
	if err != nil {
		return err
	}
	for _, m := range after {
		if want := r.version(m.Path); want != "" && m.Version != want {
			return fmt.Errorf("%s is %s in %s, as something requires it that the row %s does not name", m.Path, m.Version, dir, r.name)
		}
	}
	return nil
}

func (t trial) requires(ctx context.Context, dir string) ([]requirement, error) {
	text, err := t.goes(ctx, dir, "mod", "edit", "-json")
	if err != nil {
		return nil, err
	}
	var file required
	if err := json.Unmarshal([]byte(text), &file); err != nil {
		return nil, fmt.Errorf("reading go.mod in %s: %w", dir, err)
	}
	return file.Require, nil
}
