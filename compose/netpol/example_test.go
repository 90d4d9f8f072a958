package netpol_test

import (
	"context"
	"fmt"
	"strings"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/netpol"
	"github.com/armature-go/armature/compose/workload"
)

func Example() {
	registry := compose.MustRegister(workload.Extension(), netpol.Extension(netpol.Options{}))
	var documents compose.Documents
	registry.Read(&documents, "app.yaml", strings.NewReader(`
apiVersion: armature.dev/v1alpha1
kind: Application
metadata: {name: shop}
spec:
  components:
    - {name: api, type: webservice, properties: {image: "api:1"}}
    - {name: ping, type: job, properties: {image: "curl:8", args: ["http://api/ping"]}}
  policies:
    - {name: network, type: network, properties: {egress: false}}
`))
	results, _ := registry.Build(context.Background(), documents.Applications, compose.Options{})
	for _, o := range results[0].Objects() {
		fmt.Println(o.GVK().Kind, o.Name())
	}
	// Output:
	// Deployment api
	// Service api
	// ServiceAccount api
	// NetworkPolicy api-allow-endpoint-ingress
	// Job ping
	// ServiceAccount ping
	// NetworkPolicy ping-deny-ingress
}
