package trait

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/manifest"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/compose/lint"
)

var (
	gatewayNameField      = property.Reserved(property.String("the Gateway"))
	gatewayNamespaceField = property.Reserved(property.String("its namespace; defaults to gateway-system"))
)

func httpRoute() handler {
	filters := property.Of[[]tree]("filters, as in an HTTPRoute")
	return handler{
		about: describeRoute("httproute", "an HTTPRoute of the Gateway API", property.Fields{
			"gatewayName": gatewayNameField, "gatewayNamespace": gatewayNamespaceField,
			"parentRefs": property.Of[[]tree]("its Gateways; defaults to that of the profile"),
			"hostnames":  property.Strings("the hosts"),
			"rules": property.Default([]any{tree{}}, property.Objects("the rules", property.Fields{
				"name": property.String("the name of the rule"), "filters": filters,
				"matches":  property.Of[[]tree]("the requests that it takes, as in an HTTPRoute"),
				"timeouts": property.Of[map[string]string]("request and backendRequest"),
				"backendRefs": property.Objects("Services; defaults to the default backend, except for a redirect", property.Fields{
					"name": property.String("the Service"), "port": property.Integer("its port"), "weight": property.Integer("its share of the requests"),
					"filters": filters, "backendSelector": backendSelectorField,
				}),
			})),
		}),
		rendering: routeRenderingLints,
		lints: routeLints("hostnames.*", "rules.*.backendRefs.*", lint.Required("rules"), manifest.NameLint("rules.*.backendRefs.*.name"),
			lint.Rule("parentRefs?", "the route has no Gateway", "write parentRefs, or set gatewayName in the profile",
				func(v value) bool { return v.Len() == 0 && !v.Sibling("gatewayName").IsSet() }),
			lint.Rule("hostnames?", "a route without hosts takes all, and the profile limits them", "list the hosts",
				func(v value) bool { return v.Len() == 0 && v.Sibling("allowedHostnameWildcard").IsSet() }),
		),
		apply: applyHTTPRoute,
	}
}

func applyHTTPRoute(c *call) {
	c.checkHosts("hostnames.*")
	if c.Get("parentRefs").Len() == 0 {
		c.Properties["parentRefs"] = []any{tree{"name": c.Properties["gatewayName"], "namespace": cmp.Or(c.Get("gatewayNamespace").Text(), "gateway-system")}}
	}
	o := c.createRoute("gateway.networking.k8s.io/v1", "HTTPRoute", c.pick("parentRefs", "hostnames", "rules"))
	for _, rule := range c.Select("rules.*") {
		if !rule.Has("backendRefs") && !rule.Contains("filters.*.type", "RequestRedirect") {
			rule.Map()["backendRefs"] = []any{tree{}}
		}
		for _, backend := range append(rule.Select("backendRefs.*"), rule.Select("filters.*.requestMirror|externalAuth.backendRef")...) {
			if ref := backend.Map(); ref != nil && backend.Get("namespace").Is("", c.Namespace) && backend.Get("kind").Is("", "Service") {
				ref["name"], ref["port"] = c.resolveBackend(o, backend, backend.Get("name").Text())
				delete(ref, "backendSelector")
			}
		}
		for _, match := range itemsOrAbsent(rule, "matches") {
			c.claimMatch(o, match)
		}
	}
}

// itemsOrAbsent returns the items of a list, or one absent value for a list that matches everything.
func itemsOrAbsent(v value, list string) []value {
	if v.Get(list).Len() == 0 {
		return []value{{}}
	}
	return v.Select(list + ".*")
}

func (c *call) claimMatch(o *compose.Object, match value) {
	words := []string{describePath(match.Get("path.value"), match.Get("path.type"))}
	for _, condition := range match.Select("method|headers|queryParams") {
		words = append(words, fmt.Sprint(condition.Key(), " ", condition.Raw()))
	}
	for _, parent := range c.Select("parentRefs.*") {
		gateway := []string{cmp.Or(parent.Get("namespace").Text(), c.Namespace)}
		for _, part := range parent.Select("name|sectionName|port") {
			gateway = append(gateway, part.Text())
		}
		for _, host := range itemsOrAbsent(c.value, "hostnames") {
			claimRoute(o, host, strings.Join(words, " with "), "Gateway "+strings.Join(gateway, "/"))
		}
	}
}

// describePath returns the same text for path matches that take the same requests.
func describePath(path, matching value) string {
	if matching.Is("", "Prefix", "PathPrefix") {
		return cmp.Or(strings.TrimRight(path.Text(), "/"), "/")
	}
	return fmt.Sprintf("%s (%s)", path.Text(), matching.Text())
}
