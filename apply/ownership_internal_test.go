package apply

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestOwnEntryIsTheOwnersApplyOfTheObject(t *testing.T) {
	const applied, updated = metav1.ManagedFieldsOperationApply, metav1.ManagedFieldsOperationUpdate
	a, owner := &Applier{controller: "shop"}, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{UID: "12"}}
	obj := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{ManagedFields: []metav1.ManagedFieldsEntry{
		{Manager: "shop", Operation: applied},
		{Manager: "shop12", Operation: applied},
		{Manager: "shop/1", Operation: applied},
		{Manager: "shop/123", Operation: applied},
		{Manager: "shops/12", Operation: applied},
		{Manager: "/12", Operation: applied},
		{Manager: "shop/12", Operation: updated},
		{Manager: "shop/12", Operation: applied, Subresource: "status"},
	}}}
	if got := a.findOwnEntry(owner, obj); got != nil {
		t.Errorf("found %+v among the entries of others", *got)
	}
	own := metav1.ManagedFieldsEntry{Manager: a.FieldManager(owner), Operation: applied}
	obj.ManagedFields = append(obj.ManagedFields, own)
	if got := a.findOwnEntry(owner, obj); got == nil || *got != own {
		t.Errorf("found %+v, want %+v", got, own)
	}
}
