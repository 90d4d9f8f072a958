package apply_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
)

var growing = object.ApplyOptions{GrowStorage: true}

// set is a StatefulSet whose claim templates are given as name=size or
// name=size/class, and its number of pods.
func (f *fixture) set(name string, replicas int, templates ...string) *appsv1.StatefulSet {
	f.Helper()
	var claims, mounts []string
	for _, t := range templates {
		template, size, _ := strings.Cut(t, "=")
		size, class, classed := strings.Cut(size, "/")
		if class = fmt.Sprintf("storageClassName: %q,", class); !classed {
			class = ""
		}
		claims = append(claims, fmt.Sprintf("{metadata: {name: %s}, spec: {%s accessModes: [ReadWriteOnce], resources: {requests: {storage: %s}}}}", template, class, size))
		mounts = append(mounts, fmt.Sprintf("{name: %s, mountPath: /%[1]s}", template))
	}
	set := &appsv1.StatefulSet{}
	f.must(yaml.UnmarshalStrict([]byte(fmt.Sprintf(`{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: %s, namespace: %s}, spec: {replicas: %d,
		podManagementPolicy: Parallel, selector: {matchLabels: {app: %[1]s}}, volumeClaimTemplates: [%[4]s],
		template: {metadata: {labels: {app: %[1]s}}, spec: {containers: [{name: main, image: "x:1", volumeMounts: [%[5]s]}]}}}}`,
		name, f.ns, replicas, strings.Join(claims, ", "), strings.Join(mounts, ", "))), set))
	return set
}

// class creates a StorageClass of the plane's volumes.
func (f *fixture) class(name string, grows bool) string {
	f.Helper()
	standard := &storagev1.StorageClass{}
	f.must(f.Get(f.Context(), client.ObjectKey{Name: "standard"}, standard))
	class := &storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: name + "-" + f.ns}, Provisioner: standard.Provisioner, AllowVolumeExpansion: &grows}
	f.make(class)
	return class.Name
}

// make creates a cluster-scoped object, and deletes it when the test ends.
func (f *fixture) make(obj client.Object) {
	f.Helper()
	f.must(f.Create(f.Context(), obj))
	f.Cleanup(func() {
		if err := f.Delete(context.WithoutCancel(f.Context()), obj); client.IgnoreNotFound(err) != nil {
			f.Error(err)
		}
	})
}

// process is an operator process, whose cache is empty at first.
type process struct {
	*fixture

	agent   string // by which its requests are told from those of others
	cached  client.Client
	broken  *faulty
	applier *apply.Applier
	how     object.ApplyOptions
}

// begin starts a process whose n-th write fails; 0 is none.
func (f *fixture) begin(n int, after bool) *process {
	f.Helper()
	cfg := f.cluster.Config()
	cfg.UserAgent = fmt.Sprintf("grow-%s-%d", f.ns, time.Now().UnixNano())
	seen, err := cache.New(cfg, cache.Options{Scheme: f.Scheme(), DefaultNamespaces: map[string]cache.Config{f.ns: {}}, DefaultTransform: apply.Transform(otherController, nil)})
	f.must(err)
	ctx, cancel := context.WithCancel(f.Context())
	f.Cleanup(cancel)
	go func() { _ = seen.Start(ctx) }()
	for _, obj := range []client.Object{&appsv1.StatefulSet{}, &corev1.PersistentVolumeClaim{}} {
		_, err := seen.GetInformer(ctx, obj)
		f.must(err)
	}
	live, err := client.New(cfg, client.Options{Scheme: f.Scheme()})
	f.must(err)
	cached, err := client.New(cfg, client.Options{Scheme: f.Scheme(), Cache: &client.CacheOptions{Reader: seen}})
	f.must(err)
	p := &process{fixture: f, agent: cfg.UserAgent, cached: cached, broken: &faulty{Client: cached, n: n, after: after}, how: object.ApplyOptions{GrowStorage: true}}
	p.applier = apply.New(p.broken, otherController, apply.Options{APIReader: live})
	return p
}

// pass applies the set once, after the cache has caught up.
func (p *process) pass(set *appsv1.StatefulSet) (apply.Result, error) {
	p.Helper()
	p.catchUp(set)
	return p.applier.Apply(p.Context(), p.owner, "store", set, p.how)
}

// catchUp waits until the cache shows the current set and claims.
func (p *process) catchUp(set *appsv1.StatefulSet) {
	p.Helper()
	armaturetest.Eventually(p, time.Minute, func() string {
		var versions [2]string
		for i, from := range []client.Reader{p.WithWatch, p.cached} {
			var claims corev1.PersistentVolumeClaimList
			var live appsv1.StatefulSet
			p.must(from.List(p.Context(), &claims, client.InNamespace(p.ns)))
			p.must(client.IgnoreNotFound(from.Get(p.Context(), client.ObjectKeyFromObject(set), &live)))
			all := []string{live.ResourceVersion}
			for _, c := range claims.Items {
				all = append(all, c.ResourceVersion)
			}
			slices.Sort(all)
			versions[i] = fmt.Sprint(all)
		}
		if versions[0] != versions[1] {
			return "the cache is behind"
		}
		return ""
	})
}

// settle makes passes until nothing is left to do, or one fails with an error that is no wait. It returns the last
// result.
func (p *process) settle(set *appsv1.StatefulSet) (res apply.Result, err error) {
	p.Helper()
	armaturetest.Eventually(p, time.Minute, func() string {
		res, err = p.pass(set)
		switch {
		case condition.IsWait(err):
			return err.Error()
		case err != nil:
			return ""
		case res.Op != object.OpNone:
			return "it was " + string(res.Op)
		case slices.ContainsFunc(res.Notes, func(n apply.Note) bool { return n.Progress }):
			return words(res)
		case res.Live.(*appsv1.StatefulSet).Status.ObservedGeneration == 0:
			return "nobody has seen it yet"
		}
		return ""
	})
	return res, err
}

// words returns the notes of a result, one on a line.
func words(res apply.Result) string {
	var lines []string
	for _, n := range res.Notes {
		lines = append(lines, n.Reason+": "+n.Message)
	}
	return strings.Join(lines, "\n")
}

// up waits until a set has its pods, and the claims of all are bound.
func (f *fixture) up(set *appsv1.StatefulSet) {
	f.Helper()
	armaturetest.Eventually(f, time.Minute, func() string {
		live := &appsv1.StatefulSet{}
		f.must(f.Get(f.Context(), client.ObjectKeyFromObject(set), live))
		if live.Status.ReadyReplicas != *set.Spec.Replicas || live.Status.ObservedGeneration != live.Generation {
			return fmt.Sprintf("%d pods are ready", live.Status.ReadyReplicas)
		}
		return ""
	})
}

// pods returns the UIDs of a set's pods, which change if a pod is replaced.
func (f *fixture) pods(set *appsv1.StatefulSet) string {
	f.Helper()
	var pods corev1.PodList
	f.must(f.List(f.Context(), &pods, client.InNamespace(f.ns), client.MatchingLabels(set.Spec.Selector.MatchLabels)))
	var all []string
	for _, p := range pods.Items {
		all = append(all, fmt.Sprintf("%s %s %s %s", p.Name, p.UID, p.CreationTimestamp.UTC().Format(time.RFC3339), p.Labels["controller-revision-hash"]))
	}
	slices.Sort(all)
	return strings.Join(all, "\n")
}

// sizes returns the sizes that the set's templates, and all claims of the namespace, request.
func (f *fixture) sizes(set *appsv1.StatefulSet) string {
	f.Helper()
	live := &appsv1.StatefulSet{}
	f.must(f.Get(f.Context(), client.ObjectKeyFromObject(set), live))
	all := map[string]string{}
	for _, t := range live.Spec.VolumeClaimTemplates {
		all[t.Name] = t.Spec.Resources.Requests.Storage().String()
	}
	var claims corev1.PersistentVolumeClaimList
	f.must(f.List(f.Context(), &claims, client.InNamespace(f.ns)))
	for _, c := range claims.Items {
		if strings.Contains(c.Name, "-"+set.Name+"-") {
			all[c.Name] = c.Spec.Resources.Requests.Storage().String()
		}
	}
	var out []string
	for _, name := range slices.Sorted(maps.Keys(all)) {
		out = append(out, name+"="+all[name])
	}
	return strings.Join(out, " ")
}

// resize requests another size of a claim, as somebody else.
func (f *fixture) resize(name, size string) {
	f.Helper()
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: name}}
	body := fmt.Sprintf(`{"spec":{"resources":{"requests":{"storage":%q}}}}`, size)
	f.must(f.Patch(f.Context(), claim, client.RawPatch(types.MergePatchType, []byte(body)), client.FieldOwner("a-person")))
}

// started creates a set of ours and waits for its pods.
func (f *fixture) started(set *appsv1.StatefulSet) {
	f.Helper()
	_, err := f.applier.Apply(f.Context(), f.owner, "store", set, growing)
	f.must(err)
	f.up(set)
}

// Growth from start to end: first the claims, then the templates, and no pod is replaced. After that there are no more
// requests.
func TestStorageGrowsWhileThePodsRunOn(t *testing.T) {
	f := setUp(t)
	f.started(f.set("db", 2, "data=1Gi", "log=1Gi"))
	before := f.pods(f.set("db", 2))
	p := f.begin(0, false)
	then := f.set("db", 2, "data=2Gi", "log=3Gi")
	res, err := p.pass(then)
	f.must(err)
	if got := words(res); got != "StorageGrowing: claim data-db-0 grows from 1Gi to 2Gi; claim data-db-1 grows from 1Gi to 2Gi; claim log-db-0 grows from 1Gi to 3Gi; claim log-db-1 grows from 1Gi to 3Gi\nStorageGrowing: its claim templates follow, for which it is recreated while its pods go on running" || res.RequeueAfter == 0 {
		t.Errorf("after %s: %s", res.RequeueAfter, got)
	}
	res, err = p.settle(then)
	f.must(err)
	f.up(then)
	if got := f.sizes(then); got != "data=2Gi data-db-0=2Gi data-db-1=2Gi log=3Gi log-db-0=3Gi log-db-1=3Gi" {
		t.Error(got)
	}
	if after := f.pods(then); after != before {
		t.Errorf("the pods were\n%s\nand are\n%s", before, after)
	}
	if len(res.Ignored)+len(res.Notes) > 0 {
		t.Errorf("it still says %v %s", res.Ignored, words(res))
	}
	p.quiet(then)
}

// quiet demands that twenty passes make no request.
func (p *process) quiet(set *appsv1.StatefulSet) {
	p.Helper()
	p.catchUp(set)
	sent := p.cluster.Count(p, p.agent, func() {
		for range 20 {
			res, err := p.applier.Apply(p.Context(), p.owner, "store", set, p.how)
			if err != nil || res.Op != object.OpNone {
				p.Errorf("at rest: %q, %v", res.Op, err)
			}
		}
	})
	if sent.Sum()+sent.Watches > 0 {
		p.Errorf("at rest it sent %s", sent)
	}
}

// The process may end before and after any of the writes, without its records: the next one reaches the same state.
func TestRecoveryFromACrashWhileStorageGrows(t *testing.T) {
	f := setUp(t)
	walk := func(name string, n int, after bool) (done []string, hit bool) {
		f.started(f.set(name, 2, "data=1Gi", "log=1Gi"))
		then := f.set(name, 2, "data=2Gi", "log=3Gi")
		before := f.pods(then)
		p := f.begin(n, after)
		_, err := p.settle(then)
		done, hit = p.broken.did, p.broken.hit
		if hit != errors.Is(err, errFault) || !hit && err != nil {
			t.Fatalf("write %d: %v", n, err)
		}
		if hit {
			next := f.begin(0, false)
			_, err = next.settle(then)
			f.must(err)
			done = append(done, next.broken.did...)
		}
		f.up(then)
		if got, want := f.sizes(then), fmt.Sprintf("data=2Gi data-%[1]s-0=2Gi data-%[1]s-1=2Gi log=3Gi log-%[1]s-0=3Gi log-%[1]s-1=3Gi", name); got != want {
			t.Errorf("write %d broke: %s", n, got)
		}
		if pods := f.pods(then); pods != before {
			t.Errorf("write %d broke: the pods were\n%s\nand are\n%s", n, before, pods)
		}
		f.must(f.Delete(t.Context(), then))
		return done, hit
	}
	way, _ := walk("dry", 0, false)
	t.Logf("the whole way takes %d writes: %s", len(way), strings.Join(way, ", "))
	if got := strings.Join(way, ", "); got != "patch data-dry-0, patch data-dry-1, patch log-dry-0, patch log-dry-1, delete dry, apply" {
		t.Fatalf("the way is %s", got)
	}
	for _, after := range []bool{false, true} {
		for n := range len(way) {
			if testing.Short() && after && n+1 < len(way) { // the cluster is as before the next write
				continue
			}
			done, hit := walk(fmt.Sprintf("db-%d-%t", n+1, after), n+1, after)
			if !hit {
				t.Errorf("write %d, after=%t: it never came to that", n+1, after)
			}
			if len(done) != len(way) {
				t.Errorf("write %d, after=%t: the writes were %s", n+1, after, strings.Join(done, ", "))
			}
		}
	}
}
