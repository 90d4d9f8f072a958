package netpol

import (
	"regexp"
	"slices"
	"strings"

	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/lint"
)

const containers = "containers|initContainers.*."

// Where a pod spec names Secrets and whole ConfigMaps.
var (
	secretNames    = []string{containers + "env.*.valueFrom.secretKeyRef.name", containers + "envFrom.*.secretRef.name", "volumes.*.secret.secretName", "volumes.*.projected.sources.*.secret.name"}
	configMapNames = []string{containers + "envFrom.*.configMapRef.name", "volumes.*.configMap.name", "volumes.*.projected.sources.*.configMap.name"}
)

func selectAll(v value, patterns []string) []value {
	var all []value
	for _, pattern := range patterns {
		all = append(all, v.Select(pattern)...)
	}
	return all
}

// addReferences connects pods to the endpoints whose Secrets they read or whose Services they name.
func (n *network) addReferences() {
	for _, pods := range n.nodes {
		for _, name := range selectAll(pods.podSpec(), secretNames) {
			if target := n.secrets[[2]string{pods.namespace, name.Text()}]; target != nil {
				connect([]*node{pods}, []*node{target}, nil, compose.FlowClient)
			}
		}
		for _, address := range findAddresses(n.configurationOf(pods)) {
			if s := n.findService(pods.namespace, address.host); s != nil && len(s.ports[address.port]) > 0 {
				connect([]*node{pods}, s.nodes, s.ports[address.port], compose.FlowClient)
			}
		}
	}
}

// configurationOf returns the command lines, variables and ConfigMaps of pods as one text.
func (n *network) configurationOf(pods *node) string {
	data := func(name value) value {
		return lint.Of(n.findObject(pods.namespace, runtimeschema.GroupKind{Kind: "ConfigMap"}, name.Text())).Get("data")
	}
	var words []string
	spec := pods.podSpec()
	for _, word := range spec.Select(containers + "command|args.*") {
		words = append(words, " ", word.Text())
	}
	for _, env := range spec.Select(containers + "env.*") {
		ref := env.Get("valueFrom.configMapKeyRef")
		words = append(words, "\n", env.Get("name").Text(), "=", env.Get("value").Text(), data(ref.Get("name")).Field(ref.Get("key").Text()).Text())
	}
	for _, name := range selectAll(spec, configMapNames) {
		for _, item := range data(name).Select("*") {
			words = append(words, "\n", item.Key(), "=", item.Text())
		}
	}
	return strings.Join(words, "")
}

type address struct{ host, port string }

var (
	userInfo = regexp.MustCompile(`//[^/\s]*@`)
	word     = regexp.MustCompile(`([\w.-]+)(?::(\d+)\b)?`)
	hostKeys = []string{"host", "hostname", "addr", "address", "server", "endpoint", "url"}
)

// findAddresses returns the words of a text that are used as hosts: in a URL, before a port, with
// .svc, or as the value of a key such as PGHOST. A name alone, as in MODE=web, opens nothing.
func findAddresses(text string) []address {
	text = userInfo.ReplaceAllString(text, "//")
	var all []address
	key, end := "", 0
	for _, at := range word.FindAllStringSubmatchIndex(text, -1) {
		a, gap := address{host: text[at[2]:at[3]]}, text[end:at[0]]
		if at[4] >= 0 {
			a.port = text[at[4]:at[5]]
		}
		keyed := strings.Trim(gap, ` =:"'`) == "" && slices.ContainsFunc(hostKeys, func(suffix string) bool { return strings.HasSuffix(key, suffix) })
		if keyed || gap == "://" || a.port != "" && !strings.HasSuffix(gap, "/") || strings.Contains(a.host+".", ".svc.") {
			if !strings.HasPrefix(text[at[1]:], "://") { // a scheme, such as redis
				all = append(all, a)
			}
		}
		key, end = strings.ToLower(a.host), at[1]
	}
	return all
}
