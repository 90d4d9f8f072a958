package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	listenersv1 "github.com/armature-go/armature/api/listeners/v1alpha1"
	"github.com/armature-go/armature/cluster/platform"
	"github.com/armature-go/armature/cluster/workload"
	"github.com/armature-go/armature/condition"
)

const minCertificateLifetime = time.Minute

// platformVolumes are the secret and listener volumes of a role group.
type platformVolumes struct {
	ephemeral []corev1.Volume
	claims    []corev1.PersistentVolumeClaim
	mounts    []corev1.VolumeMount // of the main container

	copied   []*corev1.Secret // the driver copies these when a pod starts
	expiries []expiry         // of certificates that people renew
	issued   bool             // the driver issues something that expires
}

// resolveVolumes checks the volumes and TLS Secrets of a role group, and reports all their problems at once.
func (g *groupBuilder[T, C]) resolveVolumes() error {
	lifetime, err := g.certificateLifetime()
	errs := []error{err}
	for _, v := range g.derived.SecretVolumes {
		v.Lifetime = cmp.Or(lifetime, v.Lifetime)
		errs = append(errs, g.addSecretVolume(v))
	}
	for _, v := range g.derived.ListenerVolumes {
		errs = append(errs, g.addListenerVolume(v))
	}
	for _, field := range slices.Sorted(maps.Keys(g.derived.TLSSecrets)) {
		name := types.NamespacedName{Namespace: g.owner.GetNamespace(), Name: g.derived.TLSSecrets[field]}
		secret, err := platform.RequireSecret(g.facts, name, field, corev1.TLSCertKey, corev1.TLSPrivateKeyKey)
		if err == nil {
			err = g.volumes.addExpiries(field, secret, corev1.TLSCertKey)
		}
		errs = append(errs, err)
	}
	return g.deferPodWait(errors.Join(errs...))
}

// deferPodWait is deferWait for something that only running pods need, so it holds back no stop.
func (g *groupBuilder[T, C]) deferPodWait(err error) error {
	if g.Suspend && condition.IsWait(err) {
		return nil
	}
	return g.deferWait(err)
}

// deferWait keeps a wait until all stages have run, so that it hides no mistake at admission. It returns other errors.
func (g *groupBuilder[T, C]) deferWait(err error) error {
	if !condition.IsWait(err) {
		return err
	}
	g.deferredWait = errors.Join(g.deferredWait, err)
	return nil
}

// certificateLifetime returns 0 if config has none.
func (g *groupBuilder[T, C]) certificateLifetime() (time.Duration, error) {
	if g.config.CertificateLifetime == nil {
		return 0, nil
	}
	lifetime, err := time.ParseDuration(*g.config.CertificateLifetime)
	if err != nil || lifetime < minCertificateLifetime {
		return 0, &condition.InvalidError{Field: g.findConfigField("certificateLifetime"), Problem: "it is no duration of at least 1m", Fix: "write one such as 168h"}
	}
	return lifetime, nil
}

func (g *groupBuilder[T, C]) addSecretVolume(v platform.SecretVolume) error {
	claim, err := v.Claim()
	if err := cmp.Or(err, g.addMount(v.Mount())); err != nil {
		return err
	}
	for _, name := range v.Scope.ListenerVolumes {
		if !slices.ContainsFunc(g.derived.ListenerVolumes, func(l platform.ListenerVolume) bool { return l.Name == name }) {
			return &condition.InvalidError{Field: v.Field, Problem: "the pods have no listener volume " + name, Fix: "take it out of the scope"}
		}
	}
	g.volumes.ephemeral = append(g.volumes.ephemeral, platform.Ephemeral(claim))
	source, err := v.Resolve(g.facts, g.owner.GetNamespace())
	if err != nil {
		return err
	}
	g.volumes.issued = g.volumes.issued || source.Backend.K8sSearch == nil
	if source.Secret == nil {
		return nil
	}
	g.volumes.copied = append(g.volumes.copied, source.Secret)
	return g.volumes.addExpiries(v.Field, source.Secret, v.Keys...)
}

func (g *groupBuilder[T, C]) addListenerVolume(v platform.ListenerVolume) error {
	claim, err := v.Claim()
	switch err := cmp.Or(err, g.addMount(v.Mount())); {
	case err != nil:
		return err
	case !v.Stable:
		g.volumes.ephemeral = append(g.volumes.ephemeral, platform.Ephemeral(claim))
	case g.role.kind() == workload.StatefulSet:
		g.volumes.claims = append(g.volumes.claims, claim)
	default:
		return fmt.Errorf("the product's volume %q: only a StatefulSet has stable volumes; let the pods share a Listener", v.Name)
	}
	if v.Class != "" {
		_, err = platform.RequireClass[*listenersv1.ListenerClass](g.facts, v.Field, "ListenerClass", v.Class)
	}
	return err
}

func (g *groupBuilder[T, C]) addMount(mount corev1.VolumeMount) error {
	if slices.ContainsFunc(g.volumes.mounts, func(m corev1.VolumeMount) bool { return m.Name == mount.Name }) ||
		slices.ContainsFunc(g.role.DataVolumes, func(v DataVolume) bool { return v.name() == mount.Name }) {
		return fmt.Errorf("the product's volume %q is declared twice", mount.Name)
	}
	g.volumes.mounts = append(g.volumes.mounts, mount)
	return nil
}
