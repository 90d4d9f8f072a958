package operator_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	kresource "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/resource"
)

// estate returns objects of several kinds for a thing, whose value is the size of its claims.
// One is drained before its deletion, one is tracked, and one has claims that grow.
func estate(x *thing) []component.Resource {
	meta := metav1.ObjectMeta{Namespace: x.Namespace, Name: x.Name}
	size := kresource.MustParse(x.Spec.Value)
	claim := corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: size}},
	}
	labels := map[string]string{"app": x.Name}
	return []component.Resource{
		resource.Manage(&corev1.ConfigMap{ObjectMeta: meta, Data: map[string]string{"size": size.String()}}).Drain(func(cm *corev1.ConfigMap, _ time.Time) error {
			cm.Data = map[string]string{"size": "0"}
			return nil
		}),
		resource.Manage(&corev1.PersistentVolumeClaim{ObjectMeta: meta, Spec: claim}),
		resource.Manage(&rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: x.Namespace + "-" + x.Name}}).Tracked(),
		resource.Manage(&appsv1.StatefulSet{ObjectMeta: meta, Spec: appsv1.StatefulSetSpec{
			Selector:             &metav1.LabelSelector{MatchLabels: labels},
			Template:             corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "db", Image: "db:1"}}}},
			VolumeClaimTemplates: []corev1.PersistentVolumeClaim{{ObjectMeta: metav1.ObjectMeta{Name: "data"}, Spec: claim}},
		}}).GrowStorage(),
	}
}

func estates(x *thing, facts *resource.Facts) ([]component.Component, error) {
	if _, ok := resource.Fact[*corev1.Secret](facts, types.NamespacedName{Namespace: x.Namespace, Name: "fact"}); !ok || x.Spec.Value == "" {
		return nil, nil
	}
	return []component.Component{{Name: "estate", Condition: "EstateReady", Resources: estate(x)}}, nil
}

// right is one verb on one resource, with resourceNames if the rule has them.
type right struct{ group, resource, name, verb string }

// rights splits rules into single rights.
func rights(rules ...rbacv1.PolicyRule) []right {
	var all []right
	for _, rule := range rules {
		for _, group := range rule.APIGroups {
			for _, res := range rule.Resources {
				for _, verb := range rule.Verbs {
					all = append(all, right{group, res, strings.Join(rule.ResourceNames, ","), verb})
				}
			}
		}
	}
	return all
}

// spared are rights that rbac prints although no request of this test uses them, each with the
// reason.
var spared = map[right]string{
	{"", "namespaces", "", "get"}: "a namespace that is deleted may lose its role first, see TestAFinalizerDoesNotKeepANamespace",
}

// An operator runs with the roles that rbac prints, and does everything that an operator may
// do. The API server forbids nothing, and every right is used.
func TestEveryPrintedRightIsUsed(t *testing.T) {
	f := setUp(t)
	elections := f.cluster.Namespace(t)
	opts := operator.Options{
		Name: f.name, Scheme: []func(*runtime.Scheme) error{addThings},
		Controllers: []operator.Controller{operator.For(estates, operator.Kinds{
			Owns:  []object.Object{&corev1.ConfigMap{}, &corev1.PersistentVolumeClaim{}, &appsv1.StatefulSet{}, &rbacv1.ClusterRole{}},
			Reads: []object.Object{&corev1.Secret{}}, Finalizes: true,
		})},
	}
	cfg, printed := f.bound(opts, "--namespaces", f.ns, "--lease-namespace", elections)
	x := &thing{ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: "a"}, Spec: thingSpec{Value: "1Gi"}}
	var all []client.Object
	for _, res := range estate(x) {
		all = append(all, res.Declaration().Object)
	}
	for _, obj := range append(all, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: "fact"}}, x) {
		f.must(f.Create(t.Context(), obj)) // at first, others own the objects that the thing wants
	}
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return transportFunc(func(req *http.Request) (*http.Response, error) {
			if req.URL.Query().Has("sendInitialEvents") {
				return nil, errors.New("an old server has no streaming lists")
			}
			return next.RoundTrip(req)
		})
	})
	used, forbidden := f.cluster.PolicyRules(t, cfg.Impersonate.UserName, func() {
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		go func() {
			ended <- operator.Run(ctx, opts, operator.Settings{Config: cfg, Namespaces: []string{f.ns}, LeaseIn: elections})
		}()
		f.waitFor(x, "EstateReady False Conflict")
		f.lead(x, all)
		f.waitFor(f.create(strings.Repeat("x", 57), "1Gi"), "EstateReady False Creating FailedCreate") // the name is too long for a label of its pods
		stop()
		f.must(<-ended)
	})
	for _, r := range rights(forbidden...) {
		t.Errorf("forbidden was: %+v", r)
	}
	for _, r := range printed {
		needed := slices.ContainsFunc(rights(used...), func(u right) bool {
			return u == r || r.name == "" && u == right{r.group, r.resource, u.name, r.verb}
		})
		if why := spared[right{r.group, r.resource, "", r.verb}]; needed == (why != "") {
			t.Errorf("%+v: it is used: %t, and spared because %q", r, needed, why)
		}
	}
}

func (f *fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

// lead leads a thing through everything that an operator may have to do for it. Its objects
// belong to others at first.
func (f *fixture) lead(x *thing, all []client.Object) {
	f.Helper()
	for _, obj := range all {
		f.waitFor(x, "EstateReady False Conflict "+obj.GetName())
		f.must(f.Delete(f.Context(), obj))
	}
	f.waitFor(x, "Ready True Healthy")
	for _, obj := range all { // somebody changes the operator's objects
		f.must(f.Patch(f.Context(), obj, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"labels":null}}`))))
	}
	f.eventually("", func() string {
		for _, obj := range all {
			f.must(f.Get(f.Context(), client.ObjectKeyFromObject(obj), obj))
			if len(obj.GetLabels()) == 0 {
				return fmt.Sprintf("%T has no labels", obj)
			}
		}
		return ""
	})
	for _, obj := range all[:2] { // the operator reads what it has made and its cache lacks
		deleted := obj.GetUID()
		f.must(f.Delete(f.Context(), obj))
		f.eventually("true", func() string {
			return fmt.Sprint(f.Get(f.Context(), client.ObjectKeyFromObject(obj), obj) == nil && obj.GetUID() != deleted)
		})
	}
	f.waitFor(x, "Ready True Healthy")
	f.edit(x, "2Gi")
	f.waitFor(x, "Ready True Healthy")
	f.edit(x, "3Gi")
	f.waitFor(x, "Ready True Healthy")
	f.edit(x, "")
	f.eventually("", f.there(map[string]client.Object{"configmap": all[0], "claim": all[1], "role": all[2], "set": all[3]}))
	f.edit(x, "1Gi")
	f.waitFor(x, "Ready True Healthy")
	f.must(f.Delete(f.Context(), x))
	f.eventually("", f.there(map[string]client.Object{"owner": x, "role": all[2]}))
}

// bound returns a configuration for an account that has only the roles that rbac prints, and
// the rights in them.
func (f *fixture) bound(opts operator.Options, args ...string) (*rest.Config, []right) {
	f.Helper()
	stdout, stderr, exit := operator.Ask(f.Context(), opts, append([]string{"rbac", "-o", "json", "--service-account", f.ns + "/it"}, args...)...)
	list := &unstructured.UnstructuredList{}
	if err := list.UnmarshalJSON([]byte(stdout)); err != nil || exit != cli.Done {
		f.Fatalf("exit status %d: %s%v", exit, stderr, err)
	}
	cfg := f.cluster.Config()
	cfg.Impersonate = rest.ImpersonationConfig{UserName: "system:serviceaccount:" + f.ns + ":it", Groups: []string{"system:authenticated"}}
	it, err := client.New(cfg, client.Options{})
	if err != nil {
		f.Fatal(err)
	}
	var all []right
	var roles []rbacv1.Role // Roles and ClusterRoles
	for _, item := range list.Items {
		role := rbacv1.Role{}
		if err := errors.Join(f.Create(f.Context(), &item), runtime.DefaultUnstructuredConverter.FromUnstructured(item.Object, &role)); err != nil {
			f.Fatal(err)
		}
		f.Cleanup(func() { _ = f.Delete(context.WithoutCancel(f.Context()), &item) }) // the deletion of the namespace does not cover it
		if len(role.Rules) > 0 {
			roles = append(roles, role)
		}
		all = append(all, rights(role.Rules...)...)
	}
	for _, role := range roles { // the server applies each role on its own
		r := rights(role.Rules...)[0]
		res, sub, _ := strings.Cut(r.resource, "/")
		armaturetest.Eventually(f, time.Minute, func() string {
			review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{
				ResourceAttributes: &authorizationv1.ResourceAttributes{Namespace: role.Namespace, Group: r.group, Resource: res, Subresource: sub, Verb: r.verb, Name: r.name},
			}}
			if err := it.Create(f.Context(), review); err != nil || !review.Status.Allowed {
				return fmt.Sprintf("the right in %q is not there yet: %+v, %v", role.Namespace, r, err)
			}
			return ""
		})
	}
	return cfg, all
}

// Some clusters refuse objects with blockOwnerDeletion unless the client may update the owner's
// finalizers. The role for such clusters grants that, and without it the refusal comes with the
// missing rule.
func TestARefusedOwnerReferenceNamesTheMissingRule(t *testing.T) {
	const rule = `; if that is about blockOwnerDeletion, the missing rule is {apiGroups: ["test.armature.dev"], resources: ["things/finalizers"], verbs: [update]}`
	for name, args := range map[string][]string{"least": nil, "for such clusters": {"--block-owner-deletion"}} {
		t.Run(name, func(t *testing.T) {
			f := setUp(t)
			build := func(x *thing, _ *resource.Facts) ([]component.Component, error) {
				return []component.Component{holding(x, x.Name)}, nil
			}
			bound, _ := f.bound(operator.Options{
				Name: f.name, Scheme: []func(*runtime.Scheme) error{addThings}, Controllers: []operator.Controller{operator.For(build, configMaps)},
			}, append(args, "--namespaces", f.ns)...)
			var net armaturetest.Network
			net.Wrap(bound)
			net.Fail(http.StatusForbidden, "patch configmaps")
			f.runWith(configMaps, build, func(cfg *rest.Config) { *cfg = *bound })
			x := f.create("a", "one")
			f.waitFor(x, "StoreReady False Error the API server refuses configmaps in namespace")
			if c, _ := condition.Find(x.Status.Conditions, "StoreReady"); strings.HasSuffix(c.Message, rule) != (args == nil) {
				t.Errorf("it says: %s", c.Message)
			}
			net.Fail(0)
			f.waitFor(x, "Ready True Healthy")
		})
	}
}
