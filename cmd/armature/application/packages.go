package application

import (
	"os"
	"path/filepath"
	"sync"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/parameter"
	"github.com/armature-go/armature/schema"
)

// stdinName is the file of documents from standard input, which belong to no package.
const stdinName = "stdin"

// Parameters are the user's values for all packages of a build.
type Parameters struct {
	Files       []string
	Assignments []string // name=value
}

// Packages fills in the documents that lie beside a package file. It is safe for concurrent use.
type Packages struct {
	assignments []string
	files       []*schema.Document
	isReadable  bool // whether all files are
	isExpected  bool // the user has given values

	mu     sync.Mutex
	reader run
	values map[string]*parameter.Values // by directory; nil after a problem
}

// NewPackages reads the files with values. Digests may be nil.
func NewPackages(given Parameters, digests *Digests) *Packages {
	p := &Packages{assignments: given.Assignments, isExpected: len(given.Files)+len(given.Assignments) > 0, values: map[string]*parameter.Values{}}
	p.reader.Digests = digests
	p.files, p.isReadable = p.reader.parseFiles(given.Files...)
	return p
}

// IsPackage reports whether a directory has a package file.
func IsPackage(dir string) bool {
	_, err := os.Lstat(filepath.Join(dir, parameter.File))
	return err == nil
}

// Substitute fills in a document if it belongs to a package, and reports whether to go on reading
// it. That is false after a problem, and for the package file itself.
func (p *Packages) Substitute(doc *schema.Document) bool {
	dir := filepath.Dir(doc.File)
	if doc.File == stdinName || !IsPackage(dir) {
		return true
	}
	kind, _ := compose.KindOf(doc.Value)
	p.mu.Lock()
	defer p.mu.Unlock()
	if kind == parameter.Kind {
		_, problems := parameter.Read(doc)
		p.reader.report(problems...)
		return false
	}
	if kind != compose.KindApplication {
		return true
	}
	if _, ok := p.values[dir]; !ok {
		p.values[dir] = p.resolve(filepath.Join(dir, parameter.File))
	}
	if p.values[dir] == nil {
		return false
	}
	problems := p.values[dir].Substitute(doc)
	p.reader.report(problems...)
	return !problems.Failed()
}

func (p *Packages) resolve(file string) *parameter.Values {
	docs, ok := p.reader.parseFiles(file)
	if !ok {
		return nil
	}
	if len(docs) != 1 {
		p.reader.report(schema.Problem{Code: schema.ObjectKind, File: file, Message: "the file must hold exactly one document, of kind " + parameter.Kind})
		return nil
	}
	pkg, problems := parameter.Read(docs[0])
	p.reader.report(problems...)
	if pkg == nil || !p.isReadable {
		return nil
	}
	values, problems := pkg.Resolve(p.files, p.assignments)
	p.reader.report(problems...)
	return values
}

// Problems returns all problems with packages and values. Call it after the last document, with
// the problems so far: a broken document may be the one that the values were meant for.
func (p *Packages) Problems(known schema.Problems) schema.Problems {
	if p.isExpected && len(p.values) == 0 && !known.Failed() {
		return append(p.reader.problems, schema.Problem{
			Code: schema.ParameterUnknown, Message: "--values and --set apply to no application", Hint: "they need one with a " + parameter.File + " beside it",
		})
	}
	return p.reader.problems
}
