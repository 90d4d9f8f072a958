package operator_test

import (
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"sync"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/feature"
	"github.com/armature-go/armature/resource"
)

// login returns a Secret with a password that is generated once, and a ConfigMap that repeats
// it. The value of the thing is the user.
func login(x *thing, _ *resource.Facts) ([]component.Component, error) {
	password := resource.NewCell[string]("password").Sensitive()
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: x.Namespace, Name: "s"}, Data: map[string][]byte{"user": []byte(x.Spec.Value)}}
	repeated := cm(x.Namespace, "settings", x.Spec.Value)
	return []component.Component{{Name: "login", Condition: "LoginReady", Resources: []component.Resource{
		resource.Manage(secret).
			GenerateOnce(resource.NewGenerator("data.password", func(random io.Reader) ([]byte, error) {
				raw := make([]byte, 8)
				_, err := io.ReadFull(random, raw)
				return []byte(hex.EncodeToString(raw)), err
			})).
			Extract(resource.Into(password, func(s *corev1.Secret) (string, bool) { return string(s.Data["password"]), len(s.Data["password"]) > 0 })),
		resource.Manage(repeated).MutateUsing("password", feature.Gate{}, resource.Using(password, func(cm *corev1.ConfigMap, value string) error {
			cm.Data["password"] = value
			return nil
		})),
	}}}, nil
}

// passwords remembers the first password in the Secret of each namespace.
type passwords struct {
	mu    sync.Mutex
	first map[string]string
}

// generated remembers the password of a Secret.
func (p *passwords) generated(ns, password string) string {
	p.mu.Lock()
	if p.first[ns] == "" {
		p.first[ns] = password
	}
	p.mu.Unlock()
	return p.see(ns, password)
}

// see says whether a password is complete, and the one that was seen first.
func (p *passwords) see(ns, password string) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case len(password) != 16:
		return fmt.Sprintf("a password of %d letters", len(password))
	case password != p.first[ns]:
		return "another password than before"
	}
	return "the first password"
}

// guarded returns a StatefulSet that must have no pods before its deletion, even if its owner
// is deleted.
func guarded(x *thing, _ *resource.Facts) ([]component.Component, error) {
	set := resource.Manage(database(x.Namespace)).
		Drain(func(set *appsv1.StatefulSet, _ time.Time) error {
			set.Spec.Replicas = new(int32)
			return nil
		}).
		Drain(func(set *appsv1.StatefulSet, _ time.Time) error {
			if set.Status.Replicas > 0 {
				return &condition.WaitError{Message: fmt.Sprintf("%d pods are left", set.Status.Replicas)}
			}
			return nil
		})
	return []component.Component{{Name: "store", Condition: "StoreReady", Resources: []component.Resource{set}}}, nil
}

// Whichever write is the last one before a crash, values are generated only once, and drains
// are not skipped.
func TestACrashNeitherBearsTwiceNorSkipsADrain(t *testing.T) {
	t.Parallel()
	cluster := armaturetest.Server(t)
	cluster.InstallCRDs(t, os.DirFS("../testdata/crd"))
	c := cluster.Client(t, addThings)
	generating, guarding := walker{cluster, c, login, nil}, walker{cluster, c, guarded, nil}
	seen := &passwords{first: map[string]string{}}
	generated := func(tb testing.TB, ns string) string {
		tb.Helper()
		secret := observed(tb, generating, ns, "s", func(s *corev1.Secret) string {
			return string(s.Data["user"]) + " has " + seen.generated(ns, string(s.Data["password"]))
		})
		repeated := observed(tb, generating, ns, "settings", func(cm *corev1.ConfigMap) string { return seen.see(ns, cm.Data["password"]) + " is repeated" })
		return secret + "; " + repeated + "; " + generating.ready(tb, ns)
	}
	end := "two has the first password; the first password is repeated; Ready=True Healthy"
	for _, walk := range []struct {
		name string
		armaturetest.Walk
	}{
		{"birth", armaturetest.Walk{
			Begin: func(tb testing.TB, ns string) {
				tb.Helper()
				generating.thing(tb, ns, "two")
			},
			Start: generating.start, State: generated, End: end, Least: 3, Extra: 2,
		}},
		{"birth in what is there", armaturetest.Walk{
			Begin: func(tb testing.TB, ns string) {
				tb.Helper()
				generating.lived(tb, ns, "one", "two", func() {
					s := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "s"}}
					must(tb, c.Patch(tb.Context(), s, client.RawPatch(types.MergePatchType, []byte(`{"data":{"password":null}}`))))
				})
			},
			Start: generating.start, State: generated, End: end, Least: 2, Extra: 2,
		}},
		{"teardown of what is drained", armaturetest.Walk{
			Begin: func(tb testing.TB, ns string) {
				tb.Helper()
				guarding.lived(tb, ns, "there", "there", nil)
				must(tb, c.Delete(tb.Context(), &thing{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "x"}}))
			},
			Start: guarding.start,
			State: func(tb testing.TB, ns string) string {
				tb.Helper()
				set := observed(tb, guarding, ns, "db", func(s *appsv1.StatefulSet) string { return fmt.Sprintf("db wants %d pods", *s.Spec.Replicas) })
				return set + "; " + guarding.ready(tb, ns)
			},
			End: "no db; x is NotFound", Least: 3, Extra: 3,
		}},
	} {
		t.Run(walk.name, func(t *testing.T) {
			t.Parallel()
			walk.Brief = testing.Short()
			walk.Crash(t, cluster)
		})
	}
}
