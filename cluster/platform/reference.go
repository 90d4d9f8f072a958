package platform

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

var dependencyMissing = func() condition.Reason {
	row, _ := condition.Lookup(condition.Blocked)
	row.Reason, row.Meaning = "DependencyMissing", "The spec refers to something that does not exist; the message names it."
	condition.MustRegister(row)
	return row.Reason
}()

// NewMissingError returns a wait with the reason DependencyMissing. Admission lets it pass, so users
// can create objects in any order.
func NewMissingError(field, problem, fix string) error {
	text := condition.InvalidError{Field: field, Problem: problem, Fix: fix}
	return &condition.WaitError{Reason: dependencyMissing, Message: text.Error()}
}

// ValidateName returns a [*condition.InvalidError] if no object can have the name.
func ValidateName(field, kind, name string) error {
	if len(validation.IsDNS1123Subdomain(name)) > 0 {
		return &condition.InvalidError{Field: field, Problem: fmt.Sprintf("no %s can have the name %.70q", kind, name), Fix: "use lower-case letters, digits, and inner hyphens and dots"}
	}
	return nil
}

// RequireKind waits until the cluster serves the kind of a referenced object. Asking for the object
// before that would hold back all role groups.
func RequireKind[T object.Object](facts *resource.Facts, field, kind, name string) error {
	if err := ValidateName(field, kind, name); err != nil || facts.IsServed(object.New[T]()) {
		return err
	}
	return NewMissingError(field, kind+" "+name+" does not exist, nor does its kind", "install the CustomResourceDefinition, and create it")
}

// RequireClass returns a cluster-scoped object, or waits for it.
func RequireClass[T object.Object](facts *resource.Facts, field, kind, name string) (class T, err error) {
	if err := RequireKind[T](facts, field, kind, name); err != nil {
		return class, err
	}
	class, exists := resource.Fact[T](facts, types.NamespacedName{Name: name})
	if !exists {
		return class, NewMissingError(field, kind+" "+name+" does not exist", "create it, or name another one")
	}
	return class, nil
}

// RequireSecret returns a Secret, or waits until it exists and has a value for each key.
func RequireSecret(facts *resource.Facts, name types.NamespacedName, field string, keys ...string) (*corev1.Secret, error) {
	if err := ValidateName(field, "Secret", name.Name); err != nil {
		return nil, err
	}
	secret, exists := resource.Fact[*corev1.Secret](facts, name)
	if !exists {
		return nil, NewMissingError(field, "Secret "+name.Name+" does not exist", "create it in namespace "+name.Namespace)
	}
	return secret, requireKeys(secret, field, keys)
}

func requireKeys(secret *corev1.Secret, field string, keys []string) error {
	missing := slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return len(secret.Data[key]) > 0 })
	if len(missing) == 0 {
		return nil
	}
	return NewMissingError(field, "Secret "+secret.Name+" has no "+strings.Join(missing, " and no "), "give it the keys "+strings.Join(keys, ", "))
}
