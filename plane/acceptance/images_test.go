package acceptance

import (
	"archive/tar"
	"bytes"
	"errors"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

// imageOf returns an image that runs the program as a server. Its second layer deletes a file that
// would make /ready fail.
func imageOf(t *testing.T, app string) v1.Image {
	t.Helper()
	program, readErr := os.ReadFile(app)
	img, err := mutate.Config(empty.Image, v1.Config{Entrypoint: []string{"/app"}, Cmd: []string{"serve"}, User: "65532"})
	for _, files := range []map[string][]byte{{"app": program, "tmp/ready": nil}, {"tmp/.wh.ready": nil}} {
		var content bytes.Buffer
		archive := tar.NewWriter(&content)
		for path, data := range files {
			archive.WriteHeader(&tar.Header{Name: path, Mode: 0o755, Uid: 7, Size: int64(len(data))})
			archive.Write(data)
		}
		archive.Close()
		layer, layerErr := tarball.LayerFromOpener(func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(content.Bytes())), nil })
		if err = errors.Join(readErr, err, layerErr); err == nil {
			img, err = mutate.AppendLayers(img, layer)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return img
}

// localImages returns the flags for an image in each form that plane reads from this machine.
func localImages(t *testing.T, app string) []string {
	t.Helper()
	dir, img := publicDir(t), imageOf(t, app)
	_, err := layout.Write(dir+"/layout", mutate.AppendManifests(empty.Index, mutate.IndexAddendum{Add: img}))
	err = errors.Join(err, tarball.WriteToFile(dir+"/docker.tar", name.MustParseReference("saved:1"), img), exec.Command("tar", "-cf", dir+"/oci.tar", "-C", dir+"/layout", ".").Run(),
		exec.Command("chmod", "-R", "a+rX", dir).Run())
	if err != nil {
		t.Fatal(err)
	}
	return []string{
		"--image=layout=" + dir + "/layout", "--image=docker-archive=" + dir + "/docker.tar", "--image=oci-archive=" + dir + "/oci.tar",
		"--image=directory=" + filepath.Dir(app) + ",entrypoint=/app,entrypoint=serve,user=nobody",
	}
}

func testImages(u user) {
	run := func(pod, image string) {
		u.pod(pod, "{imagePullSecrets: [{name: login}], containers: [{name: c, image: '"+image+"', readinessProbe: {httpGet: {path: /ready, port: 8080}}}]}")
	}
	for _, local := range []string{"layout", "docker-archive", "oci-archive", "directory"} {
		run(local, local+":any")
		u.status(local, readyCondition)
	}
	images := registry.New(registry.Logger(log.New(io.Discard, "", 0)))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, password, _ := r.BasicAuth(); password != "sesame" {
			w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		images.ServeHTTP(w, r)
	}))
	defer server.Close()
	host := server.Listener.Addr().String()
	ref, _ := name.ParseReference(host + "/app:1")
	img, _ := mutate.Config(imageOf(u.T, u.app), v1.Config{Cmd: []string{"/app", "serve"}}) // not the one that plane has unpacked
	if err := remote.Write(ref, img, remote.WithAuth(&authn.Basic{Username: "test", Password: "sesame"})); err != nil {
		u.Fatal(err)
	}
	run("pulled", ref.Name())
	u.status("pulled", `"reason":"ImagePullBackOff"`)
	u.status("pulled", "401 Unauthorized")
	u.kubectl("create", "secret", "docker-registry", "login", "--docker-server="+host, "--docker-username=test", "--docker-password=sesame")
	u.status("pulled", readyCondition)
	server.Close()
	run("cached", ref.Name())
	u.status("cached", readyCondition)
}
