package component

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
)

// ConfigHashAnnotation is the annotation of a pod template by which
// [resource.Managed.RestartOnConfigChange] replaces the pods.
const ConfigHashAnnotation = "armature.dev/config-hash"

// addConfigHash sets the annotation in the tree of the options. A suspended workload keeps the
// hash that it has: suspension does not wait for configuration.
func (r *componentRun) addConfigHash(ctx context.Context, e entry, desired object.Object, options *object.ApplyOptions) (err error) {
	if options.Tree == nil {
		if options.Tree, err = object.Tree(r.pass.env.Scheme, desired); err != nil {
			return err
		}
	}
	template := strings.Split(kind.PodTemplate(e.key.GVK.GroupKind()), ".")
	annotation := slices.Concat(template, []string{"metadata", "annotations", ConfigHashAnnotation})
	var hash string
	if r.component.Suspend {
		hash, err = nestedString(r.pass.owned[e.key], annotation)
	} else {
		spec, _, _ := unstructured.NestedFieldNoCopy(options.Tree, slices.Concat(template, []string{"spec"})...)
		tree, _ := spec.(map[string]any) // the server refuses anything else
		hash, err = r.hashConfigOfTree(ctx, e, tree)
	}
	if err != nil || hash == "" {
		return err
	}
	if options.Inputs != "" {
		options.Inputs += " " + hash
	}
	return unstructured.SetNestedField(options.Tree, hash, annotation...)
}

// nestedString returns a field of an object; empty if the object is nil or has no such field.
func nestedString(obj object.Object, path []string) (string, error) {
	if obj == nil {
		return "", nil
	}
	tree, err := runtime.DefaultUnstructuredConverter.ToUnstructured(obj)
	value, _, _ := unstructured.NestedString(tree, path...)
	return value, err
}

// hasCurrentConfigHash reports whether the live workload certainly has the hash that addConfigHash
// would set. It builds no tree, and leaves errors to that function.
func (r *componentRun) hasCurrentConfigHash(ctx context.Context, e entry) bool {
	path := kind.PodTemplate(e.key.GVK.GroupKind())
	desired, live := findTypedTemplate(e.rendered, path), findTypedTemplate(r.pass.owned[e.key], path)
	if desired == nil || live == nil {
		return false
	}
	hash, err := r.hashConfig(ctx, e, &desired.Spec)
	return err == nil && hash == live.Annotations[ConfigHashAnnotation]
}

func (r *componentRun) hashConfigOfTree(ctx context.Context, e entry, podSpec map[string]any) (string, error) {
	var spec corev1.PodSpec
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(keepConfigReferences(podSpec), &spec); err != nil {
		return "", &condition.InvalidError{Field: e.key.Short(), Problem: "its pod template cannot be read: " + err.Error()}
	}
	return r.hashConfig(ctx, e, &spec)
}

// hashConfig hashes the values that the pods of a workload read.
func (r *componentRun) hashConfig(ctx context.Context, e entry, spec *corev1.PodSpec) (string, error) {
	h := sha256.New()
	for _, ref := range kind.ConfigReferences(spec) {
		key := object.Key{GVK: corev1.SchemeGroupVersion.WithKind(ref.Kind), Namespace: e.key.Namespace, Name: ref.Name}
		counts := func(name string) bool {
			return (ref.Keys == nil || slices.Contains(ref.Keys, name)) && (e.RestartsFor == nil || e.RestartsFor(ref.Kind, ref.Name, name))
		}
		if changesValues(r.pass.appliedConfig[key].plan, counts) {
			return "(known after " + key.Short() + " is applied)", nil
		}
		live, err := r.readConfig(ctx, e, key)
		switch {
		case err != nil:
			return "", err
		case !object.IsNil(live):
			if err := writeValues(h, live, ref, counts); err != nil {
				return "", err
			}
		case !ref.Optional: // new pods would not start without it, so the old ones stay
			return "", &condition.WaitError{Message: "waiting for " + key.Short() + ", which its pods read"}
		}
	}
	return hex.EncodeToString(h.Sum(nil)), nil
}

// keepConfigReferences returns the parts of a pod spec that [kind.ConfigReferences] reads.
func keepConfigReferences(podSpec map[string]any) map[string]any {
	kept := map[string]any{"volumes": podSpec["volumes"]}
	for _, list := range []string{"initContainers", "containers"} {
		containers, _ := podSpec[list].([]any) // the server refuses anything else
		environments := make([]any, len(containers))
		for i, item := range containers {
			c, _ := item.(map[string]any)
			environments[i] = map[string]any{"env": c["env"], "envFrom": c["envFrom"]}
		}
		kept[list] = environments
	}
	return kept
}

// dataFields are the fields in which a stored ConfigMap or Secret has its values.
var dataFields = []string{"data", "binaryData"}

// changesValues reports whether a plan changes a key that counts.
func changesValues(plan *apply.Plan, counts func(key string) bool) bool {
	return plan != nil && (plan.Op == object.OpCreated || plan.Recreate || slices.ContainsFunc(plan.Changes, func(c apply.FieldChange) bool {
		path, err := object.ParsePath(c.Path)
		return err != nil || slices.Contains(dataFields, path[0].Field) && (len(path) == 1 || counts(path[1].Field))
	}))
}

// readConfig returns a ConfigMap or Secret that the pods of a workload read; nil if it does not exist.
// It takes the owner's own objects as this pass has written them, since the cache may not show that yet.
func (r *componentRun) readConfig(ctx context.Context, workload entry, key object.Key) (object.Object, error) {
	env, home := r.pass.env, r.pass.owner.GetNamespace()
	invalid := func(problem, fix string) error {
		return &condition.InvalidError{Field: workload.key.Short(), Problem: "it restarts when " + key.Short() + " changes, " + problem, Fix: fix}
	}
	switch applied := r.pass.appliedConfig[key].live; {
	case !object.IsNil(applied):
		return applied, nil
	case r.pass.isManagedAfter(key, workload.key):
		return nil, invalid("which is applied after it", "declare the "+key.GVK.Kind+" first")
	case r.pass.owned[key] != nil:
		return r.pass.owned[key], nil
	case env.Observer == nil || !slices.Contains(env.Owns, key.GVK) && !slices.Contains(env.Reads, key.GVK):
		return nil, invalid("and that kind is not declared", "add it to operator.Kinds.Reads")
	case home != "" && key.Namespace != home:
		return nil, invalid("which is outside the owner's namespace", "manage the "+key.GVK.Kind+" too, or leave out RestartOnConfigChange")
	default:
		return r.pass.observeLive(ctx, key)
	}
}

// isManagedAfter reports whether the pass applies one object after another.
func (p *pass) isManagedAfter(later, earlier object.Key) bool {
	passed := false
	for _, c := range p.components {
		if c.Err != nil {
			continue
		}
		for _, res := range c.Resources {
			e := declare(p.env.Scheme, res).newEntry()
			if e.key == later && e.isWanted() {
				return passed
			}
			passed = passed || e.key == earlier && e.isWanted()
		}
	}
	return false
}

// appliedConfig is the result of applying a ConfigMap or Secret.
type appliedConfig struct {
	live object.Object
	plan *apply.Plan // nil unless the pass is a plan
}

// rememberConfig keeps the result of an apply if pods can read the object.
func (p *pass) rememberConfig(key object.Key, res apply.Result) {
	if p.appliedConfig != nil && key.GVK.Group == corev1.GroupName && (key.GVK.Kind == "ConfigMap" || key.GVK.Kind == "Secret") {
		p.appliedConfig[key] = appliedConfig{res.Live, res.Plan}
	}
}

// restartsOnConfigChange reports whether a resource of the component has that option.
func (p *pass) restartsOnConfigChange(c Component) bool {
	return c.Err == nil && slices.ContainsFunc(c.Resources, func(r Resource) bool { return declare(p.env.Scheme, r).declaration.RestartOnConfigChange })
}

// writeValues writes the values that count to a hash. The UID of a Secret salts its
// values, so that somebody who may only read pods cannot test guesses against the hash.
func writeValues(hash io.Writer, live object.Object, ref kind.ConfigReference, counts func(key string) bool) error {
	all, err := readValues(live)
	if err != nil {
		return err
	}
	salt := ref.Name
	if ref.Kind == "Secret" {
		salt = string(live.GetUID())
	}
	var quoted []byte
	for _, values := range all {
		for _, name := range slices.Sorted(maps.Keys(values)) {
			if counts(name) {
				quoted = appendQuoted(appendQuoted(appendQuoted(quoted[:0], salt), name), values[name])
				_, _ = hash.Write(quoted) // a hash never fails to write
			}
		}
	}
	return nil
}

// appendQuoted is [strconv.AppendQuote], but several times faster for lines of ASCII. Any other encoding
// would change the hash, and so restart all pods.
func appendQuoted(to []byte, text string) []byte {
	out := append(slices.Grow(to, len(text)+len(text)/8), '"')
	for i := range len(text) {
		switch c := text[i]; {
		case c == '\n':
			out = append(out, '\\', 'n')
		case c == '"' || c == '\\':
			out = append(out, '\\', c)
		case c >= ' ' && c <= '~':
			out = append(out, c)
		default:
			return strconv.AppendQuote(to, text)
		}
	}
	return append(out, '"')
}

// readValues returns the values of a ConfigMap or Secret as JSON has them, for each of dataFields.
func readValues(live object.Object) ([]map[string]string, error) {
	if c, ok := live.(*corev1.ConfigMap); ok {
		return []map[string]string{c.Data, encodeValues(c.BinaryData)}, nil
	}
	if s, ok := live.(*corev1.Secret); ok {
		return []map[string]string{encodeValues(s.Data)}, nil
	}
	tree, err := runtime.DefaultUnstructuredConverter.ToUnstructured(live)
	all := make([]map[string]string, len(dataFields))
	for i, field := range dataFields {
		values, _ := tree[field].(map[string]any)
		all[i] = make(map[string]string, len(values))
		for name, value := range values {
			all[i][name], _ = value.(string) // an empty one may be nil
		}
	}
	return all, err
}

func encodeValues(values map[string][]byte) map[string]string {
	encoded := make(map[string]string, len(values))
	for name, value := range values {
		encoded[name] = base64.StdEncoding.EncodeToString(value)
	}
	return encoded
}
