package terdut_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/operators/terdut"
	"github.com/armature-go/armature/operators/terdut/terduttest"
	"github.com/armature-go/armature/operators/terdut/v1alpha1"
)

const (
	timeout = 2 * time.Minute
	dsn     = `database: {dsn: "postgres://terdut@db/terdut"}`
)

// site is a namespace with an operator. Pods are simulated, so a double answers for every server.
type site struct {
	*testing.T
	client.Client

	cluster *armaturetest.Cluster
	ns      string // also the operator's name
	double  *terduttest.Server
	skew    *atomic.Int64 // of the operator's clock

	health    string // address of /readyz; empty for none
	withTeams bool   // run all controllers, not only that of servers
}

func newSite(t *testing.T) site {
	t.Helper()
	t.Parallel()
	return newSerialSite(t)
}

// newSerialSite is for tests that cannot share the cluster.
func newSerialSite(t *testing.T) site {
	t.Helper()
	cluster := armaturetest.Server(t)
	s := site{T: t, cluster: cluster, ns: cluster.Namespace(t), double: terduttest.NewServer(nil), skew: &atomic.Int64{}}
	t.Cleanup(s.double.Close)
	crds, err := fs.Sub(terdut.CRDs, "crd")
	s.must(err)
	installed.Do(func() { cluster.InstallCRDs(t, crds) })
	s.Client = cluster.Client(t, v1alpha1.AddToScheme)
	return s
}

var installed sync.Once

func startSite(t *testing.T) site {
	t.Helper()
	s := newSite(t)
	t.Cleanup(s.start(s.cluster.Config(), s.ns))
	return s
}

func (s site) start(cfg *rest.Config, namespaces ...string) (stop func()) {
	opts := terdut.Options(terdut.Config{Transport: &http.Transport{DialContext: s.double.DialContext}})
	opts.Name = s.ns
	if !s.withTeams {
		opts.Controllers = opts.Controllers[:1]
	}
	now := func() time.Time { return time.Now().Add(time.Duration(s.skew.Load())) }
	ctx, cancel := context.WithCancel(s.Context())
	ended := make(chan error, 1)
	go func() {
		ended <- operator.Run(ctx, opts, operator.Settings{Config: cfg, Namespaces: namespaces, Now: now, Health: s.health})
	}()
	return func() {
		cancel()
		if err := <-ended; err != nil {
			s.Errorf("the operator ended with: %v", err)
		}
	}
}

func (s site) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

var apiVersions = map[string]string{
	"Secret": "v1", "Service": "v1", "Event": "v1", "ResourceQuota": "v1", "Deployment": "apps/v1", "ReplicaSet": "apps/v1",
	"PodDisruptionBudget": "policy/v1", "HorizontalPodAutoscaler": "autoscaling/v2", "postgresql": "acid.zalan.do/v1", "Cluster": "postgresql.cnpg.io/v1",
}

// newObject returns the object Kind/name with the fields of a YAML document.
func (s site) newObject(id, fields string) *unstructured.Unstructured {
	s.Helper()
	obj := &unstructured.Unstructured{}
	s.must(utilyaml.Unmarshal([]byte(fields), &obj.Object))
	kind, name, _ := strings.Cut(id, "/")
	obj.SetAPIVersion(cmp.Or(apiVersions[kind], v1alpha1.GroupVersion.String()))
	obj.SetKind(kind)
	obj.SetNamespace(s.ns)
	obj.SetName(name)
	return obj
}

func (s site) create(id, fields string) {
	s.Helper()
	s.must(s.Create(s.Context(), s.newObject(id, fields), client.FieldValidation("Strict")))
}

func (s site) tryPatch(id, fields string) error {
	patch, err := yaml.YAMLToJSON([]byte(fields))
	s.must(err)
	return s.Patch(s.Context(), s.newObject(id, ""), client.RawPatch(types.MergePatchType, patch))
}

func (s site) patch(id, fields string) {
	s.Helper()
	s.must(s.tryPatch(id, fields))
}

func (s site) remove(id string) {
	s.Helper()
	s.must(s.Delete(s.Context(), s.newObject(id, "")))
}

// dump returns the object Kind/name, or all objects of a Kind, as a JSON list.
func (s site) dump(id string) string {
	s.Helper()
	like, list := s.newObject(id, ""), &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(like.GroupVersionKind())
	s.must(s.List(s.Context(), list, client.InNamespace(s.ns)))
	found := []any{}
	for _, item := range list.Items {
		if like.GetName() == "" || like.GetName() == item.GetName() {
			item.SetManagedFields(nil)
			found = append(found, item.Object)
		}
	}
	text, err := json.Marshal(found)
	s.must(err)
	return string(text)
}

// awaitMatch waits until the dump matches all regular expressions.
func (s site) awaitMatch(id string, patterns ...string) {
	s.Helper()
	armaturetest.Eventually(s, timeout, func() string {
		text := s.dump(id)
		for _, pattern := range patterns {
			if !regexp.MustCompile(pattern).MatchString(text) {
				return fmt.Sprintf("%s does not match %s: %s", id, pattern, text)
			}
		}
		return ""
	})
}

const absent = `^\[\]$`

// await waits for a server's condition, written as "Type Status Reason part of the message".
func (s site) await(name, want string) {
	s.Helper()
	words := append(strings.SplitN(want, " ", 4), "")
	server := &v1alpha1.TerdutServer{ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: name}}
	armaturetest.AwaitCondition(s, s, server, metav1.Condition{Type: words[0], Status: metav1.ConditionStatus(words[1]), Reason: words[2], Message: words[3]})
}

// awaitRevision waits until the server terdut has completed exactly that many rollouts.
func (s site) awaitRevision(n int) {
	s.Helper()
	revision := fmt.Sprintf(`revision":"%d"`, n)
	s.awaitMatch("Deployment/terdut", revision, "NewReplicaSetAvailable")
	s.await("terdut", "WorkloadAvailable True Available")
	s.awaitMatch("Deployment/terdut", revision)
}

func (s site) readKey() string {
	s.Helper()
	secret := &corev1.Secret{}
	s.must(client.IgnoreNotFound(s.Get(s.Context(), client.ObjectKey{Namespace: s.ns, Name: "terdut-operator-key"}, secret)))
	return string(secret.Data["token"])
}

// registerKey does what a new pod does. An edit without effect makes the operator try at once.
func (s site) registerKey() {
	s.Helper()
	s.double.Restart(map[string]string{"TERDUT_OPERATOR_KEY": s.readKey()})
	s.patch("TerdutServer/terdut", fmt.Sprintf("spec: {allowedTeams: {namespaces: {selector: {matchExpressions: [{key: a%d, operator: DoesNotExist}]}}}}", rand.Int()))
	s.await("terdut", "APIReachable True Available")
}

// skipAhead moves the operator's clock past the next resync, and triggers a pass.
func (s site) skipAhead() {
	s.Helper()
	s.patch("TerdutServer/terdut", fmt.Sprintf(`metadata: {annotations: {skew: "%d"}}`, s.skew.Add(int64(6*time.Minute))))
}
