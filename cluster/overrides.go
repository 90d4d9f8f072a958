package cluster

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/cluster/configfile"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/merge"
	"github.com/armature-go/armature/object"
)

// overrideLayer has the overrides of a role or a role group, and the path of its field.
type overrideLayer struct {
	v1alpha1.Overrides

	path string
}

// collectFileOverrides returns the overrides of each file, the lowest layer first.
func collectFileOverrides(layers []overrideLayer, jvmFile string) (map[string][]configfile.Override, error) {
	all := map[string][]configfile.Override{}
	for _, l := range layers {
		for file, o := range l.FileOverrides {
			override := configfile.Override{Layer: l.path + ".fileOverrides", Text: o.Text, MergePatch: rawJSON(o.MergePatch)}
			if o.Lines != nil {
				override.Lines = configfile.LineEdit(*o.Lines)
			}
			if o.JSONPatch != nil {
				override.JSONPatch, _ = json.Marshal(o.JSONPatch) // it was decoded from JSON
			}
			all[file] = append(all[file], override)
		}
		for file, keys := range l.ConfigOverrides {
			all[file] = append(all[file], configfile.Override{Layer: l.path + ".configOverrides", Keys: keys})
		}
		switch field := l.path + ".jvmArgumentOverrides"; {
		case l.JVMArgumentOverrides == nil:
		case jvmFile == "":
			return nil, &condition.InvalidError{Field: field, Problem: "the role runs no JVM", Fix: "leave it out"}
		default:
			all[jvmFile] = append(all[jvmFile], configfile.Override{Layer: field, Lines: configfile.LineEdit(*l.JVMArgumentOverrides)})
		}
	}
	return all, nil
}

func collectPodOverrides(layers []overrideLayer) []merge.RawLayer {
	var all []merge.RawLayer
	for _, l := range layers {
		if l.PodOverrides != nil {
			all = append(all, merge.RawLayer{Name: l.path + ".podOverrides", JSON: l.PodOverrides.Raw})
		}
	}
	return all
}

func rawJSON(raw *runtime.RawExtension) []byte {
	if raw == nil {
		return nil
	}
	return raw.Raw
}

// foldEnv returns one variable for each name: the declared ones in their order, then the others by name.
func foldEnv(declared []corev1.EnvVar, derived map[string]string, overrides []overrideLayer) ([]corev1.EnvVar, merge.Trace, error) {
	vars, settings := map[string]corev1.EnvVar{}, map[string][]merge.Setting{}
	var order []string
	for _, v := range declared {
		order, vars[v.Name] = append(order, v.Name), v
		if v.ValueFrom != nil {
			v.Value = "(valueFrom)"
		}
		settings[v.Name] = []merge.Setting{{Layer: configfile.ProductLayer, Value: v.Value}}
	}
	var errs []error
	overlay := func(layer string, values map[string]string) {
		for _, name := range slices.Sorted(maps.Keys(values)) {
			if len(validation.IsRelaxedEnvVarName(name)) > 0 {
				errs = append(errs, &condition.InvalidError{Field: layer + "[" + name + "]", Problem: "the name is not valid", Fix: "use printable ASCII characters other than ="})
			}
			setting := merge.Setting{Layer: layer}
			if delete(vars, name); values[name] != configfile.Delete {
				vars[name], setting.Value = corev1.EnvVar{Name: name, Value: values[name]}, values[name]
			}
			settings[name] = append(settings[name], setting)
		}
	}
	overlay(configfile.ProductLayer, derived)
	for _, l := range overrides {
		overlay(l.path+".envOverrides", l.EnvOverrides)
	}
	var trace merge.Trace
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		order, trace = append(order, name), append(trace, merge.Origin{Path: []string{"env", name}, Settings: settings[name]})
	}
	var env []corev1.EnvVar
	for _, name := range order {
		if v, ok := vars[name]; ok {
			env = append(env, v)
			delete(vars, name)
		}
	}
	return env, trace, errors.Join(errs...)
}

// inheritMarker stands for the arguments of the layers beneath.
const inheritMarker = "$inherit"

func foldArgs(args []string, overrides []overrideLayer) ([]string, merge.Trace) {
	var settings []merge.Setting
	if len(args) > 0 {
		settings = append(settings, merge.Setting{Layer: configfile.ProductLayer, Value: strings.Join(args, " ")})
	}
	for _, l := range overrides {
		if len(l.CLIOverrides) == 0 {
			continue
		}
		inherited := args
		args = nil
		for _, arg := range l.CLIOverrides {
			if arg == inheritMarker {
				args = append(args, inherited...)
			} else if arg != configfile.Delete {
				args = append(args, arg)
			}
		}
		settings = append(settings, merge.Setting{Layer: l.path + ".cliOverrides", Value: strings.Join(args, " ")})
	}
	if settings == nil {
		return nil, nil
	}
	return args, merge.Trace{{Path: []string{"cli", "args"}, Settings: settings}}
}

// objectOverride is an entry of spec.objectOverrides.
type objectOverride struct {
	merge.RawLayer

	target metav1.PartialObjectMetadata
	used   bool
}

// protectedKinds take no object overrides: with the operator's permissions, they would hand out
// rights and tokens.
var protectedKinds = []string{"Role", "RoleBinding", "Secret"}

func parseObjectOverrides(raw []runtime.RawExtension) ([]*objectOverride, error) {
	var all []*objectOverride
	for i, entry := range raw {
		o := &objectOverride{RawLayer: merge.RawLayer{Name: fmt.Sprintf("spec.objectOverrides[%d]", i), JSON: entry.Raw}}
		_ = json.Unmarshal(entry.Raw, &o.target) // the merge reports fields of the wrong type
		switch {
		case o.target.Kind == "" || o.target.Name == "":
			return nil, &condition.InvalidError{Field: o.Name, Problem: "it names no object", Fix: "set kind and metadata.name"}
		case slices.Contains(protectedKinds, o.target.Kind):
			return nil, &condition.InvalidError{Field: o.Name, Problem: "a " + o.target.Kind + " cannot be overridden", Fix: "create one of your own"}
		}
		all = append(all, o)
	}
	return all, nil
}

// overrideObject applies the object overrides that name an object. After each, check may refuse the
// result; it may be nil.
func (b *builder[T, C]) overrideObject(key object.Key, obj object.Object, check func(object.Object) *merge.Error) (object.Object, merge.Trace, error) {
	var all merge.Trace
	for _, o := range b.objectOverrides {
		apiVersion := key.GVK.GroupVersion().String()
		if o.target.Kind != key.GVK.Kind || o.target.Name != key.Name || cmp.Or(o.target.APIVersion, apiVersion) != apiVersion {
			continue
		}
		o.used = true
		obj.GetObjectKind().SetGroupVersionKind(key.GVK)
		result, trace, err := merge.PatchObject(obj, o.RawLayer)
		if err != nil {
			return nil, nil, toInvalidError(err)
		}
		patched, _ := result.(object.Object) // of the same type
		problem := cmp.Or(b.product.AllowedOverrides.Check(key.GVK.Kind, obj, patched), validateObject(patched))
		if patched.GetNamespace() != key.Namespace || patched.GetName() != key.Name || len(patched.GetOwnerReferences()) > len(obj.GetOwnerReferences()) {
			problem = &merge.Error{Path: []string{"metadata"}, Problem: "the namespace, the name and the owners of an object cannot be overridden"}
		}
		if problem == nil && check != nil {
			problem = check(patched)
		}
		if problem != nil {
			problem.Layer = o.Name
			return nil, nil, toInvalidError(problem)
		}
		obj, all = patched, append(all, prefixTrace("object", trace)...)
	}
	return obj, all, nil
}
