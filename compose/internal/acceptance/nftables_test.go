package acceptance

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/compose"
)

// The test stands in for a network plugin: it reads the policies back from the API server, lets the
// server resolve their selectors, and loads the result into each pod's own network namespace. It shares
// no code with netpol.Allows. Pods also play the hosts outside of the cluster.
func TestPacketTableWithRealConnections(t *testing.T) {
	for _, program := range []string{"/usr/sbin/nft", "/usr/bin/python3"} {
		if _, err := os.Stat(program); err != nil {
			t.Skip("needs the Debian packages nftables and python3")
		}
	}
	armaturetest.RunWithContainers(t, []string{"host=/"}, func(server *armaturetest.Cluster) {
		c := server.Client(t)
		ips, table := startProbes(t, c), packetTable(t)
		var standIns []string
		for name, h := range hosts {
			if h.IP.IsValid() {
				standIns = append(standIns, h.IP.String(), ips[name])
			}
		}
		addresses := strings.NewReplacer(standIns...)
		objects, problems := build(t, registry, addresses.Replace(readSample(t, "platform")), addresses.Replace(readSample(t, "network")), compose.Options{})
		must(t, problems.Err())
		for _, o := range objects {
			if o.GVK().Kind == "NetworkPolicy" {
				must(t, apply(t, c, o))
			}
		}
		if open := dialAll(t, ips, table); len(open) != len(table) {
			t.Fatalf("without rules %d of %d connections succeed", len(open), len(table))
		}
		for ip, ruleset := range compileRulesets(t, c) {
			if complaint, err := post(ip, "rules", ruleset); err != nil || complaint != "" {
				t.Fatalf("%v %s\n%s", err, complaint, ruleset)
			}
		}
		open := dialAll(t, ips, table)
		for tried, want := range table {
			if open[tried] != want {
				t.Errorf("%v: want allowed = %t", tried, want)
			}
		}
		t.Logf("%d of %d connections succeed", len(open), len(table))
	})
}

// startProbes starts a pod for each host, and returns their addresses.
func startProbes(t *testing.T, c client.Client) map[string]string {
	t.Helper()
	pods, ips := map[string]*corev1.Pod{}, map[string]string{}
	for name, h := range hosts {
		pods[name] = &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Name: strings.ToLower(name), Namespace: cmp.Or(h.Namespace, "outside"), Labels: h.Labels},
			Spec: corev1.PodSpec{Containers: []corev1.Container{{
				Name: "probe", Image: "host", Command: []string{"/usr/bin/python3", "-c", readFile(t, "testdata", "probe.py")}, Args: ports,
				SecurityContext: &corev1.SecurityContext{Capabilities: &corev1.Capabilities{Add: []corev1.Capability{"NET_ADMIN"}}},
			}}},
		}
		ensureNamespace(t, c, pods[name].Namespace)
		retry(t, func() error { return c.Create(t.Context(), pods[name]) }) // until the namespace has its ServiceAccount
	}
	for name, p := range pods {
		retry(t, func() error {
			must(t, c.Get(t.Context(), client.ObjectKeyFromObject(p), p))
			if ips[name] = p.Status.PodIP; ips[name] == "" {
				return fmt.Errorf("%s has no address: %v", name, p.Status)
			}
			_, err := post(ips[name], "dial", "")
			return err
		})
	}
	return ips
}

func retry(t *testing.T, try func() error) {
	t.Helper()
	armaturetest.Eventually(t, 3*time.Minute, func() string {
		if err := try(); err != nil {
			return err.Error()
		}
		return ""
	})
}

var direct = &http.Client{Transport: &http.Transport{}} // no proxy

func post(ip, path, body string) (string, error) {
	response, err := direct.Post("http://"+ip+":7000/"+path, "text/plain", strings.NewReader(body))
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	return string(answer), err
}

// dialAll returns the connections of the table that succeed.
func dialAll(t *testing.T, ips map[string]string, table map[connection]bool) map[connection]bool {
	t.Helper()
	open := map[connection]bool{}
	for from, ip := range ips {
		var request strings.Builder
		byLine := map[string]connection{}
		for c := range table {
			if c.from == from {
				line := fmt.Sprintln(ips[c.to], c.port)
				byLine[line] = c
				request.WriteString(line)
			}
		}
		answer, err := post(ip, "dial", request.String())
		must(t, err)
		for line := range strings.Lines(answer) {
			open[byLine[line]] = true
		}
	}
	return open
}

// compileRulesets returns the nftables ruleset of each isolated pod, by its address.
func compileRulesets(t *testing.T, c client.Client) map[string]string {
	t.Helper()
	var policies networkingv1.NetworkPolicyList
	must(t, c.List(t.Context(), &policies))
	chains := map[[2]string][]string{}
	for _, p := range policies.Items {
		rules := map[networkingv1.PolicyType][]string{}
		for _, r := range p.Spec.Ingress {
			rules["Ingress"] = append(rules["Ingress"], compileRule("saddr", resolvePeers(t, c, p.Namespace, r.From...), r.Ports)...)
		}
		for _, r := range p.Spec.Egress {
			rules["Egress"] = append(rules["Egress"], compileRule("daddr", resolvePeers(t, c, p.Namespace, r.To...), r.Ports)...)
		}
		for _, ip := range resolvePeers(t, c, p.Namespace, networkingv1.NetworkPolicyPeer{PodSelector: &p.Spec.PodSelector}) {
			for _, direction := range p.Spec.PolicyTypes {
				chain := [2]string{ip, map[networkingv1.PolicyType]string{"Ingress": "input", "Egress": "output"}[direction]}
				chains[chain] = slices.Concat(chains[chain], rules[direction])
			}
		}
	}
	rulesets := map[string]string{}
	for chain, rules := range chains {
		rulesets[chain[0]] += fmt.Sprintf(`table ip policies {
			chain %s {
				type filter hook %[1]s priority 0
				ct state established,related accept
				tcp dport 7000 accept
				tcp sport 7000 accept
				%s
				reject with tcp reset
				reject
			}
		}
		`, chain[1], strings.Join(rules, "\n"))
	}
	return rulesets
}

func compileRule(field string, addresses []string, allowed []networkingv1.NetworkPolicyPort) []string {
	var rules []string
	for _, address := range addresses {
		if len(allowed) == 0 {
			rules = append(rules, fmt.Sprintf("ip %s %s accept", field, address))
		}
		for _, p := range allowed {
			first, last := int32(1), int32(65535)
			if p.Port != nil {
				first = cmp.Or(p.Port.IntVal, pod("").Ports[p.Port.StrVal])
				last = ptr.Deref(p.EndPort, first)
			}
			rules = append(rules, fmt.Sprintf("ip %s %s %s dport >= %d %[3]s dport <= %[5]d accept", field, address, strings.ToLower(string(*p.Protocol)), first, last))
		}
	}
	return rules
}

func resolvePeers(t *testing.T, c client.Client, namespace string, peers ...networkingv1.NetworkPolicyPeer) []string {
	t.Helper()
	list := func(into client.ObjectList, in string, s *metav1.LabelSelector) {
		selector, err := metav1.LabelSelectorAsSelector(s)
		must(t, err)
		must(t, c.List(t.Context(), into, client.InNamespace(in), client.MatchingLabelsSelector{Selector: selector}))
	}
	if len(peers) == 0 {
		return []string{"0.0.0.0/0"}
	}
	var addresses []string
	for _, peer := range peers {
		if peer.IPBlock != nil {
			addresses = append(addresses, peer.IPBlock.CIDR)
			continue
		}
		var namespaces corev1.NamespaceList
		list(&namespaces, "", cmp.Or(peer.NamespaceSelector, &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: namespace}}))
		for _, n := range namespaces.Items {
			var pods corev1.PodList
			list(&pods, n.Name, cmp.Or(peer.PodSelector, &metav1.LabelSelector{}))
			for _, p := range pods.Items {
				addresses = append(addresses, p.Status.PodIP)
			}
		}
	}
	return addresses
}
