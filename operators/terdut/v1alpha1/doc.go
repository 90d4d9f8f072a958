// Package v1alpha1 defines [TerdutServer], [TerdutTeam] and [TerdutAlertSource].
//
// +kubebuilder:object:generate=true
// +kubebuilder:validation:Optional
// +groupName=terdut.ryuvia.com
package v1alpha1
