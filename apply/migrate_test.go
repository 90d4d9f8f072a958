package apply_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
)

// formerOwner is the UID that an owner had before it was deleted and restored.
const formerOwner = "0b3c4d5e-1111-4222-8333-944455556666"

// heritage lists the ways in which an object can have become ours.
var heritage = []struct {
	name   string
	writes int // that it takes to make it what it should be
	seed   func(f *fixture, cm *corev1.ConfigMap)
}{
	{"this operator, before it was started again", 1, func(f *fixture, cm *corev1.ConfigMap) {
		f.apply(f.configMap(cm.Name, "a=1", "b=2"), object.OpCreated)
	}},
	{"an operator that updates", 2, func(f *fixture, cm *corev1.ConfigMap) {
		f.must(f.Create(f.Context(), cm, client.FieldOwner("old-operator")))
	}},
	{"client-side apply", 2, func(f *fixture, cm *corev1.ConfigMap) {
		cm.Annotations = map[string]string{"kubectl.kubernetes.io/last-applied-configuration": `{"data":{"a":"1","b":"2"}}`}
		f.must(f.Create(f.Context(), cm, client.FieldOwner("kubectl-client-side-apply")))
	}},
	{"an operator that applies by another name", 2, func(f *fixture, cm *corev1.ConfigMap) {
		f.applyAs(cm, "old-operator")
	}},
	{"this operator, before it was renamed", 2, func(f *fixture, cm *corev1.ConfigMap) {
		f.applyAs(cm, "old-operator/"+string(f.owner.GetUID()))
	}},
	{"this operator, for the owner before it was restored", 2, func(f *fixture, cm *corev1.ConfigMap) {
		f.applyAs(cm, otherController+"/"+formerOwner)
	}},
	{"all of them, one after another", 2, func(f *fixture, cm *corev1.ConfigMap) {
		f.must(f.Create(f.Context(), cm.DeepCopy(), client.FieldOwner("kubectl-client-side-apply")))
		f.applyAs(cm, "old-operator")
		f.applyAs(cm, otherController+"/"+formerOwner)
		f.apply(f.configMap(cm.Name, "b=2"), object.OpUpdated) // by force, without a former manager
	}},
}

func (f *fixture) applyAs(cm *corev1.ConfigMap, manager string) {
	f.Helper()
	tree, err := object.Tree(f.Scheme(), cm)
	f.must(err)
	u := &unstructured.Unstructured{Object: tree}
	f.must(f.WithWatch.Apply(f.Context(), client.ApplyConfigurationFromUnstructured(u), client.FieldOwner(manager), client.ForceOwnership))
}

// inherited creates an object that a former manager wrote, in part together with a person.
func (f *fixture) inherited(name string, seed func(*fixture, *corev1.ConfigMap)) {
	f.Helper()
	cm := f.configMap(name, "a=1", "b=2")
	cm.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(f.owner, f.owner.GroupVersionKind())}
	seed(f, cm)
	body := client.RawPatch(types.MergePatchType, []byte(`{"data":{"h":"person"}}`))
	f.must(f.Patch(f.Context(), f.configMap(name), body, client.FieldOwner("a-person")))
}

// successor returns today's controller, in a new process.
func (f *fixture) successor(c client.Client) *apply.Applier {
	return apply.New(c, otherController, apply.Options{APIReader: f.WithWatch, FormerManagers: []string{"old-operator", "kubectl-client-side-apply"}})
}

// heirs describes an object: its data and its field managers.
func (f *fixture) heirs(name string) string {
	f.Helper()
	cm := f.live(name)
	var managers []string
	for _, e := range cm.ManagedFields {
		managers = append(managers, fmt.Sprintf("%s by %s", strings.Replace(e.Manager, string(f.owner.GetUID()), "owner", 1), e.Operation))
	}
	slices.Sort(managers)
	return fmt.Sprintf("%v %v, managed %s", cm.Data, slices.Sorted(maps.Keys(cm.Annotations)), strings.Join(managers, " and "))
}

const inheritedWell = "map[a:1 h:person] [], managed a-person by Update and test-operator/owner by Apply"

// Fields that an earlier version of the operator wrote, and today's does not, disappear. Those of others stay. The
// migration happens once.
func TestFieldsOfFormerManagersMigrate(t *testing.T) {
	for _, tt := range heritage {
		t.Run(tt.name, func(t *testing.T) {
			f := setUp(t)
			f.inherited("cm", tt.seed)
			c := &writes{Client: f.WithWatch}
			a := f.successor(c)
			_, err := a.Apply(t.Context(), f.owner, "store", f.configMap("cm", "a=1"))
			f.must(err)
			if got := f.heirs("cm"); got != inheritedWell {
				t.Errorf("got  %s\nwant %s", got, inheritedWell)
			}
			if c.n != tt.writes {
				t.Errorf("it took %d writes, want %d", c.n, tt.writes)
			}
			for _, again := range []*apply.Applier{a, f.successor(c)} {
				if res, err := again.Apply(t.Context(), f.owner, "store", f.configMap("cm", "a=1")); err != nil || res.Op != object.OpNone || c.n != tt.writes {
					t.Errorf("again: %q, %v, %d writes", res.Op, err, c.n-tt.writes)
				}
			}
		})
	}
}

// writes counts what is written.
type writes struct {
	client.Client

	n int
}

func (w *writes) Patch(ctx context.Context, obj client.Object, patch client.Patch, opts ...client.PatchOption) error {
	w.n++
	return w.Client.Patch(ctx, obj, patch, opts...)
}

func (w *writes) Apply(ctx context.Context, obj runtime.ApplyConfiguration, opts ...client.ApplyOption) error {
	w.n++
	return w.Client.Apply(ctx, obj, opts...)
}

// The process may end, without its records, before and after any of the writes.
func TestRecoveryFromACrashWhileMigrating(t *testing.T) {
	for _, tt := range heritage {
		for _, after := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, after=%t", tt.name, after), func(t *testing.T) {
				f := setUp(t)
				for n := 1; ; n++ {
					name := fmt.Sprintf("cm-%d", n)
					f.inherited(name, tt.seed)
					c := &faulty{Client: f.WithWatch, n: n, after: after}
					_, err := f.successor(c).Apply(t.Context(), f.owner, "store", f.configMap(name, "a=1"))
					if c.hit != errors.Is(err, errFault) {
						t.Fatalf("write %d: %v", n, err)
					}
					w := &writes{Client: f.WithWatch}
					for range 2 {
						before := w.n
						_, err = f.successor(w).Apply(t.Context(), f.owner, "store", f.configMap(name, "a=1"))
						f.must(err)
						if got := f.heirs(name); got != inheritedWell {
							t.Errorf("write %d broke:\ngot  %s\nwant %s", n, got, inheritedWell)
						}
						if before > 0 && w.n != before {
							t.Errorf("write %d broke: it does not settle", n)
						}
					}
					if !c.hit {
						if n-1 != tt.writes {
							t.Errorf("it takes %d writes, want %d", n-1, tt.writes)
						}
						return
					}
				}
			})
		}
	}
}

// Somebody writes between the read and the migration: their write is not lost.
func TestMigrationKeepsConcurrentWrites(t *testing.T) {
	f := setUp(t)
	f.inherited("cm", heritage[1].seed)
	body := client.RawPatch(types.MergePatchType, []byte(`{"data":{"h":"another"}}`))
	m := &meddler{Client: f.WithWatch, beforePatch: func() {
		f.must(f.Patch(t.Context(), f.configMap("cm"), body, client.FieldOwner("a-person")))
	}}
	a := f.successor(m)
	var wait *condition.WaitError
	if _, err := a.Apply(t.Context(), f.owner, "store", f.configMap("cm", "a=1")); !errors.As(err, &wait) || wait.RequeueAfter == 0 {
		t.Errorf("got %v, want a wait", err)
	}
	_, err := a.Apply(t.Context(), f.owner, "store", f.configMap("cm", "a=1"))
	f.must(err)
	if got, want := f.heirs("cm"), strings.Replace(inheritedWell, "h:person", "h:another", 1); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// The migration applies only to objects that refer to the owner. A field manager of the same name is not enough.
func TestObjectsOfOthersDoNotMigrate(t *testing.T) {
	f := setUp(t)
	f.must(f.Create(t.Context(), f.configMap("cm", "a=1", "b=2"), client.FieldOwner("old-operator")))
	before := f.live("cm")
	_, err := f.successor(f.WithWatch).Apply(t.Context(), f.owner, "store", f.configMap("cm", "a=1"))
	var conflict *apply.ConflictError
	if !errors.As(err, &conflict) || f.live("cm").ResourceVersion != before.ResourceVersion {
		t.Errorf("got %v, want a conflict and nothing written", err)
	}
}

// The operator corrects and removes the status that an earlier version of it has updated; that of others stays. It
// recovers from a crash at any write.
func TestTheStatusOfAFormerManagerMigrates(t *testing.T) {
	f := setUp(t)
	for _, after := range []bool{false, true} {
		for n, hit := 1, true; hit; n++ {
			f.owner = f.thing(fmt.Sprintf("owner-%d-%t", n, after))
			f.writeForeign("Foreign=True")
			f.must(unstructured.SetNestedSlice(f.owner.Object, append(f.said(), conditionNamed("Ready"), conditionNamed("Legacy")), "status", "conditions"))
			f.must(f.Status().Update(t.Context(), f.owner, client.FieldOwner("old-operator")))

			c := &faulty{Client: f.WithWatch, n: n, after: after}
			report := func(c client.Client) (map[string]any, error) {
				f.refresh()
				return f.successor(c).ApplyStatus(t.Context(), f.owner, conditions("Ready=True"))
			}
			_, err := report(c)
			if hit = c.hit; hit != errors.Is(err, errFault) {
				t.Fatalf("write %d: %v", n, err)
			}
			_, err = report(f.WithWatch)
			f.must(err)
			if got := f.words(); got != "Foreign=True Ready=True" {
				t.Errorf("write %d broke: the conditions are %s", n, got)
			}
			if live, err := report(f.WithWatch); live != nil || err != nil {
				t.Errorf("write %d broke: it does not settle: %v", n, err)
			}
			if !hit && n != 3 {
				t.Errorf("it takes %d writes, want 2", n-1)
			}
		}
	}
}

func (f *fixture) said() []any {
	f.Helper()
	list, _, err := unstructured.NestedSlice(f.owner.Object, "status", "conditions")
	f.must(err)
	return list
}

func conditionNamed(name string) any {
	return map[string]any{"type": name, "status": "False", "reason": "Old", "message": "", "lastTransitionTime": "2027-01-15T08:00:00Z"}
}

func TestTheCacheKeepsOurManagedFieldsOnly(t *testing.T) {
	cm := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "a", ManagedFields: []metav1.ManagedFieldsEntry{
		{Manager: "kubectl"}, {Manager: "former"}, {Manager: "former/uid"}, {Manager: "op/uid"}, {Manager: "operator/uid"}, {Manager: "op/status", Subresource: "status"},
	}}}
	out, err := apply.Transform("op", []string{"former"})(cm)
	if err != nil || out != any(cm) {
		t.Fatalf("%v, %v", out, err)
	}
	var kept []string
	for _, e := range cm.ManagedFields {
		kept = append(kept, e.Manager)
	}
	if !slices.Equal(kept, []string{"former", "former/uid", "op/uid", "op/status"}) {
		t.Errorf("kept %v", kept)
	}
	for _, in := range []any{"no object", &corev1.ConfigMap{}} {
		if out, err := apply.Transform("op", []string{"former"})(in); err != nil || out != in {
			t.Errorf("%v became %v, %v", in, out, err)
		}
	}
}

// versioned is a kind of the test's own, whose versions are added and removed.
type versioned struct {
	*fixture

	group string
}

const (
	older   = "v1alpha1"
	isNewer = "v1"
)

// serve gives the kind these versions; the last one is stored.
func (v versioned) serve(versions ...string) {
	v.Helper()
	var text strings.Builder
	fmt.Fprintf(&text, `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: widgets.%[1]s}, spec: {group: %[1]s, scope: Namespaced,
names: {kind: Widget, plural: widgets, singular: widget, listKind: WidgetList}, versions: [`, v.group)
	for i, name := range versions {
		fmt.Fprintf(&text, `{name: %s, served: true, storage: %t, subresources: {status: {}}, schema: {openAPIV3Schema: {type: object, properties: {
spec: {type: object, additionalProperties: {type: string}}, status: {type: object, properties: {observedGeneration: {type: integer}, conditions: {type: array,
x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], items: {type: object, x-kubernetes-preserve-unknown-fields: true, required: [type], properties: {type: {type: string}}}}}}}}}},`,
			name, i == len(versions)-1)
	}
	text.WriteString("]}}")
	v.cluster.InstallCRDs(v, fstest.MapFS{"widgets.yaml": {Data: []byte(text.String())}})
	armaturetest.Eventually(v, time.Minute, func() string { // until clients are told
		if _, err := v.RESTMapper().RESTMapping(schema.GroupKind{Group: v.group, Kind: "Widget"}, versions[len(versions)-1]); err != nil {
			return err.Error()
		}
		return ""
	})
}

// remove removes the older version, once nothing is stored in it.
func (v versioned) remove(objects ...*unstructured.Unstructured) {
	v.Helper()
	for _, obj := range objects {
		obj = v.widget(isNewer, obj.GetName())
		v.must(v.Get(v.Context(), client.ObjectKeyFromObject(obj), obj))
		v.must(v.Update(v.Context(), obj, client.FieldOwner("migration")))
	}
	definitions := v.cluster.Client(v, apiextensionsv1.AddToScheme)
	crd := &apiextensionsv1.CustomResourceDefinition{ObjectMeta: metav1.ObjectMeta{Name: "widgets." + v.group}}
	v.must(definitions.Get(v.Context(), client.ObjectKeyFromObject(crd), crd))
	crd.Status.StoredVersions = []string{isNewer}
	v.must(definitions.Status().Update(v.Context(), crd))
	v.serve(isNewer)
	armaturetest.Eventually(v, time.Minute, func() string {
		gone := v.widget(older, "any")
		if err := v.Get(v.Context(), client.ObjectKeyFromObject(gone), gone); err == nil || !apierrors.IsNotFound(err) {
			return fmt.Sprintf("the older version is still served (%v)", err)
		}
		return ""
	})
}

func (v versioned) widget(version, name string, spec ...string) *unstructured.Unstructured {
	u := &unstructured.Unstructured{}
	u.SetGroupVersionKind(schema.GroupVersionKind{Group: v.group, Version: version, Kind: "Widget"})
	u.SetNamespace(v.ns)
	u.SetName(name)
	fields := map[string]any{}
	for _, kv := range spec {
		k, value, _ := strings.Cut(kv, "=")
		fields[k] = value
	}
	if len(spec) > 0 {
		u.Object["spec"] = fields
	}
	return u
}

// managers returns who owns what by which version.
func managers(obj object.Object) []string {
	var all []string
	for _, e := range obj.GetManagedFields() {
		all = append(all, strings.Trim(fmt.Sprintf("%s %s %s", e.Manager, e.APIVersion[strings.LastIndex(e.APIVersion, "/")+1:], e.Subresource), " "))
	}
	slices.Sort(all)
	return all
}

// An object that was written by a version which its kind no longer has accepts applies again. Others keep what they own
// by versions that are served, and all values.
func TestAppliesAfterAVersionWasRemoved(t *testing.T) {
	f := setUp(t)
	v := versioned{f, f.ns + ".example.com"}
	v.serve(older)
	f.owner = v.widget(older, "owner", "mode=a")
	f.must(f.Create(t.Context(), f.owner, client.FieldOwner("a-person")))
	f.status(conditions("Former=True", "Ready=True"))
	f.apply(v.widget(older, "part", "kept=1", "dropped=1"), object.OpCreated)
	legacy := v.widget(older, "legacy", "kept=1", "dropped=1")
	legacy.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(f.owner, f.owner.GroupVersionKind())})
	f.must(f.Create(t.Context(), legacy, client.FieldOwner("old-operator")))
	uid := f.owner.GetUID()

	v.serve(older, isNewer)
	label := v.widget(isNewer, "owner")
	label.SetLabels(map[string]string{"team": "a"})
	f.must(f.WithWatch.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(label), client.FieldOwner("gitops")))
	v.remove(f.owner, v.widget(isNewer, "part"), v.widget(isNewer, "legacy"))

	f.owner = v.widget(isNewer, "owner")
	f.applier = apply.New(f.WithWatch, otherController, apply.Options{FormerManagers: []string{"old-operator"}}) // the operator's next version
	if f.status(conditions("Ready=False")) == nil {
		t.Error("the status was not written")
	}
	if got := f.words(); got != "Ready=False" { // and what the older version of the operator reported is gone
		t.Errorf("the status is %s", got)
	}
	if got, want := fmt.Sprint(managers(f.owner)), fmt.Sprintf("[gitops v1 %s/status v1 status]", otherController); got != want {
		t.Errorf("it is managed by %s, want %s", got, want)
	}
	if mode, _, _ := unstructured.NestedString(f.owner.Object, "spec", "mode"); mode != "a" || f.owner.GetLabels()["team"] != "a" || f.owner.GetUID() != uid {
		t.Errorf("what others wrote has changed: %v", f.owner.Object)
	}
	for _, name := range []string{"part", "legacy"} { // the latter is taken over from a former manager
		f.apply(v.widget(isNewer, name, "kept=1"), object.OpUpdated)
		live := v.widget(isNewer, name)
		f.must(f.Get(t.Context(), client.ObjectKeyFromObject(live), live))
		if got := fmt.Sprint(live.Object["spec"]); got != "map[kept:1]" {
			t.Errorf("%s is %s", name, got)
		}
	}

	at := f.owner.GetResourceVersion()
	if f.status(conditions("Ready=False")) != nil || f.owner.GetResourceVersion() != at {
		t.Error("the status was written again")
	}
	f.apply(v.widget(isNewer, "part", "kept=1"), object.OpNone)
	f.apply(v.widget(isNewer, "legacy", "kept=1"), object.OpNone)
}

// The error names the permission that is missing to patch the object.
func TestARemovedVersionWithoutPermissionToPatch(t *testing.T) {
	f := setUp(t)
	v := versioned{f, f.ns + ".example.com"}
	v.serve(older)
	f.owner = v.widget(older, "owner", "mode=a")
	f.must(f.Create(t.Context(), f.owner, client.FieldOwner("a-person")))
	v.serve(older, isNewer)
	v.remove(f.owner)
	f.owner = v.widget(isNewer, "owner")
	f.refresh()
	user := "user-" + f.ns
	f.make(&rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: user}, Rules: []rbacv1.PolicyRule{{APIGroups: []string{v.group}, Resources: []string{"widgets/status"}, Verbs: []string{"patch"}}}})
	f.make(&rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: user}, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: user},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, APIGroup: rbacv1.GroupName, Name: user}},
	})
	cfg := f.cluster.Config()
	cfg.Impersonate = rest.ImpersonationConfig{UserName: user, Groups: []string{"system:authenticated"}}
	limited, err := client.New(cfg, client.Options{Scheme: f.Scheme()})
	f.must(err)
	armaturetest.Eventually(t, time.Minute, func() string { // rules are known a little later
		_, err := apply.New(limited, otherController, apply.Options{}).ApplyStatus(t.Context(), f.owner, conditions("Ready=True"))
		if text := fmt.Sprint(err); !condition.IsInvalid(err) || !strings.Contains(text, older) || !strings.Contains(text, "let the operator patch widgets."+v.group) {
			return text
		}
		return ""
	})
}
