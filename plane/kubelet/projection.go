package kubelet

import (
	"context"
	"errors"
	"maps"
	"path/filepath"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/kubernetes/pkg/volume/configmap"
	"k8s.io/kubernetes/pkg/volume/secret"
	volumeutil "k8s.io/kubernetes/pkg/volume/util"
	"k8s.io/utils/ptr"

	"github.com/armature-go/armature/plane/oci"
)

type files = map[string]volumeutil.FileProjection

// asProjection returns a volume of API data in the form of a projected one; nil for other volumes.
func asProjection(v corev1.Volume) *corev1.ProjectedVolumeSource {
	one := func(mode *int32, source corev1.VolumeProjection) *corev1.ProjectedVolumeSource {
		return &corev1.ProjectedVolumeSource{DefaultMode: mode, Sources: []corev1.VolumeProjection{source}}
	}
	switch c, s := v.ConfigMap, v.Secret; {
	case c != nil:
		return one(c.DefaultMode, corev1.VolumeProjection{ConfigMap: &corev1.ConfigMapProjection{LocalObjectReference: c.LocalObjectReference, Items: c.Items, Optional: c.Optional}})
	case s != nil:
		name := corev1.LocalObjectReference{Name: s.SecretName}
		return one(s.DefaultMode, corev1.VolumeProjection{Secret: &corev1.SecretProjection{LocalObjectReference: name, Items: s.Items, Optional: s.Optional}})
	case v.DownwardAPI != nil:
		return one(v.DownwardAPI.DefaultMode, corev1.VolumeProjection{DownwardAPI: &corev1.DownwardAPIProjection{Items: v.DownwardAPI.Items}})
	default:
		return v.Projected
	}
}

// projectVolumes brings the files of the volumes with API data up to date, each volume at once.
func (w *worker) projectVolumes(ctx context.Context) error {
	var errs []error
	for _, v := range w.pod().Spec.Volumes {
		if projection := asProjection(v); projection != nil {
			if err := w.project(ctx, v.Name, projection); err != nil {
				errs = append(errs, mountError(v.Name, err))
			}
		}
	}
	return errors.Join(errs...)
}

func (w *worker) project(ctx context.Context, name string, projection *corev1.ProjectedVolumeSource) error {
	all, dir := files{}, w.volumes.byName[name].dir
	for _, source := range projection.Sources {
		some, err := w.filesOf(ctx, name, source, projection.DefaultMode)
		if err != nil {
			return err
		}
		maps.Copy(all, some)
	}
	return w.writeFiles(dir, all)
}

func (w *worker) writeFiles(dir string, all files) error {
	writer, err := volumeutil.NewAtomicWriter(dir, filepath.Base(dir))
	if err != nil {
		return err
	}
	return writer.Write(all, func(version string) error { return w.applyFSGroup(filepath.Join(dir, version), 0o440) })
}

func (w *worker) filesOf(ctx context.Context, volume string, source corev1.VolumeProjection, mode *int32) (files, error) {
	if c := source.ConfigMap; c != nil {
		found, err := w.configMap(c.Name, c.Optional)
		if err != nil {
			return nil, err
		}
		return configmap.MakePayload(c.Items, found, mode, nil, ptr.Deref(c.Optional, false))
	}
	if s := source.Secret; s != nil {
		found, err := w.secret(s.Name, s.Optional)
		if err != nil {
			return nil, err
		}
		return secret.MakePayload(s.Items, found, mode, nil, ptr.Deref(s.Optional, false))
	}
	if t := source.ServiceAccountToken; t != nil {
		value, err := w.token(ctx, filepath.Join(volume, t.Path), t)
		file := volumeutil.FileProjection{Data: []byte(value), Mode: *mode}
		if !oci.IsRootless() {
			file.FsUser = w.security().RunAsUser
		}
		return files{t.Path: file}, err
	}
	all := files{}
	for _, item := range ptr.Deref(source.DownwardAPI, corev1.DownwardAPIProjection{}).Items {
		value, err := w.downwardValue(item.FieldRef, item.ResourceFieldRef, "")
		if err != nil {
			return nil, err
		}
		all[item.Path] = volumeutil.FileProjection{Data: []byte(value), Mode: ptr.Deref(item.Mode, *mode)}
	}
	return all, nil
}

type token struct {
	value   string
	renewAt time.Time
}

// token returns a token of the pod's service account, and a new one after four fifths of its lifetime.
func (w *worker) token(ctx context.Context, key string, spec *corev1.ServiceAccountTokenProjection) (string, error) {
	now, pod := w.cluster.Now(), w.pod()
	if known := w.volumes.tokens[key]; now.Before(known.renewAt) {
		return known.value, nil
	}
	request := &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{
		ExpirationSeconds: spec.ExpirationSeconds,
		BoundObjectRef:    &authenticationv1.BoundObjectReference{APIVersion: "v1", Kind: "Pod", Name: pod.Name, UID: pod.UID},
	}}
	if spec.Audience != "" {
		request.Spec.Audiences = []string{spec.Audience}
	}
	issued, err := w.cluster.Client.CoreV1().ServiceAccounts(pod.Namespace).CreateToken(ctx, pod.Spec.ServiceAccountName, request, metav1.CreateOptions{})
	if err != nil {
		return "", err
	}
	w.volumes.tokens[key] = token{issued.Status.Token, now.Add(issued.Status.ExpirationTimestamp.Sub(now) / 5 * 4)}
	return issued.Status.Token, nil
}
