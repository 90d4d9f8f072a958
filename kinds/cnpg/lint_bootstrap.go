package cnpg

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"slices"
	"strconv"
	"time"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/lint"
)

const (
	initdb   = "spec.bootstrap.initdb"
	recovery = "spec.bootstrap.recovery"
	target   = recovery + ".recoveryTarget"
)

var bootstrapLints = []compose.Lint{
	lint.Rule("spec.bootstrap", "a cluster comes to its data in one way, and this says several", "keep one of initdb, recovery and pg_basebackup",
		func(v value) bool { return v.Count("initdb|recovery|pg_basebackup") > 1 }),
	lint.Rule(initdb+".walSegmentSize", "the size is not a power of two", "write megabytes such as 16, 32 or 64",
		func(v value) bool { return v.Int(0)&(v.Int(0)-1) != 0 }),
	lint.Rule(initdb+".postInitApplicationSQLRefs.secretRefs|configMapRefs.*", "the reference is incomplete", "set name and key",
		func(v value) bool { return v.Count("name|key") < 2 }),
	lint.Rule(initdb+".owner", "a monolith import creates no default database for this owner", "set database, or remove owner",
		func(v value) bool {
			return v.IsSet() && !v.Sibling("database").IsSet() && v.Sibling("import.type").Is("monolith")
		}),
	newImportLint("microservice", "databases", "takes exactly one database", "name one, without *, or use type: monolith",
		func(v value) bool { return v.Len() != 1 || slices.ContainsFunc(v.Select("*"), hasWildcard) }),
	newImportLint("microservice", "roles", "takes no roles", "remove them, or use type: monolith", func(v value) bool { return v.Len() > 0 }),
	newImportLint("monolith", "databases", "needs databases", `name them, or write "*"`, func(v value) bool { return v.Len() == 0 }),
	newImportLint("monolith", "databases|roles", "takes either names or *", "keep one of the two", func(v value) bool { return v.Len() > 1 && v.Contains("*", "*") }),
	newImportLint("monolith", "postImportApplicationSQL", "runs no SQL afterwards", "remove it, or use type: microservice", func(v value) bool { return v.Len() > 0 }),

	externalClusterReference("spec.bootstrap.recovery|pg_basebackup.source"),
	lint.Rule("spec.externalClusters.*", "an external cluster says how it is reached", "add connectionParameters or plugin",
		func(v value) bool {
			return v.Count("connectionParameters|barmanObjectStore|plugin") == 0
		}),
	lint.Unique("spec.externalClusters", "*.name", duplicateName, nil),
	fileNameRule("spec.externalClusters.*.name"),
	fileNameRule("spec.externalClusters.*.sslCert|sslKey|sslRootCert.name|key"),
}

var recoveryLints = []compose.Lint{
	lint.Rule(recovery+".backup", "a recovery starts from either a backup or volumeSnapshots", "keep one of the two", recoversFromSnapshots),
	lint.Rule(target+".backupID", "a recovery from volumeSnapshots uses no base backup", "remove backupID",
		func(v value) bool { return v.IsSet() && recoversFromSnapshots(v) }),
	lint.Rule(recovery+".volumeSnapshots.storage|walStorage", "the operator cannot recover from this kind", "name a VolumeSnapshot with apiGroup snapshot.storage.k8s.io, or a PersistentVolumeClaim",
		func(v value) bool {
			kind := v.Get("apiGroup").Text() + "/" + v.Get("kind").Text()
			return kind != "snapshot.storage.k8s.io/VolumeSnapshot" && kind != "/PersistentVolumeClaim"
		}),
	lint.Rule(recovery+".volumeSnapshots.walStorage", "the cluster has no WAL volume to restore this into", "add walStorage to the cluster",
		func(v value) bool { return !v.Spec("walStorage").IsSet() }),
	lint.Rule(target, "the recovery has several targets", "keep one of targetImmediate, targetLSN, targetName, targetTime and targetXID",
		func(v value) bool { return v.Count("targetImmediate|targetLSN|targetName|targetTime|targetXID") > 1 }),
	lint.Rule(target, "the operator cannot choose a base backup for targetImmediate, targetName or targetXID", "add backupID",
		func(v value) bool {
			return v.Count("targetImmediate|targetName|targetXID") > 0 && !v.Has("backupID") && !recoversFromSnapshots(v)
		}),
	lint.Rule(target+".targetTime", "the operator cannot parse this time", "write it like 2026-01-31T12:00:00Z", func(v value) bool {
		_, zoned := time.Parse(time.RFC3339, v.Text())
		_, local := time.Parse(time.RFC3339, v.Text()+"Z")
		return v.IsSet() && zoned != nil && local != nil && !isSQLTimestamp(v)
	}),
	lint.Rule(target+".targetLSN", "this is not a log sequence number", "write it like 0/3000060", lint.Not(lint.Matches(`^([[:xdigit:]]{1,16}/[[:xdigit:]]{1,16})?$`))),
	lint.Rule(target+".targetXID", "this is not a transaction ID", "write a number below 4294967296, without the epoch", func(v value) bool {
		_, err := strconv.ParseUint(v.Text(), 10, 32)
		return v.IsSet() && err != nil
	}),
	lint.Rule(target+".targetName", "no restore point can have this name", "use at most 63 bytes and no control characters",
		func(v value) bool { return len(v.Text()) > 63 || hasControlCharacter(v) }),
	lint.Rule(target+".targetTLI", "this is not a timeline", "write latest, or a number from 1", func(v value) bool { return !v.Is("", "latest") && v.Int(0) < 1 }),
}

var replicaLints = []compose.Lint{
	externalClusterReference("spec.replica.source|self|primary"),
	lint.Duration("spec.replica.minApplyDelay"),
	lint.Rule("spec.replica.enabled", "primary already decides whether the cluster is a replica", "keep one of the two",
		func(v value) bool { return v.Sibling("primary").IsSet() }),
	lint.Rule("spec.replica", "a new replica cluster has to start from a copy of its source", "add bootstrap.recovery or bootstrap.pg_basebackup",
		func(v value) bool {
			return isReplica(v) && v.Spec("bootstrap").Count("recovery|pg_basebackup") == 0 && !v.Metadata("resourceVersion").IsSet()
		}),
	lint.Rule("spec.replica.promotionToken", "the operator does not promote a cluster that stays a replica or has minApplyDelay", "make it the primary and remove the delay, or remove the token",
		func(v value) bool { return v.IsSet() && (isReplica(v) || v.Sibling("minApplyDelay").IsSet()) }),
	lint.Rule("spec.replica.promotionToken", "the token is malformed or incomplete", "copy status.demotionToken of the former primary", func(v value) bool {
		const fields = "databaseSystemIdentifier|latestCheckpointREDOLocation|latestCheckpointTimelineID|operatorVersion|redoWalFile|timeOfLatestCheckpoint"
		var token map[string]any
		data, err := base64.StdEncoding.DecodeString(v.Text())
		return v.IsSet() && (err != nil || json.Unmarshal(data, &token) != nil || lint.Of(token).Count(fields) < 6)
	}),
}

var (
	hasWildcard         = lint.Matches(`\*`)
	hasControlCharacter = lint.Matches(`[[:cntrl:]]`)
	isSQLTimestamp      = lint.Matches(`^\d+-\d\d-\d\d( \d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d(:\d\d){0,2})?)?$`)
)

func newImportLint(importType, field, why, hint string, refused func(value) bool) compose.Lint {
	return lint.Rule(initdb+".import."+field, "a "+importType+" import "+why, hint, func(v value) bool { return v.Sibling("type").Is(importType) && refused(v) })
}

func externalClusterReference(pattern string) compose.Lint {
	return lint.Rule(pattern, "no external cluster of this one has the name", "add it to externalClusters",
		func(v value) bool { return v.IsSet() && !v.Spec("externalClusters").Contains("*.name", v.Text()) })
}

func fileNameRule(pattern string) compose.Lint {
	return lint.Rule(pattern, "the operator cannot use this as a file name", "avoid slashes, backslashes and the names . and ..", lint.Matches(`[/\\]|^\.\.?$`))
}

func recoversFromSnapshots(v value) bool { return v.Spec("bootstrap.recovery.volumeSnapshots").IsSet() }

func isReplica(v value) bool {
	replica := v.Spec("replica")
	if replica.Has("enabled") {
		return replica.Get("enabled").Is("true")
	}
	return replica.IsSet() && !replica.Get("primary").Is(cmp.Or(replica.Get("self").Text(), v.Metadata("name").Text()))
}
