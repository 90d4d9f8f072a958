package cnpg

import (
	"slices"
	"strconv"
	"strings"
	"time"

	barmanapi "github.com/cloudnative-pg/barman-cloud/pkg/api"
	"github.com/cloudnative-pg/barman-cloud/pkg/api/webhooks"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/kinds/internal/barman"
)

// BackupExtension returns the kinds Backup and ScheduledBackup, which have lints but no component
// types. A program that registers these kinds itself leaves it out.
func BackupExtension() compose.Extension {
	return compose.Extension{Kinds: []compose.Kind{
		{GVK: gvk(group, "Backup"), Scope: compose.Namespaced, Lints: backupLints},
		{GVK: gvk(group, "ScheduledBackup"), Scope: compose.Namespaced, Lints: scheduledBackupLints},
	}}
}

var onlineLint = lint.Rule("spec.online|onlineConfiguration", "this applies to volume snapshots only", "remove it, or write method: volumeSnapshot",
	func(v value) bool { return v.Sibling("method").Is("", "barmanObjectStore") })

var backupLints = bypassable([]compose.Lint{
	onlineLint,
	lint.Rule("spec.method", "the backup names no plugin", "set pluginConfiguration.name",
		func(v value) bool { return v.Is("plugin") && !v.Sibling("pluginConfiguration.name").IsSet() }),
	annotationRule("cnpg.io/volumeSnapshotDeadline", "write a number of minutes", lint.Not(lint.Matches(`^([+-]?\d+)?$`))),
})

var scheduledBackupLints = []compose.Lint{
	onlineLint,
	lint.Rule("spec.schedule", `the operator reads the first of these five fields as seconds, so that "0 3 * * *" runs every hour`,
		`put the seconds in front: "0 0 3 * * *" runs daily at three`, hasFiveFields),
	lint.Rule("spec.schedule", "the operator cannot parse this schedule", `write second, minute, hour, day, month and weekday (0-6), such as "0 0 3 * * *"`,
		func(v value) bool { return !hasFiveFields(v) && !isSchedule(v.Text()) }),
}

var archiverLints = []compose.Lint{
	lint.Rule("spec.backup.barmanObjectStore", "the store needs exactly one complete set of credentials",
		"set one of s3Credentials, azureCredentials and googleCredentials, with one way to log in; in a postgresql component, set secretName", func(v value) bool {
			var store barmanapi.BarmanObjectStoreConfiguration
			return v.Decode(&store) && len(webhooks.ValidateBackupConfiguration(&store, nil)) > 0
		}),
	lint.Rule("spec.plugins", "the cluster has more than one WAL archiver", "keep one plugin with isWALArchiver, or backup.barmanObjectStore",
		func(v value) bool { return len(archivers(v)) > 1 }),
}

// archiveFailureLints find what the webhook accepts and what then fails.
var archiveFailureLints = []compose.Lint{
	lint.Rule("spec.plugins.*.enabled", "the plugin that should archive WAL is disabled, so nothing archives it", "enable the plugin, or remove isWALArchiver",
		func(v value) bool {
			return v.Is("false") && v.Sibling("isWALArchiver").Is("true") && len(archivers(v)) == 0
		}),
	lint.Rule(recovery+".source", barman.SameArchive, barman.SameArchiveHint, archivesIntoSource),
	lint.Rule("spec.imageName", "barmanObjectStore needs the Barman tools, which minimal and standard images lack", "use a system image, or the Barman Cloud plugin",
		func(v value) bool { return isImageWithoutBarman(v) && barman.InCore(v.Root().Field("spec")) }),
}

var isImageWithoutBarman = lint.Matches(`(^|/)cloudnative-pg/(postgresql|postgis):.*-(minimal|standard)-`)

var barmanDeprecations = []compose.Lint{inCoreBarman("spec.backup"), inCoreBarman("spec.externalClusters.*")}

func inCoreBarman(pattern string) compose.Lint {
	return lint.Rule(pattern+".barmanObjectStore", "CloudNativePG 1.31 removes the in-core Barman support", "move to the Barman Cloud plugin and an ObjectStore before you upgrade the operator", value.IsSet)
}

func skipsArchiving(v value) bool { return annotation(v, "cnpg.io/skipWalArchiving").Is("enabled") }

// archivers returns the settings of everything that archives the WAL of a cluster.
func archivers(v value) []value {
	all := v.Spec("backup").Select("barmanObjectStore")
	for _, plugin := range v.Spec("plugins").Select("*") {
		if isEnabled(plugin) && plugin.Get("isWALArchiver").Is("true") {
			all = append(all, plugin.Get("parameters"))
		}
	}
	return all
}

func archivesIntoSource(source value) bool {
	all := source.Spec("externalClusters").Select("*")
	i := slices.IndexFunc(all, func(external value) bool { return external.Get("name").Is(source.Text()) })
	if i < 0 || annotation(source, "cnpg.io/skipEmptyWalArchiveCheck").Is("enabled") {
		return false
	}
	// In-core, the server defaults to the external cluster's name; in the plugin, to this cluster's.
	name := source.Metadata("name").Text()
	from := barman.Location(all[i].Get("barmanObjectStore"), source.Text())
	if all[i].Has("plugin") {
		from = barman.Location(all[i].Get("plugin.parameters"), name)
	}
	return slices.ContainsFunc(archivers(source), func(to value) bool {
		return to.Count("destinationPath|"+BarmanObjectStore) > 0 && barman.Location(to, name) == from
	})
}

type cronField struct {
	first, last int
	names       string // of the values from first on
}

var cronFields = []cronField{
	{0, 59, ""}, {0, 59, ""}, {0, 23, ""}, {1, 31, ""}, {1, 12, "jan feb mar apr may jun jul aug sep oct nov dec"}, {0, 6, "sun mon tue wed thu fri sat"},
}

func hasFiveFields(v value) bool { return len(strings.Fields(v.Text())) == 5 }

func isSchedule(text string) bool {
	if interval, ok := strings.CutPrefix(text, "@every "); ok {
		_, err := time.ParseDuration(interval)
		return err == nil
	}
	return slices.Contains([]string{"@hourly", "@daily", "@midnight", "@weekly", "@monthly", "@yearly", "@annually"}, text) ||
		slices.EqualFunc(cronFields, strings.Fields(text), cronField.accepts)
}

func (f cronField) accepts(text string) bool {
	for item := range strings.FieldsSeq(strings.ReplaceAll(text, ",", " ")) {
		span, step, stepped := strings.Cut(item, "/")
		if n, _ := strconv.Atoi(step); stepped && n < 1 {
			return false
		}
		from, to, isRange := strings.Cut(span, "-")
		if !isRange {
			to = from
		}
		if from != "*" && from != "?" && !slices.IsSorted([]int{f.first, f.number(from), f.number(to), f.last}) {
			return false
		}
	}
	return true
}

// number returns the value of a number or name; less than first if it is neither.
func (f cronField) number(text string) int {
	if n, err := strconv.Atoi(text); err == nil {
		return n
	}
	return f.first + slices.Index(strings.Fields(f.names), strings.ToLower(text))
}
