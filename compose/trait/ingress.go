package trait

import (
	"cmp"

	networkingv1 "k8s.io/api/networking/v1"

	"github.com/armature-go/armature/compose/internal/manifest"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/compose/lint"
)

var (
	ingressClassField = property.String("the IngressClass")
	hostRulesField    = property.Objects("hosts and their paths", property.Fields{
		"host": property.Required(property.String("the host")),
		"paths": property.Default([]any{tree{}}, property.Objects("its paths", property.Fields{
			"path":            property.Default("/", property.String("the path")),
			"pathType":        property.Default("Prefix", property.String("how the path matches", "Prefix", "Exact", "ImplementationSpecific")),
			"backend":         property.String("a Service other than the default backend"),
			"port":            property.Integer("the port of the Service"),
			"portName":        property.String("that port by name"),
			"backendSelector": backendSelectorField,
		})),
	})
)

func ingress() handler {
	return handler{
		about: describeRoute("ingress", "an Ingress", property.Fields{
			"rules": property.Required(hostRulesField), "ingressClassName": ingressClassField,
			"tls": property.Of[[]networkingv1.IngressTLS]("hosts and the Secrets with their certificates"),
		}),
		rendering: routeRenderingLints,
		lints: routeLints("rules.*.host", "rules.*.paths.*",
			lint.Required("rules"), lint.Required("rules.*.paths"), manifest.NameLint("rules.*.paths.*.backend"),
			hostLint("tls.*.hosts.*"), objectNameLint("tls.*.secretName"), objectNameLint("ingressClassName"),
			lint.Rule("rules.*.paths.*.path", "this is not a clean absolute path", "begin it with /, and leave out //, /./, /../ and %2F", lint.Matches(`^$|^[^/]|//|/\.\.?(/|$)|%2[fF]`)),
			lint.Rule("rules.*.paths.*.portName", "port already selects the port", "keep one of them", func(v value) bool { return v.Sibling("port").IsSet() }),
		),
		apply: applyIngress,
	}
}

func applyIngress(c *call) {
	c.checkHosts("rules.*.host")
	c.checkHosts("tls.*.hosts.*")
	spec := c.pick("ingressClassName", "tls")
	o := c.createRoute("networking.k8s.io/v1", "Ingress", spec)
	class := "IngressClass " + cmp.Or(c.Get("ingressClassName").Text(), "(default)")
	var rules []any
	for _, rule := range c.Select("rules.*") {
		host := rule.Select("host")[0]
		var paths []any
		for _, p := range rule.Select("paths.*") {
			service, port := c.resolveBackend(o, p, p.Get("backend").Text())
			by := "number"
			if p.Has("portName") {
				by = "name"
			}
			path := manifest.Pick(p.Map(), "path", "pathType")
			path["backend"] = tree{"service": tree{"name": service, "port": tree{by: port}}}
			paths = append(paths, path)
			claimRoute(o, host, describePath(p.Get("path"), p.Get("pathType")), class)
		}
		rules = append(rules, tree{"host": host.Raw(), "http": tree{"paths": paths}})
	}
	spec["rules"] = rules
}
