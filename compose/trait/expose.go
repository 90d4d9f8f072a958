package trait

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/manifest"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/schema"
)

const nginxPrefix = "nginx.ingress.kubernetes.io/"

// exposeRule rewrites the trait expose as ingress or httproute.
type exposeRule struct{ handler }

func expose() handler {
	refuse := func(controller, pattern string) compose.Lint {
		return lint.Rule(pattern, "this has no effect with controllerType "+controller, "remove it", func(v value) bool { return v.Root().Get("controllerType").Is(controller) })
	}
	require := func(controller, field string) compose.Lint {
		return lint.Rule(field+"?", "controllerType "+controller+" needs this field", "set it in the profile", func(v value) bool { return !v.IsSet() && v.Sibling("controllerType").Is(controller) })
	}
	depend := func(field, other string) compose.Lint {
		return lint.Rule(field, "this needs "+other+" in the profile", "remove it, or extend the profile", func(v value) bool {
			return v.Sibling("controllerType").Is("ingress") && !v.Sibling(other).IsSet()
		})
	}
	h := handler{about: describeExpose(), rendering: slices.Concat(routeRenderingLints, []compose.Lint{
		lint.Required("controllerType"), require("ingress", "ingressClassName"), require("gateway", "gatewayName"),
		refuse("ingress", "gatewayName|gatewayNamespace"),
		refuse("gateway", "ingressClassName|certManagerClusterIssuer|secretName|sslRedirect|forceSslRedirect|allowedGroups|authURL|authSigninURL|authResponseHeaders"),
		lint.Rule("authURL", "this is not an HTTP URL without a query", "write a value such as https://auth.example.com/oauth2/auth", lint.Not(lint.Matches(`^https?://[^\s?#]+$`))),
	})}
	h.about.Needs = h.about.Type
	h.lints = slices.Concat(h.rendering, []compose.Lint{
		depend("secretName", "certManagerClusterIssuer"), depend("allowedGroups", "authURL"), refuse("gateway", "rules.*.paths.*.portName"),
		hostLint("hostnames.*"), hostLint("rules.*.host"), objectNameLint("secretName"), lint.Required("rules.*.paths"),
		lint.Rule("hostnames?", "the route has no host", "write hostnames or rules", func(v value) bool { return v.Len()+v.Sibling("rules").Len() == 0 }),
		lint.Rule("allowedGroups", "the list of groups is empty", "name a group, or remove the field to admit everybody", func(v value) bool { return v.Len() == 0 }),
		lint.Rule("allowedGroups.*", "a group needs a name without commas", "write one item for each group", lint.Matches(`^$|,`)),
		lint.Rule("rules.*.paths.*.pathType", "a Gateway has no such type of path", "write Prefix or Exact",
			func(v value) bool {
				return gatewayPathTypes[v.Text()] == "" && v.Root().Get("controllerType").Is("gateway")
			}),
	})
	return h
}

func describeExpose() compose.About {
	return describeRoute("expose", "a route from outside: an Ingress or HTTPRoutes, as the profile chooses", property.Fields{
		"rules": hostRulesField, "ingressClassName": ingressClassField, "gatewayName": gatewayNameField, "gatewayNamespace": gatewayNamespaceField,
		"hostnames":                property.Strings("hosts whose requests all go to the default backend, unless a rule has the host"),
		"secretName":               property.String("the Secret of the managed certificate; defaults to <component>-tls"),
		"sslRedirect":              property.Boolean("whether ingress-nginx redirects to HTTPS"),
		"forceSslRedirect":         property.Boolean("the same without a certificate in the Ingress"),
		"allowedGroups":            property.Strings("the groups that the platform's authentication admits"),
		"authSigninURL":            property.String("where these groups sign in"),
		"controllerType":           property.Reserved(property.String("what the platform routes with", "ingress", "gateway")),
		"certManagerClusterIssuer": property.Reserved(property.String("the issuer of managed certificates")),
		"authURL":                  property.Reserved(property.String("the URL that authenticates requests")),
		"authResponseHeaders":      property.Reserved(property.String("headers of its answer that reach the backend")),
	})
}

func (exposeRule) Revision() string { return "v1" }

func (r exposeRule) Lower(in compose.Element) (compose.Lowered, schema.Problems) {
	property.SetDefaults(r.about.Schema, in.Properties)
	if problems := lint.Check(in.Properties, r.lints); len(problems) > 0 {
		return compose.Lowered{}, problems
	}
	c := &call{TraitInput: compose.TraitInput{Component: in.Component, Properties: in.Properties}, value: lint.Of(in.Properties)}
	if in.Trait.Properties["authSigninURL"] != nil && !c.Has("allowedGroups") { // a profile may set it for all routes
		c.report(schema.ValueInvalid, schema.At("authSigninURL"), "without allowedGroups the route asks nobody to sign in", "add allowedGroups, or remove this field")
	}
	lower := c.lowerToIngress
	if c.Get("controllerType").Is("gateway") {
		lower = c.lowerToHTTPRoutes
	}
	traits := lower(slices.DeleteFunc(c.Select("hostnames.*"), func(host value) bool { return c.Contains("rules.*.host", host.Text()) }))
	return compose.Lowered{Traits: traits}, c.problems
}

// newRouteTrait returns a trait with the properties of all routes, and some more.
func (c *call) newRouteTrait(name string, more ...string) compose.Trait {
	return compose.Trait{Type: name, Sources: []compose.Source{{}}, Properties: c.pick(slices.AppendSeq(append(more, "scope"), maps.Keys(routeFields))...)}
}

func addSource(t *compose.Trait, at schema.Path, from value) {
	t.Sources = append(t.Sources, compose.Source{At: at, From: from.Path(), Alone: true})
}

func (c *call) lowerToIngress(plainHosts []value) []compose.Trait {
	t := c.newRouteTrait("ingress", "ingressClassName")
	rules, _ := c.Properties["rules"].([]any)
	for _, host := range plainHosts {
		addSource(&t, schema.At("rules").Item(len(rules)), host)
		rules = append(rules, tree{"host": host.Raw()})
	}
	t.Properties["rules"], t.Properties["annotations"] = rules, c.ingressAnnotations()
	if c.Has("certManagerClusterIssuer") {
		var hosts []any
		for _, host := range append(c.Select("rules.*.host"), plainHosts...) {
			if !slices.Contains(hosts, host.Raw()) {
				addSource(&t, schema.At("tls").Item(0).Field("hosts").Item(len(hosts)), host)
				hosts = append(hosts, host.Raw())
			}
		}
		t.Properties["tls"] = []any{tree{"hosts": hosts, "secretName": cmp.Or(c.Get("secretName").Text(), c.objectName(c.Get("scope").Text())+"-tls")}}
	}
	return []compose.Trait{t}
}

// ingressAnnotations returns the author's annotations, and those that other properties stand for.
func (c *call) ingressAnnotations() tree {
	derived := map[string]string{
		"cert-manager.io/cluster-issuer":   c.Get("certManagerClusterIssuer").Text(),
		nginxPrefix + "ssl-redirect":       c.Get("sslRedirect").Text(),
		nginxPrefix + "force-ssl-redirect": c.Get("forceSslRedirect").Text(),
	}
	if c.Has("allowedGroups") {
		var groups []string
		for _, group := range c.Select("allowedGroups.*") {
			groups = append(groups, url.QueryEscape(group.Text()))
		}
		derived[nginxPrefix+"auth-url"] = c.Get("authURL").Text() + "?allowed_groups=" + strings.Join(groups, ",")
		derived[nginxPrefix+"auth-signin"] = c.Get("authSigninURL").Text()
		derived[nginxPrefix+"auth-response-headers"] = c.Get("authResponseHeaders").Text()
	}
	maps.DeleteFunc(derived, func(_, text string) bool { return text == "" })
	for _, authored := range c.Select("annotations.*") {
		if text, ok := derived[authored.Key()]; ok && !authored.Is(text) {
			c.report(schema.ValueInvalid, authored.Path(), "the trait sets this annotation to "+text, "remove the annotation")
		}
		derived[authored.Key()] = authored.Text()
	}
	return manifest.Labels(derived)
}

var gatewayPathTypes = map[string]string{"Prefix": "PathPrefix", "Exact": "Exact"}

// lowerToHTTPRoutes returns one route for the plain hosts, and one for each rule: the rules of an
// HTTPRoute apply to all of its hosts.
func (c *call) lowerToHTTPRoutes(plainHosts []value) []compose.Trait {
	var all []compose.Trait
	if len(plainHosts) > 0 {
		all = append(all, c.newHTTPRouteTrait(plainHosts))
	}
	for _, rule := range c.Select("rules.*") {
		t := c.newHTTPRouteTrait(rule.Select("host"))
		t.Properties["name"] = compose.Name(253, c.objectName(t.Type, c.Get("scope").Text()), strings.Replace(rule.Get("host").Text(), "*", "wildcard", 1))
		var rules []any
		for i, p := range rule.Select("paths.*") {
			addSource(&t, schema.At("rules").Item(i), p)
			backend := manifest.Pick(p.Map(), "port", "backendSelector")
			backend["name"] = p.Get("backend").Raw()
			match := tree{"path": tree{"type": gatewayPathTypes[p.Get("pathType").Text()], "value": p.Get("path").Raw()}}
			rules = append(rules, tree{"matches": []any{match}, "backendRefs": []any{backend}})
		}
		t.Properties["rules"] = rules
		all = append(all, t)
	}
	return all
}

func (c *call) newHTTPRouteTrait(hosts []value) compose.Trait {
	t := c.newRouteTrait("httproute", "gatewayName", "gatewayNamespace")
	addSource(&t, schema.At("rules"), hosts[0])
	var names []any
	for i, host := range hosts {
		addSource(&t, schema.At("hostnames").Item(i), host)
		names = append(names, host.Raw())
	}
	t.Properties["hostnames"] = names
	return t
}
