package raw

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/engine"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/schema"
)

// helmChart is a chart that the engine installs, or that the build renders.
type helmChart struct{}

// The properties that only one way of delivery takes.
var (
	nativeFields   = []string{"releaseName", "targetNamespace", "interval", "driftDetection", "crds", "valuesFrom"}
	templateFields = []string{"digest", "kubeVersion", "apiVersions", "scopeOverrides", "external"}
)

// maxReleaseName is Helm's limit.
const maxReleaseName = 53

func (helmChart) About() compose.About {
	return compose.About{
		Type: "helmchart", Summary: "a Helm chart, rendered here or left to Flux or Argo CD",
		Schema: property.Object("a chart", withObjectProperties(property.Fields{
			"source": property.Required(property.Object("where the chart is: one of url, name and path", property.Fields{
				"url":       property.String("a Helm repository (https://) or an OCI repository (oci://)"),
				"path":      property.String("a directory or an archive, from the directory of the document"),
				"name":      property.String("an existing source of Flux"),
				"kind":      property.String("the kind of that source", "HelmRepository", "GitRepository", "Bucket", "OCIRepository"),
				"namespace": property.String("the namespace of that source; that of Flux by default"),
			})),
			"chart":           property.String("the name of the chart in the repository; an OCI URL may end in it instead"),
			"version":         property.String("the version of the chart; a Helm repository also takes a range"),
			"delivery":        property.String("native, the default, leaves the chart to the engine; template renders it and checks its objects", "native", "template"),
			"values":          {Type: schema.Object, Description: "the values; null erases a default of the chart", Open: true},
			"digest":          digestProperty,
			"kubeVersion":     property.String("the Kubernetes version that templates see"),
			"apiVersions":     property.Strings("the APIs that templates see besides the built-in ones, as group/version or group/version/Kind"),
			"releaseName":     property.String("the name of the release; that of the component by default"),
			"targetNamespace": namespaceProperty,
			"interval":        intervalProperty,
			"driftDetection":  property.String("what Flux does about changes in the cluster", "enabled", "warn", "disabled"),
			"crds":            property.String("what the engine does with the chart's definitions", "Skip", "Create", "CreateReplace"),
			"valuesFrom": property.Objects("values that Flux reads from its own namespace", property.Fields{
				"kind":       property.Required(property.String("its kind", "ConfigMap", "Secret")),
				"name":       property.Required(property.String("its name")),
				"valuesKey":  property.String("the key with the values"),
				"targetPath": property.String("the one value that the key sets"),
				"optional":   property.Boolean("whether the object may be missing"),
			}),
		})),
	}
}

// release is one component of the type helmchart.
type release struct {
	compose.Input
	source                    map[string]any
	name, url, chart, version string
}

func (helmChart) Draft(in compose.Input) ([]*compose.Object, schema.Problems) {
	if in.Faults.Failed() {
		return nil, nil // has been reported
	}
	p := in.Properties
	r := release{Input: in, name: cmp.Or(textOf(p, "releaseName"), in.Component.Name), chart: textOf(p, "chart"), version: textOf(p, "version")}
	r.source, _ = p["source"].(map[string]any)
	r.url = textOf(engine.OmitEmpty(r.source), "url")
	if engine.IsOCI(r.url) && r.chart != "" {
		r.url = strings.TrimSuffix(r.url, "/") + "/" + r.chart
	}
	if problems := slices.Concat(r.checkSource(), r.checkDelivery(), r.checkName(), checkEngineFields(in)); problems.Failed() {
		return nil, problems
	}
	switch {
	case p["delivery"] == "template":
		return r.render()
	case in.GitOps.Engine == compose.ArgoCD:
		return r.draftForArgoCD(), engine.WarnOfFluxFields(p, "interval", "driftDetection")
	default:
		return r.draftForFlux(), nil
	}
}

func (r release) checkSource() schema.Problems {
	has := func(name string) bool { return r.source[name] != nil }
	isReference := has("name") && has("kind") && !has("url") && !has("path")
	isDirect := len(r.source) == 1 && (has("url") || has("path"))
	at := schema.At("source", "url")
	switch {
	case !isReference && !isDirect:
		return refuse(schema.ValueUnion, "the source does not name exactly one place", "write url, or path, or name and kind", "source")
	case has("path") || r.source["kind"] == "OCIRepository":
		return refuseFields(r.Input, "with a source that is one chart", "chart", "version", "digest")
	case engine.IsOCI(r.url):
		return append(checkURL(r.Input, r.url, at, "oci"), checkOCIVersion(r.Input)...)
	case r.chart == "":
		return refuse(schema.FieldRequired, "the source may hold many charts", "add chart with the name of one", "chart")
	case isReference:
		return nil
	}
	return checkURL(r.Input, r.url, at, "https", "http", "oci")
}

func (r release) checkDelivery() schema.Problems {
	isTemplate, isArgoCD := r.Properties["delivery"] == "template", r.GitOps.Engine == compose.ArgoCD
	switch {
	case r.source["name"] != nil && (isTemplate || isArgoCD):
		return refuse(schema.FieldRefused, "only Flux can read its own sources", "write the url of the repository", "source", "name")
	case isTemplate:
		return refuseFields(r.Input, "with delivery: template", nativeFields...)
	case r.source["path"] != nil:
		return refuse(schema.FieldRefused, "the engine cannot read a local chart", "add delivery: template", "source", "path")
	case isArgoCD && r.Properties["valuesFrom"] != nil:
		return refuseFields(r.Input, "with Argo CD", "valuesFrom")
	}
	return refuseFields(r.Input, "without delivery: template", templateFields...)
}

func (r release) checkName() schema.Problems {
	if len(r.name) <= maxReleaseName && len(validation.IsDNS1123Subdomain(r.name)) == 0 {
		return nil
	}
	return refuse(schema.ValueFormat, fmt.Sprintf("Helm refuses the release name %q", r.name), fmt.Sprintf("use at most %d lower case letters, digits and -", maxReleaseName), "releaseName")
}

// copyValues returns the values with their nulls, because Helm has yet to lay them over the chart's.
func (r release) copyValues() any {
	var values any
	if text, err := json.Marshal(r.Component.Properties["values"]); err == nil { // the schema has checked that
		_ = json.Unmarshal(text, &values)
	}
	return values
}

func (r release) render() ([]*compose.Object, schema.Problems) {
	chart := &compose.Chart{Name: r.chart, Version: r.version, Release: r.name, Namespace: r.Namespace, KubeVersion: textOf(r.Properties, "kubeVersion")}
	chart.Values, _ = r.copyValues().(map[string]any)
	versions, _ := r.Properties["apiVersions"].([]any)
	for _, version := range versions {
		chart.APIVersions = append(chart.APIVersions, fmt.Sprint(version))
	}
	objects, problems := loadObjects(r.Input, compose.Request{URL: r.url, Path: textOf(r.source, "path"), Chart: chart}, schema.At("source"))
	objects, warnings := removeHooks(objects)
	return objects, append(problems, warnings...)
}

// removeHooks removes the hooks that an installation does not run: as a plain object, a hook for
// deletion would run at once. It warns of all hooks but tests.
func removeHooks(objects []*compose.Object) (kept []*compose.Object, warnings schema.Problems) {
	for _, o := range objects {
		annotations, _ := ensureMetadata(o.Tree)["annotations"].(map[string]any)
		hook, outcome := textOf(annotations, "helm.sh/hook"), "is left out"
		if hook == "" || strings.Contains(hook, "install") {
			kept, outcome = append(kept, o), "becomes a plain object"
		}
		if hook != "" && !strings.HasPrefix(hook, "test") {
			warnings = append(warnings, locateAtObject(o, "metadata", schema.Problem{
				Code: schema.DeliveryIgnored, Severity: schema.SeverityWarning,
				Message: fmt.Sprintf("the %s hook %s %s", hook, o.Name(), outcome), Hint: "use delivery: native if the chart needs its hooks",
			}))
		}
	}
	return kept, warnings
}

func (r release) targetNamespace() string {
	return cmp.Or(textOf(r.Properties, "targetNamespace"), r.Namespace)
}

func (r release) draftForArgoCD() []*compose.Object {
	helm := engine.OmitEmpty(map[string]any{"releaseName": r.name, "valuesObject": r.copyValues()})
	if r.Properties["crds"] == "Skip" {
		helm["skipCrds"] = true
	}
	source := map[string]any{"repoURL": r.url, "chart": r.chart, "targetRevision": cmp.Or(r.version, "*"), "helm": helm}
	if engine.IsOCI(r.url) {
		source["chart"], source["path"] = nil, "."
	}
	return []*compose.Object{engine.NewApplication(r.GitOps, nameResource(r.Input, "chart"), r.targetNamespace(), source, nil)}
}

func (r release) draftForFlux() []*compose.Object {
	interval := cmp.Or(textOf(r.Properties, "interval"), engine.Interval)
	spec := map[string]any{
		"releaseName": r.name, "targetNamespace": r.targetNamespace(), "storageNamespace": r.targetNamespace(),
		"interval": interval, "values": r.copyValues(), "valuesFrom": r.Properties["valuesFrom"],
	}
	if mode := r.Properties["driftDetection"]; mode != nil {
		spec["driftDetection"] = map[string]any{"mode": mode}
	}
	if crds := r.Properties["crds"]; crds != nil {
		spec["install"], spec["upgrade"] = map[string]any{"crds": crds}, map[string]any{"crds": crds}
	}
	var objects []*compose.Object
	reference := r.source
	if r.url != "" {
		source := r.newRepository(interval)
		objects, reference = append(objects, source), engine.Reference(source)
	}
	if reference["kind"] == "OCIRepository" {
		spec["chartRef"] = reference
	} else {
		spec["chart"] = map[string]any{"spec": engine.OmitEmpty(map[string]any{"chart": r.chart, "version": r.version, "sourceRef": reference})}
	}
	return append(objects, engine.New(r.GitOps, "HelmRelease", nameResource(r.Input, "chart"), spec))
}

func (r release) newRepository(interval string) *compose.Object {
	if !engine.IsOCI(r.url) {
		return newFluxSource(r.Input, "HelmRepository", map[string]any{"url": r.url, "interval": interval})
	}
	return newFluxSource(r.Input, "OCIRepository", map[string]any{
		"url": r.url, "interval": interval, "ref": engine.OCIRef(strings.ReplaceAll(r.version, "+", "_")), // as helm push writes tags
		"layerSelector": map[string]any{"mediaType": "application/vnd.cncf.helm.chart.content.v1.tar+gzip", "operation": "copy"},
	})
}
