package platform

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	secretsv1 "github.com/armature-go/armature/api/secrets/v1alpha1"
	"github.com/armature-go/armature/condition"
)

// Format says which files a secret volume has. The empty one leaves those of the class as they are.
type Format string

// The formats.
const (
	PEM      Format = "tls-pem"  // tls.crt, tls.key and ca.crt
	PKCS12   Format = "tls-p12"  // keystore.p12 and truststore.p12
	Kerberos Format = "kerberos" // keytab and krb5.conf
)

// SecretVolume is a volume that a SecretClass fills. Name and Class are required.
type SecretVolume struct {
	Name    string
	Class   string
	Field   string // where the user has named the class, for messages
	BaseDir string // empty means [MountDir]
	Format  Format
	Scope   secretsv1.Scope
	Keys    []string // files that the product needs; see [SecretVolume.Resolve]

	// Password is required for PKCS12. Whoever may read pods or claims can read it.
	Password string

	Lifetime      time.Duration // of a certificate, unless config has one; 0 leaves it to the driver
	RestartBuffer time.Duration // how long before the end the pod counts as expired; 0 means a tenth of Lifetime, at most an hour
	JitterFactor  float64       // share by which the driver may shorten Lifetime; 0 leaves it to the driver

	KerberosServices []string          // required for Kerberos, as in HTTP
	Annotations      map[string]string // further ones of the claim; they win
}

// Path returns where a container finds a file of the volume.
func (v SecretVolume) Path(file string) string {
	return path.Join(cmp.Or(v.BaseDir, MountDir), v.Name, file)
}

// Mount returns the read-only mount of the volume.
func (v SecretVolume) Mount() corev1.VolumeMount {
	return corev1.VolumeMount{Name: v.Name, MountPath: v.Path(""), ReadOnly: true}
}

// Claim returns the template of the volume's claims. A malformed class or scope is a [*condition.InvalidError].
func (v SecretVolume) Claim() (corev1.PersistentVolumeClaim, error) {
	if err := errors.Join(validateMount(v.Mount()), v.validateOptions(), ValidateName(v.Field, "SecretClass", v.Class), v.validateScope()); err != nil {
		return corev1.PersistentVolumeClaim{}, err
	}
	parameters := map[string]string{
		"class": v.Class, "scope": formatScope(v.Scope), "format": string(v.Format), "tlsPKCS12Password": v.Password, "kerberosServiceNames": strings.Join(v.KerberosServices, ","),
	}
	if v.Lifetime > 0 {
		parameters["autoTlsCertLifetime"] = v.Lifetime.String()
	}
	if buffer := cmp.Or(v.RestartBuffer, min(v.Lifetime/10, time.Hour)); buffer > 0 { // the driver's default is hours, and refuses shorter lifetimes
		parameters["autoTlsCertRestartBuffer"] = buffer.String()
	}
	if v.JitterFactor > 0 {
		parameters["autoTlsCertJitterFactor"] = strconv.FormatFloat(v.JitterFactor, 'f', -1, 64)
	}
	claim := newClaim(v.Name, secretDriver, "10Mi", parameters)
	maps.Copy(claim.Annotations, v.Annotations)
	return claim, nil
}

func (v SecretVolume) validateOptions() error {
	switch {
	case !slices.Contains([]Format{"", PEM, PKCS12, Kerberos}, v.Format):
		return newVolumeError(v.Name, "its Format is unknown")
	case (v.Format == PKCS12) != (v.Password != ""):
		return newVolumeError(v.Name, "the format PKCS12, and no other, takes a Password")
	case (v.Format == Kerberos) != (len(v.KerberosServices) > 0):
		return newVolumeError(v.Name, "the format Kerberos, and no other, takes KerberosServices")
	case slices.ContainsFunc(v.KerberosServices, func(s string) bool { return s == "" || strings.Contains(s, ",") }):
		return newVolumeError(v.Name, "one of its KerberosServices is empty or has a comma")
	case v.JitterFactor < 0 || v.JitterFactor >= 1:
		return newVolumeError(v.Name, "its JitterFactor is not between 0 and 1")
	case v.Lifetime != 0 && v.Lifetime <= v.RestartBuffer:
		return newVolumeError(v.Name, fmt.Sprintf("its lifetime %s is not longer than its RestartBuffer %s", v.Lifetime, v.RestartBuffer))
	}
	return nil
}

// validateScope keeps a name such as "web,node" from widening the scope: the annotation has no escapes.
func (v SecretVolume) validateScope() error {
	for _, name := range slices.Concat(v.Scope.Services, v.Scope.ListenerVolumes) {
		if !isLabel(name) {
			return &condition.InvalidError{Field: v.Field, Problem: fmt.Sprintf("%.70q in the scope cannot name a Service or volume", name), Fix: "use at most 63 lower-case letters, digits and inner hyphens"}
		}
	}
	return nil
}

func formatScope(scope secretsv1.Scope) string {
	var parts []string
	if scope.Node {
		parts = append(parts, "node")
	}
	if scope.Pod {
		parts = append(parts, "pod")
	}
	for _, name := range scope.Services {
		parts = append(parts, "service="+name)
	}
	for _, name := range scope.ListenerVolumes {
		parts = append(parts, "listener-volume="+name)
	}
	return strings.Join(parts, ",")
}
