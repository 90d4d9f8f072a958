package zookeeper_test

import (
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/armaturetest/producttest"
	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/operators/zookeeper"
	"github.com/armature-go/armature/operators/zookeeper/v1alpha1"
)

var product = cluster.MustNew(zookeeper.Product())

func ExampleProduct() {
	fmt.Println(cluster.MustNew(zookeeper.Product()).Options().Name) // pass the options to operator.Main
	// Output: zookeeper-operator
}

func TestSample(t *testing.T) {
	zk := producttest.ReadFile[*v1alpha1.ZookeeperCluster](t, "sample.yaml", "data")
	armaturetest.Golden(t, "testdata/sample.yaml", producttest.Render(t, zookeeper.Product(), zk))
}

func TestMembersCannotChange(t *testing.T) {
	server := armaturetest.Server(t)
	producttest.InstallCRDs(t, server, zookeeper.Product().CRDs)
	c, zk := server.Client(t, v1alpha1.AddToScheme), producttest.ReadFile[*v1alpha1.ZookeeperCluster](t, "sample.yaml", server.Namespace(t))
	if err := c.Create(t.Context(), zk); err != nil {
		t.Fatal(err)
	}
	for groups, want := range map[string]string{
		`{"default":{"replicas":5}}`:              "cannot change",
		`{"default":null,"other":{"replicas":3}}`: "cannot change",
		`{"other":{"replicas":3}}`:                "is one role group",
		`{"default":null,"My_One":{}}`:            "lower-case",
	} {
		err := c.Patch(t.Context(), zk, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"servers":{"roleGroups":`+groups+`}}}`)))
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", groups, err, want)
		}
	}
}

const jar = "/usr/share/java/zookeeper.jar"

func TestQuorumSurvivesAConfigChange(t *testing.T) {
	if _, err := os.Stat(jar); err != nil {
		t.Skip("needs the Debian package zookeeper")
	}
	image := "quay.io/zncdatadev/zookeeper=/,env=CLASSPATH=" + jar + ",env=JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1"
	armaturetest.RunWithContainers(t, []string{image}, func(server *armaturetest.Cluster) {
		namespace := producttest.StartOperator(t, server, product.Options())
		c, zk := server.Client(t, v1alpha1.AddToScheme), producttest.ReadFile[*v1alpha1.ZookeeperCluster](t, "sample.yaml", namespace)
		must(t, c.Create(t.Context(), zk))
		armaturetest.Eventually(t, producttest.Timeout, func() string { return producttest.CheckReady(t, c, zk) })
		var discovery corev1.ConfigMap
		must(t, c.Get(t.Context(), client.ObjectKeyFromObject(zk), &discovery))
		hosts := discovery.Data["ZOOKEEPER"]
		awaitAnswers(t, hosts, "srvr", map[string]int{"Mode: leader": 1, "Mode: follower": 2})
		runClient(t, hosts, "create", "/greeting", "before the restart")

		const patch = `{"spec":{"servers":{"configOverrides":{"zoo.cfg":{"maxClientCnxns":"77","4lw.commands.whitelist":"conf"}}}}}`
		must(t, c.Patch(t.Context(), zk, client.RawPatch(types.MergePatchType, []byte(patch))))
		seen := map[types.UID]bool{}
		armaturetest.Eventually(t, producttest.Timeout, func() string {
			missing := producttest.CheckReady(t, c, zk)
			var pods corev1.PodList
			must(t, c.List(t.Context(), &pods, client.InNamespace(namespace)))
			serving := slices.DeleteFunc(pods.Items, func(p corev1.Pod) bool {
				seen[p.UID] = true
				return p.DeletionTimestamp != nil || len(p.Status.ContainerStatuses) == 0 || !p.Status.ContainerStatuses[0].Ready
			})
			if len(serving) < 2 {
				t.Fatalf("only %d servers are ready", len(serving))
			}
			return missing
		})
		if len(seen) > 6 {
			t.Errorf("there were %d pods; each of the 3 should be replaced once", len(seen))
		}
		awaitAnswers(t, hosts, "conf", map[string]int{"maxClientCnxns=77": 3, "serverId=1": 1, "serverId=2": 1, "serverId=3": 1})
		if got := runClient(t, hosts, "get", "/greeting"); !strings.Contains(got, "before the restart") {
			t.Errorf("the node is lost:\n%s", got)
		}
		server.AssertQuiet(t, "zookeeper-operator", namespace)
	})
}

// awaitAnswers sends a four-letter word to all servers until each text is in so many answers.
func awaitAnswers(t *testing.T, hosts, word string, want map[string]int) {
	t.Helper()
	armaturetest.Eventually(t, time.Minute, func() string {
		var answers strings.Builder
		for host := range strings.SplitSeq(hosts, ",") {
			conn, err := net.DialTimeout("tcp", host, 10*time.Second)
			if err != nil {
				return err.Error()
			}
			io.WriteString(conn, word)
			io.Copy(&answers, conn)
			conn.Close()
		}
		for text, n := range want {
			if strings.Count(answers.String(), text) != n {
				return fmt.Sprintf("want %q %d times in\n%s", text, n, &answers)
			}
		}
		return ""
	})
}

// runClient runs ZooKeeper's own command line.
func runClient(t *testing.T, hosts string, args ...string) string {
	t.Helper()
	out, err := exec.Command("java", append([]string{"-XX:TieredStopAtLevel=1", "-cp", jar, "org.apache.zookeeper.ZooKeeperMain", "-server", hosts}, args...)...).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %v\n%s", args, err, out)
	}
	return string(out)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
