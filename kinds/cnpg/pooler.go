package cnpg

import (
	"slices"
	"strings"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/compose/policy"
	"github.com/armature-go/armature/kinds"
	"github.com/armature-go/armature/schema"
)

// inDeployment says why a field of pods has no effect in a pooler's template.
const inDeployment = "the template becomes that of a Deployment, "

var pooler = kinds.Kind{
	Type:    "cnpg-pooler",
	Summary: "a connection pooler (PgBouncer) in front of a PostgreSQL cluster of CloudNativePG",
	Tier:    compose.TierServices,
	Kind: compose.Kind{
		GVK:        gvk(group, "Pooler"),
		Scope:      compose.Namespaced,
		References: append(toCatalog("spec.pgbouncer.imageCatalogRef", poolerImages), toCluster),
		Unique:     []string{"name {metadata.name} among clusters and poolers", "Service {metadata.name}"},
		Lints:      poolerLints,
		Endpoint: &compose.Access{
			Label: "cnpg.io/poolerName", Ports: []int32{5432}, Metrics: "metrics", Flows: poolerFlows,
			Services: []string{""}, Container: "pgbouncer",
		},
		Policy: policy.Row{
			Pods:          []string{"spec.template.spec"},
			Images:        []string{"spec.pgbouncer.image"},
			OperatorImage: []string{"spec.pgbouncer.image", "spec.pgbouncer.imageCatalogRef.name", "spec.template.spec.containers[name=pgbouncer].image"},
			Ungated:       []string{"spec.serviceTemplate", "spec.serviceAccountName", "spec.template.spec.serviceAccountName", "spec.template.spec.runtimeClassName"},
		},
	},
	Name: kinds.NameForm{Label: true, Max: 63, Why: "its Service takes the name"},
	Empty: map[string]string{
		"type": "rw",
		"template.spec.volumes[].iscsi.iscsiInterface":         "default",
		"template.spec.volumes[].rbd.pool":                     "rbd",
		"template.spec.volumes[].rbd.user":                     "admin",
		"template.spec.volumes[].rbd.keyring":                  "/etc/ceph/keyring",
		"template.spec.volumes[].scaleIO.storageMode":          "ThinProvisioned",
		"template.spec.volumes[].scaleIO.fsType":               "xfs",
		"template.spec.initContainers[].ports[].protocol":      "TCP",
		"template.spec.containers[].ports[].protocol":          "TCP",
		"template.spec.ephemeralContainers[].ports[].protocol": "TCP",
		"pgbouncer.poolMode":                                   "session",
		"monitoring.podMonitorMetricRelabelings[].action":      "replace",
		"monitoring.podMonitorRelabelings[].action":            "replace",
		"serviceTemplate.spec.ports[].protocol":                "TCP",
	},
	Completions: []kinds.Completion{{In: "template.spec", Field: "containers", Value: []any{}}},
	Refused: []kinds.Refusal{
		{At: "template.spec.ephemeralContainers", Why: inDeployment + "which has no room for ephemeral containers"},
		{At: "template.spec.activeDeadlineSeconds", Why: inDeployment + "whose pods have no deadline"},
		{At: "template.spec.priority", Why: "the API server sets the priority from the PriorityClass and rejects any other", Hint: "set priorityClassName"},
		{At: "template.spec.overhead", Why: "the API server sets the overhead from the RuntimeClass and rejects any other", Hint: "set runtimeClassName"},
	},
	Fields: map[string]schema.Property{
		"cluster":            objectSchema("the cluster that connections go to; it cannot change later"),
		"type":               stringSchema("which instances connections go to: rw, ro or r"),
		"instances":          integerSchema("the number of pods"),
		"template":           objectSchema("the template of the pods; its container named pgbouncer is the pooler"),
		"pgbouncer":          objectSchema("settings of PgBouncer: mode, parameters, image"),
		"deploymentStrategy": objectSchema("how pods are replaced"),
		"monitoring":         objectSchema("what is measured"),
		"serviceTemplate":    objectSchema("metadata and settings of the Service"),
		"serviceAccountName": stringSchema("a ServiceAccount that is there already; it cannot change later"),
	},
}

var poolerLints = bypassable([]compose.Lint{
	lint.Rule("spec.cluster.name", "the name of the cluster is empty or that of the pooler", "name the cluster, and give the pooler another name",
		func(v value) bool { return v.Is("", v.Metadata("name").Text()) }),
	lint.Rule("spec.pgbouncer", "a query for passwords and the Secret to run it with are said together, or not at all", "say both authQuery and authQuerySecret",
		func(v value) bool { return v.Has("authQuery") != (v.Count("authQuerySecret|serverTLSSecret.name") > 0) }),
	lint.Rule("spec.pgbouncer.parameters.*", "the operator does not pass this parameter to PgBouncer", "check its spelling, or remove it; pool_mode is the field poolMode",
		func(v value) bool { return !slices.Contains(pgbouncerParameters, v.Key()) }),
	lint.Rule("spec.monitoring", "the PodMonitor needs a certificate of the pooler to scrape it over TLS", "set pgbouncer.clientTLSSecret, or write your own PodMonitor", func(v value) bool {
		return v.Get("tls.enabled").Is("true") && v.Get("enablePodMonitor").Is("true") && !v.Spec("pgbouncer.clientTLSSecret.name").IsSet()
	}),
})

// pgbouncerParameters are those that a pooler may set.
var pgbouncerParameters = strings.Fields(`
	application_name_add_host auth_type autodb_idle_timeout cancel_wait_timeout client_idle_timeout client_login_timeout
	client_tls13_ciphers client_tls_ciphers client_tls_sslmode default_pool_size disable_pqexec dns_max_ttl dns_nxdomain_ttl
	idle_transaction_timeout ignore_startup_parameters listen_backlog log_connections log_disconnections log_pooler_errors log_stats
	max_client_conn max_db_connections max_packet_size max_prepared_statements max_user_connections min_pool_size pkt_buf
	query_timeout query_wait_timeout reserve_pool_size reserve_pool_timeout sbuf_loopcnt server_check_delay server_check_query
	server_connect_timeout server_fast_close server_idle_timeout server_lifetime server_login_retry server_reset_query
	server_reset_query_always server_round_robin server_tls13_ciphers server_tls_ciphers server_tls_protocols server_tls_sslmode
	stats_period suspend_timeout tcp_defer_accept tcp_keepalive tcp_keepcnt tcp_keepidle tcp_keepintvl tcp_socket_buffer
	tcp_user_timeout track_extra_parameters verbose`)
