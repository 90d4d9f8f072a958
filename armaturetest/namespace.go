package armaturetest

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
)

// Client returns a client that reads from the server, not from a cache.
func (c *Cluster) Client(tb testing.TB, add ...func(*runtime.Scheme) error) client.WithWatch {
	tb.Helper()
	cl, err := client.NewWithWatch(c.Config(), client.Options{Scheme: Scheme(tb, add...)})
	if err != nil {
		tb.Fatalf("making a client: %v", err)
	}
	return cl
}

// Namespace creates a namespace for the test, and deletes it when the test ends, without
// waiting. With ARMATURE_TEST_KEEP_NAMESPACES set, it stays.
func (c *Cluster) Namespace(tb testing.TB) string {
	tb.Helper()
	core, err := corev1client.NewForConfig(c.config) // a client of controller-runtime would need discovery first
	if err != nil {
		tb.Fatalf("making a client: %v", err)
	}
	ns, err := core.Namespaces().Create(tb.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "test-"}}, metav1.CreateOptions{})
	if err != nil {
		tb.Fatalf("making a namespace: %v", err)
	}
	if os.Getenv(envKeep) != "" {
		return ns.Name
	}
	tb.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(tb.Context()), time.Minute)
		defer cancel()
		if err := client.IgnoreNotFound(core.Namespaces().Delete(ctx, ns.Name, metav1.DeleteOptions{})); err != nil {
			tb.Errorf("deleting namespace %s: %v", ns.Name, err)
		}
	})
	return ns.Name
}

// InstallCRDs applies every CustomResourceDefinition among the YAML files of dir, and waits
// until the server serves them. Several tests may install the same one at once.
func (c *Cluster) InstallCRDs(tb testing.TB, dir fs.FS) {
	tb.Helper()
	files, err := fs.Glob(dir, "*.yaml")
	if err != nil || len(files) == 0 {
		tb.Fatalf("no CustomResourceDefinitions to install: %v", err)
	}
	cl := c.Client(tb, apiextensionsv1.AddToScheme)
	for _, file := range files {
		raw, err := fs.ReadFile(dir, file)
		if err != nil {
			tb.Fatal(err)
		}
		crd := &apiextensionsv1.CustomResourceDefinition{}
		if err := yaml.UnmarshalStrict(raw, crd); err != nil {
			tb.Fatalf("%s: %v", file, err)
		}
		if err := cl.Patch(tb.Context(), crd, client.RawPatch("application/apply-patch+yaml", raw), client.FieldOwner("armaturetest"), client.ForceOwnership); err != nil {
			tb.Fatalf("installing %s: %v", file, err)
		}
		Eventually(tb, time.Minute, func() string {
			if err := cl.Get(tb.Context(), client.ObjectKeyFromObject(crd), crd); err != nil {
				return err.Error()
			}
			for _, cond := range crd.Status.Conditions {
				if cond.Type == apiextensionsv1.Established && cond.Status == apiextensionsv1.ConditionTrue {
					return ""
				}
			}
			return crd.Name + " is not established yet"
		})
	}
}

// Eventually calls check until it returns an empty string. After the timeout, which only guards
// against hanging, the test fails with the last result of check.
func Eventually(tb testing.TB, timeout time.Duration, check func() (missing string)) {
	tb.Helper()
	start := time.Now() //nolint:forbidigo // a test waits for a real cluster
	for {
		missing := check()
		if missing == "" {
			return
		}
		waited := time.Since(start) //nolint:forbidigo // as above
		if waited > timeout {
			tb.Fatalf("after %s: %s", timeout, missing)
		}
		time.Sleep(min(25*time.Millisecond+waited/8, 200*time.Millisecond)) // polling slows down what it waits for
	}
}

// conditionTimeout guards against hanging.
const conditionTimeout = time.Minute

// AwaitCondition reads the owner until its condition of the wanted type is about the current
// generation and matches. Empty fields of want match anything, and its message needs to be a
// part of the actual one.
func AwaitCondition(tb testing.TB, c client.Reader, owner component.Owner, want metav1.Condition) {
	tb.Helper()
	Eventually(tb, conditionTimeout, func() string {
		if err := c.Get(tb.Context(), client.ObjectKeyFromObject(owner), owner); err != nil {
			return err.Error()
		}
		got, ok := condition.Current(*owner.Conditions(), want.Type, owner.GetGeneration())
		if !ok {
			return fmt.Sprintf("condition %s of %s says nothing about generation %d", want.Type, owner.GetName(), owner.GetGeneration())
		}
		if want.Status != "" && got.Status != want.Status || want.Reason != "" && got.Reason != want.Reason || !strings.Contains(got.Message, want.Message) {
			return fmt.Sprintf("condition %s of %s is %s %s: %s; want %s %s: %s", want.Type, owner.GetName(), got.Status, got.Reason, got.Message, want.Status, want.Reason, want.Message)
		}
		return ""
	})
}
