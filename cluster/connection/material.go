package connection

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	secretsv1 "github.com/armature-go/armature/api/secrets/v1alpha1"
	"github.com/armature-go/armature/cluster/platform"
	"github.com/armature-go/armature/object"
)

// Material is what a pod needs for a connection.
type Material struct {
	Volumes []platform.SecretVolume // for cluster.Derived.SecretVolumes, which checks their classes and keys
	FileEnv map[string]string       // files with credentials, by the name of a variable; see [ExportScript]
	TLS     TLS
}

// Credential says where a container finds a secret value.
type Credential struct{ File, Env string }

// TLS says how a client verifies the server.
type TLS struct {
	Mode   TLSMode
	CAFile string // PEM certificates, for PrivateCA
}

// TLSMode says whom a client trusts.
type TLSMode int

// The modes.
const (
	NoTLS TLSMode = iota
	Unverified
	PublicCA
	PrivateCA
)

// addCredentials adds the volume of a name and its secret.
func (m *Material) addCredentials(use Use, from secretsv1.Credentials, nameKey, secretKey string) (name, secret Credential) {
	v := use.newVolume("credentials", from.SecretClass, nameKey, secretKey)
	v.Scope = from.Scope
	locate := func(key string) Credential {
		return Credential{File: v.Path(key), Env: strings.ToUpper(strings.ReplaceAll(use.Name+"_"+key, "-", "_"))}
	}
	name, secret = locate(nameKey), locate(secretKey)
	m.Volumes, m.FileEnv = append(m.Volumes, v), map[string]string{name.Env: name.File, secret.Env: secret.File}
	return name, secret
}

// setTLS checks the unions again, because the platform's own definitions do not.
func (m *Material) setTLS(use Use, spec *secretsv1.TLS) error {
	if spec == nil {
		return nil
	}
	switch v := spec.Verification; {
	case v == nil:
		m.TLS.Mode = PublicCA
	case (v.None == nil) == (v.Server == nil):
		return use.newInvalidError("tls.verification is ambiguous", "set either none or server")
	case v.None != nil:
		m.TLS.Mode = Unverified
	case (v.Server.CACert.WebPKI == nil) == (v.Server.CACert.SecretClass == ""):
		return use.newInvalidError("tls.verification.server.caCert is ambiguous", "set either secretClass or webPki")
	case v.Server.CACert.WebPKI != nil:
		m.TLS.Mode = PublicCA
	default:
		m.trustClass(use, v.Server.CACert.SecretClass)
	}
	return nil
}

func (m *Material) trustClass(use Use, class string) {
	v := use.newVolume("ca", class, "ca.crt")
	m.Volumes, m.TLS = append(m.Volumes, v), TLS{PrivateCA, v.Path("ca.crt")}
}

func (m *Material) validateVolumes() error {
	for _, v := range m.Volumes {
		if _, err := v.Claim(); err != nil {
			return err
		}
	}
	return nil
}

func (u Use) newVolume(purpose, class string, keys ...string) platform.SecretVolume {
	name := object.Name(object.MaxName, strings.ReplaceAll(u.Name, "_", "-"), purpose)
	return platform.SecretVolume{Name: name, Class: class, Field: u.Field, BaseDir: platform.SecretDir, Keys: keys}
}

// ExportScript returns lines of sh that set variables to the contents of files, or exit. Kubernetes
// cannot take a variable from a secret volume.
func ExportScript(fileEnv map[string]string) string {
	var script strings.Builder
	for _, name := range slices.Sorted(maps.Keys(fileEnv)) {
		fmt.Fprintf(&script, "value=$(cat %s) && export %s=\"$value\" || exit\n", quote(fileEnv[name]), quote(name))
	}
	return script.String()
}

// javaTrustScript splits the files, because keytool imports only the first certificate of one. The
// store has no secrets, and keeps the password that the JDK gives it.
const javaTrustScript = `trust=/tmp/java-trust
rm -rf $trust && mkdir $trust || exit
cat "$(dirname "$(readlink -f "$(command -v keytool)")")/../lib/security/cacerts" >$trust/cacerts || exit
awk -v dir=$trust '/BEGIN CERTIFICATE/ {n++} n {print >(dir "/" n ".pem")}' %s || exit
for pem in $trust/*.pem; do keytool -importcert -noprompt -keystore $trust/cacerts -storepass changeit -alias $pem -file $pem || exit; done
export JAVA_TOOL_OPTIONS="-Djavax.net.ssl.trustStore=$trust/cacerts -Djavax.net.ssl.trustStorePassword=changeit ${JAVA_TOOL_OPTIONS:-}"
`

// JavaTrustScript returns lines of sh after which a JVM trusts the authorities in PEM files as well as
// the public ones. They need keytool and awk. Without files it is empty.
func JavaTrustScript(caFiles ...string) string {
	if len(caFiles) == 0 {
		return ""
	}
	var quoted []string
	for _, file := range caFiles {
		quoted = append(quoted, quote(file))
	}
	return fmt.Sprintf(javaTrustScript, strings.Join(quoted, " "))
}

func quote(word string) string { return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'" }
