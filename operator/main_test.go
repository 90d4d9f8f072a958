package operator

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/cli"
)

func TestCommandLine(t *testing.T) {
	t.Setenv("KUBECONFIG", filepath.Join(t.TempDir(), "none"))
	t.Setenv("HOME", t.TempDir())
	t.Setenv("KUBERNETES_SERVICE_HOST", "")
	refused := filepath.Join(t.TempDir(), "refused")
	if err := os.WriteFile(refused, []byte(`{"apiVersion":"v1","kind":"Config","current-context":"x","contexts":[{"name":"x","context":{"cluster":"x","user":"x"}}],
		"clusters":[{"name":"x","cluster":{"server":"https://127.0.0.1:1"}}],"users":[{"name":"x","user":{}}]}`), 0o600); err != nil {
		t.Fatal(err)
	}
	opts := Options{Name: "demo-operator", Version: "1.2.3"}
	tests := []struct {
		args   string
		exit   int
		stdout string
		stderr string
	}{
		{"version", cli.Done, "demo-operator 1.2.3\n", ""},
		{"", cli.Done, "Run until interrupted", ""},
		{"fly", cli.Usage, "", `there is no command "fly"; see demo-operator --help`},
		{"version now", cli.Usage, "", `demo-operator version takes no argument, and got "now"`},
		{"run --speed 3", cli.Usage, "", "unknown flag: --speed; see demo-operator run --help"},
		{"run --resync often", cli.Usage, "", "see demo-operator run --help"},
		{"run", cli.NoCluster, "", "; start one with plane up, or name a kubeconfig with --kubeconfig"},
		{"run --kubeconfig /does/not/exist", cli.Invalid, "", "--kubeconfig /does/not/exist: "},
		{"run --kubeconfig " + refused, cli.NoCluster, "", "no Kubernetes API answers at https://127.0.0.1:1"},
	}
	for _, tt := range tests {
		t.Run(tt.args, func(t *testing.T) {
			opts := opts
			if strings.HasSuffix(tt.args, refused) {
				opts.Scheme = []func(*runtime.Scheme) error{addStub} // its kind is the first request
				opts.Controllers = []Controller{{owner: func() component.Owner { return &stub{} }}}
			}
			var stdout, stderr bytes.Buffer
			if exit := execute(t.Context(), opts, new(slog.LevelVar), strings.Fields(tt.args), &stdout, &stderr); exit != tt.exit {
				t.Errorf("exit %d, want %d; it said %s", exit, tt.exit, stderr.String())
			}
			if !strings.Contains(stdout.String(), tt.stdout) || !strings.Contains(stderr.String(), tt.stderr) || tt.stderr == "" && stderr.Len() > 0 {
				t.Errorf("stdout %q, stderr %q; want %q, %q", stdout.String(), stderr.String(), tt.stdout, tt.stderr)
			}
		})
	}
}

// stub is a kind that is never reconciled.
type stub struct{ corev1.ConfigMap }

func (*stub) Conditions() *[]metav1.Condition { return nil }

func addStub(scheme *runtime.Scheme) error {
	scheme.AddKnownTypeWithName(schema.GroupVersionKind{Group: "test.armature.dev", Version: "v1", Kind: "Stub"}, &stub{})
	return nil
}

// TestEndpointsAndElection runs two instances of an operator without controllers.
func TestEndpointsAndElection(t *testing.T) {
	cluster := armaturetest.Server(t)
	ns := cluster.Namespace(t)
	name := "idle-" + ns
	instance := func() (health, metricsAt string, stop func()) {
		ctx, cancel := context.WithCancel(t.Context())
		health, metricsAt = armaturetest.FreeAddress(), armaturetest.FreeAddress()
		ended := make(chan error, 1)
		go func() {
			ended <- Run(ctx, Options{Name: name}, Settings{Config: cluster.Config(), LeaseIn: ns, Health: health, Metrics: metricsAt})
		}()
		return health, metricsAt, func() {
			cancel()
			if err := <-ended; err != nil {
				t.Errorf("the operator ended with: %v", err)
			}
		}
	}
	health, metricsAt, stopFirst := instance()
	for _, url := range []string{health + "/healthz", health + "/readyz", metricsAt + "/metrics"} {
		armaturetest.Eventually(t, time.Minute, func() string { return get(t, "http://"+url) })
	}
	lease := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name}}
	holder := func() string {
		if err := cluster.Client(t).Get(t.Context(), client.ObjectKeyFromObject(lease), lease); err != nil || lease.Spec.HolderIdentity == nil {
			return ""
		}
		return *lease.Spec.HolderIdentity
	}
	var first string
	armaturetest.Eventually(t, time.Minute, func() string {
		if first = holder(); first == "" {
			return "nobody holds the lease"
		}
		return ""
	})
	_, _, stopSecond := instance()
	defer stopSecond()
	stopFirst()
	armaturetest.Eventually(t, time.Minute, func() string {
		if now := holder(); now == first || now == "" {
			return "the lease was not handed over"
		}
		return ""
	})
}

func get(t *testing.T, url string) (problem string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, http.NoBody)
	if err != nil {
		return err.Error()
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return err.Error()
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil || res.StatusCode != http.StatusOK {
		return res.Status + " " + string(body)
	}
	return ""
}

// The operator refuses an invalid name before it makes any request.
func TestANameThatNoServerTakesIsRefused(t *testing.T) {
	for _, name := range []string{"", "Shop Operator", strings.Repeat("a", 92)} {
		err := Run(t.Context(), Options{Name: name}, Settings{})
		if !condition.IsInvalid(err) || !strings.Contains(err.Error(), "operator.Options.Name") {
			t.Errorf("%q: %v", name, err)
		}
	}
}

// The help of every command fits 80 columns.
func TestHelpIsNarrow(t *testing.T) {
	opts := Options{Name: "an-operator-with-a-long-name"}
	_, all, _ := command(t, opts, "--help")
	_, commands, _ := strings.Cut(all, "Available Commands:\n")
	commands, _, _ = strings.Cut(commands, "\n\n")
	for line := range strings.Lines(commands) {
		name := strings.Fields(line)[0]
		_, help, _ := command(t, opts, name, "--help")
		if !strings.Contains(help, "\nExit status:\n  0  ") {
			t.Errorf("the help of %s has no exit statuses", name)
		}
		all += help
	}
	for line := range strings.Lines(all) {
		if n := utf8.RuneCountInString(strings.TrimSuffix(line, "\n")); n > cli.Columns {
			t.Errorf("%d columns: %s", n, line)
		}
	}
	if !strings.Contains(commands, "tree") {
		t.Errorf("the commands are %q", commands)
	}
}
