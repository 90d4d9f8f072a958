package webapp_test

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/shard"
	"github.com/armature-go/armature/operators/webapp/v1alpha1"
)

// Three processes with the printed roles share the work, and the leader is killed amid changes.
func TestSharding(t *testing.T) {
	t.Parallel()
	cluster := armaturetest.Server(t)
	cluster.InstallCRDs(t, crds(t))
	ns := cluster.Namespace(t)
	f := &fixture{T: t, WithWatch: cluster.Client(t, v1alpha1.AddToScheme), cluster: cluster, ns: []string{ns}, name: "webapp-" + ns}
	f.must(f.Create(t.Context(), &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "it"}}))
	run := []string{"run", "--sharded", "--namespaces", ns, "--lease-namespace", ns}
	roles, _ := ask(t, f.name, append([]string{"rbac", "--service-account", ns + "/it"}, run[1:]...)...)
	f.apply(roles)
	kubeconfig := f.kubeconfig("it")

	leader := exec.CommandContext(t.Context(), os.Args[0], run...)
	leader.Env = append(os.Environ(), envName+"="+f.name, "KUBECONFIG="+kubeconfig)
	f.must(leader.Start())
	t.Cleanup(func() { leader.Wait() })
	f.awaitShares(12)
	stopSecond, stopThird := f.process(kubeconfig, run...), f.process(kubeconfig, run...)
	f.awaitShares(4, 4, 4)

	apps := map[int]*v1alpha1.WebApp{} // one in each shard
	awaitReady := func() {
		for _, app := range apps {
			f.is(app, "Ready", condition.Healthy, "2 of 2 ready")
		}
	}
	created := cluster.Count(t, f.name, func() {
		for i := 0; len(apps) < shard.Count; i++ {
			if key := (client.ObjectKey{Namespace: ns, Name: fmt.Sprint("shop", i)}); apps[shard.Of(key)] == nil {
				apps[shard.Of(key)] = f.app(ns, key.Name)
			}
		}
		awaitReady()
	})
	if want := 4 * len(apps); created.Writes != want {
		t.Errorf("%d objects took %d writes", want, created.Writes)
	}

	writes := cluster.Writes(t, f.name, func() {
		for i := range shard.Count {
			f.edit(apps[i], func(app *v1alpha1.WebApp) { app.Spec.Replicas++ })
			if i == shard.Count/2 {
				f.must(leader.Process.Kill())
			}
		}
		f.awaitShares(6, 6)
		awaitReady()
	})
	written := map[armaturetest.Write]bool{}
	for _, w := range slices.DeleteFunc(writes, func(w armaturetest.Write) bool { return w.Subresource != "" }) {
		if written[w] {
			t.Errorf("%v was sent twice", w)
		}
		written[w] = true
	}
	t.Logf("%d owners: %d writes to create, %d to change", len(apps), created.Writes, len(written))
	if stdout, _, exit := f.answer("plan", "--all", "-n", ns); exit != 0 || len(written) == 0 {
		t.Errorf("after %d writes, plan exits with %d:\n%s", len(written), exit, stdout)
	}
	stopSecond()
	stopThird()
	f.awaitShares()
}

// awaitShares waits until the replicas hold these numbers of shards.
func (f *fixture) awaitShares(want ...int) {
	f.Helper()
	armaturetest.Eventually(f, deadline, func() string {
		var leases coordinationv1.LeaseList
		f.must(f.List(f.Context(), &leases, client.InNamespace(f.ns[0])))
		shares := map[string]int{}
		for _, lease := range leases.Items {
			if holder := *lease.Spec.HolderIdentity; lease.Name != f.name && holder != "" {
				shares[holder]++
			}
		}
		if !slices.Equal(slices.Sorted(maps.Values(shares)), want) {
			return fmt.Sprintf("the replicas hold %v, want %v", shares, want)
		}
		return ""
	})
}
