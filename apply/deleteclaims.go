package apply

import (
	"context"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
)

// DeleteClaims deletes the claims that a StatefulSet of the owner has made from its templates, and
// returns them, also beside an error. A claim counts only if both its name and its labels fit, and
// nobody else controls it.
func (a *Applier) DeleteClaims(ctx context.Context, owner object.Object, set *appsv1.StatefulSet) ([]*corev1.PersistentVolumeClaim, error) {
	claims, err := a.findClaimsToDelete(ctx, owner, set)
	if err != nil || len(claims) == 0 {
		return nil, err
	}
	if err := a.ensureOwnerNotRecreated(ctx, owner); err != nil {
		return nil, err
	}
	var deleted []*corev1.PersistentVolumeClaim
	for _, claim := range claims {
		key := object.Key{GVK: claimKind, Namespace: claim.Namespace, Name: claim.Name}
		switch err := a.deleteIfUnchanged(ctx, claim.DeepCopy(), key); {
		case err == nil:
			deleted = append(deleted, claim)
		case isPreconditionFailed(err):
			return deleted, condition.NewWait(key.Short()+" changed meanwhile", conflictRetry)
		case !apierrors.IsNotFound(err):
			return deleted, classifyError(err, "delete", key)
		}
	}
	return deleted, nil
}

// DeleteClaims returns the claims that [Applier.DeleteClaims] would delete.
func (p *Planner) DeleteClaims(ctx context.Context, owner object.Object, set *appsv1.StatefulSet) ([]*corev1.PersistentVolumeClaim, error) {
	return p.applier.findClaimsToDelete(ctx, owner, set)
}

func (a *Applier) findClaimsToDelete(ctx context.Context, owner object.Object, set *appsv1.StatefulSet) ([]*corev1.PersistentVolumeClaim, error) {
	if !a.isDeletable(owner, set) || set.Spec.Selector == nil {
		return nil, nil
	}
	var templates []claimTemplate
	for _, t := range set.Spec.VolumeClaimTemplates {
		templates = append(templates, claimTemplate{name: t.Name})
	}
	made, _, err := a.listClaims(ctx, object.Key{Namespace: set.Namespace, Name: set.Name}, set.Spec.Selector.MatchLabels, templates)
	var claims []*corev1.PersistentVolumeClaim
	for _, t := range templates {
		claims = append(claims, made[t.name]...)
	}
	return claims, err
}
