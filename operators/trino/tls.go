package trino

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	secretsv1 "github.com/armature-go/armature/api/secrets/v1alpha1"
	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/cluster/platform"
	"github.com/armature-go/armature/resource"
)

const tlsVolume = "tls"

func hasTLS(c *trinoCluster) bool {
	settings := c.Owner.Spec.ClusterConfig
	return settings.TLSSecretName != "" || settings.TLSSecretClass != ""
}

// serverName returns the name in the certificates of a role group. With a Secret, all nodes have the coordinator's.
func serverName(c *trinoCluster, g *group) string {
	if c.Owner.Spec.ClusterConfig.TLSSecretClass != "" {
		return g.Host() + "." + platform.ClusterDomain
	}
	return c.Groups[coordinators][0].Host()
}

func newCertificateVolume(c *trinoCluster, g *group) platform.SecretVolume {
	return platform.SecretVolume{
		Name: tlsVolume, BaseDir: platform.RootDir, Class: c.Owner.Spec.ClusterConfig.TLSSecretClass, Field: "spec.clusterConfig.tlsSecretClass",
		Format: platform.PEM, Scope: secretsv1.Scope{Services: []string{g.ObjectName}}, Keys: []string{corev1.TLSCertKey, corev1.TLSPrivateKeyKey},
	}
}

// addCertificate mounts the key and the certificate of the server at tlsDir.
func addCertificate(c *trinoCluster, g *group, facts *resource.Facts, derived *cluster.Derived) {
	switch settings := c.Owner.Spec.ClusterConfig; {
	case settings.TLSSecretClass != "":
		derived.SecretVolumes = append(derived.SecretVolumes, newCertificateVolume(c, g))
		if _, known := findAuthority(c, facts); !known && g.Role == coordinators {
			derived.Warnings["AuthorityUnreadable"] = "the operator runs no health checks and decommissions no workers until it can read the authority of SecretClass " +
				settings.TLSSecretClass + "; check that its Secret has the certificate, and is in a namespace that the operator watches"
		}
	case settings.TLSSecretName != "":
		derived.TLSSecrets = map[string]string{"spec.clusterConfig.tlsSecretName": settings.TLSSecretName}
		derived.AddPodEdit(func(template *corev1.PodTemplateSpec, main *corev1.Container) {
			source := corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: settings.TLSSecretName}}
			template.Spec.Volumes = append(template.Spec.Volumes, corev1.Volume{Name: tlsVolume, VolumeSource: source})
			main.VolumeMounts = append(main.VolumeMounts, corev1.VolumeMount{Name: tlsVolume, MountPath: tlsDir, ReadOnly: true})
		})
	}
}

// findAuthority returns the certificates with which the operator verifies nodes; nil means the system's.
// If it cannot read those of a SecretClass, it does not call the nodes.
func findAuthority(c *trinoCluster, facts *resource.Facts) (authority []byte, known bool) {
	switch settings := c.Owner.Spec.ClusterConfig; {
	case settings.TLSSecretClass != "":
		authority = newCertificateVolume(c, c.Groups[coordinators][0]).Authorities(facts, c.Owner)
		return authority, len(authority) > 0
	case settings.TLSSecretName != "":
		if secret, ok := resource.Fact[*corev1.Secret](facts, types.NamespacedName{Namespace: c.Owner.Namespace, Name: settings.TLSSecretName}); ok {
			authority = secret.Data["ca.crt"]
		}
	}
	return authority, true
}
