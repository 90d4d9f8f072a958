// Package producttest tests the operator of a product.
//
// [Render] needs no cluster. [AssertConverges] holds the operator to what every product promises,
// on a real API server. [StartOperator] and [CheckReady] are the parts for further tests, such as
// those with real containers.
package producttest

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// Timeout is how long JVMs may take to start on a loaded machine.
const Timeout = 8 * time.Minute

// ReadFile decodes an object strictly, and puts it into a namespace.
func ReadFile[T object.Object](tb testing.TB, file, namespace string) T {
	tb.Helper()
	obj := object.New[T]()
	text, err := os.ReadFile(file)
	must(tb, err)
	must(tb, yaml.UnmarshalStrict(text, obj))
	obj.SetNamespace(namespace)
	return obj
}

// Render returns all manifests of a custom resource, for [armaturetest.Golden]. Only the given
// objects exist. The test fails if a role group cannot be built, or if a second build differs.
func Render[T component.Owner, C cluster.Config](tb testing.TB, product cluster.Product[T, C], owner T, existing ...object.Object) string {
	tb.Helper()
	o, err := cluster.New(product)
	must(tb, err)
	world := armaturetest.World{Scheme: armaturetest.Scheme(tb, o.Options().Scheme...), Objects: existing}
	var texts [2]string
	for i := range texts {
		components, err := o.Components(owner, world.Facts(tb))
		must(tb, err)
		texts[i] = world.Render(tb, components...)
	}
	if texts[0] != texts[1] {
		tb.Fatalf("two builds of %s differ, so the operator would write in every pass; look for a range over a map, a clock or shared state", owner.GetName())
	}
	return texts[0]
}

// AssertConverges creates the existing objects and the custom resource in a new namespace, and
// fails the test unless
//
//   - the product's CRDs pass [armaturetest.CheckRoleSchemas],
//   - the cluster becomes Ready under the restrictions of [StartOperator], while caches lag and a
//     quarter of the operator's writes fail,
//   - and further passes send no request.
//
// The pods are simulated and do not answer, so the product runs without its hooks. The objects are
// updated in place, and the operator runs until the test ends.
func AssertConverges[T component.Owner, C cluster.Config](tb testing.TB, product cluster.Product[T, C], owner T, existing ...object.Object) {
	tb.Helper()
	if product.CRDs == nil {
		tb.Fatal("the product has no CRDs")
	}
	must(tb, armaturetest.CheckRoleSchemas(product.CRDs))
	o, err := cluster.New(removeHooks(product))
	must(tb, err)
	server, opts := armaturetest.Server(tb), o.Options()
	var network armaturetest.Network
	setFaults(&network, 0.25, 200*time.Millisecond)
	namespace, c := StartOperator(tb, server, opts, network.Wrap), server.Client(tb, opts.Scheme...)
	for _, obj := range append(slices.Clip(existing), owner) {
		obj.SetNamespace(namespace) // the server ignores it for kinds without one
		must(tb, c.Create(tb.Context(), obj))
	}
	armaturetest.Eventually(tb, 3*time.Minute, func() string { return CheckReady(tb, c, owner) })
	setFaults(&network, 0, 0)
	codes := map[int]int{}
	for _, w := range network.Writes() {
		codes[w.Code]++
	}
	tb.Logf("writes by status: %v", codes)
	server.AssertQuiet(tb, opts.Name, namespace)
}

func setFaults(network *armaturetest.Network, share float64, delay time.Duration) {
	network.FailRandomly(1, share)
	for _, watched := range []string{"configmaps", "secrets", "services", "statefulsets.apps", "deployments.apps"} {
		network.Delay(watched, delay)
	}
}

func removeHooks[T component.Owner, C cluster.Config](product cluster.Product[T, C]) cluster.Product[T, C] {
	declare := product.Declare
	product.Declare = func(c *cluster.Cluster[T, C], facts *resource.Facts) (cluster.Catalog[C], error) {
		catalog, err := declare(c, facts)
		catalog.Hooks = nil
		return catalog, err
	}
	return product
}

// CheckReady reads a cluster, and says why it is not Ready; empty if it is. An invalid spec, a
// crash loop or a pod that violates pod security fails the test.
func CheckReady(tb testing.TB, c client.Reader, owner component.Owner) string {
	tb.Helper()
	before, _ := condition.Find(*owner.Conditions(), component.Ready)
	if err := c.Get(tb.Context(), client.ObjectKeyFromObject(owner), owner); err != nil {
		return err.Error()
	}
	ready, _ := condition.Current(*owner.Conditions(), component.Ready, owner.GetGeneration())
	if ready.Message != "" && ready.Message != before.Message {
		tb.Log(ready.Message)
	}
	if strings.Contains(ready.Message, "CrashLoopBackOff") || ready.Reason == string(condition.Invalid) {
		tb.Fatal(ready.Message)
	}
	if ready.Status == metav1.ConditionTrue {
		return ""
	}
	var events corev1.EventList
	must(tb, c.List(tb.Context(), &events, client.InNamespace(owner.GetNamespace()), client.MatchingFields{"reason": "FailedCreate"}))
	for _, e := range events.Items {
		if strings.Contains(e.Message, "violates PodSecurity") {
			tb.Fatal(e.Message)
		}
	}
	time.Sleep(100 * time.Millisecond) // callers poll, and the pods need the processor
	return fmt.Sprintf("Ready is %q: %s", ready.Reason, ready.Message)
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
