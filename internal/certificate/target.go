package certificate

import (
	"encoding/base64"
	"errors"
	"net/url"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Target is an object with a caBundle: a webhook configuration or a CustomResourceDefinition.
type Target struct {
	Resource schema.GroupVersionResource
	Name     string
}

// setBundle sets the caBundle of the webhooks that call one of the hosts. It leaves the others
// alone: several installations of an operator share a definition, and only one converts.
func setBundle(obj *unstructured.Unstructured, hosts []string, bundle []byte) (changed bool, err error) {
	webhooks, _ := obj.Object["webhooks"].([]any)
	if conversion := nestedMap(obj.Object, "spec", "conversion", "webhook"); conversion != nil {
		webhooks = []any{conversion}
	}
	if len(webhooks) == 0 {
		return false, errors.New("it names no webhook")
	}
	encoded := base64.StdEncoding.EncodeToString(bundle)
	for _, webhook := range webhooks {
		config := nestedMap(webhook, "clientConfig")
		if slices.Contains(hosts, calledHost(config)) && config["caBundle"] != encoded {
			config["caBundle"], changed = encoded, true
		}
	}
	return changed, nil
}

// calledHost returns the name that the API server expects in the certificate of a webhook.
func calledHost(clientConfig map[string]any) string {
	if service := nestedMap(clientConfig, "service"); service != nil {
		name, _ := service["name"].(string)
		namespace, _ := service["namespace"].(string)
		return name + "." + namespace + ".svc"
	}
	text, _ := clientConfig["url"].(string)
	if u, err := url.Parse(text); err == nil {
		return u.Hostname()
	}
	return ""
}

// nestedMap returns the map at a path without copying it; nil if there is none.
func nestedMap(node any, path ...string) map[string]any {
	found, _ := node.(map[string]any)
	for _, name := range path {
		found, _ = found[name].(map[string]any)
	}
	return found
}
