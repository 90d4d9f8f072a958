package cnpg

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/schema"
)

const (
	clusterLabel = "cnpg.io/cluster"
	operatorName = "cloudnative-pg"
	nameLabel    = "app.kubernetes.io/name"

	postgresPort = "5432"
	statusPort   = "8000"
)

var (
	operatorPeer = compose.Peer{Name: "cnpgOperator", Namespace: "cnpg-system", Labels: map[string]string{nameLabel: operatorName}}
	apiServer    = compose.Peer{Name: compose.PeerAPIServer}
	toAPIServer  = compose.Flow{To: apiServer, Role: compose.FlowOperation}
)

type finder = func(kind runtimeschema.GroupKind, name string) map[string]any

// metricsFlow returns the flow of scrapes. An object with a PodMonitor cannot do without it.
func metricsFlow(spec value, port string) compose.Flow {
	f := compose.Flow{From: compose.Peer{Name: compose.PeerMonitoring}, Port: port, Role: compose.FlowOptional}
	if spec.Get("monitoring.enablePodMonitor").Is("true") {
		f.Role = compose.FlowOperation
	}
	return f
}

func clusterFlows(this map[string]any, find finder) []compose.Flow {
	spec := lint.Of(this).At(schema.At("spec"))
	flows := []compose.Flow{
		toAPIServer,
		metricsFlow(spec, "9187"),
		{From: operatorPeer, Port: statusPort, Role: compose.FlowOperation},
		{From: operatorPeer, Port: postgresPort, Role: compose.FlowOperation},
		{Port: postgresPort, Role: compose.FlowOperation}, // replication, and the jobs that join instances
		{Port: statusPort, Role: compose.FlowOperation},   // a primary checks whether it is isolated
	}
	for _, store := range slices.Concat(spec.Select("backup.barmanObjectStore"), spec.Select("externalClusters.*.barmanObjectStore")) {
		flows = append(flows, storeFlow(store))
	}
	for _, name := range slices.Concat(spec.Select("plugins.*.parameters."+BarmanObjectStore), spec.Select("externalClusters.*.plugin.parameters."+BarmanObjectStore)) {
		flows = append(flows, storeFlow(lint.Of(find(toObjectStore, name.Text())).Spec("configuration")))
	}
	for _, hosts := range spec.Select("externalClusters.*.connectionParameters.host") {
		ports := strings.Split(hosts.Sibling("port").Text(), ",")
		for i, host := range strings.Split(hosts.Text(), ",") {
			flows = append(flows, compose.Flow{To: compose.Peer{Host: host, Name: host}, Port: cmp.Or(ports[min(i, len(ports)-1)], postgresPort), At: hosts.Path()})
		}
	}
	for _, host := range spec.Select("postgresql.ldap.server") {
		flows = append(flows, compose.Flow{To: compose.Peer{Host: host.Text(), Name: host.Text()}, Port: host.Sibling("port").Text(), At: host.Path()})
	}
	return flows
}

// storeFlow returns the flow to an object store, which may be a component of the application.
func storeFlow(configuration value) compose.Flow {
	f := compose.Flow{To: compose.Peer{Name: compose.PeerObjectStore}}
	if endpoint, err := url.Parse(configuration.Get("endpointURL").Text()); err == nil {
		f.To.Host, f.Port = endpoint.Hostname(), cmp.Or(endpoint.Port(), map[string]string{"http": "80", "https": "443"}[endpoint.Scheme])
	}
	return f
}

func poolerFlows(this map[string]any, _ finder) []compose.Flow {
	spec := lint.Of(this).Get("spec")
	name := spec.Get("cluster.name").Text()
	instances := compose.Peer{Host: name + "-rw", Labels: map[string]string{clusterLabel: name}}
	return []compose.Flow{toAPIServer, metricsFlow(spec, "9127"), {To: instances, Port: postgresPort}}
}

// operatorTrait declares the flows of the operator itself, for an application that installs it.
type operatorTrait struct{}

func (operatorTrait) About() compose.About {
	return compose.About{
		Type: "cnpg-operator", Summary: "declares the connections of the CloudNativePG operator, for network policies",
		Schema: schema.Property{Type: schema.Object, Description: "it has no properties"},
	}
}

func (operatorTrait) Apply(in compose.TraitInput) ([]*compose.Object, schema.Problems) {
	instances := compose.Peer{Namespace: "*", Labels: map[string]string{"cnpg.io/podRole": "instance"}}
	plugin := compose.Peer{Name: "cnpgPlugins", Host: "barman-cloud", Labels: map[string]string{"app": "barman-cloud"}}
	for _, pods := range in.Pods() {
		if pods.Labels()[nameLabel] == operatorName {
			pods.Object.Flows = append(pods.Object.Flows, []compose.Flow{
				toAPIServer,
				metricsFlow(value{}, "8080"),
				{From: apiServer, Port: "9443"}, // webhooks
				{To: instances, Port: statusPort, Role: compose.FlowOperation},
				{To: instances, Port: postgresPort, Role: compose.FlowOperation},
				{To: plugin, Port: "9090"},
			}...)
			return nil, nil
		}
	}
	return nil, schema.Problems{{
		Code: schema.TypeMisplaced, Message: "no pod template of the component has the label " + nameLabel + ": " + operatorName,
		Hint: "move the trait to the component with the operator's Deployment",
	}}
}
