package operator

import (
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/armature-go/armature/internal/manifest"
	"github.com/armature-go/armature/internal/spec"
	"github.com/armature-go/armature/internal/webhook"
	"github.com/armature-go/armature/object"
)

// Webhook is a function that the API server calls for a kind in [Options.CRDs]; see [Validating],
// [Defaulting] and [Converting]. Calls are concurrent. A panic refuses only its request.
type Webhook = webhook.Hook

// Validating returns a webhook that checks each T before the API server stores it. The client gets
// the warnings, and errs as the causes of an Invalid status. old is nil on create, and if the
// stored object does not decode into T.
//
// It skips updates that change only metadata or status, and updates of objects that are being
// deleted, so a stricter rule never blocks a finalizer.
func Validating[T object.Object](validate func(old, obj T) (warnings []string, errs field.ErrorList)) Webhook {
	return webhook.Validating(validate)
}

// Defaulting returns a webhook that changes each T before the API server validates and stores it.
// It skips the same updates as [Validating].
func Defaulting[T object.Object](setDefaults func(obj T)) Webhook {
	return webhook.Defaulting(setDefaults)
}

// Converting returns a webhook that converts between two versions of a kind. Each function fills
// its second argument, which already has the metadata of the first. A kind needs one for each
// version other than its hub.
func Converting[Hub, Spoke object.Object](toHub func(Spoke, Hub) error, fromHub func(Hub, Spoke) error) Webhook {
	return webhook.Converting(toHub, fromHub)
}

// WebhookSettings say how to serve [Options.Webhooks]. The zero value serves none.
type WebhookSettings struct {
	Namespace string // of the Service and of the Secret with the certificates; required
	Address   string // to listen on; empty means the host and port of URL, or else :9443
	URL       string // https://host:port, where the API server reaches an operator outside the cluster; empty means through the Service
	CertDir   string // has tls.crt and tls.key, which cert-manager renews; empty means that the operator makes and renews its own
}

// serveWebhooks adds a webhook server to the manager; it returns nil if there is nothing to serve.
func serveWebhooks(mgr manager.Manager, op *spec.Operator, hooks []Webhook, settings Settings) (*webhook.Server, error) {
	serving := webhook.Settings(settings.Webhooks)
	if len(hooks) == 0 || !serving.IsEnabled() {
		return nil, nil //nolint:nilnil // a nil server is always ready
	}
	set, err := manifest.ResolveWebhooks(op, hooks, serving)
	if err != nil {
		return nil, err
	}
	server, err := set.NewServer(mgr.GetConfig(), serving, settings.Now)
	if err != nil {
		return nil, err
	}
	return server, mgr.Add(server)
}
