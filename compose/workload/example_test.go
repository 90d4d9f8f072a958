package workload_test

import (
	"context"
	"fmt"
	"strings"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/workload"
)

func Example() {
	registry := compose.MustRegister(workload.Extension())
	var documents compose.Documents
	registry.Read(&documents, "app.yaml", strings.NewReader(`
apiVersion: armature.dev/v1alpha1
kind: Application
metadata: {name: shop}
spec:
  components:
    - {name: web, type: webservice, properties: {image: "shop:1.4", port: 8080}}
`))
	results, _ := registry.Build(context.Background(), documents.Applications, compose.Options{})
	for _, o := range results[0].Objects() {
		fmt.Println(o.GVK().Kind, o.Name())
	}
	fmt.Println(results[0].Components[0].Endpoints)
	// Output:
	// Deployment web
	// Service web
	// ServiceAccount web
	// [{map[app:web] [8080]}]
}
