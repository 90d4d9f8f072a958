package producttest

import (
	"bytes"
	"context"
	"io/fs"
	"path"
	"sync"
	"testing"
	"testing/fstest"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/operator"
)

// ServiceAccount is the account of the operator in the namespace of the test. A product with
// PodRules has to bind those to it.
const ServiceAccount = "operator"

// StartOperator installs the CRDs of an operator, runs it for a new namespace until the test ends,
// and returns that namespace. The operator has only the permissions that its command rbac prints,
// and the namespace enforces the Pod Security Standard "restricted". The wrappers change the
// operator's client, as [armaturetest.Network.Wrap] does. A test that fails shows the logs of the pods.
func StartOperator(tb testing.TB, server *armaturetest.Cluster, opts operator.Options, wrappers ...func(*rest.Config)) string {
	tb.Helper()
	log.SetLogger(log.Log.WithSink(log.NullLogSink{}))
	for _, files := range opts.CRDs {
		InstallCRDs(tb, server, files)
	}
	c, namespace := server.Client(tb), server.Namespace(tb)
	restrict := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"labels":{"pod-security.kubernetes.io/enforce":"restricted"}}}`))
	must(tb, c.Patch(tb.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}, restrict))
	grantPermissions(tb, c, opts, namespace)
	cfg := server.Config()
	cfg.Impersonate.UserName = "system:serviceaccount:" + namespace + ":" + ServiceAccount
	for _, wrap := range wrappers {
		wrap(cfg)
	}
	var running sync.WaitGroup
	tb.Cleanup(func() {
		if running.Wait(); tb.Failed() {
			logNamespace(tb, server, namespace)
		}
	})
	running.Go(func() {
		if err := operator.Run(tb.Context(), opts, operator.Settings{Config: cfg, Namespaces: []string{namespace}}); err != nil && tb.Context().Err() == nil {
			tb.Error(err)
		}
	})
	return namespace
}

func grantPermissions(tb testing.TB, c client.Client, opts operator.Options, namespace string) {
	tb.Helper()
	opts.Name = namespace // so that no other test has ClusterRoles of the same name
	args := []string{"rbac", "-o", "json", "--namespaces", namespace, "--service-account", namespace + "/" + ServiceAccount, "--lease-namespace="}
	var stdout, stderr bytes.Buffer
	if opts.Execute(tb.Context(), args, &stdout, &stderr) != 0 {
		tb.Fatalf("printing the roles of the operator: %s", &stderr)
	}
	var list unstructured.UnstructuredList
	must(tb, list.UnmarshalJSON(stdout.Bytes()))
	for _, obj := range list.Items {
		must(tb, c.Create(tb.Context(), &obj))
		tb.Cleanup(func() { must(tb, client.IgnoreNotFound(c.Delete(context.WithoutCancel(tb.Context()), &obj))) })
	}
}

// logNamespace shows warnings, such as that about a pod which admission refused, and the logs of all containers.
func logNamespace(tb testing.TB, server *armaturetest.Cluster, namespace string) {
	tb.Helper()
	ctx, core := context.WithoutCancel(tb.Context()), kubernetes.NewForConfigOrDie(server.Config()).CoreV1()
	events, err := core.Events(namespace).List(ctx, metav1.ListOptions{FieldSelector: "type=Warning"})
	must(tb, err)
	for _, e := range events.Items {
		tb.Logf("%s %s: %s", e.InvolvedObject.Kind, e.InvolvedObject.Name, e.Message)
	}
	pods, err := core.Pods(namespace).List(ctx, metav1.ListOptions{})
	must(tb, err)
	for _, pod := range pods.Items {
		for _, c := range append(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses...) {
			text, err := core.Pods(namespace).GetLogs(pod.Name, &corev1.PodLogOptions{Container: c.Name, TailLines: new(int64(40)), Previous: c.RestartCount > 0}).DoRaw(ctx)
			tb.Logf("pod %s, container %s: %v\n%s", pod.Name, c.Name, err, text)
		}
	}
}

// InstallCRDs installs the definitions in all directories of the files.
func InstallCRDs(tb testing.TB, server *armaturetest.Cluster, files fs.FS) {
	tb.Helper()
	must(tb, fs.WalkDir(files, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(name) != ".yaml" {
			return err
		}
		text, err := fs.ReadFile(files, name)
		if err == nil {
			server.InstallCRDs(tb, fstest.MapFS{path.Base(name): {Data: text}})
		}
		return err
	}))
}
