// Package pod lays the overrides of users over the pod template of a role group, and checks the result.
package pod

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/armature-go/armature/merge"
)

// ConfigVolume is the name of the volume with the generated files.
const ConfigVolume = "config"

// TmpVolume is the name of the writable /tmp. Users may replace it.
const TmpVolume = "tmp"

// IsReservedVolume reports whether only the library may declare a volume of that name.
func IsReservedVolume(name string) bool {
	return slices.Contains([]string{ConfigVolume, "log", "vector-config", "vector-data", "jmx-exporter-config"}, name)
}

// Base is a generated pod template, with everything injected, and what overrides must leave intact.
type Base struct {
	Template *corev1.PodTemplateSpec
	Main     string            // name of the main container
	Selector map[string]string // labels that the pods keep
	Claims   []string          // names of claim templates
	Files    []string          // paths of the generated files within their volume
	Allowed  AllowList
	Security *corev1.SecurityContext // lies beneath the security context of added containers; nil for none
}

// Override applies strategic merge patches to a copy of the template; without any, it completes and returns
// the template itself. A refusal is a [*merge.Error] that names the layer from which on the problem exists.
func (b Base) Override(layers ...merge.RawLayer) (result *corev1.PodTemplateSpec, trace merge.Trace, err error) {
	if result = b.Template; len(layers) > 0 || result == nil {
		if result, trace, err = b.Patch(layers...); err != nil {
			return nil, nil, err
		}
	}
	problem := b.findProblem(result)
	if problem == nil {
		b.Complete(result)
		return result, trace, nil
	}
	problem.Layer = "the product's pod"
	for n := len(layers); n > 0; n-- {
		before, _, _ := b.Patch(layers[:n-1]...) // these layers have just been applied
		if earlier := b.findProblem(before); earlier == nil || earlier.Problem != problem.Problem || !slices.Equal(earlier.Path, problem.Path) {
			problem.Layer = layers[n-1].Name
			break
		}
	}
	return nil, nil, problem
}

// Patch is [Base.Override] that checks only the fields and types of the layers. The template may be nil.
func (b Base) Patch(layers ...merge.RawLayer) (*corev1.PodTemplateSpec, merge.Trace, error) {
	layers = slices.Clone(layers)
	for i := range layers {
		layers[i].JSON = nameMainContainer(layers[i].JSON, b.Main)
	}
	return merge.Patch(b.Template, layers...)
}

func (b Base) findProblem(result *corev1.PodTemplateSpec) *merge.Error {
	if problem := b.Allowed.Check("Pod", b.Template, result); problem != nil {
		return problem
	}
	return b.Check(result)
}

// nameMainContainer gives containers without a name that of the main one. It returns any patch
// that has none as it is, so that the merge reports its mistakes.
func nameMainContainer(patch []byte, name string) []byte {
	var tree map[string]any
	decoder := json.NewDecoder(bytes.NewReader(patch))
	if decoder.UseNumber(); !json.Valid(patch) || decoder.Decode(&tree) != nil {
		return patch
	}
	spec, _ := tree["spec"].(map[string]any)
	containers, _ := spec["containers"].([]any)
	for _, item := range containers {
		if c, ok := item.(map[string]any); ok && c["$patch"] == nil && (c["name"] == nil || c["name"] == "") {
			c["name"] = name
			patch, _ = json.Marshal(tree) // it was decoded from JSON
			break
		}
	}
	return patch
}

// Complete restores the labels of the selector, and hardens the containers that overrides have added.
func (b Base) Complete(result *corev1.PodTemplateSpec) {
	result.Labels = labels.Merge(result.Labels, b.Selector)
	for _, c := range listContainers(result) {
		if FindContainer(b.Template, c.Name) == nil {
			Harden(c.Container, b.Security)
		}
	}
}

// Check returns the first way in which a template breaks the base or fails [Validate], without a
// layer; nil if there is none.
func (b Base) Check(result *corev1.PodTemplateSpec) *merge.Error {
	before, after := volumesByName(b.Template), volumesByName(result)
	names := slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(after))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		if slices.Contains(b.Claims, name) || IsReservedVolume(name) && !isSameVolume(before[name], after[name]) {
			return &merge.Error{Path: []string{"spec", "volumes", "[name=" + name + "]"}, Problem: "the operator manages the volume of that name; give yours another one"}
		}
	}
	generated, containers := containersByName(b.Template), containersByName(result)
	if containers[b.Main].list != "containers" {
		return &merge.Error{Path: []string{"spec", "containers"}, Problem: "the main container " + b.Main + " is removed; keep it in the list"}
	}
	for _, name := range slices.Sorted(maps.Keys(containers)) {
		c := containers[name]
		at := []string{"spec", c.list, "[name=" + name + "]"}
		if list := generated[name].list; list != "" && list != c.list {
			return &merge.Error{Path: at, Problem: "the pod has a container of that name in " + list + "; change it there, or choose another name"}
		}
		if c.Image == "" {
			return &merge.Error{Path: at, Problem: "it has no image; give it one, or name an existing container: " + strings.Join(slices.Sorted(maps.Keys(generated)), ", ")}
		}
		var required []corev1.VolumeMount
		if original := generated[name]; original.Container != nil {
			required = original.VolumeMounts
		}
		if mountPath, problem := b.checkMounts(required, c.VolumeMounts, after); problem != "" {
			return &merge.Error{Path: append(at, "volumeMounts", "[mountPath="+mountPath+"]"), Problem: problem}
		}
	}
	return cmp.Or(Validate(result), findPortCollision(result))
}

// isSameVolume tries the plain comparison first, which is much faster.
func isSameVolume(a, b *corev1.Volume) bool {
	return a == b || reflect.DeepEqual(a, b) || equality.Semantic.DeepEqual(a, b)
}

// checkMounts returns a mount that has no volume, hides a required one, or is required and missing.
func (b Base) checkMounts(required, mounts []corev1.VolumeMount, volumes map[string]*corev1.Volume) (mountPath, problem string) {
	required = slices.DeleteFunc(slices.Clone(required), func(m corev1.VolumeMount) bool { return m.Name == TmpVolume })
	for _, m := range mounts {
		if volumes[m.Name] == nil && !slices.Contains(b.Claims, m.Name) {
			return m.MountPath, fmt.Sprintf("there is no volume %q; add it to spec.volumes", m.Name)
		}
		if containsMount(required, m) {
			continue
		}
		for _, r := range required {
			if shadowed := b.findShadowedPath(r, m.MountPath); shadowed != "" {
				return m.MountPath, fmt.Sprintf("it displaces %s of volume %q; mount it elsewhere", shadowed, r.Name)
			}
		}
	}
	for _, r := range required {
		if !containsMount(mounts, r) {
			return r.MountPath, fmt.Sprintf("the mount of volume %q is removed, and the product needs it", r.Name)
		}
	}
	return "", ""
}

// findShadowedPath returns the path of a mount, or of a generated file in it, that is at or below another mount.
func (b Base) findShadowedPath(required corev1.VolumeMount, mountPath string) string {
	paths := []string{path.Join("/", required.MountPath)}
	prefix := strings.TrimSuffix(path.Join("/", mountPath), "/") + "/"
	if required.Name == ConfigVolume && strings.HasPrefix(prefix, paths[0]) {
		for _, file := range b.Files {
			paths = append(paths, path.Join(paths[0], file))
		}
	}
	for _, p := range paths {
		if strings.HasPrefix(p+"/", prefix) {
			return p
		}
	}
	return ""
}

func containsMount(mounts []corev1.VolumeMount, m corev1.VolumeMount) bool {
	return slices.ContainsFunc(mounts, func(other corev1.VolumeMount) bool {
		return other.Name == m.Name && other.MountPath == m.MountPath && other.SubPath == m.SubPath && other.SubPathExpr == m.SubPathExpr
	})
}

// listedContainer is a container and the field that lists it.
type listedContainer struct {
	*corev1.Container

	list string
}

func listContainers(t *corev1.PodTemplateSpec) []listedContainer {
	var all []listedContainer
	for i := range t.Spec.Containers {
		all = append(all, listedContainer{&t.Spec.Containers[i], "containers"})
	}
	for i := range t.Spec.InitContainers {
		all = append(all, listedContainer{&t.Spec.InitContainers[i], "initContainers"})
	}
	return all
}

// FindContainer returns the container or init container of that name; nil if there is none.
func FindContainer(t *corev1.PodTemplateSpec, name string) *corev1.Container {
	for _, list := range [][]corev1.Container{t.Spec.Containers, t.Spec.InitContainers} {
		for i := range list {
			if list[i].Name == name {
				return &list[i]
			}
		}
	}
	return nil
}

// containersByName returns the first container of each name.
func containersByName(t *corev1.PodTemplateSpec) map[string]listedContainer {
	all := map[string]listedContainer{}
	for _, c := range listContainers(t) {
		if _, taken := all[c.Name]; !taken {
			all[c.Name] = c
		}
	}
	return all
}

func volumesByName(t *corev1.PodTemplateSpec) map[string]*corev1.Volume {
	all := map[string]*corev1.Volume{}
	for i, v := range t.Spec.Volumes {
		all[v.Name] = &t.Spec.Volumes[i]
	}
	return all
}
