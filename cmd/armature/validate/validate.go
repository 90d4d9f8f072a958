package validate

import (
	"context"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/cmd/armature/application"
	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/kinds"
	"github.com/armature-go/armature/schema"
	"github.com/armature-go/armature/schema/crd"
)

// Options say what to check, and against what.
type Options struct {
	Registry    *compose.Registry      // of component types, for documents; nil takes them for objects
	Extensions  []compose.Extension    // whose lints apply to objects, too
	Build       compose.Options        // for documents; Definitions is set here
	Parameters  application.Parameters // for documents in packages
	Definitions []crd.Source           // of the kinds
	Files       []string               // files and directories with objects; - is In
	In          io.Reader              // only read if Files asks for it
	Unknown     schema.Severity        // of an object whose kind nobody has defined
}

// Result is what Run has found.
type Result struct {
	Problems  schema.Problems // of definitions and of objects, sorted
	Objects   int             // that were checked against a definition
	Documents int             // of applications, profiles and policies
	Files     int             // that could be opened
}

// Run checks all objects in all files.
func Run(ctx context.Context, o Options) Result {
	r := run{Options: o, unknownKinds: map[string]bool{}, kinds: map[runtimeschema.GroupVersionKind]bool{}}
	r.packages = application.NewPackages(o.Parameters, nil)
	r.tables = tablesOf(o.Extensions)
	files := r.inputs(ctx)
	r.loadDefinitions(ctx, files)
	for _, file := range files {
		r.checkFile(ctx, file)
	}
	if o.Registry != nil {
		r.report(r.packages.Problems(r.result.Problems)...)
		o.Build.Definitions = r.set
		o.Build.RequireDefinitions = o.Unknown == schema.SeverityError
		_, found := o.Registry.Build(ctx, r.documents.Applications, o.Build)
		r.report(found...)
	}
	if o.Build.ShowDefinitions {
		r.report(r.set.SourceNotes(slices.Collect(maps.Keys(r.kinds))...)...)
	}
	r.refuseEmptyRun()
	r.result.Problems = slices.CompactFunc(r.result.Problems.Sorted(), func(a, b schema.Problem) bool {
		return reflect.DeepEqual(a, b) // report a problem once that both the definition and the object have
	})
	return r.result
}

// refuseEmptyRun fails a run that checked nothing, so that no pipeline takes it for a pass.
func (r *run) refuseEmptyRun() {
	if r.result.Objects+r.result.Documents > 0 || r.result.Problems.Failed() {
		return
	}
	why, hint := "the input holds no objects", "check the file names, or the command that writes the input"
	switch {
	case r.result.Files == 0:
		why, hint = "the directories hold no *.yaml, *.yml or *.json files", "name another directory, or the files themselves"
	case len(r.unknownKinds) > 0:
		why, hint = "no object has a kind with a known CustomResourceDefinition", "give the definitions with --crds; validate does not check built-in kinds"
	}
	r.report(schema.Problem{Code: schema.OutputEmpty, Message: "nothing was checked: " + why, Hint: hint})
}

// loadDefinitions loads the definitions: those in the files, which are checked, and then those that
// were given. An object may come before its definition, or in another file.
func (r *run) loadDefinitions(ctx context.Context, files []input) {
	var own []crd.Source
	for _, file := range files {
		source := crd.DefinitionsIn(file.name, file.open)
		set, problems := crd.Load(source)
		r.report(problems...)
		r.report(set.Prepare(ctx)...)
		if len(set.Kinds()) > 0 {
			own = append(own, source)
		}
	}
	given, problems := crd.Load(r.Definitions...)
	r.report(problems...)
	r.set, _ = given.With(own...) // whose problems have been reported
}

// run is one validation.
type run struct {
	Options
	set          *crd.Set
	tables       map[runtimeschema.GroupKind]kinds.Kind
	packages     *application.Packages
	result       Result
	documents    compose.Documents
	unknownKinds map[string]bool // kinds that nobody has defined, and that this was said of
	live         bool            // an object comes from a cluster, and this was said
	kinds        map[runtimeschema.GroupVersionKind]bool
}

func (r *run) report(problems ...schema.Problem) {
	r.result.Problems = append(r.result.Problems, problems...)
}

// checkObjects checks the objects of one file. A file with an application is input for build, so it
// gets the problems that build reports.
func (r *run) checkObjects(ctx context.Context, name string, in io.Reader) {
	r.result.Files++
	before := r.documents
	var asObjects, asDocuments schema.Problems
	for doc, problems := range schema.Documents(name, in) {
		r.report(problems...)
		if ctx.Err() != nil {
			return
		}
		switch {
		case doc == nil:
		case r.Registry != nil && compose.IsDocument(doc.Value):
			r.result.Documents++
			if r.packages.Substitute(doc) {
				r.report(r.Registry.ReadDocument(&r.documents, doc, problems)...)
			}
		default:
			asObjects = append(asObjects, doc.LocateProblems(r.checkObject(ctx, doc.Value, nil))...)
			if r.Registry != nil && len(asDocuments) < maxListed {
				asDocuments = append(asDocuments, application.ReadDocument(r.Registry, &compose.Documents{}, doc, problems)...)
			}
		}
	}
	applications := len(r.documents.Applications) - len(before.Applications)
	if applications == 0 {
		r.report(asObjects...)
		return
	}
	r.report(asDocuments...)
	if r.documents.Len()-before.Len() > applications {
		r.report(application.MisplacedPlatformDocument(name))
	}
}

// maxListed limits the problems that are reported for one list.
const maxListed = 1000

// checkObject checks one object, or all those of a list, such as kubectl writes. The path is that
// of the object in its document.
func (r *run) checkObject(ctx context.Context, v any, at schema.Path) schema.Problems {
	if v == nil && at == nil {
		return nil // a document that says nothing
	}
	object, ok := v.(map[string]any)
	if !ok {
		return schema.Problems{{Code: schema.ObjectKind, Path: at, Message: "this is no object with apiVersion and kind"}}
	}
	if items, ok := object["items"].([]any); ok && object["apiVersion"] == "v1" && object["kind"] == "List" {
		return r.checkList(ctx, items, at.Field("items"))
	}
	if gvk := kindOf(object); gvk.Group == apiextensionsv1.GroupName && gvk.Kind == "CustomResourceDefinition" {
		r.result.Objects++ // it was checked when it was read
		return nil
	}
	verdict := r.set.Check(ctx, object)
	var problems schema.Problems
	for _, p := range slices.Concat(verdict.Problems, r.lint(object, verdict.Problems)) {
		switch kind := fmt.Sprint(object["apiVersion"], " ", object["kind"]); {
		case p.Code == schema.SchemaUnavailable:
			if r.unknownKinds[kind] {
				continue
			}
			r.unknownKinds[kind], p.Severity = true, r.Unknown
		case p.Severity == schema.SeverityWarning && p.Path.Compare(schema.At("metadata", "resourceVersion")) == 0: // all objects of a cluster have one
			if r.live {
				continue
			}
			r.live = true
		}
		if p.File == "" { // otherwise it is one of the definition
			p.Path = slices.Concat(at, p.Path)
		}
		problems = append(problems, p)
	}
	if verdict.Object != nil {
		r.result.Objects++
		r.kinds[kindOf(object)] = true
	}
	return problems
}

// checkList checks the objects of a list.
func (r *run) checkList(ctx context.Context, items []any, at schema.Path) schema.Problems {
	var problems schema.Problems
	for i, item := range items {
		if len(problems) > maxListed {
			return append(problems, schema.Problem{
				Code: schema.YAMLLimit, Severity: schema.SeverityWarning, Path: at.Item(i),
				Message: fmt.Sprintf("the objects before have more than %d problems; this one and those after it are not looked at", maxListed),
			})
		}
		problems = append(problems, r.checkObject(ctx, item, at.Item(i))...)
	}
	return problems
}

func kindOf(object map[string]any) runtimeschema.GroupVersionKind {
	version, _ := object["apiVersion"].(string)
	kind, _ := object["kind"].(string)
	return runtimeschema.FromAPIVersionAndKind(version, kind)
}
