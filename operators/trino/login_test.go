package trino_test

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/cert"
	"sigs.k8s.io/yaml"

	authv1 "github.com/armature-go/armature/api/authentication/v1alpha1"
	"github.com/armature-go/armature/api/crd"
	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/armaturetest/producttest"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operators/trino"
	"github.com/armature-go/armature/operators/trino/v1alpha1"
)

// newLoginSample returns the sample with TLS and all sidecars, and what it refers to.
func newLoginSample(t *testing.T) (*v1alpha1.TrinoCluster, []object.Object) {
	t.Helper()
	sales, class := producttest.ReadFile[*v1alpha1.TrinoCluster](t, "sample.yaml", "data"), &authv1.AuthenticationClass{}
	delete(sales.Spec.Workers.RoleGroups, "large")
	must(t, yaml.UnmarshalStrict([]byte(`{networkPolicy: {}, coordinators: {config: {logging: {enableVectorAgent: true}}}, clusterConfig: {tlsSecretName: keys,
		vectorAggregatorConfigMapName: logs, login: {authenticationClass: staff, oidc: {clientCredentialsSecret: keys}, emailDomains: [example.com]}}}`), &sales.Spec))
	must(t, yaml.UnmarshalStrict([]byte(`{metadata: {name: staff}, spec: {provider: {oidc: {hostname: id.example.com, principalClaim: email, tls: {}}}}}`), class))
	chain, key, err := cert.GenerateSelfSignedCertKey("sales", nil, nil)
	must(t, err)
	return sales, []object.Object{
		class,
		&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "data", Name: "logs"}, Data: map[string]string{"ADDRESS": "logs:6000"}},
		&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "data", Name: "keys"}, Data: map[string][]byte{"tls.crt": chain, "tls.key": key, "CLIENT_ID": {'i'}, "CLIENT_SECRET": {'s'}}},
	}
}

func TestClientsReachOnlyTheProxy(t *testing.T) {
	sales, existing := newLoginSample(t)
	got := producttest.Render(t, trino.Product(), sales, existing...)
	for _, want := range []string{"TRINO: https://sales-coordinators-default.data.svc:4180", "value: https://localhost:8443", "value: https://id.example.com", "value: /kubedoop/tls/tls.key", "log.format=json"} {
		if strings.Count(got, want) != 1 {
			t.Errorf("%q occurs %d times", want, strings.Count(got, want))
		}
	}
	for manifest := range strings.SplitSeq(got, "---\n") {
		isForClients := strings.Contains(manifest, "kind: NetworkPolicy") || strings.Contains(manifest, "slot: client") && strings.Contains(manifest, "coordinators")
		if isForClients && strings.Contains(manifest, "8443") {
			t.Errorf("clients reach Trino's own port:\n%s", manifest)
		}
	}
}

func TestLoginOptionsReachTheProxy(t *testing.T) {
	sales, existing := newLoginSample(t)
	sales.Spec.ClusterConfig.TLSSecretName, sales.Spec.ClusterConfig.Login.BehindTLS = "", true
	must(t, yaml.UnmarshalStrict([]byte(`spec: {provider: {oidc: {providerHint: Keycloak, tls: {verification: {none: {}}}}}}`), existing[0]))
	got := strings.Join(strings.Fields(producttest.Render(t, trino.Product(), sales, existing...)), " ")
	for _, want := range []string{`_COOKIE_SECURE value: "true"`, `_PROVIDER value: keycloak-oidc`, `_SSL_INSECURE_SKIP_VERIFY value: "true"`} {
		if !strings.Contains(got, "OAUTH2_PROXY"+want) {
			t.Errorf("the proxy lacks %s", want)
		}
	}
}

func TestAdmissionRefusesBadLogins(t *testing.T) {
	for spec, want := range map[string]string{
		`clusterConfig: {login: {emailDomains: ["*"]}}`:  "not an email domain",
		`clusterConfig: {login: {allowAllEmails: true}}`: "who may log in",
		`clusterConfig: {login: {oidc: null}}`:           "clientCredentialsSecret",
		`coordinators: {httpsPort: 4180}`:                "spec.coordinators.httpsPort",
	} {
		sales, _ := newLoginSample(t)
		must(t, yaml.UnmarshalStrict([]byte(spec), &sales.Spec))
		if _, errs := product.Validate(nil, sales); !strings.Contains(fmt.Sprint(errs), want) {
			t.Errorf("%s: got %v, want %q", spec, errs, want)
		}
	}
}

func TestConvergesWithSidecars(t *testing.T) {
	armaturetest.Server(t).InstallCRDs(t, crd.FS)
	sales, existing := newLoginSample(t)
	producttest.AssertConverges(t, trino.Product(), sales, existing...)
}
