package webapp_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/internal/released"
	"github.com/armature-go/armature/operators/webapp/v1alpha1"
)

// Objects and statuses that the released operator has written are taken over by today's, and back
// again: nobody writes, and no pod is replaced.
func TestReleasedDataIsTakenOver(t *testing.T) {
	before, ok := released.Build(t, "../..", map[string]string{"operators": "./cmd/webapp-operator"})
	if !ok {
		return
	}
	former, today := filepath.Join(before, "webapp-operator"), filepath.Join(t.TempDir(), "webapp-operator")
	if out, err := exec.Command("go", "build", "-ldflags=-s", "-o", today, "../cmd/webapp-operator").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	cluster := armaturetest.Server(t)
	cluster.InstallCRDs(t, os.DirFS("crd"))
	c := takeover{T: t, WithWatch: cluster.Client(t, v1alpha1.AddToScheme), cluster: cluster, namespace: cluster.Namespace(t)}
	app := shop(func(app *v1alpha1.WebApp) { app.Namespace = c.namespace })
	if err := c.Create(t.Context(), app); err != nil {
		t.Fatal(err)
	}
	ready := func() {
		armaturetest.AwaitCondition(t, c, app, metav1.Condition{Type: component.Ready, Status: metav1.ConditionTrue})
	}
	c.run(former, ready)
	want := c.objects()
	for _, kind := range []string{"WebApp shop ", "Deployment shop-frontend ", "Pod shop-frontend-"} {
		if !strings.Contains(want, kind) {
			t.Fatalf("there is no %s in\n%s", kind, want)
		}
	}
	for _, program := range []string{today, former, today} {
		c.run(program, nil)
		if after := c.objects(); after != want {
			t.Fatalf("%s changed\n%s\nto\n%s", program, want, after)
		}
	}

	c.run(today, func() { // which writes now
		edited := app.DeepCopy()
		edited.Spec.Replicas = 3
		if err := c.Patch(t.Context(), edited, client.MergeFrom(app)); err != nil {
			t.Fatal(err)
		}
		app = edited
		ready()
	})
	want = c.objects()
	c.run(former, nil)
	if after := c.objects(); after != want {
		t.Errorf("the released operator changed\n%s\nto\n%s", want, after)
	}
}

// takeover is a namespace in which operators run in turns.
type takeover struct {
	*testing.T
	client.WithWatch

	cluster   *armaturetest.Cluster
	namespace string
}

// objects lists what an operator may write, with versions, and the pods with their UIDs.
func (c takeover) objects() string {
	c.Helper()
	var all []string
	for _, list := range []client.ObjectList{&v1alpha1.WebAppList{}, &appsv1.DeploymentList{}, &appsv1.StatefulSetList{}, &corev1.ServiceList{}, &corev1.PodList{}} {
		if err := c.List(c.Context(), list, client.InNamespace(c.namespace)); err != nil {
			c.Fatal(err)
		}
		err := meta.EachListItem(list, func(item runtime.Object) error {
			obj, err := meta.Accessor(item)
			if err != nil {
				return err
			}
			version := obj.GetResourceVersion()
			if _, pod := item.(*corev1.Pod); pod { // nodes write their status
				version = string(obj.GetUID())
			}
			all = append(all, fmt.Sprintf("%T %s %s", item, obj.GetName(), version))
			return nil
		})
		if err != nil {
			c.Fatal(err)
		}
	}
	return strings.Join(all, "\n")
}

// run runs an operator for as long as a function does, or for five passes.
func (c takeover) run(program string, do func()) {
	c.Helper()
	ctx, stop := context.WithCancel(c.Context())
	defer stop()
	metrics := armaturetest.FreeAddress()
	cmd := exec.CommandContext(ctx, program, "run", "--namespaces="+c.namespace, "--kubeconfig="+c.cluster.Kubeconfig(), "--resync=300ms", "--metrics="+metrics)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	var log strings.Builder
	cmd.Stdout, cmd.Stderr = &log, &log
	if err := cmd.Start(); err != nil {
		c.Fatal(err)
	}
	if do == nil {
		do = func() {
			armaturetest.Eventually(c, time.Minute, func() string { return missingPasses(ctx, metrics, 5) })
		}
	}
	do()
	stop()
	if err := cmd.Wait(); err != nil && !errors.Is(err, context.Canceled) {
		c.Errorf("%s ended with: %v\n%s", program, err, &log)
	}
}

var passCount = regexp.MustCompile(`controller_runtime_reconcile_total\{controller="\S+",result="(?:requeue_after|success)"\} (\d+)`)

// missingPasses says how many of n passes an operator has not been through yet.
func missingPasses(ctx context.Context, metrics string, n int) string {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+metrics+"/metrics", http.NoBody)
	if err != nil {
		return err.Error()
	}
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return err.Error()
	}
	defer func() { _ = answer.Body.Close() }() // it was only read
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		return err.Error()
	}
	sum := 0
	for _, m := range passCount.FindAllStringSubmatch(string(text), -1) {
		count, err := strconv.Atoi(m[1])
		if err != nil {
			return err.Error()
		}
		sum += count
	}
	if sum < n {
		return fmt.Sprintf("it has been through %d of %d passes", sum, n)
	}
	return ""
}
