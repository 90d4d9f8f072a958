package codehost_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/armaturetest/canary"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/operators/examples/codehost"
	"github.com/armature-go/armature/operators/examples/v1alpha1"
)

// With CODEHOST_TEST_URL the test binary is the operator.
func TestMain(m *testing.M) {
	if host := (codehost.Host{URL: os.Getenv("CODEHOST_TEST_URL"), Token: os.Getenv("CODEHOST_TEST_TOKEN")}); host.URL != "" {
		operator.Main(operator.Options{Name: "codehost", Scheme: []func(*runtime.Scheme) error{v1alpha1.AddToScheme}, Controllers: []operator.Controller{host.Controller()}})
	}
	os.Exit(m.Run())
}

// double is a code host that stores rows under any path.
type double struct {
	mu      sync.Mutex
	rows    map[string]map[string]any
	lastID  int
	token   string // that it issues
	refuses bool   // and repeats all secrets in its error
}

func (d *double) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	d.mu.Lock()
	defer d.mu.Unlock()
	status, body := d.handle(r)
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body)
}

func (d *double) handle(r *http.Request) (int, any) {
	row := d.rows[r.URL.Path]
	switch {
	case d.refuses:
		return http.StatusForbidden, map[string]string{"message": "saw " + r.Header.Get("Authorization") + " and " + d.token}
	case r.Method == http.MethodPost:
		d.lastID++
		row = map[string]any{"id": fmt.Sprint(d.lastID)}
		_ = json.NewDecoder(r.Body).Decode(&row)
		d.rows[fmt.Sprint(r.URL.Path, "/", d.lastID)] = row
		return http.StatusCreated, map[string]any{"id": row["id"], "token": d.token}
	case strings.HasSuffix(r.URL.Path, "s"):
		var list []any
		for key, row := range d.rows {
			if path.Dir(key) == r.URL.Path {
				list = append(list, row)
			}
		}
		return http.StatusOK, list
	case row == nil:
		return http.StatusNotFound, map[string]string{"message": "Not Found"}
	case r.Method == http.MethodPatch:
		_ = json.NewDecoder(r.Body).Decode(&row)
	case r.Method == http.MethodDelete:
		delete(d.rows, r.URL.Path)
	}
	return http.StatusOK, row
}

func (d *double) toggleRefusal() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.refuses = !d.refuses
}

func (d *double) String() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return fmt.Sprint(len(d.rows), " rows: ", d.rows)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func assertContains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is not in:\n%s", part, text)
		}
	}
}

func TestProjectFromPlanToDeletion(t *testing.T) {
	cluster := armaturetest.Server(t)
	cluster.InstallCRDs(t, os.DirFS("../crd"))
	c, ns, canaries := cluster.Client(t, v1alpha1.AddToScheme), cluster.Namespace(t), &canary.Canaries{}
	host, token := &double{rows: map[string]map[string]any{}, token: canaries.Make()}, canaries.Make()
	server := httptest.NewServer(host)
	defer server.Close()
	command := func(args ...string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), os.Args[0], args...)
		cmd.Env = append(os.Environ(), "CODEHOST_TEST_URL="+server.URL, "CODEHOST_TEST_TOKEN="+token, "KUBECONFIG="+cluster.Kubeconfig())
		return cmd
	}
	ask := func(args ...string) string {
		out, _ := command(append(args, "--namespace", ns)...).CombinedOutput() // plan exits with 4 if it finds changes
		canaries.AssertHidden(t, args[0], string(out))
		return string(out)
	}
	shop := &v1alpha1.Shop{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "north"}}
	change := func(spec, reason string) {
		must(t, c.Patch(t.Context(), shop, client.RawPatch(types.MergePatchType, []byte(`{"spec":{`+spec+`}}`))))
		armaturetest.AwaitCondition(t, c, shop, metav1.Condition{Type: "Ready", Reason: reason})
	}
	must(t, c.Create(t.Context(), shop))
	assertContains(t, ask("plan", "shop/north")+host.String(), "Webhook https://ci.example.com", "Token north", "metadata.finalizers", "0 rows")
	assertContains(t, ask("explain", "shop/north"), "drive    Token north")

	run, log := command("run", "--namespaces", ns, "-v", "1"), &strings.Builder{}
	run.Stderr = log
	must(t, run.Start())
	change(``, "Healthy")
	var secret corev1.Secret
	must(t, c.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: "north-deploy-token"}, &secret))
	assertContains(t, string(secret.Data["token"])+host.String()+ask("plan", "shop/north"), host.token, "2 rows", "active:true", "name:deploy]", "nothing to do")

	host.toggleRefusal()
	change(`"version":"3.0.0"`, "OperationFailing")
	assertContains(t, ask("plan", "shop/north"), "saw Bearer")
	canaries.AssertHiddenIn(t, cluster, ns)
	host.toggleRefusal()
	change(`"suspended":true`, "Healthy")
	assertContains(t, host.String(), "2 rows", "active:false")

	must(t, c.Delete(t.Context(), shop))
	armaturetest.Eventually(t, time.Minute, func() string {
		if apierrors.IsNotFound(c.Get(t.Context(), client.ObjectKeyFromObject(shop), shop)) {
			return ""
		}
		return fmt.Sprint(shop.Status)
	})
	must(t, run.Process.Signal(os.Interrupt))
	must(t, run.Wait())
	assertContains(t, host.String()+log.String(), "0 rows", "is no longer needed")
	canaries.AssertHidden(t, "the log", log.String())
}

// Building the components sends no request.
func ExampleHost_Components() {
	components, _ := codehost.Host{}.Components(&v1alpha1.Shop{ObjectMeta: metav1.ObjectMeta{Name: "north"}}, nil)
	for _, r := range components[0].Resources {
		d := r.Declaration()
		fmt.Println(d.Mode, d.Object.GetObjectKind().GroupVersionKind().Kind, d.Object.GetName())
	}
	// Output:
	// drive Webhooks north
	// drive Token north
}
