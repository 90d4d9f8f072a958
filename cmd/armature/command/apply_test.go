package command

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/cmd/armature/application"
	"github.com/armature-go/armature/cmd/armature/deploy"
	"github.com/armature-go/armature/internal/cli"
)

// site is a namespace to which a test applies the application shop.
type site struct {
	*testing.T
	cluster   *armaturetest.Cluster
	namespace string
	log       strings.Builder
}

func newSite(t *testing.T) *site {
	t.Helper()
	cluster := armaturetest.Server(t)
	return &site{T: t, cluster: cluster, namespace: cluster.Namespace(t)}
}

// document has a component for each object, named by its position. NS stands for the namespace.
func (s *site) document(objects ...string) string {
	text := "apiVersion: armature.dev/v1alpha1\nkind: Application\nmetadata: {name: shop, namespace: NS}\nspec:\n  components:\n"
	for i, o := range objects {
		text += fmt.Sprintf("    - {name: c%d, type: passthrough, properties: {object: {%s}}}\n", i, o)
	}
	return strings.ReplaceAll(text, "NS", s.namespace)
}

func (s *site) run(command string, want int, objects ...string) {
	s.Helper()
	from(s.T, []byte(s.document(objects...)))
	code, stdout, stderr := run(s.T, command, "-", "--kubeconfig", s.cluster.Kubeconfig(), "--crds", kettles)
	if code != want {
		s.Fatalf("%s: want exit status %d:\n%s", command, want, transcript(code, stdout, stderr))
	}
	fmt.Fprintf(&s.log, "$ %s\n%s%s\n", command, stderr, stdout)
}

// apply passes each write that is no dry run through a function.
func (s *site) apply(intercept func(*http.Request) error, objects ...string) error {
	s.Helper()
	cfg := rest.CopyConfig(s.cluster.Config())
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper { return writeInterceptor{next, intercept} })
	built := application.Run(s.Context(), application.Options{Files: []string{"-"}, In: strings.NewReader(s.document(objects...))})
	plan, err := deploy.NewPlan(s.Context(), cfg, built)
	if err = errors.Join(built.Problems.Err(), err); err != nil {
		s.Fatal(err)
	}
	return plan.Apply(s.Context(), io.Discard)
}

type writeInterceptor struct {
	next      http.RoundTripper
	intercept func(*http.Request) error
}

func (w writeInterceptor) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Method != http.MethodGet && !r.URL.Query().Has("dryRun") {
		if err := w.intercept(r); err != nil {
			return nil, err
		}
	}
	return w.next.RoundTrip(r)
}

func (s *site) wantSecrets(want ...string) {
	s.Helper()
	var list corev1.SecretList
	err := s.cluster.Client(s.T).List(s.Context(), &list, client.InNamespace(s.namespace))
	var got []string
	for _, item := range list.Items {
		got = append(got, item.Name)
	}
	if err != nil || !slices.Equal(got, want) {
		s.Fatalf("the Secrets are %v, want %v; %v", got, want, err)
	}
}

func secretNamed(name string) string {
	return "apiVersion: v1, kind: Secret, metadata: {name: " + name + "}"
}

const ownNamespace = "apiVersion: v1, kind: Namespace, metadata: {name: NS}"

func TestDiffAndApply(t *testing.T) {
	s := newSite(t)
	s.namespace = "diff-and-apply"
	objects := func(value string) []string {
		return []string{
			secretNamed("login") + ", stringData: {password: canary-" + value + "}",
			"apiVersion: v1, kind: ConfigMap, data: {colour: " + value + ", url: 'db?password=canary-" + value + "'}",
			"apiVersion: apply.example.org/v1, kind: Paint, " + value + ": true",
			"apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: paints.apply.example.org}, " +
				"spec: {group: apply.example.org, scope: Namespaced, names: {kind: Paint, plural: paints}, versions: [{name: v1, served: true, storage: true, " +
				"schema: {openAPIV3Schema: {type: object, properties: {red: {type: boolean}" + map[string]string{"blue": ", blue: {type: boolean}"}[value] + "}}}}]}",
			ownNamespace,
			secretNamed("precious, annotations: {kustomize.toolkit.fluxcd.io/prune: disabled}"),
			"apiVersion: batch/v1, kind: Job, spec: {suspend: true, ttlSecondsAfterFinished: 60, template: {spec: {restartPolicy: Never, containers: [{name: a, image: 'a:1'}]}}}",
		}
	}
	s.run("apply", cli.Invalid, secretNamed("a"), secretNamed("b"))
	for _, version := range [][]string{objects("red"), objects("blue"), objects("blue")[:1]} {
		s.run("diff", cli.Changes, version...)
		s.run("apply", cli.Done, version...)
		s.run("diff", cli.Done, version...)
		if err := s.apply(func(*http.Request) error { return errors.New("a second apply writes") }, version...); err != nil {
			t.Error(err)
		}
	}
	s.run("apply", cli.Invalid, secretNamed("login")+", type: example.org/other", secretNamed("new"),
		"apiVersion: v1, kind: Service, spec: {ports: [{port: 70000, targetPort: 80}]}", "apiVersion: absent.example.org/v1, kind: Brush")
	s.wantSecrets("login", "precious")
	if strings.Contains(s.log.String(), "canary") {
		t.Error("the output has the value of a Secret")
	}
	armaturetest.Golden(t, "testdata/diff-and-apply.txt", s.log.String())

	var inventory corev1.ConfigMap
	if err := s.cluster.Client(t).Get(t.Context(), client.ObjectKey{Namespace: s.namespace, Name: "armature-shop"}, &inventory); err != nil || inventory.Finalizers != nil {
		t.Errorf("nobody would remove the finalizers %v; %v", inventory.Finalizers, err)
	}
}

func TestApplyPrunesByIdentity(t *testing.T) {
	s := newSite(t)
	const scaler = "kind: HorizontalPodAutoscaler, metadata: {name: a}, spec: {maxReplicas: 2, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}}"
	a := []string{secretNamed("a"), "apiVersion: autoscaling/v1, " + scaler}
	b := []string{"apiVersion: autoscaling/v2, " + scaler, secretNamed("a") + ", stringData: {a: b}"} // in other components
	for _, version := range [][]string{a, b, a} {
		err := s.apply(func(r *http.Request) error {
			if r.Method == http.MethodDelete {
				t.Errorf("apply deletes %s", r.URL.Path)
			}
			return nil
		}, version...)
		if err != nil {
			t.Fatal(err)
		}
	}
	s.run("diff", cli.Done, a...)
}

func TestApplyKeepsWhatHoldsData(t *testing.T) {
	s := newSite(t)
	s.cluster.InstallCRDs(t, os.DirFS(operators(t)[0]))
	s.run("apply", cli.Done, secretNamed("a"),
		"apiVersion: postgresql.cnpg.io/v1, kind: Cluster, spec: {instances: 1, storage: {size: 1Gi}}",
		"apiVersion: v1, kind: PersistentVolumeClaim, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}",
		"apiVersion: v1, kind: PersistentVolume, metadata: {name: NS}, spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, csi: {driver: example.org, volumeHandle: a}}")
	err := s.apply(func(r *http.Request) error {
		if r.Method == http.MethodDelete && !strings.Contains(r.URL.Path, "/secrets/") {
			t.Errorf("apply deletes %s", r.URL.Path)
		}
		return nil
	}, secretNamed("b"))
	if err != nil {
		t.Fatal(err)
	}
	s.wantSecrets("b")
}

func TestApplyStopsPruningWhenOvertaken(t *testing.T) {
	s := newSite(t)
	s.run("apply", cli.Done, secretNamed("a"))
	err := s.apply(func(r *http.Request) error {
		if r.Method == http.MethodPatch {
			s.run("apply", cli.Done, secretNamed("a"))
		}
		return nil
	}, secretNamed("b"))
	if err == nil {
		t.Error("the older apply succeeds")
	}
	s.run("apply", cli.Done, secretNamed("a"))
	if strings.Count(s.log.String(), "created  Secret") != 1 {
		t.Errorf("a was deleted:\n%s", &s.log)
	}
	s.wantSecrets("a")
}

// After a crash at any write, an apply of yet another version leaves nothing behind.
func TestApplyRecoversFromEveryCrash(t *testing.T) {
	for limit := 0; ; limit++ {
		s, writes := newSite(t), 0
		s.namespace += "-own"
		crash := func(*http.Request) error {
			if writes++; writes > limit {
				return errors.New("crash")
			}
			return nil
		}
		err := errors.Join(s.apply(crash, ownNamespace, secretNamed("a"), secretNamed("b")), s.apply(crash, ownNamespace, secretNamed("a"), secretNamed("c")))
		s.run("apply", cli.Done, ownNamespace, secretNamed("a"), secretNamed("d"))
		s.wantSecrets("a", "d")
		if writes <= limit {
			if err != nil || writes != 9 {
				t.Errorf("%d writes without a crash: %v", writes, err)
			}
			return
		}
	}
}

func TestApplyLeavesObjectsOfOthersAlone(t *testing.T) {
	s := newSite(t)
	s.run("apply", cli.Done, secretNamed("a"), secretNamed("b"))
	c, theirs := s.cluster.Client(t), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: "b"}}
	if err := errors.Join(c.Delete(t.Context(), theirs), c.Create(t.Context(), theirs)); err != nil {
		t.Fatal(err)
	}
	s.run("apply", cli.Invalid, secretNamed("b"))
	s.run("apply", cli.Done, secretNamed("a"))
	s.wantSecrets("a", "b")

	theirs.Annotations = map[string]string{"armature.dev/adopt-by": "ConfigMap/armature-shop"}
	if err := c.Update(t.Context(), theirs); err != nil {
		t.Fatal(err)
	}
	s.run("apply", cli.Done, secretNamed("b"))
	s.wantSecrets("b")
}

func TestApplyPassesNullsOnToHelm(t *testing.T) {
	s := newSite(t)
	s.cluster.InstallCRDs(t, os.DirFS(engineDefinitions(t)))
	t.Chdir(t.TempDir())
	os.WriteFile("profile.yaml", []byte("apiVersion: armature.dev/v1alpha1\nkind: ClusterProfile\nmetadata: {name: a}\nspec: {gitops: {namespace: "+s.namespace+"}}"), 0o644)
	for _, values := range []string{"{a: 1}", "{a: 1, probe: null}", "{a: 1}"} {
		from(t, []byte(s.document()+"    - {name: a, type: helmchart, properties: {source: {kind: OCIRepository, name: a}, values: "+values+"}}"))
		if code, _, stderr := run(t, "apply", "-", "--profile", "profile.yaml", "--kubeconfig", s.cluster.Kubeconfig()); code != cli.Done {
			t.Fatal(stderr)
		}
		release := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "helm.toolkit.fluxcd.io/v2", "kind": "HelmRelease"}}
		err := s.cluster.Client(t).Get(t.Context(), client.ObjectKey{Namespace: s.namespace, Name: s.namespace + "-a-chart"}, release)
		if live, _, _ := unstructured.NestedMap(release.Object, "spec", "values"); len(live) != strings.Count(values, ":") {
			t.Errorf("%s arrives as %v; %v", values, live, err)
		}
	}
}
