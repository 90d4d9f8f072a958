package webhook_test

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/armature-go/armature/cluster/webhook"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
)

func ExampleCheck() {
	build := func(*corev1.ConfigMap) ([]component.Component, error) {
		return []component.Component{
			{Name: "server", Err: &condition.InvalidError{Field: "data.port", Problem: "it is missing"}},
			{Name: "client", Err: &condition.WaitError{Message: "waiting for a Secret"}},
		}, nil
	}
	obj := &corev1.ConfigMap{}

	fmt.Println(webhook.Check(build, nil, obj)) // a new mistake is an error
	fmt.Println(webhook.Check(build, obj, obj)) // an old one is a warning
	// Output:
	// [] [data.port: Invalid value: it is missing]
	// [data.port: it is missing] []
}
