package webhook

import (
	"errors"
	"fmt"
	"net/http"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
	"sigs.k8s.io/controller-runtime/pkg/webhook/conversion"

	"github.com/armature-go/armature/object"
)

// Set is the webhooks of one operator.
type Set struct {
	operator string
	routes   []*route
}

// route is one path of the server.
type route struct {
	action   action
	kind     schema.GroupVersionKind
	resource schema.GroupResource
	hooks    []Hook // one, or one for each spoke of a conversion
	handler  http.Handler
}

// name is unique in a set. That of a conversion has no version, so the hub can change in an upgrade.
func (r *route) name() string {
	if r.action == converting {
		return r.action.verb + "." + r.resource.String()
	}
	return r.action.verb + "." + r.kind.Version + "." + r.resource.String()
}

// NewSet checks the hooks of an operator. findPlural returns the resource of a kind.
func NewSet(operator string, scheme *runtime.Scheme, hooks []Hook, findPlural func(schema.GroupKind) (string, error)) (*Set, error) {
	s := &Set{operator: operator}
	for _, h := range hooks {
		if h.object == nil {
			return nil, errors.New("a webhook is empty; make it with Validating, Defaulting or Converting")
		}
		gvk, err := object.GVK(scheme, h.object)
		if err != nil {
			return nil, err
		}
		plural, err := findPlural(gvk.GroupKind())
		if err != nil {
			return nil, err
		}
		if err := s.addRoute(&route{action: h.action, kind: gvk, resource: schema.GroupResource{Group: gvk.Group, Resource: plural}, hooks: []Hook{h}}); err != nil {
			return nil, err
		}
	}
	for _, r := range s.routes {
		var err error
		if r.handler, err = r.newHandler(scheme); err != nil {
			return nil, err
		}
	}
	return s, nil
}

func (s *Set) addRoute(r *route) error {
	i := slices.IndexFunc(s.routes, func(other *route) bool { return other.name() == r.name() })
	switch {
	case i < 0:
		s.routes = append(s.routes, r)
	case r.action != converting:
		return fmt.Errorf("two webhooks %s %s; call both functions from one", r.action.verb, r.kind.Kind)
	case s.routes[i].kind != r.kind:
		return fmt.Errorf("%s has the hubs %s and %s; convert all versions through one", r.kind.Kind, s.routes[i].kind.Version, r.kind.Version)
	default:
		s.routes[i].hooks = append(s.routes[i].hooks, r.hooks...)
	}
	return nil
}

// newHandler returns a handler of controller-runtime, which turns a panic into a refusal.
func (r *route) newHandler(scheme *runtime.Scheme) (http.Handler, error) {
	if r.action != converting {
		return &admission.Webhook{Handler: r.hooks[0].newHandler(scheme)}, nil
	}
	converter, err := newConverter(scheme, r.hooks)
	if err != nil {
		return nil, err
	}
	registry := conversion.NewRegistry()
	return conversion.NewWebhookHandler(scheme, registry), registry.RegisterConverter(r.kind.GroupKind(), converter)
}
