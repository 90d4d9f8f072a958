package platform_test

import (
	"fmt"

	secretsv1 "github.com/armature-go/armature/api/secrets/v1alpha1"
	"github.com/armature-go/armature/cluster/platform"
)

func ExampleSecretVolume() {
	v := platform.SecretVolume{Name: "tls", Class: "internal", Field: "spec.tls", Format: platform.PEM, Scope: secretsv1.Scope{Pod: true, Services: []string{"web"}}}
	claim, _ := v.Claim()
	fmt.Println(v.Path("tls.crt"), claim.Annotations["secrets.kubedoop.dev/scope"])

	v.Scope.Services = []string{"web,node"}
	_, err := v.Claim()
	fmt.Println(err)
	// Output:
	// /kubedoop/mount/tls/tls.crt pod,service=web
	// spec.tls: "web,node" in the scope cannot name a Service or volume; use at most 63 lower-case letters, digits and inner hyphens
}
