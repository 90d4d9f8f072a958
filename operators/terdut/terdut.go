// Package terdut is an operator for terdut-server, an on-call server. It installs servers, and
// manages teams and alert sources through their API. The manual is docs/guides/terdut.md.
package terdut

import (
	"embed"
	"fmt"
	"io/fs"
	"net/http"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/operators/terdut/v1alpha1"
)

// CRDs are the definitions of the operator's kinds.
//
//go:embed crd/*.yaml
var CRDs embed.FS

// Config configures the operator.
type Config struct {
	Transport http.RoundTripper // for requests to servers; nil means the default
}

//go:embed chart
var chartFiles embed.FS

// Options returns the operator, for [operator.Main] or [operator.Run].
func Options(cfg Config) operator.Options {
	chart, _ := fs.Sub(chartFiles, "chart") // fails only for an invalid path
	return operator.Options{
		Name:        operatorName,
		Version:     operatorVersion,
		Scheme:      []func(*runtime.Scheme) error{v1alpha1.AddToScheme},
		CRDs:        []fs.FS{CRDs},
		Chart:       chart,
		Controllers: []operator.Controller{serverController(cfg), teamController(cfg), sourceController(cfg)},
	}
}

const (
	operatorName    = "terdut-operator"
	operatorVersion = "0.1.0"
)

// ownSecrets keeps the Secrets of others out of the cache. Referenced ones are watched by name.
var ownSecrets = []operator.Selection{{Of: &corev1.Secret{}, Labels: "app.kubernetes.io/managed-by=" + operatorName}}

// operatorKeyField is the key under which a server's Secret holds the operator key.
const operatorKeyField = "token"

func operatorKeyName(server *v1alpha1.TerdutServer) string { return server.Name + "-operator-key" }

// serverEndpoint returns the URL of a server's Service. Users cannot set it, so a key only ever
// goes to its own server.
func serverEndpoint(server *v1alpha1.TerdutServer) string {
	return fmt.Sprintf("http://%s.%s.svc:%d", server.Name, server.Namespace, server.Spec.Networking.ServicePort)
}
