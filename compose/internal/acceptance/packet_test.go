package acceptance

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/compose/netpol"
)

func pod(namespace string, labels ...string) netpol.Host {
	h := netpol.Host{Namespace: namespace, Labels: map[string]string{}, Ports: map[string]int32{"http": 8000}}
	for _, label := range labels {
		key, value, _ := strings.Cut(label, "=")
		h.Labels[key] = value
	}
	return h
}

var (
	hosts = map[string]netpol.Host{
		"web": pod("shop", "app=web"), "mailer": pod("shop", "app=mailer"), "cache-0": pod("shop", "app=cache"), "cache-1": pod("shop", "app=cache"),
		"db-1":     pod("shop", "cnpg.io/cluster=db", "cnpg.io/podRole=instance"),
		"db-2":     pod("shop", "cnpg.io/cluster=db", "cnpg.io/podRole=instance"),
		"copy":     pod("shop", "cnpg.io/cluster=copy", "cnpg.io/podRole=instance"),
		"pooler":   pod("shop", "cnpg.io/cluster=db", "cnpg.io/podRole=pooler", "cnpg.io/poolerName=db-pooler"),
		"operator": pod("cnpg-system", "app=operator", "app.kubernetes.io/name=cloudnative-pg"),

		"gateway": pod("gateway-system", "app=envoy"), "prometheus": pod("monitoring"), "dns": pod("kube-system", "k8s-app=kube-dns"),
		"neighbor":    pod("shop", "app=envoy"),
		"stranger":    pod("other", "app=web", "app.kubernetes.io/name=cloudnative-pg"),
		"apiServer":   {IP: netip.MustParseAddr("192.0.2.1")},
		"objectStore": {IP: netip.MustParseAddr("192.0.2.2")},
		"payments":    {IP: netip.MustParseAddr("192.0.2.3")},
	}
	isolated = strings.Fields("web mailer cache-0 cache-1 db-1 db-2 copy pooler operator")
	ports    = strings.Fields("53/UDP 53 443 5432 6443 8000 8080 9127 9187 9443")
)

type connection struct{ from, to, port string }

// packetTable returns the verdict for every port between every two hosts.
func packetTable(t *testing.T) map[connection]bool {
	t.Helper()
	var rows [][]string
	for line := range strings.Lines(readFile(t, "testdata", "packets.txt")) {
		if row := strings.Fields(line); len(row) > 0 && row[0] != "#" {
			rows = append(rows, row)
		}
	}
	has := func(list, item string) bool { return slices.Contains(strings.Split(list, ","), item) }
	table := map[connection]bool{}
	for from := range hosts {
		for to := range hosts {
			for _, port := range ports {
				if from != to {
					table[connection{from, to, port}] = !slices.Contains(isolated, from) && !slices.Contains(isolated, to) ||
						slices.ContainsFunc(rows, func(row []string) bool { return has(row[0], from) && has(row[1], to) && has(row[2], port) })
				}
			}
		}
	}
	return table
}

func policiesOf(objects []*compose.Object) []networkingv1.NetworkPolicy {
	var all []networkingv1.NetworkPolicy
	for _, o := range objects {
		if p := (networkingv1.NetworkPolicy{}); o.GVK().Kind == "NetworkPolicy" && lint.Of(o.Tree).Decode(&p) {
			all = append(all, p)
		}
	}
	return all
}

func wrongVerdicts(policies []networkingv1.NetworkPolicy, table map[connection]bool) []string {
	var wrong []string
	for c, want := range table {
		number, protocol, _ := strings.Cut(c.port, "/")
		port, _ := strconv.Atoi(number)
		if netpol.Allows(policies, netpol.Packet{From: hosts[c.from], To: hosts[c.to], Port: int32(port), Protocol: corev1.Protocol(protocol)}) != want {
			wrong = append(wrong, fmt.Sprintf("%v: want allowed = %t", c, want))
		}
	}
	return wrong
}

func TestPacketTable(t *testing.T) {
	objects, problems := build(t, registry, readSample(t, "platform"), readSample(t, "network"), compose.Options{})
	must(t, problems.Err())
	policies, table := policiesOf(objects), packetTable(t)
	for _, wrong := range wrongVerdicts(policies, table) {
		t.Error(wrong)
	}
	for i, p := range policies {
		shared := p.Name == "db-pooler-allow-egress-traffic" // the cluster's policy selects the pooler, too
		if !shared && len(wrongVerdicts(slices.Delete(slices.Clone(policies), i, i+1), table)) == 0 {
			t.Errorf("the table does not notice the loss of %s", p.Name)
		}
	}
}

func TestReferences(t *testing.T) {
	for text, want := range map[string]bool{
		"redis:6379": true, "redis://redis": true, "tcp://user:secret@redis/0": true, "a:1,redis:6379": true, "--host redis": true, "host=redis port=6379": true,
		`{"server": "redis"}`: true, "redis.default.svc.cluster.local": true, "redis.default:6379": true, "redis-0.redis:6379": true,
		"redis": false, "url=redis://other": false, "tcp://redis:6379@other": false, "redis.other.svc": false, "http://redis.example.com": false,
		"redis:7": false, "http://other/redis:6379": false, "myredis:6379": false,
	} {
		objects, problems := input{
			kind: "worker", properties: "args: ['" + text + "']", network: "{allow: [{from: ingress, to: redis}]}",
			others: "{name: redis, type: statefulset, properties: {image: 'redis:8', port: 6379}}",
		}.build(t)
		must(t, problems.Err())
		if netpol.Allows(policiesOf(objects), netpol.Packet{From: pod("default", "app=web"), To: pod("default", "app=redis"), Port: 6379}) != want {
			t.Errorf("%s: want allowed = %t", text, want)
		}
	}
}

func TestObjectStoreInTheApplication(t *testing.T) {
	objects, problems := input{
		properties: "port: 9000", network: "{allow: [{from: ingress, to: db}]}",
		others: "{name: db, type: postgresql, properties: {objectStore: {destinationPath: 's3://a', endpointURL: 'http://web:9000', secretName: s3}}}",
	}.build(t)
	must(t, problems.Err())
	policies, db := policiesOf(objects), pod("default", "cnpg.io/cluster=db")
	if !netpol.Allows(policies, netpol.Packet{From: db, To: pod("default", "app=web"), Port: 9000}) || netpol.Allows(policies, netpol.Packet{From: db, To: hosts["objectStore"], Port: 9000}) {
		t.Error(streamOf(t, objects))
	}
}

func TestBlockExceptions(t *testing.T) {
	objects, problems := input{
		kind: "worker", network: "{allow: [{from: web, to: outside}]}",
		capabilities: "network: {rendering: {peers: {outside: [{cidr: 192.0.2.0/24, except: [192.0.2.0/31]}]}}}",
	}.build(t)
	must(t, problems.Err())
	for name, want := range map[string]bool{"apiServer": false, "payments": true} {
		if netpol.Allows(policiesOf(objects), netpol.Packet{From: pod("default", "app=web"), To: hosts[name], Port: 25}) != want {
			t.Errorf("%s: want allowed = %t", name, want)
		}
	}
}

func TestPlatformFlows(t *testing.T) {
	peer := compose.Peer{Namespace: "other", Labels: map[string]string{"app": "web"}}
	r := newRegistry(netpol.Options{Flows: func(compose.Origin) []compose.Flow { return []compose.Flow{{From: peer}} }})
	objects, problems := build(t, r, "", application(database(""), ""), compose.Options{})
	must(t, problems.Err())
	for name, want := range map[string]bool{"stranger": true, "operator": true, "web": false} {
		if netpol.Allows(policiesOf(objects), netpol.Packet{From: hosts[name], To: pod("default", "cnpg.io/cluster=db"), Port: 5432}) != want {
			t.Errorf("%s: want allowed = %t", name, want)
		}
	}
	peer.Labels = nil
	if _, problems := build(t, r, "", application(database(""), ""), compose.Options{}); !problems.Failed() {
		t.Error("a peer without labels opens a whole namespace")
	}
}

// A route's traffic sources isolate the backend, so its other callers need rules, too.
func TestTrafficSourcesKeepOtherFlows(t *testing.T) {
	objects, problems := input{
		traits: with("expose", "scope: internal, hostnames: [a.example.com]") + exposed + with("monitoring", ""),
		others: "{name: ping, type: job, properties: {image: 'a:1', args: ['http://web']}}",
	}.build(t)
	must(t, problems.Err())
	for _, from := range []netpol.Host{pod("ingress-nginx"), hosts["gateway"], hosts["prometheus"], pod("default", compose.ComponentLabel+"=ping"), hosts["stranger"]} {
		if want := from.Namespace != "other"; netpol.Allows(policiesOf(objects), netpol.Packet{From: from, To: pod("default", "app=web"), Port: 80}) != want {
			t.Errorf("%v: want allowed = %t", from, want)
		}
	}
}

func TestTemplatesOfOneObjectStayApart(t *testing.T) {
	const group = "{pod: {spec: {containers: [{name: a, image: 'a:1', ports: [{containerPort: 80}]}]}}}, "
	objects, problems := input{
		kind: "worker", network: "{}",
		others: "{name: fleet, type: passthrough, properties: {object: {apiVersion: example.com/v1, kind: Fleet, spec: {groups: [" + group + group + "]}}}, traits: [" +
			with("expose", "hostnames: [a.example.com], target: 'spec.groups[1].pod.spec'") + "]}",
	}.build(t)
	must(t, problems.Err())
	var reached []bool
	for _, o := range objects {
		for _, labels := range lint.Of(o.Tree).Select("spec.groups.*.pod.metadata.labels") {
			reached = append(reached, netpol.Allows(policiesOf(objects), netpol.Packet{From: hosts["gateway"], To: netpol.Host{Namespace: "default", Labels: labels.Strings()}, Port: 80}))
		}
	}
	if !slices.Equal(reached, []bool{false, true}) {
		t.Errorf("the gateway reaches %v", reached)
	}
}
