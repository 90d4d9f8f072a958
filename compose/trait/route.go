package trait

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/manifest"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/schema"
)

// routeFields are the properties of all routes.
var routeFields = property.Fields{
	"name": nameField, "target": targetField,
	"annotations":             property.Of[map[string]string]("annotations of the route"),
	"serviceName":             property.String("the default backend; defaults to the Service of the component"),
	"servicePort":             property.Integer("its port; defaults to the first TCP port"),
	"allowedHostnameWildcard": property.Reserved(property.String("the only hosts, such as *.example.com; * is one label")),
	"networkPolicy": property.Reserved(property.Object("isolates the backends", property.Fields{
		"trafficSources": property.Objects("the pods that deliver requests; an empty list derives no rule", property.Fields{
			"namespace": property.Required(property.String("their namespace")), "podSelector": manifest.SelectorSchema("which of its pods"),
		}),
	})),
}

var backendSelectorField = manifest.SelectorSchema("the pods of a Service outside of the application, for network policies")

func describeRoute(name, summary string, fields property.Fields) compose.About {
	maps.Copy(fields, routeFields)
	return describe(name, summary, fields)
}

var routeRenderingLints = slices.Concat(manifest.SelectorLints("networkPolicy.trafficSources.*.podSelector"), []compose.Lint{
	manifest.NameLint("networkPolicy.trafficSources.*.namespace"),
	lint.Rule("networkPolicy.trafficSources?", "networkPolicy needs trafficSources", "list them, or write [] for none", lint.Not(value.IsSet)),
	lint.Rule("allowedHostnameWildcard", "this is not a wildcard", "write a value such as *.example.com", lint.Fails(validation.IsWildcardDNS1123Subdomain)),
})

func hostLint(pattern string) compose.Lint {
	return lint.Rule(pattern, "this is not a host name", "write a DNS name in lower case, without scheme and port", func(v value) bool {
		_, err := netip.ParseAddr(v.Text())
		return err == nil || len(validation.IsDNS1123Subdomain(strings.TrimPrefix(v.Text(), "*."))) > 0
	})
}

// routeLints returns the lints of a route with hosts and backends at the patterns.
func routeLints(hosts, backends string, more ...compose.Lint) []compose.Lint {
	return slices.Concat(routeRenderingLints, manifest.SelectorLints(backends+".backendSelector"), more, []compose.Lint{
		hostLint(hosts), manifest.NameLint("serviceName"), manifest.PortLint("servicePort"), manifest.PortLint(backends + ".port|portName"),
		lint.Rule("serviceName", "serviceName needs a port", "add servicePort", func(v value) bool { return !v.Sibling("servicePort").IsSet() }),
	})
}

// checkHosts refuses hosts outside of the platform's wildcard.
func (c *call) checkHosts(pattern string) {
	wildcard := c.Get("allowedHostnameWildcard").Text()
	for _, host := range c.Select(pattern) {
		if label, domain, _ := strings.Cut(host.Text(), "."); wildcard != "" && (label == "*" || "*."+domain != wildcard) {
			c.report(schema.ValueInvalid, host.Path(), "the profile allows only hosts that match "+wildcard, "replace the * with exactly one label")
		}
	}
}

// createRoute adds the object of a route.
func (c *call) createRoute(apiVersion, kind string, spec tree) *compose.Object {
	o := c.create(apiVersion, kind, c.objectName(c.Trait.Type, c.Get("scope").Text()), tree{"spec": spec})
	c.copyMetadata(o, "annotations")
	return o
}

// copyMetadata copies the property labels or annotations into the metadata of an object.
func (c *call) copyMetadata(o *compose.Object, field string) {
	if c.Get(field).Len() > 0 {
		lint.Of(o.Tree).Get("metadata").Map()[field] = c.Properties[field]
		o.Fields = append(o.Fields, compose.Source{At: schema.At("metadata", field), From: schema.At(field)})
	}
}

// claimRoute keeps other routes from matching the same requests at the same entry point.
func claimRoute(o *compose.Object, host value, match, entry string) {
	o.Claims = append(o.Claims, compose.Claim{
		What: fmt.Sprintf("a route for %s%s on %s", cmp.Or(host.Text(), "*"), match, entry),
		At:   slices.Concat(schema.At("spec"), host.Path()), Hint: "give one of them another host or path",
	})
}

// resolveBackend completes the Service and the port of a backend, and declares the flows to it.
func (c *call) resolveBackend(route *compose.Object, backend value, name string) (service string, port any) {
	port = cmp.Or(backend.Get("port").Raw(), backend.Get("portName").Raw())
	at := backend.Path()
	if name == "" && port == nil && c.Has("servicePort") {
		at = schema.At("servicePort")
	}
	if name == "" {
		name, port = c.Get("serviceName").Text(), cmp.Or(port, c.Properties["servicePort"])
	}
	if own := c.ensureService(name, port); own != nil {
		name, port = own.Name(), cmp.Or(port, firstTCPPort(lint.Of(own.Tree).Select("spec.ports.*.port")))
	}
	if port == nil && !c.problems.Failed() {
		c.report(schema.FieldRequired, backend.Path().Field("port"), "the route needs a TCP port of Service "+name, "add port")
	}
	flow := compose.Flow{
		From: compose.Peer{Name: compose.PeerIngress}, To: compose.Peer{Host: name, Labels: backend.Get("backendSelector.matchLabels").Strings()},
		Port: fmt.Sprint(port), Role: compose.FlowRoute, At: slices.Concat(schema.At("spec"), at),
	}
	if !c.Has("networkPolicy") {
		route.Flows = append(route.Flows, flow)
	}
	for _, source := range c.Select("networkPolicy.trafficSources.*") {
		flow.From = compose.Peer{Namespace: source.Get("namespace").Text(), Labels: source.Get("podSelector.matchLabels").Strings()}
		route.Flows = append(route.Flows, flow)
	}
	return name, port
}

func firstTCPPort(numbers []value) any {
	for _, number := range numbers {
		if number.Sibling("protocol").Is("", "TCP") {
			return number.Raw()
		}
	}
	return nil
}

// ensureService returns the component's Service of a name, or nil. Without a name it returns the only
// one, which it creates if there is none.
func (c *call) ensureService(name string, port any) *compose.Object {
	services := slices.DeleteFunc(c.objectsOf("Service"), func(o *compose.Object) bool { return name != "" && o.Name() != name })
	switch {
	case len(services) == 1:
		return services[0]
	case len(services) > 1:
		c.report(schema.FieldRequired, schema.At("serviceName"), "the component has several Services", "set serviceName and servicePort")
	case name == "":
		return c.createService(port)
	}
	return nil
}

// createService creates a Service for the TCP ports of the containers, or else for the given one.
func (c *call) createService(port any) *compose.Object {
	p, ok := c.findTemplate()
	if !ok {
		return nil
	}
	var ports []any
	for _, number := range valueIn(p, p.Spec).Select("containers.*.ports.*.containerPort") {
		if number.Sibling("protocol").Is("", "TCP") {
			ports = append(ports, tree{"name": cmp.Or(number.Sibling("name").Text(), "tcp-"+number.Text()), "port": number.Raw()})
		}
	}
	if _, isNumber := port.(int64); isNumber && len(ports) == 0 {
		ports = []any{tree{"port": port}}
	}
	if len(ports) == 0 {
		c.report(schema.TypeMisplaced, nil, "a route needs a port, and the component has none", "give its container a port, or set servicePort")
		return nil
	}
	service := c.create("v1", "Service", p.Object.Name(), tree{"spec": tree{"selector": manifest.Labels(p.EnsureSelector()), "ports": ports}})
	service.Unique = []string{"Service " + service.Name()}
	return service
}
