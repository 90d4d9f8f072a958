package cluster

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	listenersv1 "github.com/armature-go/armature/api/listeners/v1alpha1"
	secretsv1 "github.com/armature-go/armature/api/secrets/v1alpha1"
	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/cluster/platform"
	"github.com/armature-go/armature/cluster/workload"
	"github.com/armature-go/armature/object"
)

// withVolumes returns a cluster beside some classes. Its role db derives the volumes in a YAML text.
func withVolumes(volumes, group string) given {
	return given{group: group, objects: []object.Object{
		parse[*secretsv1.SecretClass]("{metadata: {name: auto}, spec: {backend: {autoTls: {}}}}"),
		parse[*secretsv1.SecretClass]("{metadata: {name: search}, spec: {backend: {k8sSearch: {searchNamespace: {pod: {}}}}}}"),
		parse[*listenersv1.ListenerClass]("{metadata: {name: external-stable}, spec: {serviceType: NodePort, serviceExternalTrafficPolicy: Local, serviceAnnotations: {a: class, b: class}}}"),
		parse[*corev1.Secret]("{metadata: {namespace: ns, name: s, labels: {secrets.kubedoop.dev/class: search}}, data: {tls.crt: eHl6enk=}}"),
	}, derived: func(d *Derived) {
		parsed := parse[struct {
			Secrets   []platform.SecretVolume
			Listeners []platform.ListenerVolume
			TLS       map[string]string
		}]("{" + volumes + "}")
		d.SecretVolumes, d.ListenerVolumes, d.TLSSecrets = parsed.Secrets, parsed.Listeners, parsed.TLS
	}}
}

func secretVolume(fields string) string { return "secrets: [{name: v, field: spec.v, " + fields + "}]" }

func readPodAnnotation(sim *armaturetest.Sim[*store], key string) string {
	return workload.ViewOf(sim.Object("StatefulSet/c-db-a")).Template.Annotations[key]
}

func TestPlatformVolumes(t *testing.T) {
	const claim = inPod + `.volumes[?(@.name=="v")].ephemeral.volumeClaimTemplate`
	runRows(t, []row{
		{"certificate", withVolumes(secretVolume("class: auto, format: tls-p12, password: p, jitterFactor: 0.5, scope: {pod: true, node: true, services: [s], listenerVolumes: [l]}")+
			", listeners: [{name: l, class: external-stable, stable: true}]", "config: {certificateLifetime: 8760h}"), wants{
			claim + ".metadata.annotations": strings.ReplaceAll(`{@class: auto, @format: tls-p12, @tlsPKCS12Password: p, @scope: "node,pod,service=s,listener-volume=l",
  @autoTlsCertLifetime: 8760h0m0s, @autoTlsCertRestartBuffer: 1h0m0s, @autoTlsCertJitterFactor: "0.5"}`, "@", "secrets.kubedoop.dev/"),
			claim + ".spec.storageClassName":                             "secrets.kubedoop.dev",
			inMain + `.volumeMounts[?(@.name=="l")]`:                     "{name: l, mountPath: /kubedoop/listener/l, readOnly: true}",
			inSet + ".spec.volumeClaimTemplates[1].metadata.annotations": "{listeners.kubedoop.dev/class: external-stable}",
		}},
		{"shared listener", withVolumes("listeners: [{name: v, listener: all}]", ""), wants{claim + ".metadata.annotations": "{listeners.kubedoop.dev/listenerName: all}"}},
		{"the object decides", withVolumes("", "config: {listenerClass: external-stable, serviceAnnotations: {client: {b: user}}}"), wants{
			"Service/c-db-a .spec['type','externalTrafficPolicy']": "NodePort Local", "Service/c-db-a .metadata.annotations['a','b']": "class user",
		}},
	})
}

func TestBadVolumesFailOnlyTheirGroup(t *testing.T) {
	var out strings.Builder
	for _, in := range [][2]string{
		{secretVolume("class: none")},
		{secretVolume("class: none"), podSpec("nodeSelectr: {}")},
		{secretVolume("class: 'A b'")},
		{secretVolume("class: auto, keys: [password]")},
		{secretVolume("class: search, keys: [tls.crt, tls.key]")},
		{secretVolume("class: search, keys: [tls.crt]")},
		{secretVolume("class: search, scope: {services: [other]}")},
		{secretVolume("class: auto, scope: {services: ['s,node']}")},
		{secretVolume("class: auto, scope: {listenerVolumes: [l]}")},
		{secretVolume("class: auto, format: tls-p12")},
		{secretVolume("class: auto, format: kerberos")},
		{secretVolume("class: auto, baseDir: here")},
		{secretVolume("class: auto") + ", listeners: [{name: v, listener: l}]"},
		{"secrets: [{name: config, class: auto}, {name: data, class: auto}], listeners: [{name: log, listener: l}]"},
		{"listeners: [{name: l}]"},
		{"listeners: [{name: l, field: spec.l, class: none}]"},
		{"tls: {spec.a: none, spec.b: s}"},
		{"", "config: {listenerClass: none}"},
		{"", "config: {certificateLifetime: 1s}"},
	} {
		sim := withVolumes(in[0], in[1]).simulate(t)
		c := sim.Condition("db.a/Ready")
		fmt.Fprintf(&out, "%s\n  %s: %s\n", strings.TrimSpace(in[0]+" "+in[1]), c.Reason, c.Message)
		wants{inSet + ".kind": "absent", "Deployment/c-web-b .metadata.name": "c-web-b"}.check(t, sim)
	}
	armaturetest.Golden(t, "testdata/volumes.txt", out.String())
}

func TestMissingSecretHoldsBackNoStop(t *testing.T) {
	sim := withVolumes(secretVolume("class: search"), "replicas: 1").simulate(t)
	sim.Remove("Secret/s")
	changeTo(sim, given{group: "replicas: 1", spec: "clusterOperation: {stopped: true}"})
	wants{inSet + ".spec.replicas": "0"}.check(t, sim)
}

func TestDiscoveryWaitsForTheGroupsOfClients(t *testing.T) {
	address := "old"
	sim := given{catalog: func(c *storeCatalog) { c.Discovery = map[string]string{"URL": address} }}.simulate(t)
	address = "new"
	changeTo(sim, given{group: "config: {listenerClass: none}"})
	wants{"ConfigMap/c .data.URL": "old"}.check(t, sim)
	changeTo(sim, given{})
	wants{"ConfigMap/c .data.URL": "new"}.check(t, sim)
}

func TestChangedSecretReplacesThePods(t *testing.T) {
	for group, want := range map[string]bool{"": true, "config: {restartOnConfigChange: false}": false} {
		sim := withVolumes(secretVolume("class: search"), "").simulate(t)
		before := readPodAnnotation(sim, secretsHashAnnotation)
		sim.Set("Secret/s", `{"data": {"tls.crt": "bmV3"}}`)
		changeTo(sim, given{group: group})
		if got := readPodAnnotation(sim, secretsHashAnnotation) != before; got != want {
			t.Errorf("%q: replaced is %v", group, got)
		}
	}
}

func TestExpiredCertificateIsReported(t *testing.T) {
	for _, volumes := range []string{"tls: {spec.tls: s}", secretVolume("class: search, keys: [tls.crt]")} {
		sim := withVolumes(volumes, "").simulate(t)
		end := sim.Now().Add(time.Hour)
		public, private, _ := ed25519.GenerateKey(nil)
		der, _ := x509.CreateCertificate(rand.Reader, &x509.Certificate{NotAfter: end}, &x509.Certificate{}, public, private)
		armaturetest.Edit(sim, "Secret/s", func(s *corev1.Secret) {
			s.Data = map[string][]byte{"tls.key": private, "tls.crt": pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})}
		})
		sim.Pass()
		sim.Ready("StatefulSet/c-db-a", "Deployment/c-web-b")
		if res := sim.Pass(); res.Ready.Status != metav1.ConditionTrue {
			t.Fatal(res.Ready)
		}
		if res := sim.Requeue(); !sim.Now().Equal(end) || !strings.Contains(res.Ready.Message, "tls.crt in Secret s expired at "+formatTime(end)+"; replace it") {
			t.Errorf("at %s: %v", sim.Now(), res.Ready)
		}
	}
}

// putExpiringPod adds a pod of the current template.
func putExpiringPod(sim *armaturetest.Sim[*store], name string, lifetime time.Duration) {
	pod := &corev1.Pod{ObjectMeta: workload.ViewOf(sim.Object("StatefulSet/c-db-a")).Template.ObjectMeta}
	pod.Namespace, pod.Name, pod.CreationTimestamp = "ns", name, metav1.NewTime(sim.Now())
	pod.Annotations[platform.ExpiresAtPrefix+"v"] = formatTime(sim.Now().Add(lifetime))
	sim.Put(pod)
}

func TestSlowRenewalReachesTheLastPod(t *testing.T) {
	sim := withVolumes(secretVolume("class: auto"), "").simulate(t)
	start := sim.Now()
	expect := func(renewed time.Duration) {
		t.Helper()
		sim.Pass()
		if got := readPodAnnotation(sim, renewedAtAnnotation); got != formatTime(start.Add(renewed)) {
			t.Fatalf("after %s the annotation is %q\n%s", sim.Now().Sub(start), got, sim.Transcript())
		}
	}
	putExpiringPod(sim, "high", 3*time.Hour)
	putExpiringPod(sim, "low", 9*time.Hour)
	sim.Advance(2 * time.Hour)
	expect(2 * time.Hour)

	sim.Remove("Pod/high")
	putExpiringPod(sim, "high", 3*time.Hour)
	sim.Advance(2 * time.Hour)
	expect(2 * time.Hour) // high is due again

	sim.Remove("Pod/low")
	putExpiringPod(sim, "low", 9*time.Hour)
	expect(4 * time.Hour)
}

func TestPodsRollOnceBeforeTheyExpire(t *testing.T) {
	for _, meta := range []string{"", "labels: {restarter.kubedoop.dev/enable: 'true'}"} {
		in := withVolumes(secretVolume("class: auto"), "")
		in.meta = meta
		sim := in.simulate(t)
		start := sim.Now()
		startPod := func(name string, lifetime time.Duration) {
			putExpiringPod(sim, name, lifetime)
			sim.Ready("StatefulSet/c-db-a", "Deployment/c-web-b")
			sim.Pass()
		}
		expect := func(now, renewed time.Duration) {
			t.Helper()
			if got := readPodAnnotation(sim, renewedAtAnnotation); sim.Now().Sub(start) != now || got != formatTime(start.Add(renewed)) {
				t.Fatalf("after %s the annotation is %q\n%s", sim.Now().Sub(start), got, sim.Transcript())
			}
		}
		startPod("first", 6*time.Hour)
		startPod("stuck", 9*time.Hour)
		sim.Requeue()
		expect(4*time.Hour, 4*time.Hour)

		sim.Remove("Pod/first")
		startPod("second", 9*time.Hour)
		res := sim.Requeue()
		if expect(9*time.Hour, 4*time.Hour); !strings.Contains(res.Ready.Message, "pod stuck: its certificate had to be renewed") {
			t.Error(res.Ready)
		}
		sim.Requeue()
		expect(10*time.Hour, 10*time.Hour)

		changeTo(sim, given{meta: meta, spec: "clusterOperation: {stopped: true}"})
		expect(10*time.Hour, 10*time.Hour)
	}
}
