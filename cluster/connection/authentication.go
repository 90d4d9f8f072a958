package connection

import (
	"cmp"
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	authv1 "github.com/armature-go/armature/api/authentication/v1alpha1"
	secretsv1 "github.com/armature-go/armature/api/secrets/v1alpha1"
	"github.com/armature-go/armature/cluster/platform"
)

// Provider returns the provider of an AuthenticationClass, for products that support several.
func (r Resolver) Provider(use Use, from authv1.Authentication) (authv1.Provider, error) {
	class, err := platform.RequireClass[*authv1.AuthenticationClass](r.Facts, use.Field, "AuthenticationClass", from.AuthenticationClass)
	if err != nil {
		return authv1.Provider{}, err
	}
	return class.Spec.Provider, nil
}

// requireProvider returns the settings of a class that has only the named provider, and the use for messages about them.
func (r Resolver) requireProvider(use Use, from authv1.Authentication, wanted string) (authv1.Provider, Use, error) {
	p, err := r.Provider(use, from)
	if err != nil {
		return p, use, err
	}
	use = use.via("AuthenticationClass", from.AuthenticationClass)
	for name, isSet := range map[string]bool{"oidc": p.OIDC != nil, "ldap": p.LDAP != nil, "tls": p.TLS != nil, "static": p.Static != nil, "kerberos": p.Kerberos != nil} {
		if isSet != (name == wanted) {
			return p, use, use.newInvalidError("it has another provider than "+wanted, "name a class that has only that one")
		}
	}
	return p, use, nil
}

// OIDC is an OpenID Connect issuer, and the product's registration with it.
type OIDC struct {
	Material

	Issuer                 string // a URL
	ProviderHint           string
	PrincipalClaim         string
	Scopes                 []string
	ClientID, ClientSecret *corev1.EnvVarSource
}

// OIDC resolves a class with the provider oidc, and waits for the Secret of the client.
func (r Resolver) OIDC(use Use, from authv1.Authentication) (OIDC, error) {
	if from.OIDC == nil {
		return OIDC{}, use.newInvalidError("the client has no credentials", "set oidc.clientCredentialsSecret")
	}
	secret := corev1.LocalObjectReference{Name: from.OIDC.ClientCredentialsSecret}
	_, secretErr := platform.RequireSecret(r.Facts, types.NamespacedName{Namespace: r.Owner.GetNamespace(), Name: secret.Name}, use.Field, "CLIENT_ID", "CLIENT_SECRET")
	provider, use, err := r.requireProvider(use, from, "oidc")
	if err := errors.Join(err, secretErr); err != nil {
		return OIDC{}, err
	}
	p := provider.OIDC
	o := OIDC{
		ProviderHint: p.ProviderHint, PrincipalClaim: p.PrincipalClaim, Scopes: p.Scopes,
		ClientID:     &corev1.EnvVarSource{SecretKeyRef: &corev1.SecretKeySelector{LocalObjectReference: secret, Key: "CLIENT_ID"}},
		ClientSecret: &corev1.EnvVarSource{SecretKeyRef: &corev1.SecretKeySelector{LocalObjectReference: secret, Key: "CLIENT_SECRET"}},
	}
	if len(o.Scopes) == 0 {
		o.Scopes = []string{"openid", "email", "profile"}
	}
	for _, scope := range from.OIDC.ExtraScopes {
		if !slices.Contains(o.Scopes, scope) {
			o.Scopes = append(o.Scopes, scope)
		}
	}
	err = errors.Join(validateEndpoint(use, p.Hostname, p.Port), o.setTLS(use, p.TLS), o.validateVolumes())
	issuer := o.TLS.newURL("http", p.Hostname, p.Port)
	issuer.Path = p.RootPath // clients compare issuers as text, so a final slash counts
	o.Issuer = issuer.String()
	return o, err
}

// LDAP is a directory of users.
type LDAP struct {
	Material

	URL                      string
	SearchBase, SearchFilter string
	FieldNames               authv1.LDAPFieldNames
	BindUser, BindPassword   Credential // zero for an anonymous bind
}

// LDAP resolves a class with the provider ldap.
func (r Resolver) LDAP(use Use, from authv1.Authentication) (LDAP, error) {
	provider, use, err := r.requireProvider(use, from, "ldap")
	if err != nil {
		return LDAP{}, err
	}
	p, names := provider.LDAP, provider.LDAP.FieldNames
	l := LDAP{SearchBase: p.SearchBase, SearchFilter: p.SearchFilter, FieldNames: authv1.LDAPFieldNames{
		Email: cmp.Or(names.Email, "mail"), GivenName: cmp.Or(names.GivenName, "givenName"), Group: cmp.Or(names.Group, "memberof"),
		Surname: cmp.Or(names.Surname, "sn"), UID: cmp.Or(names.UID, "uid"),
	}}
	if p.BindCredentials != nil {
		l.BindUser, l.BindPassword = l.addCredentials(use, *p.BindCredentials, "user", "password")
	}
	err = errors.Join(validateEndpoint(use, p.Hostname, p.Port), l.setTLS(use, p.TLS), l.validateVolumes())
	l.URL = l.TLS.newURL("ldap", p.Hostname, p.Port).String()
	return l, err
}

// ClientCertificates resolves a class with the provider tls to the authority of the clients. That is
// the one of the server's SecretClass, unless the provider names another.
func (r Resolver) ClientCertificates(use Use, from authv1.Authentication, serverClass string) (m Material, err error) {
	provider, use, err := r.requireProvider(use, from, "tls")
	if err == nil {
		m.trustClass(use, cmp.Or(provider.TLS.ClientCertSecretClass, serverClass))
		err = m.validateVolumes()
	}
	return m, err
}

// StaticUsers resolves a class with the provider static to its Secret, which has passwords by user name.
func (r Resolver) StaticUsers(use Use, from authv1.Authentication) (*corev1.Secret, error) {
	provider, use, err := r.requireProvider(use, from, "static")
	if err != nil {
		return nil, err
	}
	return platform.RequireSecret(r.Facts, types.NamespacedName{Namespace: r.Owner.GetNamespace(), Name: provider.Static.UserCredentialsSecret.Name}, use.Field)
}

// Kerberos is the identity of a pod in a realm.
type Kerberos struct {
	Material

	KeytabFile, ConfigFile string
	Env                    map[string]string // tells MIT's libraries about both files
}

// Kerberos resolves a class with the provider kerberos. The keytab has a principal for each service,
// such as HTTP, and each host in the scope.
func (r Resolver) Kerberos(use Use, from authv1.Authentication, scope secretsv1.Scope, services ...string) (Kerberos, error) {
	provider, use, err := r.requireProvider(use, from, "kerberos")
	if err != nil {
		return Kerberos{}, err
	}
	v := use.newVolume("keytab", provider.Kerberos.KerberosStorageClass, "keytab", "krb5.conf")
	v.Format, v.Scope, v.KerberosServices = platform.Kerberos, scope, services
	k := Kerberos{Material: Material{Volumes: []platform.SecretVolume{v}}, KeytabFile: v.Path("keytab"), ConfigFile: v.Path("krb5.conf")}
	k.Env = map[string]string{"KRB5_KTNAME": k.KeytabFile, "KRB5_CONFIG": k.ConfigFile}
	return k, k.validateVolumes()
}
