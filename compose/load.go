package compose

import (
	"context"
	"errors"
	"path/filepath"

	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"
)

// Request asks for manifests that are not in the document.
type Request struct {
	URL    string // of the manifests, a Helm repository or an OCI chart
	Path   string // of a local chart; the build resolves it against the document's directory
	Digest string // that the download must have, as sha256:…; empty accepts any
	Chart  *Chart // nil for plain manifests

	CheckURL func(address string) error // must pass before each request, including redirects; set by the build
}

// Chart says how to render a Helm chart.
type Chart struct {
	Name, Version      string
	Release, Namespace string
	KubeVersion        string         // empty means that of the client libraries
	APIVersions        []string       // that the cluster serves besides the built-in ones
	Values             map[string]any // a null erases the chart's default
}

// Content answers a [Request].
type Content struct {
	Files  map[string]string // YAML, by a name for messages
	Digest string            // of the download; empty if there was none
}

// load passes the request of a handler on to the program.
func (b *build) load(ctx context.Context, r Request) (Content, error) {
	if b.options.Load == nil {
		return Content{}, errors.New("this program reads no URLs or charts")
	}
	if r.Path != "" && !filepath.IsAbs(r.Path) {
		r.Path = filepath.Join(filepath.Dir(b.app.document.File), r.Path)
	}
	r.CheckURL = b.checkURL
	return b.options.Load(ctx, r)
}

func (b *build) checkURL(address string) error {
	return b.options.Policy.For(b.namespace, runtimeschema.GroupKind{}).CheckURL(address)
}
