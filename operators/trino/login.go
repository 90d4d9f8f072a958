package trino

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/cluster/connection"
	"github.com/armature-go/armature/cluster/sidecar"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/resource"
)

const loginField = "spec.clusterConfig.login"

func hasLogin(c *trinoCluster) bool { return c.Owner.Spec.ClusterConfig.Login != nil }

func declareCookieSecret(c *trinoCluster) cluster.GeneratedSecret {
	return cluster.GeneratedSecret{Name: c.Owner.Name + "-trino-cookie", Values: []resource.Generator{resource.NewGenerator("data.COOKIE_SECRET", sidecar.GenerateCookieSecret)}}
}

// addLogin puts oauth2-proxy in front of the coordinator.
func addLogin(c *trinoCluster, g *group, facts *resource.Facts, derived *cluster.Derived) error {
	if !hasLogin(c) || g.Role != coordinators {
		return nil
	}
	login, upstream := c.Owner.Spec.ClusterConfig.Login, endpointOf(c, coordinators)
	proxy := sidecar.OAuth2Proxy{
		Upstream: corev1.ContainerPort{Name: upstream.scheme, ContainerPort: upstream.port}, CookieSecret: declareCookieSecret(c).Name,
		EmailDomains: login.EmailDomains, AllowAllEmails: login.AllowAllEmails, BehindTLS: login.BehindTLS,
	}
	if err := proxy.ValidatePolicy(); err != nil { // before any wait, so that admission sees it
		return &condition.InvalidError{Field: loginField, Problem: err.Error()}
	}
	if upstream.port == sidecar.OAuth2ProxyPort {
		return &condition.InvalidError{Field: "spec.coordinators." + upstream.scheme + "Port", Problem: "the proxy of " + loginField + " has that port", Fix: "choose another one"}
	}
	oidc, err := connection.Resolver{Facts: facts, Owner: c.Owner}.OIDC(connection.Use{Name: "oidc", Field: loginField}, login.Authentication)
	if err != nil {
		return err
	}
	proxy.IssuerURL, proxy.IssuerCAFile, proxy.ProviderHint, proxy.Scopes = oidc.Issuer, oidc.TLS.CAFile, oidc.ProviderHint, oidc.Scopes
	proxy.ClientSecret = login.OIDC.ClientCredentialsSecret
	if oidc.TLS.Mode == connection.Unverified {
		proxy.Options = map[string]string{"SSL_INSECURE_SKIP_VERIFY": "true"}
	}
	var mounts []corev1.VolumeMount
	for _, v := range oidc.Volumes {
		mounts = append(mounts, v.Mount())
	}
	if hasTLS(c) {
		proxy.TLSDir, proxy.UpstreamTLS = tlsDir, true
		mounts = append(mounts, corev1.VolumeMount{Name: tlsVolume, MountPath: tlsDir, ReadOnly: true})
	}
	if c.Owner.Spec.NetworkPolicy == nil {
		derived.Warnings["LoginCanBeBypassed"] = "other pods reach Trino without " + loginField + "; set spec.networkPolicy, with the operator among its trusted peers"
	}
	front, err := proxy.Sidecar()
	front.Container.VolumeMounts = mounts
	derived.Sidecars, derived.SecretVolumes = append(derived.Sidecars, front), append(derived.SecretVolumes, oidc.Volumes...)
	return err
}
