// Package gitops lays the results of a build out as a directory that Flux or Argo CD delivers.
//
//	kustomization.yaml   lists the engine's resources; point the engine here
//	_fluxcd/, _argocd/   Kustomizations and sources, or Applications
//	shop/                one file for each object of the application shop
//
// Tiers and dependencies become Kustomizations that depend on each other, or sync waves.
package gitops

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"path"
	"regexp"
	"strings"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/emit"
	"github.com/armature-go/armature/compose/internal/engine"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/schema"
)

// Files returns the files for the engine of a profile, by their paths with slashes. A nil profile
// means Flux. The results must come from a build without errors, and do not change. If the problems
// contain an error, do not use the files.
func Files(results []compose.Result, profile *compose.Profile) (map[string][]byte, schema.Problems) {
	l := layout{GitOps: profile.Delivery(), files: map[string][]byte{}, owners: map[object.Key]string{}}
	add := l.addForFlux
	if l.Engine == compose.ArgoCD {
		if l.URL == "" {
			return nil, schema.Problems{profile.Locate(schema.Problem{
				Code: schema.FieldRequired, Path: schema.At("spec", "gitops", "url"),
				Message: "Argo CD needs the repository that will hold the output", Hint: "add its URL",
			})}
		}
		add, l.problems = l.addForArgoCD, WarnOfFluxTraits(results)
	}
	for _, r := range results {
		for _, o := range r.Objects() {
			l.owners[keyOf(o)] = "component " + o.Origin.Component
		}
	}
	var resources []any
	for _, r := range results {
		if len(r.Objects()) == 0 {
			continue
		}
		app := application{Result: r, settings: foldSettings(r), waves: assignWaves(r.Components)}
		app.name = object.Name(engine.MaxName, fmt.Sprint(app.settings["name"]))
		delete(app.settings, "name")
		if !l.claimName(app, object.Key{Name: app.name}) { // of its directory
			continue
		}
		l.problems = append(l.problems, app.checkOrder()...)
		for _, o := range add(app) {
			resources = append(resources, path.Join("_"+l.Engine, l.addResource(app, "_"+l.Engine, o)))
		}
	}
	l.addIndex("", resources)
	return l.files, l.problems
}

// layout collects the files.
type layout struct {
	compose.GitOps
	files    map[string][]byte
	owners   map[object.Key]string // who has a name, in words
	problems schema.Problems
}

// application is a result with what both engines derive from it.
type application struct {
	compose.Result
	name     string
	settings map[string]any // of its reconciliation entries
	waves    map[string]int // by component
}

func keyOf(o *compose.Object) object.Key {
	return object.Key{GVK: o.GVK().GroupKind().WithVersion(""), Namespace: o.Namespace(), Name: o.Name()}
}

// claimName reports a name that is taken. Choosing another one would make it depend on other
// applications, and an engine deletes the objects of a resource that is renamed.
func (l *layout) claimName(app application, key object.Key) bool {
	owner, isTaken := l.owners[key]
	if isTaken {
		l.problems = append(l.problems, app.Components[0].Component.Origin.Locate(schema.Problem{
			Code: schema.NameDuplicate, Message: fmt.Sprintf("the layout needs the name %s for this application and for %s", key.Name, owner),
			Hint: "set another name in a policy entry of type reconciliation",
		}))
	}
	l.owners[key] = "application " + app.Namespace + "/" + app.Application.Name
	return !isTaken
}

// addResource adds a resource of the engine, and returns the name of its file.
func (l *layout) addResource(app application, dir string, o *compose.Object) string {
	l.claimName(app, keyOf(o))
	name := strings.ToLower(o.GVK().Kind) + "-" + o.Name() + ".yaml"
	l.addFile(path.Join(dir, name), o.Tree)
	return name
}

var unsafeInFileName = regexp.MustCompile(`[^a-z0-9.-]`)

// addObject adds an object, and returns the name of its file.
func (l *layout) addObject(dir string, o *compose.Object) string {
	const maxStem = 200
	stem := unsafeInFileName.ReplaceAllString(strings.ToLower(object.Name(maxStem, o.Namespace(), o.GVK().Kind, o.Name())), "_")
	if l.files[path.Join(dir, stem+".yaml")] != nil { // such as two kinds called Cluster
		stem += fmt.Sprintf("_%.8x", sha256.Sum256([]byte(keyOf(o).String())))
	}
	l.addFile(path.Join(dir, stem+".yaml"), o.Tree)
	return stem + ".yaml"
}

// addIndex lists the files of a directory, which keeps the engine out of its subdirectories.
func (l *layout) addIndex(dir string, resources []any) {
	l.addFile(path.Join(dir, indexFile), map[string]any{"apiVersion": "kustomize.config.k8s.io/v1beta1", "kind": "Kustomization", "resources": resources})
}

const indexFile = "kustomization.yaml"

func (l *layout) addFile(name string, tree map[string]any) {
	var b bytes.Buffer
	if err := emit.Document(&b, tree); err != nil {
		l.problems = append(l.problems, schema.Problem{Code: schema.ValueInvalid, File: name, Message: err.Error()})
	}
	l.files[name] = b.Bytes()
}

// WarnOfMoves warns of each stale file whose object is now in another directory: the resource that
// delivered it may prune it before the new one takes it over.
func WarnOfMoves(stale []string, files map[string][]byte) schema.Problems {
	directories := map[string]string{}
	for name := range files {
		directories[path.Base(name)] = path.Dir(name)
	}
	delete(directories, indexFile)
	var problems schema.Problems
	for _, name := range stale {
		if dir, ok := directories[path.Base(name)]; ok {
			problems = append(problems, schema.Problem{
				Code: schema.DeliveryMoved, Severity: schema.SeverityWarning, File: name,
				Message: "the object moves to " + dir + ", so the engine may delete it and create it again",
				Hint:    "if it holds data, deliver it with the trait prune-protection before you commit this",
			})
		}
	}
	return problems
}
