package scaffold

import (
	"bytes"
	"context"
	"embed"
	"io"
	"strings"
	"text/template"
	"unicode"

	"golang.org/x/tools/txtar"
)

//go:embed templates
var templates embed.FS

const apiDir = "api/v1alpha1"

// project is an operator with the kind that it is to get. The templates use its exported names.
type project struct {
	dir string

	Name, Module, Group, Kind string
	Library                   library
}

// Singular returns the kind as it appears in names of files and objects.
func (p *project) Singular() string { return strings.ToLower(p.Kind) }

// Prefix returns the kind as the start of an unexported Go name: dnsZone for DNSZone.
func (p *project) Prefix() string {
	lower := strings.IndexFunc(p.Kind, unicode.IsLower)
	if lower < 0 {
		return p.Singular()
	}
	end := max(1, lower-1)
	return p.Singular()[:end] + p.Kind[end:]
}

// renderFiles returns the files of the named templates.
func (p *project) renderFiles(names ...string) ([]txtar.File, error) {
	var files []txtar.File
	for _, name := range names {
		parsed, err := template.ParseFS(templates, "templates/"+name+".txtar")
		if err != nil {
			return nil, err
		}
		var archive bytes.Buffer
		if err := parsed.Execute(&archive, p); err != nil {
			return nil, err
		}
		files = append(files, txtar.Parse(archive.Bytes()).Files...)
	}
	return files, nil
}

func (p *project) createOperator(ctx context.Context, progress io.Writer) error {
	files, err := p.renderFiles("operator", "kind")
	if err != nil {
		return err
	}
	return p.install(ctx, files, progress)
}
