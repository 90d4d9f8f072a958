package application

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"sync"

	"github.com/armature-go/armature/cmd/armature/source"
	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/delivery"
	"github.com/armature-go/armature/compose/gitops"
	"github.com/armature-go/armature/compose/netpol"
	"github.com/armature-go/armature/compose/parameter"
	"github.com/armature-go/armature/compose/raw"
	"github.com/armature-go/armature/compose/trait"
	"github.com/armature-go/armature/compose/workload"
	"github.com/armature-go/armature/kinds"
	"github.com/armature-go/armature/kinds/certmanager"
	"github.com/armature-go/armature/kinds/cnpg"
	"github.com/armature-go/armature/kinds/postgresql"
	"github.com/armature-go/armature/schema"
	"github.com/armature-go/armature/schema/crd"
)

// Options say what to build.
type Options struct {
	Files         []string  // with applications; a directory is its app.yaml, - is In
	In            io.Reader // only read if Files asks for it
	PlatformFiles PlatformFiles
	Parameters    Parameters
	Definitions   []crd.Source
	Digests       *Digests        // gets all inputs but Definitions; may be nil
	Build         compose.Options // Profile, Policy, Definitions and Load of it are set here
}

// Inputs returns the files that the options name, and those that a package among them may have.
func (o Options) Inputs() []string {
	platform := o.PlatformFiles
	all := slices.Concat(o.Files, o.Parameters.Files, platform.Overlays, platform.Capabilities, []string{platform.Profile, platform.Policy})
	for _, name := range o.Files {
		all = append(all, filepath.Join(name, "app.yaml"), filepath.Join(name, parameter.File), filepath.Join(filepath.Dir(name), parameter.File))
	}
	return all
}

// Result is the result of a build.
type Result struct {
	Results  []compose.Result // of no use if Problems has an error
	Problems schema.Problems  // sorted
	Files    int              // that could be opened
	Profile  *compose.Profile // nil if there is none

	registry *compose.Registry
	options  compose.Options
}

// DeletionOrder returns the objects of all results in the order in which to delete them.
func (r Result) DeletionOrder() []*compose.Object {
	return r.registry.DeletionOrder(r.Results, r.options)
}

// Extensions returns all component types of the program.
func Extensions() []compose.Extension {
	return []compose.Extension{
		raw.Extension(), delivery.Extension(), cnpg.Extension(), cnpg.BackupExtension(), postgresql.Extension(), certmanager.Extension(),
		workload.Extension(), trait.Extension(), netpol.Extension(netpol.Options{}), raw.SourceExtension(), gitops.Extension(),
	}
}

// Registry returns the registry of all component types of the program.
func Registry() *compose.Registry { return compose.MustRegister(Extensions()...) }

// Kind returns the table of a component type that is one custom resource; nil for any other type.
func Kind(component string) *kinds.Kind {
	for _, e := range Extensions() {
		for _, h := range e.Components {
			if k, ok := kinds.KindOf(h); ok && k.Type == component {
				return &k
			}
		}
	}
	return nil
}

// Run reads all files and builds what they say.
func Run(ctx context.Context, o Options) Result {
	platform, problems := o.PlatformFiles.read(Registry(), o.Files, o.Digests)
	r := run{Options: o, registry: platform.Registry}
	r.report(problems...)
	r.Build.Profile, r.Build.Policy = platform.Profile, platform.Policy
	r.Build.Load = o.Digests.wrapLoader(source.NewLoader().Load)
	r.packages = NewPackages(o.Parameters, o.Digests)
	definitions, problems := crd.Load(o.Definitions...)
	r.Build.Definitions = definitions
	r.readAll(ctx)
	r.report(r.packages.Problems(r.problems)...)
	r.report(problems...)
	results, problems := r.registry.Build(ctx, r.documents.Applications, r.Build)
	r.report(problems...)
	r.warnIfEmpty(results)
	return Result{Results: results, Problems: r.problems.Sorted(), Files: r.files, Profile: platform.Profile, registry: r.registry, options: r.Build}
}

// run is one build.
type run struct {
	Options
	registry  *compose.Registry
	packages  *Packages
	documents compose.Documents
	problems  schema.Problems
	files     int
	name      string // of the last file read, as problems name it
}

func (r *run) report(problems ...schema.Problem) { r.problems = append(r.problems, problems...) }

// readAll reads all files, several at once, and keeps their documents in order.
func (r *run) readAll(ctx context.Context) {
	parts := make([]run, len(r.Files))
	next := make(chan int)
	var wait sync.WaitGroup
	for range min(runtime.GOMAXPROCS(0), len(r.Files)) {
		wait.Go(func() {
			for i := range next {
				parts[i] = run{Options: r.Options, registry: r.registry, packages: r.packages}
				parts[i].read(&parts[i].documents, r.Files[i])
				if i == 0 && len(r.Files) >= manyFiles {
					parts[i].warmUp(ctx)
				}
			}
		})
	}
	for i := range r.Files {
		next <- i
	}
	close(next)
	wait.Wait()
	for _, part := range parts {
		r.files += part.files
		if d := part.documents; len(d.Profiles)+len(d.Policies)+len(d.Capabilities) > 0 {
			r.report(MisplacedPlatformDocument(part.name))
		}
		r.report(part.problems...)
		r.documents.Applications = append(r.documents.Applications, part.documents.Applications...)
	}
}

// manyFiles take about as long to read as a definition takes to compile.
const manyFiles = 100

// warmUp builds one application for nothing but to compile the definitions of its kinds, while the other
// processors read files. Otherwise all of them would wait for that later.
func (r *run) warmUp(ctx context.Context) {
	options := r.Build
	options.Load = nil
	apps := r.documents.Applications
	_, _ = r.registry.Build(ctx, apps[:min(len(apps), 1)], options) // the real build reports the same problems
}

// read adds the documents of a file.
func (r *run) read(into *compose.Documents, name string) {
	read := func(in io.Reader, name string) {
		r.files++
		r.readDocuments(into, name, in)
	}
	if name == "-" {
		r.Digests.hashWhileReading(stdinName, r.In, read)
	} else {
		r.open(documentFile(name), read)
	}
}

func (r *run) readDocuments(into *compose.Documents, name string, in io.Reader) {
	r.name = name
	for doc, problems := range schema.Documents(name, in) {
		r.report(problems...)
		if doc != nil && r.packages.Substitute(doc) {
			r.report(ReadDocument(r.registry, into, doc, problems)...)
		}
	}
}

// ReadDocument is [compose.Registry.ReadDocument], except that it refuses a Kubernetes object with
// one problem that says where the object belongs.
func ReadDocument(registry *compose.Registry, into *compose.Documents, doc *schema.Document, broken schema.Problems) schema.Problems {
	before := into.Len()
	problems := registry.ReadDocument(into, doc, broken)
	root, _ := doc.Value.(map[string]any)
	version, _ := root["apiVersion"].(string)
	kind, _ := root["kind"].(string)
	if into.Len() > before || version == "" || kind == "" || compose.IsDocument(root) || path.Dir(version) == path.Dir(compose.Version) {
		return problems
	}
	return doc.LocateProblems(schema.Problems{{
		Code: schema.ObjectKind, Path: schema.At("kind"), Message: "this " + kind + " is a Kubernetes object, and a build only reads documents of " + compose.Version,
		Hint: "put it into a component of type passthrough or manifests, or apply it from a file of its own",
	}})
}

// MisplacedPlatformDocument is the problem of a file of applications that also has a profile, policy
// or capability.
func MisplacedPlatformDocument(file string) schema.Problem {
	return schema.Problem{
		Code: schema.ObjectKind, File: file, Message: "a profile, policy or definition among the applications would have no effect",
		Hint: "give it with --profile, --policy or --capability-def",
	}
}

// documentFile returns the file that the name of a document stands for.
func documentFile(name string) string {
	if info, err := os.Stat(name); err == nil && info.IsDir() {
		return filepath.Join(name, "app.yaml")
	}
	return name
}

func (r *run) open(name string, use func(f io.Reader, name string)) {
	f, err := os.Open(name)
	if err != nil {
		r.reportUnreadable(name, err)
		return
	}
	defer f.Close() //nolint:errcheck // it was only read
	r.Digests.hashWhileReading(name, f, use)
}

func (r *run) reportUnreadable(name string, err error) {
	if wrapped, ok := errors.AsType[*fs.PathError](err); ok {
		err = wrapped.Err
	}
	r.report(schema.Problem{Code: schema.FileUnreadable, File: name, Message: err.Error()})
}

// warnIfEmpty warns of a build without objects.
func (r *run) warnIfEmpty(results []compose.Result) {
	for _, result := range results {
		if len(result.Objects()) > 0 {
			return
		}
	}
	if !r.problems.Failed() {
		r.report(schema.Problem{Code: schema.OutputEmpty, Severity: schema.SeverityWarning, Message: "the files hold no application, so there are no objects"})
	}
}
