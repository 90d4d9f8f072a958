// This test gives real pods secret and listener volumes from plane's stand-ins.
package volumes_test

import (
	_ "embed"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/cert"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/api/crd"
	listenersv1 "github.com/armature-go/armature/api/listeners/v1alpha1"
	secretsv1 "github.com/armature-go/armature/api/secrets/v1alpha1"
	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/cluster/acceptance/internal/testapi"
	"github.com/armature-go/armature/cluster/platform"
	"github.com/armature-go/armature/cluster/sidecar"
	"github.com/armature-go/armature/cluster/workload"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/resource"
)

type (
	config = v1alpha1.Config
	view   = cluster.Cluster[*testapi.Store, config]
)

//go:embed testdata/server.py
var serverScript string

var product = cluster.Product[*testapi.Store, config]{
	Name: "store", Image: v1alpha1.Image{Repo: "example.com", ProductVersion: "1"}, Declare: declare, Derive: derive,
	Kinds: operator.Kinds{Owns: []object.Object{&listenersv1.Listener{}}},
	Spec:  func(s *testapi.Store) cluster.Spec[config] { return cluster.SpecOf(s.Spec) },
	AddToScheme: func(s *runtime.Scheme) error {
		gv := schema.GroupVersion{Group: "acceptance.armature.dev", Version: "v1"}
		s.AddKnownTypes(gv, &testapi.Store{}, &testapi.StoreList{})
		metav1.AddToGroupVersion(s, gv)
		return nil
	},
}

func declare(c *view, facts *resource.Facts) (cluster.Catalog[config], error) {
	addresses := platform.ListenerAddresses(facts, types.NamespacedName{Namespace: c.Owner.Namespace, Name: "servers"}, "https")
	return cluster.Catalog[config]{Discovery: map[string]string{"address": strings.Join(addresses, ",")}, Roles: []cluster.Role[config]{
		{Name: "client", Container: corev1.Container{Command: []string{"sleep", "infinity"}}},
		{
			Name: "task", Workload: workload.Job, Container: corev1.Container{Command: []string{"true"}},
			Sidecars: []sidecar.Sidecar{{Container: corev1.Container{Name: "endless", Command: []string{"sleep", "infinity"}}}},
		},
		{Name: "server", ServicePorts: []string{"https"}, PublishNotReadyAddresses: true, Container: corev1.Container{
			Command: []string{"python3", "-c", serverScript}, Ports: []corev1.ContainerPort{{Name: "https", ContainerPort: 8443}},
		}},
	}}, nil
}

// derive takes the name of a role group as that of its SecretClass.
func derive(_ *view, g *cluster.Group[config], _ *resource.Facts) (cluster.Derived, error) {
	if g.Role != "server" {
		return cluster.Derived{SecretVolumes: []platform.SecretVolume{{Name: "ca", Class: "tls"}, {Name: "tls", Class: g.Name, Format: platform.PKCS12, Password: "sesame"}}}, nil
	}
	scope := secretsv1.Scope{Pod: true, Services: []string{g.ObjectName}, ListenerVolumes: []string{"own", "shared"}}
	return cluster.Derived{
		SecretVolumes:   []platform.SecretVolume{{Name: "tls", Class: g.Name, Format: platform.PEM, Scope: scope}},
		ListenerVolumes: []platform.ListenerVolume{{Name: "own", Class: "by-ip", Stable: true}, {Name: "shared", Listener: "servers"}},
		Objects: []object.Object{&listenersv1.Listener{
			ObjectMeta: metav1.ObjectMeta{Name: "servers"}, Spec: listenersv1.ListenerSpec{ClassName: "by-node", Ports: []listenersv1.Port{{Name: "https", Port: 8443}}},
		}},
	}, nil
}

func TestPodsSpeakTLSAndRollBeforeExpiry(t *testing.T) {
	for _, program := range []string{"/usr/bin/curl", "/usr/bin/python3", os.Getenv("ARMATURE_PLANE")} {
		if _, err := os.Stat(program); err != nil {
			t.Skip("needs curl, python3 and $ARMATURE_PLANE")
		}
	}
	armaturetest.RunWithContainers(t, []string{"example.com/store=/,env=PATH=/usr/bin:/bin"}, func(server *armaturetest.Cluster) {
		log.SetLogger(logr.Discard())
		server.InstallCRDs(t, crd.FS)
		server.InstallCRDs(t, os.DirFS("../testdata"))
		var running sync.WaitGroup
		t.Cleanup(running.Wait)
		running.Go(func() {
			if err := operator.Run(t.Context(), cluster.MustNew(product).Options(), operator.Settings{Config: server.Config()}); err != nil {
				t.Error(err)
			}
		})
		kubectl := func(want, args string) (got string) {
			t.Helper()
			armaturetest.Eventually(t, 3*time.Minute, func() string {
				out, _ := exec.Command(os.Getenv("ARMATURE_PLANE"), append([]string{"kubectl", "--kubeconfig", server.Kubeconfig()}, strings.Fields(args)...)...).CombinedOutput()
				if got = string(out); strings.Contains(got, want) {
					return ""
				}
				time.Sleep(time.Second)
				return fmt.Sprintf("%s: got %s, want %s", args, got, want)
			})
			return got
		}
		const (
			curl    = "exec c-client-tls-0 -- curl -sS -m 20 --noproxy * -w \\n%{http_code}-answered\\n%{certs} "
			trust   = "--cacert /kubedoop/mount/ca/ca.crt "
			login   = "--cert-type P12 --cert /kubedoop/mount/tls/keystore.p12:sesame "
			service = "c-server-tls.default.svc.cluster.local:8443"
		)
		call := func(address string) (ownIP string, notAfter time.Time) {
			t.Helper()
			answer := kubectl("200-answered", curl+trust+login+"https://"+address)
			chain, err := cert.ParseCertsPEM([]byte(answer))
			if err != nil {
				t.Fatal(answer, err)
			}
			return strings.Fields(answer)[0], chain[0].NotAfter
		}

		kubectl("store.acceptance.armature.dev/c ", "apply -f testdata/objects.yaml")
		ownIP, end := call(service)
		shared := kubectl(":3", "get configmap c -o jsonpath={.data.address}")
		call(net.JoinHostPort(ownIP, "8443"))
		call("c-server-tls-0.c-server-tls-headless.default.svc.cluster.local:8443")
		kubectl("SSL certificate problem", curl+login+"https://"+service)
		kubectl("subject name matches", curl+trust+login+"https://c-server-tls:8443")

		kubectl("Complete", "get job c-task-tls --no-headers") // although its sidecar never ends by itself

		const conditions = "get store c -o jsonpath={.status.conditions}"
		kubectl("client.none: SecretClass none does not exist; create it", conditions)
		kubectl("SecretClass broken: its Secret default/none does not exist", conditions)

		stamps := kubectl("Z,", `get pod c-server-tls-0 -o jsonpath={.metadata.annotations.armature\.dev/certificates-renewed-at},{.metadata.creationTimestamp}`)
		renewed, err := time.Parse(time.RFC3339, strings.Split(stamps, ",")[1])
		if err != nil || !renewed.Before(end) {
			t.Errorf("the new pod was created at %s (%v), and the certificate ended at %s", renewed, err, end)
		}
		if ip, next := call(shared); ip != ownIP || !next.After(end) {
			t.Errorf("the address %s became %s, and the end %s became %s", ownIP, ip, end, next)
		}
		t.Logf("the new pod answered %s before the first certificate ended", time.Until(end).Round(time.Second))
	})
}
