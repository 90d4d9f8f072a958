package platform

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	secretsv1 "github.com/armature-go/armature/api/secrets/v1alpha1"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// Source is where the files of a secret volume come from.
type Source struct {
	Backend secretsv1.Backend
	Secret  *corev1.Secret // nil unless all pods get the same Secret, of their own namespace
}

// Resolve waits until the class exists and, as far as the operator can tell, provides the Keys.
func (v SecretVolume) Resolve(facts *resource.Facts, namespace string) (Source, error) {
	class, err := RequireClass[*secretsv1.SecretClass](facts, v.Field, "SecretClass", v.Class)
	if err != nil {
		return Source{}, err
	}
	source := Source{Backend: class.Spec.Backend}
	search := source.Backend.K8sSearch
	switch {
	case source.Backend.AutoTLS != nil:
		for _, key := range v.Keys {
			if !slices.Contains([]string{"tls.crt", "tls.key", "ca.crt", "keystore.p12", "truststore.p12"}, key) {
				return source, &condition.InvalidError{Field: v.Field, Problem: "SecretClass " + v.Class + " issues certificates, and has no " + key, Fix: "name a class with another backend"}
			}
		}
	case search != nil && cmp.Or(search.SearchNamespace.Name, namespace) == namespace && !v.Scope.Pod && !v.Scope.Node && len(v.Scope.ListenerVolumes) == 0:
		source.Secret, err = v.findSecret(facts, namespace)
	}
	return source, err
}

func (v SecretVolume) findSecret(facts *resource.Facts, namespace string) (*corev1.Secret, error) {
	wanted := labels.Set{SecretClassLabel: v.Class}
	for _, service := range v.Scope.Services {
		wanted[secretDriver+"/service"] = service
	}
	if _, err := wanted.AsValidatedSelector(); err != nil {
		return nil, &condition.InvalidError{Field: v.Field, Problem: "no Secret can have the labels " + wanted.String(), Fix: "use names of at most 63 characters"}
	}
	found := resource.FactList[*corev1.Secret](facts, namespace, wanted.String())
	if len(found) == 0 {
		return nil, NewMissingError(v.Field, fmt.Sprintf("SecretClass %s finds no Secret in namespace %s", v.Class, namespace), "label one with "+wanted.String())
	}
	return found[0], requireKeys(found[0], v.Field, v.Keys) // the first by name
}

// Authorities returns the PEM certificates with which an operator can verify pods that use the volume;
// nil if it cannot read them. For autoTls it has to watch the namespace of the authority's Secret.
func (v SecretVolume) Authorities(facts *resource.Facts, owner object.Object) []byte {
	source, _ := v.Resolve(facts, owner.GetNamespace()) // the role group reports the error
	if source.Secret != nil {
		return source.Secret.Data["ca.crt"]
	}
	if source.Backend.AutoTLS == nil {
		return nil
	}
	ref := source.Backend.AutoTLS.CA.Secret
	secret, err := resource.SharedFact(facts, owner, types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name}, func(*corev1.Secret) resource.Consent {
		return resource.Consent{Namespaces: &metav1.LabelSelector{}} // the class gives these certificates to every pod
	})
	if err != nil || secret == nil {
		return nil
	}
	var bundle []byte
	for _, key := range slices.Sorted(maps.Keys(secret.Data)) {
		if strings.HasSuffix(key, ".crt") {
			bundle = fmt.Appendf(bundle, "%s\n", secret.Data[key])
		}
	}
	return bundle
}
