package application

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/armature-go/armature/compose"
	policies "github.com/armature-go/armature/compose/policy"
	"github.com/armature-go/armature/schema"
)

// PlatformFiles are the files of the platform that say how to build documents.
type PlatformFiles struct {
	Profile, Policy string   // empty is none
	Overlays        []string // profiles to lay over Profile, in order
	Capabilities    []string // with definitions of capabilities, besides those next to the documents
}

// Platform is the content of these files.
type Platform struct {
	Registry *compose.Registry // with the defined capabilities
	Profile  *compose.Profile
	Policy   *policies.Policy
}

// Read reads the files, and the directory definitions next to each document, where it ignores
// documents of other kinds.
func (a PlatformFiles) Read(registry *compose.Registry, documents []string) (Platform, schema.Problems) {
	return a.read(registry, documents, nil)
}

func (a PlatformFiles) read(registry *compose.Registry, documents []string, digests *Digests) (Platform, schema.Problems) {
	r := run{Options: Options{Digests: digests}, registry: registry}
	r.addCapabilities(a.Capabilities, documents)
	p := Platform{Registry: r.registry}
	if len(a.Overlays) > 0 {
		p.Profile = r.foldProfiles(append([]string{a.Profile}, a.Overlays...))
	} else {
		r.readOne("--profile", a.Profile, func(d compose.Documents) int {
			if len(d.Profiles) == 1 {
				p.Profile = d.Profiles[0]
			}
			return len(d.Profiles)
		})
	}
	r.readOne("--policy", a.Policy, func(d compose.Documents) int {
		if len(d.Policies) == 1 {
			p.Policy = d.Policies[0]
		}
		return len(d.Policies)
	})
	return p, r.problems
}

// foldProfiles lays the profiles in files over each other.
func (r *run) foldProfiles(files []string) *compose.Profile {
	docs, ok := r.parseFiles(files...)
	if !ok || len(docs) == 0 {
		return nil
	}
	profile, problems := r.registry.FoldProfiles(docs[0], docs[1:]...)
	r.report(problems...)
	return profile
}

// parseFiles returns the documents of files, and whether it could read all. It skips empty names.
func (r *run) parseFiles(files ...string) (docs []*schema.Document, ok bool) {
	before := r.problems.Errors()
	for _, name := range files {
		if name == "" {
			continue
		}
		r.open(name, func(f io.Reader, name string) {
			for doc, problems := range schema.Documents(name, f) {
				r.report(problems...)
				docs = append(docs, doc)
			}
		})
	}
	return docs, r.problems.Errors() == before
}

// readOne reads the one document that a flag names.
func (r *run) readOne(flag, name string, use func(compose.Documents) int) {
	if name == "" {
		return
	}
	before := r.problems.Errors()
	found := r.readSeparately(name)
	n := use(found)
	if r.problems.Errors() == before && (n != 1 || found.Len() != 1) {
		r.report(schema.Problem{Code: schema.ObjectKind, File: name, Message: fmt.Sprintf("%s takes a file with one document of its kind, and nothing else", flag)})
	}
}

// addCapabilities adds the capabilities of the files, and of the directories next to the
// documents, to the registry.
func (r *run) addCapabilities(files, documents []string) {
	var all []*compose.Capability
	for _, name := range files {
		before := r.problems.Errors()
		found := r.readSeparately(name)
		all = append(all, found.Capabilities...)
		if r.problems.Errors() == before && (found.Len() == 0 || found.Len() != len(found.Capabilities)) {
			r.report(schema.Problem{Code: schema.ObjectKind, File: name, Message: "--capability-def takes a file with CapabilityDefinitions, and nothing else"})
		}
	}
	for _, name := range r.definitionFiles(documents) {
		all = append(all, r.capabilitiesIn(name)...)
	}
	registry, problems := r.registry.Define(all...)
	r.registry = registry
	r.report(problems...)
}

// readSeparately reads a file that is not among the documents to build.
func (r *run) readSeparately(name string) compose.Documents {
	var found compose.Documents
	r.open(name, func(f io.Reader, name string) { r.report(r.registry.Read(&found, name, f)...) })
	return found
}

// capabilitiesIn returns the capabilities in a file that may contain anything else.
func (r *run) capabilitiesIn(name string) []*compose.Capability {
	var found compose.Documents
	r.open(name, func(f io.Reader, name string) {
		for doc, problems := range schema.Documents(name, f) {
			r.report(problems...)
			if doc == nil {
				continue
			}
			if kind, ours := compose.KindOf(doc.Value); ours && kind == compose.KindCapability {
				r.report(r.registry.ReadDocument(&found, doc, problems)...)
			}
		}
	})
	return found.Capabilities
}

// definitionFiles returns the files in the directories next to documents.
func (r *run) definitionFiles(documents []string) []string {
	var directories, files []string
	for _, name := range documents {
		if name != "-" {
			directories = append(directories, filepath.Join(filepath.Dir(documentFile(name)), "definitions"))
		}
	}
	slices.Sort(directories)
	for _, directory := range slices.Compact(directories) {
		entries, err := os.ReadDir(directory)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			r.reportUnreadable(directory, err)
		}
		for _, entry := range entries {
			if ext := filepath.Ext(entry.Name()); !entry.IsDir() && (ext == ".yaml" || ext == ".yml") {
				files = append(files, filepath.Join(directory, entry.Name()))
			}
		}
	}
	return files
}
