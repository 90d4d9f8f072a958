package trait_test

import (
	"context"
	"fmt"
	"strings"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/trait"
	"github.com/armature-go/armature/compose/workload"
)

func Example() {
	registry := compose.MustRegister(workload.Extension(), trait.Extension())
	var documents compose.Documents
	registry.Read(&documents, "app.yaml", strings.NewReader(`
apiVersion: armature.dev/v1alpha1
kind: Application
metadata: {name: shop}
spec:
  components:
    - name: mailer
      type: worker
      properties: {image: "mailer:2"}
      traits:
        - {type: scaler, properties: {minReplicas: 2, maxReplicas: 9, enablePDB: true}}
`))
	results, _ := registry.Build(context.Background(), documents.Applications, compose.Options{})
	for _, o := range results[0].Objects() {
		fmt.Println(o.GVK().Kind, o.Name())
	}
	// Output:
	// Deployment mailer
	// ServiceAccount mailer
	// HorizontalPodAutoscaler mailer-hpa
	// PodDisruptionBudget mailer-pdb
}
