package cluster

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	kresource "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	kjson "sigs.k8s.io/json"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/cluster/configfile"
	"github.com/armature-go/armature/cluster/pod"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/merge"
)

// defaultsLayer names the lowest layer of config. The others have the paths of their fields as names.
const defaultsLayer = "the product's defaults"

// SpreadOverNodes returns an affinity for [Role].Defaults that prefers different nodes for the pods
// of a role. It requires nothing: with fewer nodes than pods, some would never start.
func SpreadOverNodes(clusterName, role string) *runtime.RawExtension {
	selector := &metav1.LabelSelector{MatchLabels: map[string]string{instanceLabel: clusterName, roleLabel: role}}
	term := corev1.WeightedPodAffinityTerm{Weight: 70, PodAffinityTerm: corev1.PodAffinityTerm{TopologyKey: corev1.LabelHostname, LabelSelector: selector}}
	anti := &corev1.PodAntiAffinity{PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{term}}
	raw, _ := json.Marshal(corev1.Affinity{PodAntiAffinity: anti}) // API types always encode
	return &runtime.RawExtension{Raw: raw}
}

// foldConfig folds the config of the product, the role and the role group.
func (g *groupBuilder[T, C]) foldConfig() error {
	role := g.spec.Roles[g.id.role]
	layers := slices.DeleteFunc([]merge.TypedLayer[C]{
		{Name: defaultsLayer, Value: g.role.Defaults},
		{Name: g.overrides[0].path + ".config", Value: role.Config},
		{Name: g.overrides[1].path + ".config", Value: role.RoleGroups[g.id.name].Config},
	}, func(l merge.TypedLayer[C]) bool { return l.Value == nil })
	for i, l := range layers {
		layers[i].Reset = (*l.Value).Common().Reset
	}
	config, trace, err := g.folder.Fold(layers...)
	if err != nil {
		return toInvalidError(err)
	}
	common := config.Common()
	g.group.Config, g.config, g.configTrace = config, *common.DeepCopy(), trace
	return errors.Join(g.foldAffinity(layers), g.validateConfig())
}

// foldAffinity decodes the affinity of every layer, and warns about inherited members that the result lacks.
func (g *groupBuilder[T, C]) foldAffinity(layers []merge.TypedLayer[C]) error {
	from, dropped := "", map[string]string{} // messages by member
	for _, l := range layers {
		raw := (*l.Value).Common().Affinity
		affinity, err := g.affinities.decode(l.Name, raw)
		if err != nil {
			return err
		}
		if slices.Contains(l.Reset, "affinity") || rawJSON(raw) != nil && affinity == nil {
			g.affinity = nil
			clear(dropped)
		}
		if affinity == nil {
			continue
		}
		for _, member := range affinityMembers(g.affinity) {
			dropped[member] = fmt.Sprintf("%s.affinity drops %s of %s", l.Name, member, from)
		}
		for _, member := range affinityMembers(affinity) {
			delete(dropped, member)
		}
		g.affinity, from = affinity.DeepCopy(), l.Name
	}
	if len(dropped) > 0 {
		g.warnings["AffinityOverridden"] = strings.Join(slices.Sorted(maps.Values(dropped)), ", ") + "; repeat what you want to keep, or add affinity to config.reset"
	}
	return nil
}

// affinities are those that a pass has decoded, by their JSON: the groups of a role share most.
type affinities map[string]*corev1.Affinity

func (known affinities) decode(layer string, raw *runtime.RawExtension) (*corev1.Affinity, error) {
	if affinity, ok := known[string(rawJSON(raw))]; ok {
		return affinity, nil
	}
	affinity, err := decodeAffinity(layer, raw)
	if err == nil {
		known[string(rawJSON(raw))] = affinity
	}
	return affinity, err
}

// decodeAffinity decodes strictly, since the CRD has no schema for it. It returns nil for an empty one.
func decodeAffinity(layer string, raw *runtime.RawExtension) (*corev1.Affinity, error) {
	affinity := &corev1.Affinity{}
	if len(rawJSON(raw)) > 0 {
		if strict, err := kjson.UnmarshalStrict(raw.Raw, affinity); err != nil || len(strict) > 0 {
			_, _, precise := merge.Patch(&corev1.Affinity{}, merge.RawLayer{Name: layer + ".affinity", JSON: raw.Raw})
			return nil, cmp.Or[error](toInvalidError(precise), &condition.InvalidError{Field: layer + ".affinity", Problem: errors.Join(append(strict, err)...).Error()})
		}
	}
	if len(affinityMembers(affinity)) == 0 {
		affinity = nil
	} else if e := pod.Validate(&corev1.PodTemplateSpec{Spec: corev1.PodSpec{Affinity: affinity}}); e != nil {
		return nil, toInvalidError(&merge.Error{Layer: layer, Path: e.Path[1:], Problem: e.Problem})
	}
	return affinity, nil
}

// affinityMembers names the members that are not empty.
func affinityMembers(a *corev1.Affinity) []string {
	if a == nil {
		return nil
	}
	var members []string
	for i, size := range [...]int{a.NodeAffinity.Size(), a.PodAffinity.Size(), a.PodAntiAffinity.Size()} {
		if size > 0 {
			members = append(members, [...]string{"nodeAffinity", "podAffinity", "podAntiAffinity"}[i])
		}
	}
	return members
}

// findConfigField returns a field of config in the highest layer that sets something at or below it.
func (g *groupBuilder[T, C]) findConfigField(field string) string {
	layer := g.overrides[0].path + ".config"
	for _, origin := range g.configTrace {
		last := origin.Settings[len(origin.Settings)-1].Layer
		if strings.HasPrefix(last, g.overrides[1].path) && strings.HasPrefix(strings.Join(origin.Path, ".")+".", field+".") {
			layer = last
		}
	}
	return layer + "." + field
}

// gracePeriodSeconds rounds the timeout up; it returns 0 if that cannot be read.
func gracePeriodSeconds(c v1alpha1.Config) int64 {
	d, _ := time.ParseDuration(ptr.Deref(c.GracefulShutdownTimeout, "30s"))
	return int64(math.Ceil(d.Seconds()))
}

func containerResources(r v1alpha1.Resources) corev1.ResourceRequirements {
	out := corev1.ResourceRequirements{Requests: corev1.ResourceList{}, Limits: corev1.ResourceList{}}
	set := func(name corev1.ResourceName, bounds *v1alpha1.Range) {
		if bounds != nil && bounds.Min != nil {
			out.Requests[name] = *bounds.Min
		}
		if bounds != nil && bounds.Max != nil {
			out.Limits[name] = *bounds.Max
		}
	}
	for name, amount := range r.Extended {
		set(corev1.ResourceName(name), &v1alpha1.Range{Min: &amount, Max: &amount})
	}
	set(corev1.ResourceCPU, r.CPU)
	set(corev1.ResourceEphemeralStorage, r.EphemeralStorage)
	if m := r.Memory; m != nil {
		set(corev1.ResourceMemory, &v1alpha1.Range{Min: cmp.Or(m.Request, m.Limit), Max: m.Limit})
	}
	return out
}

func buildClaimTemplate(v DataVolume, r v1alpha1.Resources) corev1.PersistentVolumeClaim {
	own, all := r.Volumes[v.name()], ptr.Deref(r.Storage, v1alpha1.Storage{})
	capacity := ptr.Deref(cmp.Or(own.Capacity, all.Capacity), kresource.MustParse("10Gi"))
	return corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Name: v.name(), Labels: v.Labels, Annotations: v.Annotations},
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{cmp.Or(v.AccessMode, corev1.ReadWriteOnce)}, StorageClassName: cmp.Or(own.StorageClass, all.StorageClass),
			Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: capacity}},
		},
	}
}

// prefixTrace returns the trace with the name of a source in front of every path.
func prefixTrace(source string, trace merge.Trace) merge.Trace {
	trace = slices.Clone(trace)
	for i := range trace {
		trace[i].Path = append([]string{source}, trace[i].Path...)
	}
	return trace
}

// toInvalidError turns the refusal of a layer into an error about a field of the custom resource.
func toInvalidError(err error) error {
	if e, ok := errors.AsType[*merge.Error](err); ok {
		return &condition.InvalidError{Field: strings.TrimSuffix(e.Layer+"."+merge.FormatPath(e.Path), "."), Problem: e.Problem}
	}
	if e, ok := errors.AsType[*configfile.Error](err); ok {
		return &condition.InvalidError{Field: strings.TrimSuffix(fmt.Sprintf("%s[%s][%s]", cmp.Or(e.Layer, "files"), e.File, e.Key), "[]"), Problem: e.Problem}
	}
	return err
}
