// Package producttest has what the tests of the product operators share.
package producttest

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
)

// Timeout is how long JVMs may take to start on a loaded machine.
const Timeout = 8 * time.Minute

// ReadFile decodes a custom resource strictly, and puts it into a namespace.
func ReadFile[T object.Object](t *testing.T, file, namespace string) T {
	t.Helper()
	obj := object.New[T]()
	text, err := os.ReadFile(file)
	if err == nil {
		err = yaml.UnmarshalStrict(text, obj)
	}
	if err != nil {
		t.Fatal(err)
	}
	obj.SetNamespace(namespace)
	return obj
}

// StartOperator runs an operator for a new namespace until the test ends, and returns that
// namespace. If the test fails, it shows the logs of the pods.
func StartOperator(t *testing.T, c *armaturetest.Cluster, opts operator.Options) string {
	t.Helper()
	log.SetLogger(log.Log.WithSink(log.NullLogSink{}))
	InstallCRDs(t, c, opts.CRDs[0])
	namespace := c.Namespace(t)
	var running sync.WaitGroup
	t.Cleanup(func() {
		if running.Wait(); t.Failed() {
			logPods(t, c, namespace)
		}
	})
	running.Go(func() {
		if err := operator.Run(t.Context(), opts, operator.Settings{Config: c.Config(), Namespaces: []string{namespace}}); err != nil {
			t.Error(err)
		}
	})
	return namespace
}

func logPods(t *testing.T, c *armaturetest.Cluster, namespace string) {
	t.Helper()
	ctx, pods := context.WithoutCancel(t.Context()), kubernetes.NewForConfigOrDie(c.Config()).CoreV1().Pods(namespace)
	list, _ := pods.List(ctx, metav1.ListOptions{}) // the test has failed already
	for _, pod := range list.Items {
		restarted := len(pod.Status.ContainerStatuses) > 0 && pod.Status.ContainerStatuses[0].RestartCount > 0
		text, err := pods.GetLogs(pod.Name, &corev1.PodLogOptions{TailLines: new(int64(40)), Previous: restarted}).DoRaw(ctx)
		t.Logf("pod %s: %v\n%s", pod.Name, err, text)
	}
}

// CheckReady reads a cluster, and says why it is not Ready; empty if it is. A crash loop fails the test.
func CheckReady(t *testing.T, c client.Reader, owner component.Owner) string {
	t.Helper()
	before, _ := condition.Find(*owner.Conditions(), component.Ready)
	if err := c.Get(t.Context(), client.ObjectKeyFromObject(owner), owner); err != nil {
		return err.Error()
	}
	ready, _ := condition.Current(*owner.Conditions(), component.Ready, owner.GetGeneration())
	if ready.Message != "" && ready.Message != before.Message {
		t.Log(ready.Message)
	}
	if strings.Contains(ready.Message, "CrashLoopBackOff") || ready.Reason == string(condition.Invalid) {
		t.Fatal(ready.Message)
	}
	if ready.Status == metav1.ConditionTrue {
		return ""
	}
	return fmt.Sprintf("Ready is %q: %s", ready.Reason, ready.Message)
}

// InstallCRDs installs the definitions in the directory crd.
func InstallCRDs(t *testing.T, c *armaturetest.Cluster, files fs.FS) {
	t.Helper()
	dir, _ := fs.Sub(files, "crd") // the path is valid
	c.InstallCRDs(t, dir)
}
