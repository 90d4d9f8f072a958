package cnpg

import (
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"

	cnpgv1 "github.com/cloudnative-pg/api/pkg/api/v1"
	"github.com/cloudnative-pg/machinery/pkg/image/reference"
	"github.com/cloudnative-pg/machinery/pkg/postgres/version"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/schema"
)

// The lints report what the webhooks of CloudNativePG 1.30 refuse in a new object that its CRD
// allows. The tests in kind/crdtest/webhook compare them with those webhooks.
var clusterLints = append(
	bypassable(metadataLints, instanceLints, storageLints, resourceLints, schedulingLints, managedLints,
		bootstrapLints, recoveryLints, replicaLints, archiverLints, parameterLints, replicationLints, accessLints, extensionLints),
	archiveFailureLints...)

type value = lint.Value

// bypassable joins lints, and silences them for an object that turns the webhook's validation off.
func bypassable(tables ...[]compose.Lint) []compose.Lint {
	all := slices.Concat(tables...)
	for i, l := range all {
		all[i].Find = func(object map[string]any) []schema.Path {
			found := l.Find(object)
			if len(found) > 0 && annotation(lint.Of(object), "cnpg.io/validation").Is("disabled") {
				return nil
			}
			return found
		}
	}
	return all
}

const (
	duplicateName    = "an earlier item has the same name"
	quorumAnnotation = "alpha.cnpg.io/failoverQuorum"
)

var metadataLints = []compose.Lint{
	lint.Rule("metadata.name", "the operator cannot name Services after this cluster", "use at most 50 lowercase letters, digits and -, and begin with a letter",
		func(v value) bool { return len(v.Text()) > 50 || len(validation.IsDNS1035Label(v.Text())) > 0 }),
	annotationRule("cnpg.io/hibernation", `write "on" or "off"`, lint.NoneOf("on", "off")),
	annotationRule("cnpg.io/podPatch", "write a JSON patch: a list of operations with op, path, and value or from", lint.Not(isJSONPatch)),
	annotationRule(quorumAnnotation, `write "false", or "true" together with postgresql.synchronous`, func(v value) bool {
		on, err := strconv.ParseBool(v.Text())
		return err != nil || on && !v.Spec("postgresql.synchronous").IsSet()
	}),
	annotationRule("alpha.cnpg.io/livenessPinger", `write JSON such as {"enabled": true}`, func(v value) bool {
		var check cnpgv1.IsolationCheckConfiguration
		return json.Unmarshal([]byte(v.Text()), &check) != nil || check.Enabled == nil
	}),
}

var instanceLints = []compose.Lint{
	lint.Rule("spec.imageName", "the operator wants a tag that begins with the version of PostgreSQL, so that it can tell an upgrade", "write the tag, such as 17.6-standard-trixie, also before a digest",
		func(v value) bool { return v.IsSet() && majorVersion(v) == 0 }),
	lint.Rule("spec.imageName", "the operator does not support this version of PostgreSQL", "use 13 or later",
		func(v value) bool { return majorVersion(v) > 0 && majorVersion(v) < 13 }),
	lint.Rule("spec.imageCatalogRef.major", "the operator does not support this version of PostgreSQL", "use 13 or later",
		func(v value) bool { return v.Int(0) < 13 }),
	lint.Rule("spec.imagePullPolicy", "there is no such pull policy", "write Always, IfNotPresent or Never", lint.NoneOf("", "Always", "IfNotPresent", "Never")),
	lint.Rule("spec.primaryUpdateStrategy", "a supervised update needs a standby to switch to", "add an instance, or write unsupervised",
		func(v value) bool { return v.Is("supervised") && instances(v) == 1 }),
	lint.Rule("spec.serviceAccountName", "the operator cannot apply serviceAccountTemplate to an existing ServiceAccount", "keep one of the two",
		func(v value) bool { return v.IsSet() && v.Sibling("serviceAccountTemplate").IsSet() }),
	reservedVariables("spec.env.*.name"),
	lint.Duration("spec.monitoring.metricsQueriesTTL"),
	lint.Rule("spec.primaryLease", "the lease can expire before the primary renews it", "set leaseDurationSeconds (15 by default) above renewDeadlineSeconds (10)",
		func(v value) bool {
			return v.Get("leaseDurationSeconds").Int(15) <= v.Get("renewDeadlineSeconds").Int(10)
		}),
	lint.Rule("spec.primaryLease", "the deadline leaves no time for a retry", "set renewDeadlineSeconds (10 by default) above 1.2 times retryPeriodSeconds (2)",
		func(v value) bool {
			return 10*v.Get("renewDeadlineSeconds").Int(10) <= 12*v.Get("retryPeriodSeconds").Int(2)
		}),
}

var storageLints = slices.Concat(volumeLints("spec.storage?"), volumeLints("spec.walStorage"), volumeLints("spec.tablespaces.*.storage?"), []compose.Lint{
	lint.Rule("spec.ephemeralVolumeSource", "ephemeralVolumesSizeLimit.temporaryData configures the same volume", "keep one of the two",
		func(v value) bool { return v.Sibling("ephemeralVolumesSizeLimit.temporaryData").IsSet() }),
	lint.Rule("spec.tablespaces.*.name", "PostgreSQL reserves the prefix pg_", "choose another name", lint.Matches(`^pg_`)),
	lint.Rule("spec.tablespaces.*.name", "this is not a PostgreSQL identifier", "use at most 63 letters, digits, _ and $, and begin with a letter or _",
		lint.Not(lint.Matches(`^[A-Za-z_][\w$]{0,62}$`))),
	lint.Unique("spec.tablespaces", "*.name", "an earlier tablespace gets the same volume name, which ignores case and has - for _ and $", volumeName),
	lint.Rule("spec.backup.volumeSnapshot.tablespaceClassName.*", "the cluster has no such tablespace", "add it to tablespaces",
		func(v value) bool { return !v.Spec("tablespaces").Contains("*.name", v.Key()) }),
})

var resourceLints = []compose.Lint{
	lint.Rule("spec.resources.requests.cpu|memory|ephemeral-storage", "the request is above its limit", "lower the request, or raise the limit", func(v value) bool {
		limit := v.Spec("resources.limits").Field(v.Key()).Quantity()
		return !limit.IsZero() && v.Quantity().Cmp(*limit) > 0
	}),
	lint.Rule("spec.resources.requests.*", "the request for huge pages differs from its limit", "make them equal", func(v value) bool {
		limit := v.Spec("resources.limits").Field(v.Key())
		return isHugePages(v) && limit.IsSet() && !v.Quantity().Equal(*limit.Quantity())
	}),
	lint.Rule("spec.resources", "a pod cannot ask for huge pages alone", "add a request for cpu or memory", func(v value) bool {
		return slices.ContainsFunc(v.Select("*.*"), isHugePages) &&
			!slices.ContainsFunc(v.Select("*.cpu|memory"), func(amount value) bool { return !amount.Quantity().IsZero() })
	}),
	lint.Rule("spec.resources.requests.memory", "shared_buffers does not fit into the requested memory", "raise the request, or lower shared_buffers", func(v value) bool {
		buffers, ok := parseSize(parameter(v, "shared_buffers").Text())
		fits := func(amount value) bool { return amount.Quantity().Cmp(buffers) >= 0 }
		pages := slices.DeleteFunc(v.Spec("resources").Select("*.*"), lint.Not(isHugePages))
		return ok && !v.Quantity().IsZero() && !fits(v) && !slices.ContainsFunc(pages, fits)
	}),
}

const tolerations = "spec.affinity.tolerations.*"

var schedulingLints = []compose.Lint{
	lint.Rule("spec.affinity.podAntiAffinityType", "there is no such type of anti-affinity", "write preferred or required", lint.NoneOf("", "preferred", "required")),
	lint.Rule(tolerations, "the toleration has no key", "add one, or tolerate all taints with operator: Exists",
		func(v value) bool { return !v.Has("key") && !v.Get("operator").Is("Exists") }),
	lint.Rule(tolerations+".key", "no taint can have this key", "write it like the key of a label",
		func(v value) bool { return v.IsSet() && len(validation.IsQualifiedName(v.Text())) > 0 }),
	lint.Rule(tolerations+".value", "no taint can have this value", "write it like the value of a label",
		func(v value) bool { return len(validation.IsValidLabelValue(v.Text())) > 0 }),
	lint.Rule(tolerations+".value", "Exists takes no value", "remove the value, or write operator: Equal",
		func(v value) bool { return v.IsSet() && v.Sibling("operator").Is("Exists") }),
	lint.Rule(tolerations+".operator", "CloudNativePG does not support this operator", "write Equal or Exists", lint.NoneOf("", "Equal", "Exists")),
	lint.Rule(tolerations+".effect", "there is no such effect", "write NoSchedule, PreferNoSchedule or NoExecute", lint.NoneOf("", "NoSchedule", "PreferNoSchedule", "NoExecute")),
	lint.Rule(tolerations+".tolerationSeconds", "only a toleration of NoExecute can expire", "write effect: NoExecute, or remove the field",
		func(v value) bool { return !v.Sibling("effect").Is("NoExecute") }),
}

const services = "spec.managed.services.additional"

var managedLints = []compose.Lint{
	lint.Unique("spec.managed.roles", "*.name", duplicateName, nil),
	lint.Rule("spec.managed.roles.*.name", "the operator or PostgreSQL reserves this role", "avoid postgres, streaming_replica and the prefixes pg_ and cnpg_",
		lint.Matches(`^(postgres$|streaming_replica$|pg_|cnpg_)`)),
	lint.Rule("spec.managed.roles.*.connectionLimit", "the limit is negative", "write -1 for no limit", func(v value) bool { return v.Int(0) < -1 }),
	lint.Rule("spec.managed.roles.*", "disablePassword contradicts passwordSecret", "keep one of the two",
		func(v value) bool { return v.Get("disablePassword").Is("true") && v.Has("passwordSecret") }),
	lint.Rule("spec.managed.services.disabledDefaultServices.*", "the cluster needs its rw Service", "remove rw from the list", lint.Matches(`^rw$`)),
	lint.Unique(services, "*.serviceTemplate.metadata.name", duplicateName, nil),
	lint.Rule(services+".*", "the Service has no name", "set serviceTemplate.metadata.name", func(v value) bool { return !v.Has("serviceTemplate.metadata.name") }),
	lint.Rule(services+".*.serviceTemplate.metadata.name", "the operator uses this name for a Service of its own", "choose another name", func(v value) bool {
		name := v.Metadata("name").Text()
		return v.Is(name+"-rw", name+"-ro", name+"-r", name+"-any")
	}),
	lint.Rule(services+".*.serviceTemplate.spec.selector", "the operator sets the selector", "use selectorType", func(v value) bool { return v.Len() > 0 }),
}

func annotation(v value, key string) value { return v.Metadata("annotations").Field(key) }

func annotationRule(key, hint string, refused func(value) bool) compose.Lint {
	return lint.Rule("metadata.annotations.*", "the operator refuses this value of "+key, hint, func(v value) bool { return v.Key() == key && refused(v) })
}

func reservedVariables(pattern string) compose.Lint {
	return lint.Rule(pattern, "the operator reserves this environment variable", "avoid POD_NAME, NAMESPACE, CLUSTER_NAME and the prefixes PG and CNPG_",
		lint.Matches(`(?i)^(PG|CNPG_|(POD_NAME|NAMESPACE|CLUSTER_NAME)$)`))
}

func volumeLints(pattern string) []compose.Lint {
	return []compose.Lint{
		lint.Rule(pattern, "the volume has no size", "say size, or a request in pvcTemplate", func(v value) bool { return !v.Has("size") && volumeSize(v).IsZero() }),
		lint.Rule(pattern+".size", "the size is not a quantity", "write it like 10Gi", func(v value) bool {
			_, err := resource.ParseQuantity(v.Text())
			return v.IsSet() && err != nil
		}),
	}
}

func volumeSize(storage value) *resource.Quantity {
	if storage.Has("size") {
		return storage.Get("size").Quantity()
	}
	return storage.Get("pvcTemplate.resources.requests.storage").Quantity()
}

var notInVolumeName = regexp.MustCompile(`[_$]`)

func volumeName(name string) string {
	return notInVolumeName.ReplaceAllString(strings.ToLower(name), "-")
}

func instances(v value) int { return v.Spec("instances").Int(1) }

func isHugePages(v value) bool { return strings.HasPrefix(v.Key(), "hugepages-") }

// majorVersion returns the major version in the tag of an image; 0 if it has none.
func majorVersion(image value) int {
	v, _ := version.FromTag(reference.New(image.Text()).Tag)
	return int(v.Major())
}

// patchOperands names the field that each operation of a JSON patch needs.
var patchOperands = map[string]string{"add": "value", "replace": "value", "move": "from", "copy": "from", "remove": "path", "test": "path"}

func isJSONPatch(v value) bool {
	var patch []map[string]any
	return json.Unmarshal([]byte(v.Text()), &patch) == nil && !slices.ContainsFunc(patch, func(operation map[string]any) bool {
		op, _ := operation["op"].(string)
		_, complete := operation[patchOperands[op]]
		return !complete || operation["path"] == nil
	})
}
