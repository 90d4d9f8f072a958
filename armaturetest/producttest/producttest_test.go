package producttest_test

import (
	"fmt"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	clusterv1 "github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/armaturetest/producttest"
	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/cluster/pod"
	"github.com/armature-go/armature/operators/zookeeper"
	"github.com/armature-go/armature/operators/zookeeper/v1alpha1"
	"github.com/armature-go/armature/resource"
)

const sample = "../../operators/zookeeper/sample.yaml"

func ExampleRender() {
	t := &testing.T{} // that of your test
	zk := producttest.ReadFile[*v1alpha1.ZookeeperCluster](t, sample, "data")
	manifests := producttest.Render(t, zookeeper.Product(), zk)
	fmt.Println(strings.Count(manifests, "kind: StatefulSet"))
	// Output: 1
}

// recorder keeps the message that would end a test.
type recorder struct {
	testing.TB

	message string
}

func (r *recorder) Fatal(args ...any) { r.Fatalf("%s", fmt.Sprint(args...)) }

func (r *recorder) Fatalf(format string, args ...any) {
	r.message = fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func wantFailure(t *testing.T, want string, test func(testing.TB, *v1alpha1.ZookeeperCluster)) {
	t.Helper()
	r := &recorder{TB: t}
	var running sync.WaitGroup
	running.Go(func() { test(r, producttest.ReadFile[*v1alpha1.ZookeeperCluster](r, sample, "data")) })
	if running.Wait(); !strings.Contains(r.message, want) {
		t.Errorf("got the failure %q, want %q", r.message, want)
	}
}

func TestRenderFindsSharedState(t *testing.T) {
	product, builds := zookeeper.Product(), 0
	product.Derive = func(*cluster.Cluster[*v1alpha1.ZookeeperCluster, clusterv1.Config], *cluster.Group[clusterv1.Config], *resource.Facts) (cluster.Derived, error) {
		builds++
		return cluster.Derived{Env: map[string]string{"BUILD": fmt.Sprint(builds)}}, nil
	}
	wantFailure(t, "two builds of zk differ", func(tb testing.TB, zk *v1alpha1.ZookeeperCluster) {
		tb.Helper()
		producttest.Render(tb, product, zk)
	})
}

func TestAssertConvergesFindsUnrestrictedPods(t *testing.T) {
	armaturetest.Server(t)
	product := zookeeper.Product()
	product.Security = &pod.Security{}
	wantFailure(t, `violates PodSecurity "restricted`, func(tb testing.TB, zk *v1alpha1.ZookeeperCluster) {
		tb.Helper()
		producttest.AssertConverges(tb, product, zk)
	})
}

func TestOperatorHasRestrictedAndFailingClient(t *testing.T) {
	var network armaturetest.Network
	var c kubernetes.Interface
	namespace := producttest.StartOperator(t, armaturetest.Server(t), cluster.MustNew(zookeeper.Product()).Options(), network.Wrap, func(cfg *rest.Config) {
		c = kubernetes.NewForConfigOrDie(cfg)
	})
	createSecret := func() error {
		return c.CoreV1().RESTClient().Post().Namespace(namespace).Resource("secrets").Body(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "s"}}).MaxRetries(0).Do(t.Context()).Error()
	}
	if err := createSecret(); !apierrors.IsForbidden(err) {
		t.Errorf("an operator that owns no Secrets creates one: %v", err)
	}
	network.FailRandomly(1, 0.5)
	for range 60 {
		createSecret()
	}
	codes := map[int]int{}
	for _, w := range network.Writes() {
		codes[w.Code]++
	}
	if passed := codes[http.StatusForbidden]; len(codes) != 5 || passed < 20 || passed > 40 {
		t.Errorf("writes by status: %v", codes)
	}
}
