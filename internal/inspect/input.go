package inspect

import (
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/internal/crds"
	"github.com/armature-go/armature/internal/spec"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/schema"
	"github.com/armature-go/armature/schema/crd"
)

// validationError reports everything that is wrong with files.
type validationError struct{ problems schema.Problems }

func (e *validationError) Error() string { return strings.TrimRight(e.problems.Text(), "\n") }

func (*validationError) Is(target error) bool { return target == cli.ErrFormatted }

// input reads the files and arguments of commands.
type input struct {
	*spec.Operator

	set   *crd.Set // of the operator's CustomResourceDefinitions
	kinds *kind.Table
}

func newInput(op *spec.Operator) (*input, error) {
	var sources []crd.Source
	for _, files := range op.CRDs {
		sources = append(sources, crd.FS("CRDs of "+op.Name, files))
	}
	set, problems := crd.Load(sources...)
	if problems.Failed() {
		return nil, &validationError{problems}
	}
	converted, err := convertedDefinitions(op)
	if err != nil {
		return nil, err
	}
	if set, problems = set.With(converted...); problems.Failed() {
		return nil, &validationError{problems}
	}
	return &input{Operator: op, set: set, kinds: op.KindTable()}, nil
}

// ownerInFile is a custom resource that was read from a file.
type ownerInFile struct {
	file       string
	controller int // index of its controller
	owner      component.Owner
	tree       map[string]any // as written
}

// readObjects reads the objects of files, where - is standard input. Its error reports all
// problems at once.
func (in *input) readObjects(files []string, stdin io.Reader, decode func(doc *schema.Document, obj map[string]any) schema.Problems) error {
	var problems schema.Problems
	for _, name := range files {
		from, closeInput, err := openInput(name, stdin)
		if err != nil {
			return err
		}
		for doc, syntaxProblems := range schema.Documents(name, from) {
			problems = append(problems, syntaxProblems...)
			if doc == nil || doc.Value == nil || syntaxProblems.Failed() {
				continue
			}
			obj, ok := doc.Value.(map[string]any)
			if !ok {
				problems = append(problems, doc.LocateProblems(schema.Problems{{Code: schema.ObjectKind, Message: "this is no object with apiVersion and kind"}})...)
				continue
			}
			found := checkIdentityTypes(obj)
			if !found.Failed() {
				found = decode(doc, obj)
			}
			problems = append(problems, doc.LocateProblems(found)...)
		}
		closeInput()
	}
	if problems.Failed() {
		return &validationError{problems.Sorted()}
	}
	return nil
}

func openInput(name string, stdin io.Reader) (io.Reader, func(), error) {
	if name == "-" {
		return stdin, func() {}, nil
	}
	f, err := os.Open(name)
	if err != nil {
		return nil, nil, err
	}
	return f, func() { _ = f.Close() }, nil
}

// readOwners reads the operator's custom resources from files.
func (in *input) readOwners(ctx context.Context, files []string, stdin io.Reader, namespace string) ([]ownerInFile, error) {
	var all []ownerInFile
	err := in.readObjects(files, stdin, func(doc *schema.Document, obj map[string]any) schema.Problems {
		g, problems := in.decodeOwner(ctx, obj, namespace)
		if g != nil {
			g.file = doc.File
			all = append(all, *g)
		}
		return problems
	})
	if err == nil && len(all) == 0 {
		err = &validationError{schema.Problems{{Code: schema.ObjectKind, File: strings.Join(files, ", "), Message: "there is no custom resource in it", Hint: in.ownerKindsHint()}}}
	}
	return all, err
}

// ownerKindsHint names the kinds that the operator reconciles.
func (in *input) ownerKindsHint() string {
	names := make([]string, len(in.Controllers))
	for i, c := range in.Controllers {
		names[i] = crds.KindName(c.GVK)
	}
	return in.Name + " runs " + strings.Join(names, ", ")
}

// decodeOwner decodes a custom resource. If the operator has a definition of its kind, it
// validates the resource and fills in defaults; else it refuses unknown fields.
func (in *input) decodeOwner(ctx context.Context, tree map[string]any, namespace string) (*ownerInFile, schema.Problems) {
	u := &unstructured.Unstructured{Object: maps.Clone(tree)}
	index := in.findController(u.GroupVersionKind())
	if index < 0 {
		return nil, schema.Problems{{
			Code: schema.ObjectKind, Path: schema.At("kind"),
			Message: fmt.Sprintf("%s is no kind that this operator runs", crds.KindName(u.GroupVersionKind())), Hint: in.ownerKindsHint(),
		}}
	}
	if u.GetName() == "" {
		return nil, schema.Problems{{Code: schema.FieldRequired, Path: schema.At("metadata", "name"), Message: "it has no name"}}
	}
	if scope := in.set.Scope(u.GroupVersionKind().GroupKind()); u.GetNamespace() == "" && !strings.EqualFold(scope, string(kind.Cluster)) {
		u = u.DeepCopy()
		u.SetNamespace(namespace)
	}
	written := u.Object
	if in.set.File(u.GroupVersionKind().GroupKind()) != "" {
		verdict := in.set.Check(ctx, u.Object)
		if verdict.Problems.Failed() {
			return nil, verdict.Problems
		}
		u = &unstructured.Unstructured{Object: verdict.Object}
	}
	u, err := in.convertOwner(ctx, u, in.Controllers[index].GVK)
	if err != nil {
		return nil, schema.Problems{{Code: schema.ObjectKind, Path: schema.At("apiVersion"), Message: singleLine(err)}}
	}
	owner := in.Controllers[index].NewOwner()
	if problems := decodeTyped(u.Object, owner); problems.Failed() {
		return nil, problems
	}
	owner.GetObjectKind().SetGroupVersionKind(u.GroupVersionKind())
	return &ownerInFile{controller: index, owner: owner, tree: written}, nil
}

// singleLine returns the text of an error on one line.
func singleLine(err error) string {
	text := err.Error()
	return strings.Join(strings.Fields(text), " ")
}
