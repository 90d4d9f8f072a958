package resource

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
)

// Consent is what an object shares with owners in other namespaces. The zero value shares nothing.
type Consent struct {
	// Namespaces selects the namespaces of those owners. Nil or an invalid selector selects none,
	// and an empty one all. Any other needs the kind Namespace in operator.Kinds.Reads.
	Namespaces *metav1.LabelSelector

	// Secrets names Secrets in the object's namespace that those owners may then ask for with [Fact].
	Secrets []string
}

// ConsentError is the wait for the consent of an object in another namespace. Its message does not
// depend on whether the object exists.
type ConsentError struct {
	*condition.WaitError

	NamespaceUnreadable bool // the consent depends on labels that the operator may not read
}

func (e *ConsentError) Unwrap() error { return e.WaitError }

// SharedFact is [Fact] for an object that may be in another namespace than the owner. There it
// returns a [*ConsentError] unless the object exists and consents. The runtime watches the object
// and the labels of the owner's namespace, so a revocation causes a pass at once.
//
// An owner that is being deleted needs no consent, so that it can clean up. Where no consent is
// needed, an absent object is nil, and an error means that the operator may not read it.
func SharedFact[T object.Object](facts *Facts, owner object.Object, name types.NamespacedName, consentOf func(T) Consent) (T, error) {
	var none T
	gvk, _ := object.GVK(facts.scheme, object.New[T]()) // Fact reports the error
	key := object.Key{GVK: gvk, Namespace: name.Namespace, Name: name.Name}
	facts.share(key)
	target, found := Fact[T](facts, name)
	var consent Consent
	if found {
		consent = consentOf(target)
	}
	if home := owner.GetNamespace(); home != "" && home != name.Namespace && owner.GetDeletionTimestamp() == nil {
		if err := facts.checkConsent(key, consent, home); err != nil {
			facts.shared[key] = false
			return none, err
		}
	}
	for _, secret := range consent.Secrets {
		secretKey := object.Key{GVK: corev1.SchemeGroupVersion.WithKind("Secret"), Namespace: name.Namespace, Name: secret}
		facts.share(secretKey)
		if err := facts.denied[secretKey]; err != nil {
			return none, err
		}
	}
	return target, facts.denied[key]
}

// checkConsent returns a [*ConsentError] unless the consent covers the namespace.
func (f *Facts) checkConsent(target object.Key, consent Consent, namespace string) error {
	refusal := &ConsentError{WaitError: condition.NewWait(
		fmt.Sprintf("%s %s/%s does not exist or does not allow references from namespace %q", target.GVK.Kind, target.Namespace, target.Name, namespace), 0)}
	selector, err := metav1.LabelSelectorAsSelector(consent.Namespaces)
	if err != nil || consent.Namespaces == nil {
		return refusal
	}
	if selector.Empty() {
		return nil
	}
	key := object.Key{GVK: corev1.SchemeGroupVersion.WithKind("Namespace"), Name: namespace}
	f.share(key)
	if home, found := f.lookup(key); found && selector.Matches(labels.Set(home.GetLabels())) {
		return nil
	}
	refusal.NamespaceUnreadable = f.denied[key] != nil
	return refusal
}

func (f *Facts) share(key object.Key) {
	if f.shared == nil {
		f.shared = map[object.Key]bool{}
	}
	f.shared[key] = true
}

// IsShared reports whether [SharedFact] lets the runtime read an object, whatever its namespace.
func (f *Facts) IsShared(key object.Key) bool {
	_, shared := f.shared[key]
	return shared
}

// AnswerDenied sets the shared objects that the operator may not read, each with the cause.
func (f *Facts) AnswerDenied(denied map[object.Key]error) { f.denied = denied }
