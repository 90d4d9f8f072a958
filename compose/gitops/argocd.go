package gitops

import (
	"maps"
	"path"
	"strconv"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/engine"
)

// addForArgoCD adds the objects of an application, and returns its Application.
func (l *layout) addForArgoCD(app application) []*compose.Object {
	for _, c := range app.Components {
		for _, o := range c.Objects {
			l.addObject(app.name, withWave(o, app.waves[c.Component.Name]))
		}
	}
	for _, e := range app.Entries {
		for _, p := range engine.WarnOfFluxFields(e.Properties, fluxFields[e.Type]...) {
			l.problems = append(l.problems, e.Origin.Locate(p))
		}
	}
	source := map[string]any{"repoURL": l.URL, "targetRevision": l.Revision, "path": path.Join(l.Path, app.name)}
	return []*compose.Object{engine.NewApplication(l.GitOps, app.name, app.Namespace, source, app.settings)}
}

// fluxFields are the properties of entries that Argo CD has no use for.
var fluxFields = map[string][]string{
	reconciliationType: {"interval", "retryInterval", "timeout", "wait", "force"},
	healthCheckType:    {"kind"},
}

// withWave returns a copy of an object with a sync wave, unless its author has chosen one.
func withWave(o *compose.Object, wave int) *compose.Object {
	metadata, _ := o.Tree["metadata"].(map[string]any)
	authored, _ := metadata["annotations"].(map[string]any)
	annotations := map[string]any{"argocd.argoproj.io/sync-wave": strconv.Itoa(wave)}
	maps.Copy(annotations, authored)
	tree, metadata := maps.Clone(o.Tree), maps.Clone(metadata)
	tree["metadata"], metadata["annotations"] = metadata, annotations
	return &compose.Object{Tree: tree}
}
