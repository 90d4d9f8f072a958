// Package csi stands in for the secret and listener drivers of the Kubedoop platform.
//
// It speaks no CSI: the kubelet asks it for the files of a volume when a pod starts. The definitions of
// the classes are in api/crd of the library.
package csi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	coreclient "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"

	"github.com/armature-go/armature/plane/network"
)

// The name of a driver is also its API group, its StorageClass, and the prefix of its annotations.
const (
	secretDriver   = "secrets.kubedoop.dev"
	listenerDriver = "listeners.kubedoop.dev"
	version        = "v1alpha1"
)

// Files has contents by relative path.
type Files = map[string][]byte

// Drivers are both stand-ins. They are safe for concurrent use.
type Drivers struct {
	core   coreclient.CoreV1Interface
	custom dynamic.Interface
	now    func() time.Time
}

// New returns the drivers for an API server.
func New(cfg *rest.Config, now func() time.Time) (*Drivers, error) {
	core, coreErr := coreclient.NewForConfig(cfg)
	custom, err := dynamic.NewForConfig(cfg)
	return &Drivers{core, custom, now}, errors.Join(coreErr, err)
}

// Fills reports whether a claim has the StorageClass of one of the drivers.
func Fills(claim *corev1.PersistentVolumeClaim) bool {
	class := ptr.Deref(claim.Spec.StorageClassName, "")
	return class == secretDriver || class == listenerDriver
}

// ClaimName returns the claim of a persistent or ephemeral volume.
func ClaimName(pod *corev1.Pod, v corev1.Volume) string {
	if v.PersistentVolumeClaim != nil {
		return v.PersistentVolumeClaim.ClaimName
	}
	return pod.Name + "-" + v.Name
}

// Publish returns the files that a pod gets for a claim. The caller tries again after an error.
func (d *Drivers) Publish(ctx context.Context, pod *corev1.Pod, claim *corev1.PersistentVolumeClaim) (Files, error) {
	m := mount{d, pod, claim}
	if ptr.Deref(claim.Spec.StorageClassName, "") == secretDriver {
		return m.publishSecret(ctx)
	}
	return m.publishListener(ctx)
}

// mount is one volume of one pod.
type mount struct {
	*Drivers

	pod   *corev1.Pod
	claim *corev1.PersistentVolumeClaim
}

func (m mount) parameter(name string) string {
	return m.claim.Annotations[ptr.Deref(m.claim.Spec.StorageClassName, "")+"/"+name]
}

func (m mount) serviceHost(name string) string {
	return name + "." + m.pod.Namespace + ".svc." + network.Domain
}

func (d *Drivers) resource(group, plural string) dynamic.NamespaceableResourceInterface {
	return d.custom.Resource(schema.GroupVersionResource{Group: group, Version: version, Resource: plural})
}

// readObject returns a custom resource, and its spec.
func readObject[S any](ctx context.Context, from dynamic.ResourceInterface, kind, name string) (obj metav1.Object, spec S, err error) {
	if name == "" {
		return nil, spec, fmt.Errorf("the annotations of the claim name no %s", kind)
	}
	found, err := from.Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil, spec, fmt.Errorf("%s %s does not exist; create it", kind, name)
	}
	if err != nil {
		return nil, spec, err
	}
	tree, _ := found.Object["spec"].(map[string]any) // none is an empty one
	err = runtime.DefaultUnstructuredConverter.FromUnstructured(tree, &spec)
	return found, spec, err
}

// markPod sets one of the pod's labels or annotations.
func (m mount) markPod(ctx context.Context, field, key, value string) error {
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"uid": m.pod.UID, field: map[string]string{key: value}}})
	if err == nil {
		_, err = m.core.Pods(m.pod.Namespace).Patch(ctx, m.pod.Name, types.MergePatchType, patch, metav1.PatchOptions{})
	}
	return err
}

func (m mount) readNodeIP(ctx context.Context) (string, error) {
	node, err := m.core.Nodes().Get(ctx, m.pod.Spec.NodeName, metav1.GetOptions{})
	if err != nil {
		return "", err
	}
	for _, a := range node.Status.Addresses {
		if a.Type == corev1.NodeInternalIP {
			return a.Address, nil
		}
	}
	return "", fmt.Errorf("node %s has no address", node.Name)
}
