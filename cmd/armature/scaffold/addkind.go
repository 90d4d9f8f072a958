package scaffold

import (
	"context"
	"fmt"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"golang.org/x/tools/txtar"
)

var groupMarker = regexp.MustCompile(`\+groupName="?([a-z0-9.-]+)`)

func (p *project) readModuleAndGroup() error {
	const groupFile = apiDir + "/groupversion.go"
	text, _ := os.ReadFile(filepath.Join(p.dir, groupFile)) // a missing file has no marker
	marker := groupMarker.FindSubmatch(text)
	if p.Module = readModulePath(p.dir); p.Module == "" || marker == nil {
		return fmt.Errorf("the directory %q needs go.mod and a +groupName in %s; name one that new operator created with --dir", p.dir, groupFile)
	}
	p.Group = string(marker[1])
	return nil
}

func (p *project) addKind(ctx context.Context, progress io.Writer) error {
	files, err := p.renderFiles("kind")
	if err != nil {
		return err
	}
	if err := p.checkUnused(files); err != nil {
		return err
	}
	program, err := os.ReadFile(filepath.Join(p.dir, "main.go"))
	if err != nil {
		return err
	}
	if program, err = insertController(program, p.Prefix()+"Controller()"); err != nil {
		return err
	}
	return p.install(ctx, append(files, txtar.File{Name: "main.go", Data: program}), progress)
}

// checkUnused refuses a kind whose files or types exist.
func (p *project) checkUnused(files []txtar.File) error {
	golden := txtar.File{Name: "testdata/" + p.Singular() + ".yaml"}
	for _, f := range append(slices.Clip(files), golden) {
		if _, err := os.Lstat(filepath.Join(p.dir, f.Name)); err == nil {
			return fmt.Errorf("%s exists already; choose another kind than %s", f.Name, p.Kind)
		}
	}
	declaration := regexp.MustCompile(`(?m)^type ` + p.Kind + `(Spec|Status|List)?\b`)
	entries, err := os.ReadDir(filepath.Join(p.dir, apiDir))
	for _, e := range entries {
		text, _ := os.ReadFile(filepath.Join(p.dir, apiDir, e.Name())) // the compiler reports what this misses
		if found := declaration.Find(text); found != nil {
			return fmt.Errorf("%s/%s declares %s already; choose another kind than %s", apiDir, e.Name(), found, p.Kind)
		}
	}
	return err
}

// insertController appends an expression to the list of controllers in the text of main.go.
func insertController(text []byte, controller string) ([]byte, error) {
	const listType = "[]operator.Controller"
	file, err := parser.ParseFile(token.NewFileSet(), "main.go", text, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	var lists []*ast.CompositeLit
	for node := range ast.Preorder(file) {
		if list, ok := node.(*ast.CompositeLit); ok && list.Type != nil && types.ExprString(list.Type) == listType {
			lists = append(lists, list)
		}
	}
	if len(lists) != 1 {
		return nil, fmt.Errorf("main.go has %d lists of the form %s{...}; it needs exactly one to take the new controller", len(lists), listType)
	}
	end := lists[0].Rbrace - file.FileStart
	if edited, err := format.Source(slices.Concat(text[:end], []byte(" "+controller+",\n"), text[end:])); err == nil {
		return edited, nil
	}
	return format.Source(slices.Concat(text[:end], []byte(", "+controller), text[end:])) // the list has no trailing comma
}
