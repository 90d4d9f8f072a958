package cnpg

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/lint"
)

// reservedParameters cannot be set at all.
var reservedParameters = strings.Fields(`
	allow_system_table_mods archive_cleanup_command archive_command bonjour bonjour_name cluster_name config_file data_directory
	data_sync_retry event_source external_pid_file hba_file hot_standby ident_file jit_provider listen_addresses log_file_mode
	pg_failover_slots.primary_dsn pg_failover_slots.standby_slot_names port primary_conninfo primary_slot_name promote_trigger_file
	recovery_end_command recovery_min_apply_delay recovery_target recovery_target_action recovery_target_inclusive
	recovery_target_lsn recovery_target_name recovery_target_time recovery_target_timeline recovery_target_xid restart_after_crash
	restore_command ssl ssl_ca_file ssl_cert_file ssl_crl_file ssl_dh_params_file ssl_ecdh_curve ssl_key_file ssl_passphrase_command
	ssl_passphrase_command_supports_reload ssl_prefer_server_ciphers stats_temp_directory synchronized_standby_slots
	synchronous_standby_names syslog_facility syslog_ident syslog_sequence_numbers syslog_split_messages temp_tablespaces
	unix_socket_directories unix_socket_group unix_socket_permissions`)

// pinnedParameters can only have the value that the operator itself writes into the spec.
var pinnedParameters = map[string]string{
	"log_destination": "csvlog", "log_directory": "/controller/log", "log_filename": "postgres", "log_rotation_age": "0",
	"log_rotation_size": "0", "log_truncate_on_rotation": "false", "logging_collector": "on", "shared_preload_libraries": "",
}

const parameters = "spec.postgresql.parameters"

var parameterLints = []compose.Lint{
	lint.Rule(parameters+".*", "no parameter can have this name", "use letters, digits and _, with at most one dot",
		func(v value) bool { return !parameterName.MatchString(v.Key()) }),
	lint.Rule(parameters+".*", "the operator controls this parameter", "remove it; some have a field of their own, such as postgresql.shared_preload_libraries", func(v value) bool {
		only, pinned := pinnedParameters[v.Key()]
		return pinned && !v.Is(only) || slices.Contains(reservedParameters, v.Key())
	}),
	lint.Rule(parameters+".hot_standby_feedback|sync_replication_slots|wal_log_hints", "this is not a boolean", `write "on" or "off"`,
		func(v value) bool { return !isOn(v) && !isOff(v) }),
	lint.Rule(parameters+".shared_buffers|min_wal_size|max_wal_size", "PostgreSQL does not know this size", "use the units kB, MB, GB or TB", func(v value) bool {
		_, ok := parseSize(v.Text())
		return v.IsSet() && !ok
	}),
	lint.Rule(parameters, "min_wal_size (80MB by default) is not below max_wal_size (1GB)", "lower the first, or raise the second", func(v value) bool {
		least, _ := parseSize(cmp.Or(v.Get("min_wal_size").Text(), "80MB"))
		most, _ := parseSize(cmp.Or(v.Get("max_wal_size").Text(), "1GB"))
		return !most.IsZero() && least.Cmp(most) >= 0
	}),
	lint.Rule(parameters+".min_wal_size|max_wal_size", "this much WAL fills its volume", "lower it, or enlarge walStorage", func(v value) bool {
		size, _ := parseSize(v.Text())
		return !size.IsZero() && v.Spec("walStorage").IsSet() && size.Cmp(*volumeSize(v.Spec("walStorage"))) >= 0
	}),
	lint.Rule(parameters+".wal_level", "there is no such level", "write logical, replica or minimal", lint.NoneOf("logical", "replica", "minimal")),
	lint.Rule(parameters+".wal_level", "minimal allows neither replication nor archiving", "write replica, or run one primary with the annotation cnpg.io/skipWalArchiving: enabled",
		func(v value) bool { return v.Is("minimal") && (instances(v) > 1 || isReplica(v) || !skipsArchiving(v)) }),
	lint.Rule(parameters+".wal_level", "minimal allows no WAL senders", `add max_wal_senders: "0"`,
		func(v value) bool { return v.Is("minimal") && !parameter(v, "max_wal_senders").Is("0") }),
	lint.Rule(parameters+".wal_log_hints", "a cluster with standbys needs the hints to rewind a former primary", "remove the parameter",
		func(v value) bool { return isOff(v) && instances(v) > 1 }),
}

var replicationLints = []compose.Lint{
	lint.Rule("spec.maxSyncReplicas", "the cluster has fewer standbys than this", "keep it below instances", func(v value) bool { return v.Int(0) >= instances(v) }),
	lint.Rule("spec.minSyncReplicas", "the minimum is above maxSyncReplicas", "lower it, or raise maxSyncReplicas",
		func(v value) bool { return v.Int(0) > v.Sibling("maxSyncReplicas").Int(0) }),
	lint.Rule("spec.postgresql.synchronous", "this replaces minSyncReplicas and maxSyncReplicas", "remove those",
		func(v value) bool { return v.Spec("minSyncReplicas").Int(0)+v.Spec("maxSyncReplicas").Int(0) > 0 }),
	lint.Rule("spec.postgresql.synchronous.number", "commits would wait for more standbys than the cluster has", "add instances, or lower the number",
		func(v value) bool { return v.Int(0) >= instances(v)+externalStandbys(v) }),
	lint.Rule("spec.postgresql.synchronous.number", "failoverQuorum needs a standby in the cluster to confirm each commit", "set it above the number of standbyNamesPre and standbyNamesPost", func(v value) bool {
		quorum, _ := strconv.ParseBool(cmp.Or(annotation(v, quorumAnnotation).Text(), v.Sibling("failoverQuorum").Text()))
		return quorum && v.Int(0) <= externalStandbys(v)
	}),
	lint.Rule("spec.postgresql.syncReplicaElectionConstraint", "the constraint has no labels to compare nodes by", "add nodeLabelsAntiAffinity",
		func(v value) bool { return v.Get("enabled").Is("true") && v.Get("nodeLabelsAntiAffinity").Len() == 0 }),
	lint.Rule("spec.replicationSlots.synchronizeReplicas.excludePatterns.*", "this is not a regular expression", "use Go's syntax", func(v value) bool {
		_, err := regexp.Compile(v.Text())
		return err != nil && (isEnabled(v.Spec("replicationSlots.synchronizeReplicas")) || isEnabled(v.Spec("replicationSlots.highAvailability")))
	}),
	lint.Rule("spec.replicationSlots.highAvailability.synchronizeLogicalDecoding", "nothing synchronizes the logical slots",
		"turn on hot_standby_feedback and sync_replication_slots (PostgreSQL 17 or later), or configure pg_failover_slots", func(v value) bool {
			major := v.Spec("imageCatalogRef.major").Int(majorVersion(v.Spec("imageName")))
			builtIn := (major == 0 || major >= 17) && isOn(parameter(v, "hot_standby_feedback")) && isOn(parameter(v, "sync_replication_slots"))
			return v.Is("true") && !builtIn && !usesFailoverSlots(v)
		}),
	lint.Rule(parameters, "pg_failover_slots needs hot_standby_feedback and replicationSlots.highAvailability", "turn both on", func(v value) bool {
		return usesFailoverSlots(v) && (!isOn(v.Get("hot_standby_feedback")) || !isEnabled(v.Spec("replicationSlots.highAvailability")))
	}),
}

var accessLints = []compose.Lint{
	lint.Rule("spec.superuserSecret", "the Secret has no name", "set name", func(v value) bool { return !v.Has("name") }),
	lint.Rule("spec.certificates", "serverTLSSecret comes without its CA", "add serverCASecret",
		func(v value) bool { return v.Has("serverTLSSecret") && !v.Has("serverCASecret") }),
	lint.Rule("spec.certificates", "replicationTLSSecret comes without its CA", "add clientCASecret",
		func(v value) bool { return v.Has("replicationTLSSecret") && !v.Has("clientCASecret") }),
	lint.Rule("spec.certificates", "the operator cannot add serverAltDNSNames to the certificate in serverTLSSecret", "keep one of the two",
		func(v value) bool { return v.Has("serverTLSSecret") && v.Get("serverAltDNSNames").Len() > 0 }),
	lint.Rule("spec.postgresql.ldap", "the LDAP server is missing", "set server", func(v value) bool { return !v.Has("server") }),
	lint.Rule("spec.postgresql.ldap", "bindAsAuth and bindSearchAuth exclude each other", "keep one of the two",
		func(v value) bool { return v.Count("bindAsAuth|bindSearchAuth") > 1 }),
	lint.Rule("spec.podSelectorRefs.*.selector", "this is not a valid label selector", "check its keys and values; In and NotIn need values, Exists and DoesNotExist take none", func(v value) bool {
		var selector metav1.LabelSelector
		decoded := v.Decode(&selector)
		_, err := metav1.LabelSelectorAsSelector(&selector)
		return decoded && err != nil
	}),
	lint.Rule("spec.postgresql.pg_hba.*", "the operator cannot expand this line", "use at most one ${podselector:NAME}, with a name from podSelectorRefs", func(v value) bool {
		found := hbaReference.FindAllStringSubmatch(v.Text(), 2)
		return len(found) > 1 || len(found) == 1 && (found[0][1] != "podselector" || !v.Spec("podSelectorRefs").Contains("*.name", found[0][2]))
	}),
}

const (
	extensionList  = "spec.postgresql.extensions"
	extensionPaths = extensionList + ".*.bin_path|dynamic_library_path|extension_control_path|ld_library_path"
)

var extensionLints = []compose.Lint{
	lint.Unique(extensionList, "*.name", "an earlier extension gets the same volume name, which has - for _", volumeName),
	lint.Rule(extensionList+".*", "the extension has no image", "set image.reference, or use imageCatalogRef",
		func(v value) bool { return !v.Has("image.reference") && !v.Spec("imageCatalogRef").IsSet() }),
	lint.Unique(extensionPaths, "*", "the list already has this path", nil),
	lint.Rule(extensionPaths+".*", "the path is empty or leaves the image", "name a directory in the image of the extension",
		func(v value) bool { return !v.IsSet() || strings.HasPrefix(path.Clean(v.Text()), "..") }),
	reservedVariables(extensionList + ".*.env.*.name"),
	lint.Rule(extensionList+".*.env.*.name", "the operator builds this variable", "use bin_path or ld_library_path", lint.Matches(`^(LD_LIBRARY_)?PATH$`)),
	lint.Rule(extensionList+".*.env.*.value", "the operator only expands ${image_root}", "write $${...} for a literal ${...}", func(v value) bool {
		return placeholder.MatchString(strings.NewReplacer("$$", "_", "${image_root}", "_").Replace(v.Text()))
	}),
}

var (
	isOn          = lint.Matches(`(?i)^(1|on|y|ye|yes|t|tr|tru|true)$`)
	isOff         = lint.Matches(`(?i)^(0|of|off|n|no|f|fa|fal|fals|false)$`)
	parameterName = regexp.MustCompile(`^([A-Za-z_][\w$]*\.)?[A-Za-z_][\w$]*$`)
	hbaReference  = regexp.MustCompile(`\$\{(.+?):(.+?)\}`)
	placeholder   = regexp.MustCompile(`\$\{[^}]+\}`)
	sizeSyntax    = regexp.MustCompile(`^ *([+-]?[\d.]+) *([kKMGTPE]?)B$`)
)

func parameter(v value, name string) value { return v.Spec("postgresql.parameters").Field(name) }

// isEnabled reads the field enabled, which defaults to true.
func isEnabled(v value) bool { return !v.Get("enabled").Is("false") }

func externalStandbys(v value) int {
	return len(v.Spec("postgresql.synchronous").Select("standbyNamesPre|standbyNamesPost.*"))
}

func usesFailoverSlots(v value) bool {
	return slices.ContainsFunc(v.Spec("postgresql.parameters").Select("*"), func(p value) bool { return strings.HasPrefix(p.Key(), "pg_failover_slots.") })
}

// parseSize parses a PostgreSQL size. Like the operator, it reads a bare number as megabytes.
func parseSize(text string) (size resource.Quantity, ok bool) {
	_, err := strconv.Atoi(text)
	switch m := sizeSyntax.FindStringSubmatch(text); {
	case err == nil:
		size, err = resource.ParseQuantity(text + "Mi")
	case m != nil && m[2] == "":
		size, err = resource.ParseQuantity(m[1])
	case m != nil:
		size, err = resource.ParseQuantity(m[1] + strings.ToUpper(m[2]) + "i")
	}
	return size, err == nil
}
