// Package codehost shows how an operator manages things behind a REST API.
//
// The project of each Shop on a code host gets a webhook, and a deploy token in a Secret.
package codehost

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"

	corev1 "k8s.io/api/core/v1"

	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/external"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/operators/examples/v1alpha1"
	"github.com/armature-go/armature/resource"
)

// Host is the code host. Whoever runs the operator configures it.
type Host struct{ URL, Token string }

// Controller returns the controller of Shops.
func (h Host) Controller() operator.Controller {
	return operator.For(h.Components, operator.Kinds{Owns: []object.Object{&corev1.Secret{}}, External: true})
}

// Components returns the webhooks and the deploy token of a shop.
func (h Host) Components(shop *v1alpha1.Shop, _ *resource.Facts) ([]component.Component, error) {
	server := external.Server{URL: h.URL, Token: h.Token, ParseError: parseError}
	project := "/projects/" + shop.Namespace + "/" + shop.Name
	hooks := &external.Resource[struct{}]{
		Kind: "Webhooks", Name: shop.Name, Server: server,
		Sync: func(ctx context.Context, s *external.Session, _ *struct{}) error {
			return syncHooks(ctx, s, project+"/hooks", hook{URL: "https://ci.example.com" + project, Active: !shop.Spec.Suspended})
		},
		Remove: func(ctx context.Context, s *external.Session, _ *struct{}) error {
			return external.IgnoreNotFound(syncHooks(ctx, s, project+"/hooks"))
		},
	}
	token := &external.Resource[struct{}]{
		Kind: "Token", Name: shop.Name, Server: server, Secret: shop.Name + "-deploy-token",
		Sync: func(ctx context.Context, s *external.Session, _ *struct{}) error {
			_, err := newDeployToken(ctx, s, project+"/tokens").Sync(ctx, s, external.Row{})
			return err
		},
		Remove: func(ctx context.Context, s *external.Session, _ *struct{}) error {
			return external.IgnoreNotFound(newDeployToken(ctx, s, project+"/tokens").Remove(ctx, s, external.Row{}))
		},
	}
	return []component.Component{{Name: "project", Condition: "ProjectReady", Resources: []component.Resource{hooks.Driven(shop), token.Driven(shop)}}}, nil
}

type hook struct {
	ID     string `json:"id,omitempty"`
	URL    string `json:"url"`
	Active bool   `json:"active"`
}

func syncHooks(ctx context.Context, s *external.Session, path string, desired ...hook) error {
	var live []hook
	if err := s.Do(ctx, http.MethodGet, path, nil, &live); err != nil {
		return err
	}
	return external.Collection[hook]{
		Kind:   "Webhook",
		Key:    func(h hook) string { return h.URL },
		Equal:  func(a, b hook) bool { return a.Active == b.Active },
		Create: func(h hook) error { return s.Do(ctx, http.MethodPost, path, h, nil) },
		Update: func(h, old hook) error { return s.Do(ctx, http.MethodPatch, path+"/"+old.ID, h, nil) },
		Delete: func(old hook) error { return s.Do(ctx, http.MethodDelete, path+"/"+old.ID, nil, nil) },
	}.Sync(s, desired, live)
}

func newDeployToken(ctx context.Context, s *external.Session, path string) *external.Credential {
	pathOf := func(id string) string { return path + "/" + url.PathEscape(id) }
	return &external.Credential{
		Kind: "Token", Name: "deploy", Keys: []string{"token"}, Prefix: "shop.armature.dev/",
		List: func() (rows []external.Row, err error) {
			err = s.Do(ctx, http.MethodGet, path, nil, &rows)
			return rows, err
		},
		Get: func(id string) (row external.Row, err error) {
			err = s.Do(ctx, http.MethodGet, pathOf(id), nil, &row)
			return row, err
		},
		Create: func(name string) (external.Row, map[string][]byte, error) {
			var created struct{ ID, Token string }
			err := s.Do(ctx, http.MethodPost, path, map[string]string{"name": name}, &created)
			return external.Row{ID: created.ID}, map[string][]byte{"token": []byte(created.Token)}, err
		},
		Rename: func(id, name string) error {
			return s.Do(ctx, http.MethodPatch, pathOf(id), map[string]string{"name": name}, nil)
		},
		Delete: func(id string) error { return s.Do(ctx, http.MethodDelete, pathOf(id), nil, nil) },
	}
}

func parseError(body []byte) (message, code string) {
	var fields map[string]string
	_ = json.Unmarshal(body, &fields) // any other body has no message
	return fields["message"], ""
}
