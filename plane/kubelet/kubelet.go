// Package kubelet runs the containers of pods, and reports them as a kubelet does.
//
// Each pod has a worker. One goroutine of it leads the pod from its volumes through its init
// containers to its end, one supervises each container, and one writes the status.
package kubelet

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/informers"
	coreinformers "k8s.io/client-go/informers/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/record"
	"k8s.io/klog/v2"

	"github.com/armature-go/armature/plane/csi"
	"github.com/armature-go/armature/plane/image"
	"github.com/armature-go/armature/plane/network"
	"github.com/armature-go/armature/plane/oci"
)

// Options say where containers run.
type Options struct {
	Dir          string // for images, volumes and logs
	Images       []image.Source
	EgressSocket string         // where the API server looks for its proxy into the network
	APIServer    netip.AddrPort // on this machine
}

// Cluster is what a kubelet works with.
type Cluster struct {
	Client    kubernetes.Interface
	Informers informers.SharedInformerFactory // the caller starts them
	Recorder  record.EventRecorder
	Nodes     map[string]netip.Addr // those that run containers
	Drivers   *csi.Drivers
	Now       func() time.Time
}

// Kubelet runs the pods of all nodes that run containers.
type Kubelet struct {
	cluster  Cluster
	dir      string
	core     coreinformers.Interface
	runtime  *oci.Runtime
	network  *network.Network
	images   *image.Store
	capacity corev1.ResourceList // of each node

	mu      sync.Mutex
	workers map[cache.ObjectName]*worker
}

// New prepares the runtime and the network. The process must have been started with [oci.ProcessAttributes].
func New(ctx context.Context, o Options, cluster Cluster) (k *Kubelet, err error) {
	unix.Umask(0o022) // users in containers read what we make for them; the plane's directory keeps others out
	k = &Kubelet{
		cluster: cluster, dir: o.Dir, core: cluster.Informers.Core().V1(), workers: map[cache.ObjectName]*worker{},
		images: &image.Store{Dir: filepath.Join(o.Dir, "images"), Sources: o.Images},
	}
	if k.runtime, err = oci.Open(o.Dir); err != nil {
		return nil, err
	}
	if k.network, err = network.New(); err != nil {
		return nil, err
	}
	if k.capacity, err = nodeCapacity(o.Dir, int64(max(1, len(cluster.Nodes)))); err != nil {
		return nil, err
	}
	k.core.ConfigMaps().Informer() // so that the factory starts them
	k.core.Secrets().Informer()
	k.core.PersistentVolumeClaims().Informer()
	_, err = k.core.PersistentVolumes().Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{DeleteFunc: k.removeVolume})
	return k, errors.Join(err, os.MkdirAll(k.images.Dir, 0o700), k.network.Publish(o.Dir),
		k.network.Serve(ctx, cluster.Informers, slices.Collect(maps.Values(cluster.Nodes)), o.APIServer),
		k.network.ServeEgress(ctx, o.EgressSocket)) // last: the supervisor waits for the socket
}

// nodeCapacity returns the capacity of one of so many nodes.
func nodeCapacity(dir string, nodes int64) (corev1.ResourceList, error) {
	var system unix.Sysinfo_t
	var disk unix.Statfs_t
	if err := errors.Join(unix.Sysinfo(&system), unix.Statfs(dir, &disk)); err != nil {
		return nil, fmt.Errorf("measuring the machine: %w", err)
	}
	mebibytes := func(bytes int64) resource.Quantity {
		return *resource.NewQuantity(bytes/nodes>>20<<20, resource.BinarySI)
	}
	return corev1.ResourceList{
		corev1.ResourceCPU:              *resource.NewMilliQuantity(int64(runtime.NumCPU())*1000/nodes, resource.DecimalSI),
		corev1.ResourceMemory:           mebibytes(int64(system.Totalram) * int64(system.Unit)),
		corev1.ResourceEphemeralStorage: mebibytes(int64(disk.Blocks) * disk.Bsize),
		corev1.ResourcePods:             *resource.NewQuantity(min(110, 1000/nodes), resource.DecimalSI),
	}, nil
}

// Has reports whether a node runs containers. A nil kubelet has no nodes.
func (k *Kubelet) Has(node string) bool { return k != nil && k.cluster.Nodes[node].IsValid() }

// OSImage is what nodes that run containers report as their operating system.
const OSImage = "host"

// Describe sets the size and the runtime in the status of a node.
func (k *Kubelet) Describe(s *corev1.NodeStatus) {
	s.Capacity, s.Allocatable = k.capacity.DeepCopy(), k.capacity.DeepCopy()
	s.NodeInfo.OSImage, s.NodeInfo.ContainerRuntimeVersion = OSImage, k.runtime.Name()+"://plane"
}

// Start begins to run pods. The informers must have synced.
func (k *Kubelet) Start(ctx context.Context) error {
	if err := k.removeFormerPods(); err != nil {
		return err
	}
	_, err := k.core.Pods().Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc:    func(obj any) { k.update(ctx, obj) },
		UpdateFunc: func(_, obj any) { k.update(ctx, obj) },
		DeleteFunc: func(obj any) {
			name, _ := cache.DeletionHandlingObjectToName(obj) // it is a pod
			if w := k.worker(name); w != nil {
				w.remove()
			}
		},
	})
	return err
}

// removeFormerPods removes the directories of pods that were deleted while nobody ran them.
func (k *Kubelet) removeFormerPods() error {
	pods, err := k.core.Pods().Lister().List(labels.Everything())
	entries, _ := os.ReadDir(filepath.Join(k.dir, "pods")) // at first there is none
	for _, e := range entries {
		if err == nil && !slices.ContainsFunc(pods, func(pod *corev1.Pod) bool { return string(pod.UID) == e.Name() }) {
			err = os.RemoveAll(filepath.Join(k.dir, "pods", e.Name()))
		}
	}
	return err
}

func (k *Kubelet) worker(name cache.ObjectName) *worker {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.workers[name]
}

// update hands a pod to its worker, and starts one for a new pod.
func (k *Kubelet) update(ctx context.Context, obj any) {
	pod, ok := obj.(*corev1.Pod)
	if !ok || !k.Has(pod.Spec.NodeName) {
		return
	}
	name := cache.MetaObjectToName(pod)
	k.mu.Lock()
	defer k.mu.Unlock()
	former := k.workers[name]
	if former != nil && former.pod().UID == pod.UID {
		former.update(pod)
		return
	}
	w := newWorker(k, pod)
	k.workers[name] = w
	go func() {
		if former != nil { // it was deleted by force, and may still write to the claims of the new one
			former.remove()
			<-former.done
		}
		logError(w.run(ctx), "removing a pod", name.String())
		close(w.done)
		k.mu.Lock()
		defer k.mu.Unlock()
		if k.workers[name] == w {
			delete(k.workers, name)
		}
	}()
}

func logError(err error, doing, name string) {
	if err != nil {
		klog.Background().Error(err, doing, "name", name)
	}
}

// sleep waits, and reports whether the context is still alive.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}

func seconds[N int32 | int64](n N) time.Duration { return time.Duration(n) * time.Second }
