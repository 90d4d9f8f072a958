package kubelet

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/cache"
	volumeutil "k8s.io/kubernetes/pkg/volume/util"
	"k8s.io/utils/ptr"

	"github.com/armature-go/armature/plane/cloud"
	"github.com/armature-go/armature/plane/csi"
	"github.com/armature-go/armature/plane/oci"
)

// sharedMemory is the size of /dev/shm.
const sharedMemory = 64 << 20

// volumes are the volumes of a pod. They are complete before its first container starts.
type volumes struct {
	byName map[string]volume
	mounts []string
	tokens map[string]token // by the volume and the path in it
}

type volume struct {
	dir      string
	readOnly bool
}

func (v *volumes) mountMemory(dir string, size int64) error {
	if slices.Contains(v.mounts, dir) {
		return nil
	}
	err := oci.MountMemory(dir, size)
	if err == nil {
		v.mounts = append(v.mounts, dir)
	}
	return err
}

func (v *volumes) unmount() (err error) {
	for _, dir := range v.mounts {
		err = errors.Join(err, oci.Unmount(dir))
	}
	return err
}

// setUpVolumes makes the volumes that the pod does not have yet.
func (w *worker) setUpVolumes(ctx context.Context) error {
	if w.volumes.byName == nil {
		w.volumes.byName, w.volumes.tokens = map[string]volume{}, map[string]token{}
	}
	if err := w.volumes.mountMemory(filepath.Join(w.podDir, "shm"), sharedMemory); err != nil {
		return err
	}
	for _, spec := range w.pod().Spec.Volumes {
		if _, done := w.volumes.byName[spec.Name]; done {
			continue
		}
		v, err := w.makeVolume(ctx, spec)
		if err == nil && !v.readOnly {
			err = w.applyFSGroup(v.dir, 0o660)
		}
		if err != nil {
			return mountError(spec.Name, err)
		}
		w.volumes.byName[spec.Name] = v
	}
	return w.projectVolumes(ctx)
}

func mountError(volume string, err error) error {
	return fmt.Errorf("MountVolume.SetUp failed for volume %q : %w", volume, err)
}

func (w *worker) makeVolume(ctx context.Context, spec corev1.Volume) (v volume, err error) {
	v.dir = filepath.Join(w.podDir, "volumes", spec.Name)
	switch {
	case spec.PersistentVolumeClaim != nil || spec.Ephemeral != nil:
		return w.mountClaim(ctx, spec, v.dir)
	case spec.EmptyDir == nil: // it is projected, and may hold secrets
		v.readOnly, err = true, w.volumes.mountMemory(v.dir, 0)
	case spec.EmptyDir.Medium != corev1.StorageMediumMemory:
		err = makeSharedDir(v.dir)
	case spec.EmptyDir.SizeLimit != nil:
		err = w.volumes.mountMemory(v.dir, spec.EmptyDir.SizeLimit.Value())
	default:
		err = w.volumes.mountMemory(v.dir, w.capacity.Memory().Value())
	}
	return v, err
}

// makeSharedDir makes a directory that every user may write to, unless the path exists.
func makeSharedDir(path string) error {
	if _, err := os.Lstat(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return oci.MakeDir(path, fs.ModeSetgid|0o777)
}

// mountClaim returns the volume of a claim. If a CSI stand-in fills it, the files are in memory at dir.
func (w *worker) mountClaim(ctx context.Context, spec corev1.Volume, dir string) (volume, error) {
	claim, err := w.core.PersistentVolumeClaims().Lister().PersistentVolumeClaims(w.pod().Namespace).Get(csi.ClaimName(w.pod(), spec))
	if err != nil {
		return volume{}, err
	}
	if !csi.Fills(claim) {
		dir, err = w.claimDir(claim)
		return volume{dir, spec.PersistentVolumeClaim != nil && spec.PersistentVolumeClaim.ReadOnly}, err
	}
	content, err := w.cluster.Drivers.Publish(ctx, w.pod(), claim)
	if err := errors.Join(err, w.volumes.mountMemory(dir, 0)); err != nil {
		return volume{}, err
	}
	all := files{}
	for name, data := range content {
		all[name] = volumeutil.FileProjection{Data: data, Mode: 0o644}
	}
	return volume{dir, true}, w.writeFiles(dir, all)
}

// claimDir returns the directory of the volume that a claim is bound to.
func (w *worker) claimDir(claim *corev1.PersistentVolumeClaim) (string, error) {
	pv, err := w.core.PersistentVolumes().Lister().Get(claim.Spec.VolumeName)
	if err != nil {
		return "", fmt.Errorf("claim %s is not bound: %w", claim.Name, err)
	}
	if pv.Annotations["pv.kubernetes.io/provisioned-by"] != cloud.Provisioner {
		return "", fmt.Errorf("plane supports only volumes of its own provisioner; give claim %s the class %s", claim.Name, cloud.Class)
	}
	dir := filepath.Join(w.dir, "volumes", pv.Name)
	return dir, makeSharedDir(dir)
}

// removeVolume removes the data of a deleted PersistentVolume, unless it is to be retained.
func (k *Kubelet) removeVolume(obj any) {
	if gone, ok := obj.(cache.DeletedFinalStateUnknown); ok {
		obj = gone.Obj
	}
	if pv, ok := obj.(*corev1.PersistentVolume); ok && pv.Spec.PersistentVolumeReclaimPolicy == corev1.PersistentVolumeReclaimDelete {
		logError(os.RemoveAll(filepath.Join(k.dir, "volumes", pv.Name)), "removing a volume", pv.Name)
	}
}

func (w *worker) security() corev1.PodSecurityContext {
	return ptr.Deref(w.pod().Spec.SecurityContext, corev1.PodSecurityContext{})
}

// applyFSGroup gives everything in a directory to the pod's fsGroup, with at least these permissions.
func (w *worker) applyFSGroup(dir string, permissions fs.FileMode) error {
	security := w.security()
	if security.FSGroup == nil || oci.IsRootless() { // without root, the user of each container owns the files
		return nil
	}
	root, err := os.OpenRoot(dir) // another pod may change the volume meanwhile
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()
	onlyOnMismatch := ptr.Deref(security.FSGroupChangePolicy, "") == corev1.FSGroupChangeOnRootMismatch
	return fs.WalkDir(root.FS(), ".", func(path string, _ fs.DirEntry, err error) error {
		info, statErr := root.Lstat(path)
		if err := errors.Join(err, statErr); err != nil || info.Mode()&fs.ModeSymlink != 0 {
			return err
		}
		mode := info.Mode() | permissions
		if info.IsDir() {
			mode |= fs.ModeSetgid | 0o110
		}
		if stat, ok := info.Sys().(*syscall.Stat_t); ok && onlyOnMismatch && path == "." && mode == info.Mode() && int64(stat.Gid) == *security.FSGroup {
			return fs.SkipAll
		}
		return errors.Join(root.Lchown(path, -1, int(*security.FSGroup)), root.Chmod(path, mode))
	})
}
