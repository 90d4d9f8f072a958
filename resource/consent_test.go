package resource_test

import (
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

func TestSharedFactOpensOnlyWhatConsentNames(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := corev1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	key := func(kindName, name string) object.Key {
		return object.Key{GVK: corev1.SchemeGroupVersion.WithKind(kindName), Namespace: "theirs", Name: name}
	}
	owner, name := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "ours"}}, types.NamespacedName{Namespace: "theirs", Name: "db"}
	for want, namespaces := range map[bool]*metav1.LabelSelector{true: {}, false: nil} {
		facts := resource.NewFacts(scheme, map[object.Key]object.Object{key("Service", "db"): &corev1.Service{}})
		got, err := resource.SharedFact(facts, owner, name, func(*corev1.Service) resource.Consent {
			return resource.Consent{Namespaces: namespaces, Secrets: []string{"password"}}
		})
		_, refused := errors.AsType[*resource.ConsentError](err)
		_, visible := resource.Fact[*corev1.Service](facts, name)
		if (got != nil) != want || refused == want || visible != want || facts.IsShared(key("Secret", "password")) != want || facts.IsShared(key("Secret", "other")) {
			t.Errorf("consent %t: got %v, %v, visible %t", want, got, err, visible)
		}
	}
}
