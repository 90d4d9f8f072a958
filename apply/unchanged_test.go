package apply_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
)

func TestIsUnchanged(t *testing.T) {
	f := setUp(t)
	type call struct {
		owner, desired, live object.Object
		component            string
		options              object.ApplyOptions
		now                  time.Time
	}
	for name, change := range map[string]func(*call){
		"nothing":   func(c *call) { c.options.Inputs = "newer" },
		"desired":   func(c *call) { c.desired = f.configMap("desired", "k=2") },
		"component": func(c *call) { c.component = "other" },
		"options":   func(c *call) { c.options.DrainBeforeDelete = true },
		"version":   func(c *call) { c.live.SetResourceVersion(c.live.GetResourceVersion() + "0") },
		"value": func(c *call) {
			c.live.SetResourceVersion(c.live.GetResourceVersion() + "0")
			c.live.(*corev1.ConfigMap).Data["k"] = "2"
		},
		"managers": func(c *call) {
			c.live.SetResourceVersion(c.live.GetResourceVersion() + "0")
			c.live.SetManagedFields(nil)
		},
		"uid":   func(c *call) { c.live.SetUID("restored") },
		"gone":  func(c *call) { c.live = nil },
		"owner": func(c *call) { c.owner.SetDeletionTimestamp(new(metav1.Now())) },
		"time":  func(c *call) { c.now = c.now.Add(time.Hour) },
		"another-apply": func(c *call) {
			f.apply(f.configMap("another-apply", "k=2"), object.OpUpdated)
			c.live = f.apply(f.configMap("another-apply", "k=2"), object.OpNone)
		},
	} {
		c := &call{owner: f.owner.DeepCopy(), desired: f.configMap(name, "k=1"), component: "store", now: time.Now()}
		f.applier = apply.New(f.WithWatch, otherController, apply.Options{Now: func() time.Time { return c.now }})
		c.live = f.apply(c.desired, object.OpCreated)
		c.options.Digest, _ = f.applier.IsUnchanged(c.owner, c.component, c.desired, c.live, c.options)
		_, err := f.applier.Apply(t.Context(), c.owner, c.component, c.desired, c.options)
		f.must(err)
		key, err := object.KeyOf(f.Scheme(), c.desired)
		f.must(err)
		c.options.Revision = "1"
		if f.applier.IsUnchangedAtRevision(c.owner, key, c.live, "1") {
			t.Errorf("%s: the object is unchanged at a revision at which it was not rendered", name)
		}
		f.applier.IsUnchanged(c.owner, c.component, c.desired, c.live, c.options)
		change(c)
		want := name == "nothing" || name == "version"
		rendersOtherwise := name == "desired" || name == "component" || name == "options"
		if rendersOtherwise {
			c.options.Revision = "2"
		}
		if got := f.applier.IsUnchangedAtRevision(c.owner, key, c.live, c.options.Revision); got != want {
			t.Errorf("%s has changed, and IsUnchangedAtRevision is %t", name, got)
		}
		if _, got := f.applier.IsUnchanged(c.owner, c.component, c.desired, c.live, c.options); got != want {
			t.Errorf("%s has changed, and IsUnchanged is %t", name, got)
		}
	}
}

// The cache shows none of these objects. Only a refusal of the server causes a read.
func TestACreationReadsOnlyAfterARefusal(t *testing.T) {
	f := setUp(t)
	f.must(f.Create(t.Context(), f.configMap("theirs")))
	f.apply(f.configMap("ours"), object.OpCreated)
	cache := &showing{f.WithWatch, map[string]*corev1.ConfigMap{"new": nil, "ours": nil, "theirs": nil}}
	forbidden := &refusing{cache, apierrors.NewForbidden(corev1.Resource("configmaps"), "", errors.New("a policy"))}
	for _, tt := range []struct {
		client     client.Client
		name, want string
	}{
		{forbidden, "new", "Error, 1 reads"},
		{forbidden, "theirs", "Conflict, 2 reads"},
		{forbidden, "ours", "none, 2 reads"},
		{cache, "new", "created, 0 reads"},
		{cache, "theirs", "Conflict, 1 reads"},
		{cache, "ours", "none, 1 reads"},
	} {
		reads := 0
		live := &meddler{Client: f.WithWatch, get: func(client.Object) bool { reads++; return false }}
		res, err := apply.New(tt.client, otherController, apply.Options{APIReader: live}).Apply(t.Context(), f.owner, "store", f.configMap(tt.name))
		outcome := string(res.Op)
		if err != nil {
			outcome = string(condition.ReasonOf(err))
		}
		if got := fmt.Sprintf("%s, %d reads", outcome, reads); got != tt.want {
			t.Errorf("%s through %T: %s (%v), want %s", tt.name, tt.client, got, err, tt.want)
		}
	}
}
