package raw

import (
	"cmp"
	"path"
	"slices"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/engine"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/schema"
)

// artifact is an OCI artifact with manifests, which the engine pulls.
type artifact struct{}

func (artifact) About() compose.About {
	return compose.About{
		Type: "oci", Summary: "an OCI artifact with manifests, for Flux or Argo CD",
		Schema: property.Object("an artifact", property.Fields{
			"source":          property.Required(property.Object("where the artifact is", property.Fields{"url": property.Required(property.String("its repository, as oci://host/name"))})),
			"version":         property.Required(property.String("a tag, or a digest as sha256:…")),
			"path":            {Type: schema.String, Description: "the directory with the manifests", Default: "./"},
			"prune":           {Type: schema.Boolean, Description: "whether the engine deletes objects that leave the artifact", Default: true},
			"interval":        intervalProperty,
			"targetNamespace": namespaceProperty,
		}),
	}
}

func (artifact) Draft(in compose.Input) ([]*compose.Object, schema.Problems) {
	if in.Faults.Failed() {
		return nil, nil // has been reported
	}
	p := in.Properties
	source, _ := p["source"].(map[string]any)
	address, version, directory := textOf(source, "url"), textOf(p, "version"), cmp.Or(textOf(p, "path"), "./")
	if problems := slices.Concat(checkURL(in, address, schema.At("source", "url"), "oci"), checkOCIVersion(in), checkEngineFields(in)); problems.Failed() {
		return nil, problems
	}
	name := nameResource(in, "oci")
	if in.GitOps.Engine == compose.ArgoCD {
		from := map[string]any{"repoURL": address, "targetRevision": version, "path": path.Clean(directory)}
		app := engine.NewApplication(in.GitOps, name, cmp.Or(textOf(p, "targetNamespace"), in.Namespace), from, p)
		return []*compose.Object{app}, engine.WarnOfFluxFields(p, "interval")
	}
	interval := cmp.Or(textOf(p, "interval"), engine.Interval)
	repository := newFluxSource(in, "OCIRepository", map[string]any{"url": address, "ref": engine.OCIRef(version), "interval": interval})
	return []*compose.Object{repository, engine.New(in.GitOps, "Kustomization", name, map[string]any{
		"sourceRef": engine.Reference(repository), "path": directory, "prune": engine.Prunes(p), "interval": interval, "targetNamespace": p["targetNamespace"],
	})}, nil
}
