package source

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/policy"
	"github.com/armature-go/armature/compose/raw"
	"github.com/armature-go/armature/schema"
)

const (
	manifest = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n"
	index    = "entries:\n  web:\n  - {version: 0.0.9, urls: [old.tgz]}\n  - {version: 0.1.0, urls: [web.tgz]}\n  - {version: 1.0.0, urls: [web.yaml]}\n"
)

// createChart returns the archive of the chart that helm create writes.
func createChart(t *testing.T) string {
	t.Helper()
	dir, err := chartutil.Create("web", t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	loaded, err := loader.Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	file, err := chartutil.Save(loaded, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	return file
}

// serve starts a web server, a Helm repository and a registry in one, and counts its requests.
func serve(t *testing.T) (host string, requests *atomic.Int32) {
	t.Helper()
	t.Setenv("HOME", t.TempDir())
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	archive, _ := os.ReadFile(createChart(t))
	layers := fmt.Sprintf(`{"layers": [{"mediaType": "application/vnd.cncf.helm.chart.content.v1.tar+gzip", "digest": %q}]}`, computeDigest(archive))
	files := map[string]string{
		"/ok/web.yaml": manifest, "/ok/large": strings.Repeat("#", maxManifests+1), "/ok/page": "<html>",
		"/ok/index.yaml": index, "/ok/web.tgz": string(archive), "/token": `{"token": "anonymous"}`,
		"/v2/ok/web/manifests/0.1.0": layers, "/v2/ok/web/blobs/" + computeDigest(archive): string(archive),
		"/v2/ok/bad/manifests/0.1.0": layers, "/v2/ok/bad/blobs/" + computeDigest(archive): "other",
	}
	redirects := map[string]string{"/ok/moved": "/ok/web.yaml", "/ok/away": "/unlisted", "/ok/loop": "/ok/loop"}
	requests = &atomic.Int32{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		switch path := r.URL.Path; {
		case strings.Contains(path, "unlisted"):
			t.Errorf("the build requests %s", path)
		case strings.HasPrefix(path, "/v2/") && r.Header.Get("Authorization") != "Bearer anonymous":
			w.Header().Set("Www-Authenticate", `Bearer realm="http://`+r.Host+`/token",service="test"`)
			w.WriteHeader(http.StatusUnauthorized)
		case redirects[path] != "":
			http.Redirect(w, r, redirects[path], http.StatusFound)
		case files[path] == "":
			http.NotFound(w, r)
		default:
			fmt.Fprint(w, files[path])
		}
	}))
	t.Cleanup(server.Close)
	return server.Listener.Addr().String(), requests
}

func TestDownloads(t *testing.T) {
	host, requests := serve(t)
	registry := compose.MustRegister(raw.Extension(), raw.SourceExtension())
	const plain, chart = "manifests, properties: {url: ", "helmchart, properties: {delivery: template, values: {image: {repository: 'HOST/ok/web'}}, "
	pin := ", digest: " + computeDigest([]byte(manifest))
	for _, test := range []struct {
		name, component   string
		requests, objects int
		problem           string
	}{
		{"redirect", plain + "'http://HOST/ok/moved'", 2, 1, "source.unpinned"},
		{"pinned", plain + "'http://HOST/ok/web.yaml'" + pin, 1, 1, ""},
		{"cached", plain + "'http://HOST/ok/web.yaml'" + pin, 0, 1, ""},
		{"new URL with the old digest", plain + "'http://HOST/ok/page'" + pin, 1, 0, "has the digest"},
		{"missing", plain + "'http://HOST/ok/none?token=canary'", 1, 0, "404 Not Found"},
		{"large", plain + "'http://HOST/ok/large'", 1, 0, "more than 5 MiB"},
		{"loop", plain + "'http://HOST/ok/loop'", 11, 0, "10 redirects"},
		{"unlisted", plain + "'http://HOST/ok/../unlisted'", 0, 0, "policy.registry"},
		{"unlisted redirect", plain + "'http://HOST/ok/away'", 1, 0, "the policy allows"},
		{"range", chart + "source: {url: 'http://HOST/ok'}, chart: web, version: 0.x", 2, 3, "source.unpinned"},
		{"no such version", chart + "source: {url: 'http://HOST/ok'}, chart: web, version: 2.x", 1, 0, "no chart web of version 2.x"},
		{"no archive", chart + "source: {url: 'http://HOST/ok'}, chart: web", 2, 0, "chart.invalid"},
		{"registry", chart + "source: {url: 'oci://HOST/ok/web'}, version: 0.1.0", 6, 3, "source.unpinned"},
		{"corrupt blob", chart + "source: {url: 'oci://HOST/ok/bad'}, version: 0.1.0", 6, 0, "has the digest"},
	} {
		var documents compose.Documents
		text := "apiVersion: armature.dev/v1alpha1\nkind: Application\nmetadata: {name: a}\nspec: {components: [{name: a, type: " + test.component + "}}]}"
		if err := registry.Read(&documents, "app.yaml", strings.NewReader(strings.ReplaceAll(text, "HOST", host))).Err(); err != nil {
			t.Fatal(err)
		}
		options := compose.Options{Load: NewLoader().Load, Policy: &policy.Policy{Limits: policy.Limits{Registries: []string{host + "/ok"}}}}
		registry.Build(t.Context(), documents.Applications, options) // the second build downloads nothing again
		sent := int(requests.Swap(0))
		results, problems := registry.Build(t.Context(), documents.Applications, options)
		if again := requests.Swap(0); again > 0 && !problems.Failed() {
			t.Errorf("%s: %d more requests", test.name, again)
		}
		said := strings.Join(strings.Fields(problems.Text()), " ")
		if n := len(results[0].Objects()); sent != test.requests || n != test.objects || len(problems) != min(len(test.problem), 1) ||
			!strings.Contains(said, test.problem) || strings.Contains(said, "canary") {
			t.Errorf("%s: %d requests, %d objects: %s", test.name, sent, n, said)
		}
	}
}

func TestRenderMatchesHelm(t *testing.T) {
	archive, values := createChart(t), filepath.Join(t.TempDir(), "values.yaml")
	os.WriteFile(values, []byte("{replicaCount: 3, livenessProbe: null, ingress: {enabled: true}}"), 0o644)
	want, err := exec.CommandContext(t.Context(), "helm", "template", "shop", archive, "-n", "home", "-f", values, "--kube-version", "1.36.0").Output()
	if errors.Is(err, exec.ErrNotFound) {
		t.Skip("needs helm")
	}
	files, renderErr := renderPath(archive, &compose.Chart{Release: "shop", Namespace: "home", KubeVersion: "1.36.0", Values: map[string]any{
		"replicaCount": int64(3), "livenessProbe": nil, "ingress": map[string]any{"enabled": true},
	}})
	if err := errors.Join(err, renderErr); err != nil {
		t.Fatal(err)
	}
	byKind := func(texts ...string) map[any]any {
		objects := map[any]any{}
		for doc := range schema.Documents("", strings.NewReader(strings.Join(texts, "---\n"))) {
			objects[doc.Value.(map[string]any)["kind"]] = doc.Value
		}
		return objects
	}
	got := byKind(slices.Collect(maps.Values(files))...)
	if diff := cmp.Diff(byKind(string(want)), got); diff != "" || got["Ingress"] == nil {
		t.Errorf("helm (-) and the build (+), of %d objects:\n%s", len(got), diff)
	}
}
