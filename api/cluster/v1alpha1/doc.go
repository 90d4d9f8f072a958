// Package v1alpha1 holds the types that the custom resources of product clusters embed.
//
// A product without settings of its own uses [Role]. One with settings embeds [Config] in a type of
// its own, and declares a role and a role group like [Role] and [RoleGroup] with that type:
// controller-gen cannot instantiate generic types. [AsRole] accepts only types of that shape.
//
// +kubebuilder:object:generate=true
package v1alpha1
