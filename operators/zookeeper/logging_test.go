package zookeeper_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/armaturetest/producttest"
	"github.com/armature-go/armature/operators/zookeeper"
	"github.com/armature-go/armature/operators/zookeeper/v1alpha1"
)

func newAggregator(namespace string) *corev1.ConfigMap {
	return &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "aggregator"}, Data: map[string]string{"ADDRESS": "aggregator:6000"}}
}

func TestConverges(t *testing.T) {
	zk := producttest.ReadFile[*v1alpha1.ZookeeperCluster](t, "testdata/logging.yaml", "")
	producttest.AssertConverges(t, zookeeper.Product(), zk, newAggregator(""))
}

func TestLogsReachConsoleAndSidecar(t *testing.T) {
	jars := []string{jar, "/usr/share/java/logback-classic.jar", "/usr/share/java/logback-core.jar"}
	for _, file := range jars {
		if _, err := os.Stat(file); err != nil {
			t.Skip("needs the Debian packages zookeeper and liblogback-java")
		}
	}
	image := "quay.io/zncdatadev/zookeeper=/,env=CLASSPATH=" + strings.Join(jars, ":") + ",env=JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1"
	armaturetest.RunWithContainers(t, []string{image}, func(server *armaturetest.Cluster) {
		namespace := producttest.StartOperator(t, server, product.Options())
		c, zk := server.Client(t, v1alpha1.AddToScheme), producttest.ReadFile[*v1alpha1.ZookeeperCluster](t, "testdata/logging.yaml", namespace)
		must(t, c.Create(t.Context(), zk))
		armaturetest.AwaitCondition(t, c, zk, metav1.Condition{Type: "servers.default/Ready", Message: "ConfigMap aggregator"})
		must(t, c.Create(t.Context(), newAggregator(namespace)))
		armaturetest.Eventually(t, producttest.Timeout, func() string { return producttest.CheckReady(t, c, zk) })

		pods := kubernetes.NewForConfigOrDie(server.Config()).CoreV1().Pods(namespace)
		for container, want := range map[string]map[string]bool{
			"zookeeper": {"console WARN org.apache.zookeeper.server": true, "console INFO": false},
			"vector":    {"aggregator:6000": true, `level="INFO"`: true, "binding to port": true, `logger="org.apache.zookeeper.jmx`: false},
		} {
			armaturetest.Eventually(t, time.Minute, func() string {
				log, err := pods.GetLogs("zk-servers-default-0", &corev1.PodLogOptions{Container: container}).DoRaw(t.Context())
				for text, present := range want {
					if strings.Contains(string(log), text) != present {
						return fmt.Sprintf("the log of %s should have %q: %t (%v)", container, text, present, err)
					}
				}
				return ""
			})
		}
	})
}
