package apply

import (
	"context"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/fieldset"
	"github.com/armature-go/armature/object"
)

// deleteOrphaningPods deletes a set and leaves its pods and claims.
func (a *Applier) deleteOrphaningPods(ctx context.Context, req request, res Result) (Result, error) {
	if !a.mayDelete(req.owner, res.Live) {
		return Result{}, a.conflictError(req, req.key, res.Live)
	}
	uid, version := res.Live.GetUID(), res.Live.GetResourceVersion()
	err := a.client.Delete(ctx, res.Live, client.Preconditions{UID: &uid, ResourceVersion: &version}, client.PropagationPolicy(metav1.DeletePropagationOrphan))
	switch {
	case apierrors.IsNotFound(err), apierrors.IsConflict(err): // the set has changed since it was read
		res.RequeueAfter = shorterDelay(res.RequeueAfter, conflictRetry)
		return res, nil
	case err != nil:
		return Result{}, classifyError(err, "delete", req.key)
	}
	a.records.remove(req.owner.GetUID(), req.key)
	return Result{}, condition.NewWait(req.key.Short()+" is recreated with resized claims; its pods go on running", growingRecheck)
}

// recreationCheck says whether a set would come back unchanged, except for its sizes, if it was deleted
// and created again. It holds for one live and one desired state.
type recreationCheck struct {
	seen, desired fieldset.Hash
	until         time.Time // the check expires then; zero if it does not
	blocked       string    // why the set is not recreated; empty if it can be
}

// checkRecreation asks the server, by a dry run, what the set would be if it was recreated: changes by
// others and defaults of earlier releases would be lost, and the pods replaced. The applier deletes
// nothing that the server would not accept again. It returns nil if the cache is out of date.
func (a *Applier) checkRecreation(ctx context.Context, req request, existing object.Object) (*recreationCheck, error) {
	v := recreationCheck{seen: fieldset.HashContent(existing), desired: req.hash}
	if rec, _ := a.records.get(req.owner.GetUID(), req.key); rec.recreation != nil && rec.recreation.seen == v.seen && rec.recreation.desired == v.desired && (rec.recreation.until.IsZero() || rec.recreation.until.After(a.now())) {
		return rec.recreation, nil
	}
	live, err := a.getUntyped(ctx, req.key)
	if err != nil {
		return nil, classifyError(err, "get", req.key)
	}
	if live == nil || fieldset.HashContent(live) != v.seen {
		return nil, nil //nolint:nilnil // the cache has to catch up first
	}
	switch fresh, err := a.dryRunRecreation(ctx, req, existing); {
	case isRejection(err):
		v.blocked, v.until = "the set is not recreated, because the API server would refuse it: "+err.Error(), a.now().Add(blockedRecheck)
	case err != nil:
		return nil, classifyError(err, "patch", req.key)
	default:
		set, err := runtime.DefaultUnstructuredConverter.ToUnstructured(live)
		if err != nil {
			return nil, err
		}
		sized, _ := withLiveSizes(req.key.GVK.GroupKind(), fresh.Object, set)
		if paths := fieldsLostByRecreation("", withoutServerFields(set), withoutServerFields(sized)); len(paths) > 0 {
			v.blocked = "the set is not recreated, which would change " + joinLimited(paths)
		}
	}
	a.records.update(req.owner.GetUID(), req.key, func(rec *record) { rec.recreation = &v })
	return &v, nil
}

// hasPartitionedRollout reports whether a partition keeps some pods of a set at an earlier revision,
// which a recreated set would not know.
func hasPartitionedRollout(set map[string]any) bool {
	partition, _, _ := unstructured.NestedInt64(set, "spec", "updateStrategy", "rollingUpdate", "partition")
	current, _, _ := unstructured.NestedString(set, "status", "currentRevision")
	update, _, _ := unstructured.NestedString(set, "status", "updateRevision")
	return partition > 0 && current != update
}

// fieldsLostByRecreation lists the fields of a set that would change if it was recreated. A new default is no
// loss, except in the pod template, where it replaces the pods.
func fieldsLostByRecreation(path string, before, after any) []string {
	if equality.Semantic.DeepEqual(before, after) || before == nil && !strings.HasPrefix(path, "spec.template") {
		return nil
	}
	old, wasMap := before.(map[string]any)
	now, isMap := after.(map[string]any)
	if !wasMap || !isMap && after != nil {
		return []string{path}
	}
	var paths []string
	for name := range old {
		paths = append(paths, fieldsLostByRecreation(joinPath(path, name), old[name], now[name])...)
	}
	for name := range now {
		if _, both := old[name]; !both {
			paths = append(paths, fieldsLostByRecreation(joinPath(path, name), nil, now[name])...)
		}
	}
	slices.Sort(paths)
	return paths
}
