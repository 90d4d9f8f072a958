package apply

import (
	"context"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
)

// DeleteClaims deletes the claims that a StatefulSet of the owner has made from its templates, and
// returns them, also beside an error. A claim counts only if both its name and its labels fit, and
// nobody else controls it. It returns a [*condition.WaitError] until the claims are gone, unless the
// set still has pods, which keep them.
func (a *Applier) DeleteClaims(ctx context.Context, owner object.Object, set *appsv1.StatefulSet) ([]*corev1.PersistentVolumeClaim, error) {
	claims, terminating, err := a.findClaimsToDelete(ctx, owner, set)
	if err != nil {
		return nil, err
	}
	if len(claims) == 0 {
		return nil, waitForClaims(set, terminating)
	}
	if err := a.ensureOwnerNotRecreated(ctx, owner); err != nil {
		return nil, err
	}
	var deleted []*corev1.PersistentVolumeClaim
	for _, claim := range claims {
		key := object.Key{GVK: claimKind, Namespace: claim.Namespace, Name: claim.Name}
		switch err := a.deleteIfUnchanged(ctx, claim.DeepCopy(), key); {
		case err == nil:
			deleted, terminating = append(deleted, claim), append(terminating, claim.Name)
		case isPreconditionFailed(err):
			return deleted, condition.NewWait(key.Short()+" changed meanwhile", conflictRetry)
		case !apierrors.IsNotFound(err):
			return deleted, classifyError(err, "delete", key)
		}
	}
	return deleted, waitForClaims(set, terminating)
}

// deletionRecheck is when to look again at deleted claims, which no watch reports.
const deletionRecheck = 2 * time.Second

func waitForClaims(set *appsv1.StatefulSet, terminating []string) error {
	if len(terminating) == 0 || set.Status.Replicas > 0 {
		return nil
	}
	return condition.NewWait("waiting until these claims are gone: "+joinLimited(terminating), deletionRecheck)
}

// DeleteClaims returns the claims that [Applier.DeleteClaims] would delete.
func (p *Planner) DeleteClaims(ctx context.Context, owner object.Object, set *appsv1.StatefulSet) ([]*corev1.PersistentVolumeClaim, error) {
	claims, _, err := p.applier.findClaimsToDelete(ctx, owner, set)
	return claims, err
}

func (a *Applier) findClaimsToDelete(ctx context.Context, owner object.Object, set *appsv1.StatefulSet) (claims []*corev1.PersistentVolumeClaim, terminating []string, err error) {
	if !a.isDeletable(owner, set) || set.Spec.Selector == nil || len(set.Spec.Selector.MatchLabels) == 0 {
		return nil, nil, nil
	}
	var templates []claimTemplate
	for _, t := range set.Spec.VolumeClaimTemplates {
		templates = append(templates, claimTemplate{name: t.Name})
	}
	made, terminating, err := a.listClaims(ctx, object.Key{Namespace: set.Namespace, Name: set.Name}, set.Spec.Selector.MatchLabels, templates)
	for _, t := range templates {
		claims = append(claims, made[t.name]...)
	}
	return claims, terminating, err
}
