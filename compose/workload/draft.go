package workload

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/manifest"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/schema"
)

type tree = map[string]any

// draft is the workload of one component while it is built.
type draft struct {
	*handler

	in         compose.Input
	properties lint.Value
	object     *compose.Object
	selector   map[string]string
	problems   schema.Problems
}

// Draft returns the workload, its Service, its ServiceAccount and its claims.
func (h *handler) Draft(in compose.Input) ([]*compose.Object, schema.Problems) {
	name := in.Name(h.gvk.Kind)
	if len(validation.IsDNS1123Label(name)) > 0 {
		return nil, schema.Problems{{
			Code: schema.ObjectMetadata, Message: fmt.Sprintf("%q cannot be the name of a container", name),
			Hint: "rename the component: use up to 63 lower case letters, digits and -",
		}}
	}
	if in.Faults.Failed() {
		return nil, nil // the build reports them
	}
	property.SetDefaults(h.about.Schema, in.Properties)
	d := &draft{
		handler: h, in: in, properties: lint.Of(in.Properties), selector: map[string]string{"app": name},
		object: manifest.New(h.gvk.GroupVersion().String(), h.gvk.Kind, name, tree{}),
	}
	d.object.Lints = h.lints
	d.set(h.main.Field("name"), name)
	d.copyProperties()
	d.setLabels()
	d.addPorts()
	d.addSidecars()
	d.setResourceDefaults()
	objects := slices.Concat([]*compose.Object{d.object}, d.addService(), d.addServiceAccount(), d.addVolumes())
	return objects, d.problems
}

func (d *draft) report(at schema.Path, message, hint string) {
	d.problems = append(d.problems, schema.Problem{Code: schema.ValueInvalid, Path: at, Message: message, Hint: hint})
}

func (d *draft) get(at schema.Path) lint.Value { return lint.Of(d.object.Tree).At(at) }

// set sets a value that does not count as a default.
func (d *draft) set(at schema.Path, value any) {
	(&compose.Object{Tree: d.object.Tree}).Set(at, value, "")
}

// setFrom sets a value unless it is nil. Problems with it point to the property from.
func (d *draft) setFrom(at schema.Path, value any, from schema.Path) {
	if value != nil {
		d.set(at, value)
		d.object.Fields = append(d.object.Fields, compose.Source{At: at, From: from})
	}
}

// appendFrom is setFrom for a new item of a list. It returns the path of the item.
func (d *draft) appendFrom(list schema.Path, item any, from schema.Path) schema.Path {
	at := list.Item(d.get(list).Len())
	d.setFrom(at, item, from)
	return at
}

func (d *draft) podMetadata() schema.Path { return d.pod[:len(d.pod)-1].Field("metadata") }

func (d *draft) copyProperties() {
	for name, value := range d.in.Properties {
		for _, s := range d.sections {
			if _, ok := s.fields[name]; ok {
				d.setFrom(s.at.Field(name), value, schema.At(name))
			}
		}
	}
	for name, at := range map[string]schema.Path{
		"podLabels": d.podMetadata().Field("labels"), "podAnnotations": d.podMetadata().Field("annotations"), "podSecurityContext": d.pod.Field("securityContext"),
	} {
		d.setFrom(at, d.in.Properties[name], schema.At(name))
	}
	for _, probe := range d.properties.Select("probes.*") {
		d.setFrom(d.main.Field(probe.Key()+"Probe"), probe.Raw(), probe.Path())
	}
}

func (d *draft) setLabels() {
	for _, key := range []string{"app", compose.ComponentLabel} {
		if d.properties.Get("podLabels").Field(key).Raw() != nil {
			d.report(schema.At("podLabels", key), "the component selects its pods by this label", "remove it")
		}
		d.set(d.podMetadata().Field("labels").Field(key), d.object.Name())
	}
	d.set(schema.At("metadata", "labels"), manifest.Labels(d.selector))
	if !d.batch {
		d.set(schema.At("spec", "selector"), manifest.Selector(d.selector))
	}
}

func (d *draft) addPorts() {
	list, port, others := d.main.Field("ports"), d.in.Properties["port"], d.properties.Select("ports.*")
	if port == nil && len(others) == 0 && d.defaultPort != 0 {
		port = d.defaultPort
	}
	if port != nil {
		d.set(list.Item(0).Field("name"), "http")
		d.setFrom(list.Item(0).Field("containerPort"), port, schema.At("port"))
	}
	seen := map[[2]any]bool{{port, "TCP"}: port != nil}
	for _, other := range others {
		key := [2]any{other.Get("containerPort").Raw(), protocolOf(other)}
		if seen[key] || !other.Has("name") {
			d.report(other.Path(), "each port needs its own name and number", "name it, or remove the duplicate")
		}
		seen[key] = true
		d.appendFrom(list, other.Raw(), other.Path())
	}
}

func protocolOf(port lint.Value) string { return cmp.Or(port.Get("protocol").Text(), "TCP") }

// addSidecars adds the sidecars. Those of a Job are native ones, or it would never complete.
func (d *draft) addSidecars() {
	for _, sidecar := range d.properties.Select("sidecars.*") {
		list := "containers"
		if d.batch {
			list, sidecar.Map()["restartPolicy"] = "initContainers", "Always"
		}
		d.appendFrom(d.pod.Field(list), sidecar.Raw(), sidecar.Path())
	}
}

// setResourceDefaults completes the resources of the main container from the policy, then with
// requests that fit the limits.
func (d *draft) setResourceDefaults() {
	set := func(at schema.Path, value, by string) {
		if value != "" && d.get(at).Raw() == nil {
			d.object.Set(at, value, by)
		}
	}
	defaults, byType := d.in.Defaults(d.gvk.GroupKind()), "the type "+d.name
	requests, limits := d.main.Field("resources").Field("requests"), d.main.Field("resources").Field("limits")
	for _, r := range []struct{ name, request, limit, fallback string }{
		{"cpu", defaults.CPURequest, defaults.CPULimit, "100m"},
		{"memory", defaults.MemoryRequest, defaults.MemoryLimit, "128Mi"},
	} {
		set(requests.Field(r.name), r.request, "the policy")
		set(limits.Field(r.name), r.limit, "the policy")
		if limit := d.get(limits.Field(r.name)); !limit.IsSet() || limit.Quantity().Cmp(resource.MustParse(r.fallback)) >= 0 {
			set(requests.Field(r.name), r.fallback, byType) // otherwise Kubernetes requests the limit
		}
	}
	if request := d.get(requests.Field("memory")); request.Quantity().Sign() > 0 {
		set(limits.Field("memory"), request.Text(), byType)
	}
}

// addService declares the endpoint and returns the Service, if the workload has one.
func (d *draft) addService() []*compose.Object {
	var ports []any
	endpoint := compose.Endpoint{Selector: d.selector}
	for _, port := range d.get(d.main).Select("ports.*") {
		number := port.Get("containerPort")
		ports = append(ports, tree{"name": port.Get("name").Text(), "port": number.Raw(), "targetPort": number.Raw(), "protocol": protocolOf(port)})
		if protocolOf(port) == "TCP" {
			endpoint.Ports = append(endpoint.Ports, int32(number.Int(0)))
		}
	}
	if !d.serves || len(ports) == 0 && !d.stateful {
		return nil
	}
	if len(endpoint.Ports) > 0 {
		d.object.Endpoints = []compose.Endpoint{endpoint}
	}
	name, spec := d.in.Name("Service"), tree{"selector": manifest.Labels(d.selector)}
	if len(ports) > 0 {
		spec["ports"] = ports
	}
	if d.stateful {
		spec["clusterIP"] = "None"
		d.set(schema.At("spec", "serviceName"), name)
		d.object.Flows = []compose.Flow{{Role: compose.FlowOperation}} // its pods talk to each other
	}
	service := manifest.New("v1", "Service", name, tree{"spec": spec})
	service.Unique = []string{"Service " + name}
	return []*compose.Object{service}
}

func (d *draft) addServiceAccount() []*compose.Object {
	if d.properties.Has("serviceAccountName") {
		return nil
	}
	name := d.in.Name("ServiceAccount")
	d.set(d.pod.Field("serviceAccountName"), name)
	return []*compose.Object{manifest.New("v1", "ServiceAccount", name, tree{"automountServiceAccountToken": false})}
}

// addVolumes adds volumes and their mounts, and returns the claims.
func (d *draft) addVolumes() []*compose.Object {
	if problems := lint.Check(d.in.Properties, volumeLints); len(problems) > 0 {
		d.problems = append(d.problems, problems...)
		return nil
	}
	var claims []*compose.Object
	for _, v := range d.properties.Select("volumes.*") {
		if v.Has("mountPath") {
			d.appendFrom(d.main.Field("volumeMounts"), manifest.Pick(v.Map(), mountFields...), v.Path())
		}
		name, volume, claim := v.Get("name").Text(), sourcesOf(v), v.At(schema.At("claim"))
		if claim.IsSet() && d.stateful {
			at := d.appendFrom(schema.At("spec", "volumeClaimTemplates"), tree{"metadata": tree{"name": name}, "spec": tree{}}, v.Path())
			manifest.SetClaim(d.object, d.get(at.Field("spec")), claim, d.in.Defaults(d.gvk.GroupKind()).StorageSize)
			continue
		}
		if claim.IsSet() {
			o := d.newClaim(name, claim)
			claims, volume = append(claims, o), tree{"persistentVolumeClaim": tree{"claimName": o.Name()}}
		}
		volume["name"] = name
		d.appendFrom(d.pod.Field("volumes"), volume, v.Path())
	}
	return claims
}

// mountFields are the fields of a volume in the properties that describe its mount.
var mountFields = []string{"name", "mountPath", "subPath", "readOnly"}

// sourcesOf returns the other fields.
func sourcesOf(volume lint.Value) tree {
	sources := maps.Clone(volume.Map())
	maps.DeleteFunc(sources, func(name string, _ any) bool { return slices.Contains(mountFields, name) })
	return sources
}

func (d *draft) newClaim(volume string, claim lint.Value) *compose.Object {
	if manifest.IsExclusive(claim) {
		replicas := d.properties.Get("replicas").Int(1)
		if _, counted := d.about.Schema.Properties["replicas"]; counted {
			d.set(schema.At("spec", "replicas"), int64(replicas)) // keeps the default of the policy out
		}
		if !manifest.LimitToOnePod(d.object, replicas) {
			d.report(claim.Path(), "only one node can mount this claim, and the component runs several pods at once", manifest.ExclusiveHint)
		}
	}
	// Doubled hyphens keep volume b-c of component a apart from volume c of component a-b.
	name := strings.ReplaceAll(d.object.Name(), "-", "--") + "-" + strings.ReplaceAll(volume, "-", "--")
	return manifest.NewClaim(name, claim, d.in.Defaults(runtimeschema.GroupKind{Kind: "PersistentVolumeClaim"}).StorageSize)
}
