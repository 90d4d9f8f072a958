package command

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func TestBuildListsItsInputs(t *testing.T) {
	const head, configMap = "apiVersion: armature.dev/v1alpha1\nmetadata: {name: a}\nkind: ", "{apiVersion: v1, kind: ConfigMap, metadata: {name: %s}}\n"
	remote := fmt.Sprintf(configMap, "remote")
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, remote) }))
	defer server.Close()
	var want strings.Builder
	fmt.Fprintf(&want, "# %x  %s/a.yaml\n", sha256.Sum256([]byte(remote)), server.URL)
	files := fstest.MapFS{"unused.yaml": {}}
	for _, file := range [][2]string{
		{"profile.yaml", head + "ClusterProfile\n"},
		{"shop/app.yaml", head + "Application\nspec: {components: [{name: a, type: manifests, properties: {url: '${url}'}}, {name: b, type: helmchart, properties: {delivery: template, source: {path: chart}}}]}\n"},
		{"shop/chart/Chart.yaml", "{apiVersion: v2, name: b, version: 1.0.0}\n"},
		{"shop/chart/templates/b.yaml", fmt.Sprintf(configMap, "local")},
		{"shop/kurel.yaml", head + "Package\nspec: {parameters: [{name: url, type: string}]}\n"},
		{"values.yaml", "url: " + server.URL + "/a.yaml\n"},
	} {
		files[file[0]] = &fstest.MapFile{Data: []byte(file[1])}
		fmt.Fprintf(&want, "%x  %s\n", sha256.Sum256([]byte(file[1])), file[0])
	}
	t.Chdir(t.TempDir())
	if err := os.CopyFS(".", files); err != nil {
		t.Fatal(err)
	}
	if code, _, stderr := run(t, "build", "shop", "--values", "values.yaml", "--profile", "./profile.yaml", "--digests", "sums"); code != 0 {
		t.Fatal(stderr)
	}
	run(t, "build", "shop", "--digests", "sums") // fails, so it leaves the file alone
	if got, err := os.ReadFile("sums"); string(got) != want.String() {
		t.Errorf("got %v\n%swant\n%s", err, got, &want)
	}
}
