package postgresql

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/kinds/cnpg"
	"github.com/armature-go/armature/kinds/internal/barman"
	"github.com/armature-go/armature/schema"
)

// Extension returns the component type of this package. Its components become those of package
// cnpg, so register that extension, too.
func Extension() compose.Extension {
	return compose.Extension{ComponentRules: []compose.Rule{rule{propertiesSchema()}}}
}

type rule struct{ properties schema.Property }

func (r rule) About() compose.About {
	return compose.About{Type: "postgresql", Summary: "a PostgreSQL database, with its pooler, its backups and databases", Schema: r.properties, Tier: compose.TierServices}
}

func (rule) Revision() string { return "v1" }

// Lower makes the components of one database.
func (rule) Lower(in compose.Element) (compose.Lowered, schema.Problems) {
	l := &lowering{name: in.Component.Name, in: in.Properties, authored: in.Component.Properties}
	hatch, _ := l.in["cluster"].(map[string]any)
	if l.cluster, _ = hatch["objectName"].(string); l.cluster == "" {
		l.cluster = in.Name(l.name, "Cluster")
	}
	all := []compose.Component{l.clusterComponent()}
	if store, ok := l.in["objectStore"].(map[string]any); ok {
		all = append(all, l.objectStore(store))
	}
	pooler, _ := l.in["pooler"].(map[string]any)
	switch {
	case pooler["enabled"] == true:
		all = append(all, l.pooler(pooler))
	case pooler["enabled"] == nil && len(pooler) > 0:
		l.report(schema.FieldRequired, schema.At("pooler", "enabled"), "without it there is no pooler, and what else is said of it means nothing", "add enabled: true, or enabled: false to keep the rest for later")
	}
	return compose.Lowered{Components: append(all, l.databases()...)}, l.problems
}

// lowering is one component while it is lowered.
type lowering struct {
	name     string // of the component
	cluster  string // the name of the Cluster's object, which the others refer to
	in       map[string]any
	authored map[string]any // like in, but with nulls
	problems schema.Problems
}

func (l *lowering) report(code schema.Code, at schema.Path, message, hint string) {
	l.problems = append(l.problems, schema.Problem{Code: code, Path: at, Message: message, Hint: hint})
}

func (l *lowering) warn(code schema.Code, at schema.Path, message, hint string) {
	l.problems = append(l.problems, schema.Problem{Code: code, Severity: schema.SeverityWarning, Path: at, Message: message, Hint: hint})
}

// component is a component in the making: its properties, and where their author wrote them.
type component struct {
	properties map[string]any
	sources    []compose.Source
}

// set sets a value that is not nil, and notes where it comes from.
func (c *component) set(at schema.Path, value any, from schema.Path) {
	if value == nil || value == "" {
		return
	}
	m := c.properties
	for _, step := range at[:len(at)-1] {
		next, ok := m[step.Key].(map[string]any)
		if !ok {
			next = map[string]any{}
			m[step.Key] = next
		}
		m = next
	}
	m[at[len(at)-1].Key] = value
	c.addSource(at, from)
}

func (c *component) addSource(at, from schema.Path) {
	c.sources = append(c.sources, compose.Source{At: at, From: from})
}

// clusterComponent returns the component for the Cluster.
func (l *lowering) clusterComponent() compose.Component {
	c := &component{properties: map[string]any{"primaryUpdateStrategy": "unsupervised"}}
	l.setImage(c)
	for _, same := range []struct{ from, at schema.Path }{
		{schema.At("replicas"), schema.At("instances")},
		{schema.At("storageSize"), schema.At("storage", "size")},
		{schema.At("resources"), schema.At("resources")},
		{schema.At("bootstrap"), schema.At("bootstrap")},
		{schema.At("externalClusters"), schema.At("externalClusters")},
		{schema.At("inheritedMetadata"), schema.At("inheritedMetadata")},
		{schema.At("external"), schema.At("external")},
	} {
		value := l.in[same.from[0].Key]
		if n, ok := value.(int64); ok && same.from[0].Key == "storageSize" {
			value = fmt.Sprint(n) // the field is a text
		}
		c.set(same.at, value, same.from)
	}
	if bootstrap, _ := l.in["bootstrap"].(map[string]any); len(bootstrap) > 1 {
		l.report(schema.ValueUnion, schema.At("bootstrap"), "the first data come from one place, and this names two", "leave out recovery or pg_basebackup")
	}
	l.setBackup(c)
	l.setMonitoring(c)
	l.setParameters(c)
	l.setAffinity(c)
	l.setRoles(c)
	l.useObjectStore(c)
	if hatch, ok := l.in["cluster"].(map[string]any); ok {
		c.overlay(hatch)
		l.warnOfNulls(l.authored["cluster"], c.properties, schema.At("cluster"))
	}
	l.checkRecoverySource(lint.Of(c.properties))
	return compose.Component{
		Name: l.name, Type: "cnpg-cluster", Properties: c.properties, Sources: c.sources,
		Traits: []compose.Trait{{Type: cnpg.Opinions, Properties: map[string]any{"pdbFromInstances": true, "storageFallback": "1Gi"}}},
	}
}

// credentials returns the references to the credentials of a store, in a Secret with fixed keys.
func credentials(secret any) any {
	name, _ := secret.(string)
	if name == "" {
		return nil
	}
	return map[string]any{
		"accessKeyId":     map[string]any{"name": name, "key": "ACCESS_KEY_ID"},
		"secretAccessKey": map[string]any{"name": name, "key": "SECRET_ACCESS_KEY"},
	}
}

func (l *lowering) setBackup(c *component) {
	backup, _ := l.in["backup"].(map[string]any)
	from, at := schema.At("backup"), schema.At("backup", "barmanObjectStore")
	c.set(schema.At("backup", "retentionPolicy"), backup["retentionPolicy"], from.Field("retentionPolicy"))
	if path, _ := backup["destinationPath"].(string); path == "" {
		for _, field := range []string{"endpointURL", "secretName"} {
			if backup[field] != nil {
				l.report(schema.FieldRequired, from.Field("destinationPath"), "without a path there are no backups, and "+field+" means nothing", "")
			}
		}
		return
	}
	c.sources = append(c.sources, compose.Source{At: at, From: from, Alone: true})
	for _, field := range []string{"destinationPath", "endpointURL"} {
		c.set(at.Field(field), backup[field], from.Field(field))
	}
	c.set(at.Field("s3Credentials"), credentials(backup["secretName"]), from.Field("secretName"))
}

func (l *lowering) setMonitoring(c *component) {
	monitoring, _ := l.in["monitoring"].(map[string]any)
	from := schema.At("monitoring")
	if monitoring["enabled"] != true {
		if monitoring["customQueries"] != nil {
			l.report(schema.ValueUnion, from.Field("customQueries"), "queries without enabled: true mean nothing", "add enabled: true, or leave them out")
		}
		return
	}
	c.set(schema.At("monitoring", "enablePodMonitor"), true, from.Field("enabled"))
	c.set(schema.At("monitoring", "customQueriesConfigMap"), monitoring["customQueries"], from.Field("customQueries"))
}

// setParameters sets the parameters of PostgreSQL itself.
func (l *lowering) setParameters(c *component) {
	replication, _ := l.in["replication"].(map[string]any)
	from, at := schema.At("replication", "synchronous"), schema.At("postgresql", "synchronous")
	synchronous, _ := replication["synchronous"].(map[string]any)
	if synchronous["method"] != nil {
		number, said := synchronous["number"].(int64)
		switch {
		case !said:
			number = 1
		case number < 1:
			l.report(schema.ValueBound, from.Field("number"), fmt.Sprintf("commits cannot wait for %d standbys", number), "leave out method, so that they wait for nobody")
		}
		c.set(at.Field("method"), synchronous["method"], from.Field("method"))
		c.set(at.Field("number"), number, from.Field("number"))
		c.set(at.Field("dataDurability"), synchronous["dataDurability"], from.Field("dataDurability"))
	} else if len(synchronous) > 0 {
		l.report(schema.FieldRequired, from.Field("method"), "without a method commits wait for nobody, and what else is said of it means nothing", "add method: any or method: first")
	}
	postgresql, _ := l.in["postgresql"].(map[string]any)
	c.set(schema.At("postgresql", "parameters"), l.toStrings(postgresql["parameters"], schema.At("postgresql", "parameters")), schema.At("postgresql", "parameters"))
}

// toStrings returns values as strings, numbers and booleans as they are written; nil if there are
// none.
func (l *lowering) toStrings(value any, at schema.Path) any {
	m, ok := value.(map[string]any)
	if !ok {
		return nil
	}
	all := map[string]any{}
	for name, v := range m {
		switch v := v.(type) {
		case float64:
			all[name] = strconv.FormatFloat(v, 'f', -1, 64)
		case string, int64, bool:
			all[name] = fmt.Sprint(v)
		default:
			l.report(schema.ValueType, at.Field(name), "this has to be a string, a number or a boolean", "")
		}
	}
	return all
}

func (l *lowering) setAffinity(c *component) {
	affinity, ok := l.in["affinity"].(map[string]any)
	if !ok {
		return
	}
	all := map[string]any{"enablePodAntiAffinity": true, "topologyKey": "kubernetes.io/hostname"}
	for name, value := range affinity {
		if value != "" {
			all[name] = value
		}
	}
	c.set(schema.At("affinity"), all, schema.At("affinity"))
}

func (l *lowering) setRoles(c *component) {
	roles, _ := l.in["managedRoles"].([]any)
	if len(roles) == 0 {
		return
	}
	from, at := schema.At("managedRoles"), schema.At("managed", "roles")
	var all []any
	for i, item := range roles {
		role, _ := item.(map[string]any)
		made := map[string]any{}
		for name, value := range role {
			switch {
			case name == "ensure" && value == "present", value == "": // as good as nothing
			case name == "passwordSecret":
				made[name] = map[string]any{"name": value}
				c.sources = append(c.sources, compose.Source{At: at.Item(i).Field(name), From: from.Item(i).Field(name), Alone: true})
			default:
				made[name] = value
			}
		}
		all = append(all, made)
	}
	c.set(at, all, from)
}

// useObjectStore configures the plugin of the cluster with its object store.
func (l *lowering) useObjectStore(c *component) {
	store, ok := l.in["objectStore"].(map[string]any)
	if !ok {
		return
	}
	parameters := map[string]any{cnpg.BarmanObjectStore: l.cluster}
	if server, _ := store["serverName"].(string); server != "" {
		parameters[cnpg.BarmanServerName] = server
	}
	c.properties["plugins"] = []any{map[string]any{"name": cnpg.BarmanPlugin, "isWALArchiver": true, "parameters": parameters}}
	c.sources = append(c.sources, compose.Source{At: schema.At("plugins"), From: schema.At("objectStore"), Alone: true})
}

// checkRecoverySource warns if objectStore is the archive that the cluster recovers from. No lint can
// see that, because the two paths end up in different objects.
func (l *lowering) checkRecoverySource(cluster lint.Value) {
	own := lint.Of(l.in).Get("objectStore")
	for _, external := range cluster.Select("externalClusters.*") {
		name, source := external.Get("name").Text(), external.Get("barmanObjectStore")
		if own.IsSet() && cluster.Get("bootstrap.recovery.source").Is(name) && barman.Location(source, name) == barman.Location(own, l.cluster) {
			l.warn(schema.OperatorRefuses, schema.At("objectStore"), barman.SameArchive, barman.SameArchiveHint)
		}
	}
}

// defaulted are the fields that the build sets after lowering.
var defaulted = []string{"cluster.instances", "cluster.enablePDB", "cluster.storage", "cluster.storage.size"}

// warnOfNulls warns of each null in the property cluster whose field has a value all the same.
func (l *lowering) warnOfNulls(authored, merged any, at schema.Path) {
	switch authored := authored.(type) {
	case nil:
		if merged != nil || slices.Contains(defaulted, at.String()) {
			l.warn(schema.ValueNullIgnored, at, "null removes nothing: the field keeps the value from another property or a default",
				"write the value that you want, remove the property that sets it, or use the type cnpg-cluster")
		}
	case map[string]any:
		fields, _ := merged.(map[string]any)
		for name, value := range authored {
			l.warnOfNulls(value, fields[name], at.Field(name))
		}
	case []any:
		items, _ := merged.([]any)
		byName := map[[2]string]any{}
		for _, item := range items {
			byName[identity(item)] = item
		}
		for i, item := range authored {
			if id := identity(item); id[0] != "" {
				l.warnOfNulls(item, byName[id], at.Item(i))
			}
		}
	}
}

// overlay merges authored properties into the generated ones.
func (c *component) overlay(hatch map[string]any) {
	c.mergeObject(c.properties, hatch, nil, schema.At("cluster"))
}

// mergeObject merges one object into another. Items of lists with names are merged by name; new
// ones go to the end, so that generated items stay.
func (c *component) mergeObject(onto, more map[string]any, at, from schema.Path) {
	for name, value := range more {
		at, from := at.Field(name), from.Field(name)
		switch below := onto[name].(type) {
		case map[string]any:
			if above, ok := value.(map[string]any); ok {
				c.mergeObject(below, above, at, from)
				continue
			}
		case []any:
			if above, ok := value.([]any); ok && allNamed(below) && allNamed(above) {
				onto[name] = c.mergeList(below, above, at, from)
				continue
			}
		}
		onto[name] = value
		c.addSource(at, from)
	}
}

func (c *component) mergeList(below, above []any, at, from schema.Path) []any {
	all := slices.Clone(below)
	for i, item := range above {
		same := slices.IndexFunc(below, func(other any) bool { return identity(other) == identity(item) })
		if same < 0 {
			c.addSource(at.Item(len(all)), from.Item(i))
			all = append(all, item)
			continue
		}
		onto, _ := all[same].(map[string]any)
		more, _ := item.(map[string]any)
		c.mergeObject(onto, more, at.Item(same), from.Item(i))
	}
	return all
}

// allNamed reports whether all items of a list have names.
func allNamed(items []any) bool {
	return !slices.ContainsFunc(items, func(item any) bool { return identity(item)[0] == "" })
}

// identity returns what identifies an item of a list: its name and, for a reference to a part of
// something, the key.
func identity(item any) [2]string {
	m, _ := item.(map[string]any)
	name, _ := m["name"].(string)
	key, _ := m["key"].(string)
	return [2]string{name, key}
}

func (l *lowering) objectStore(store map[string]any) compose.Component {
	c := &component{properties: map[string]any{"objectName": l.cluster}}
	from, at := schema.At("objectStore"), schema.At("configuration")
	c.properties["configuration"] = map[string]any{"destinationPath": store["destinationPath"]} // also an empty one, which is refused
	c.addSource(at.Field("destinationPath"), from.Field("destinationPath"))
	c.set(at.Field("endpointURL"), store["endpointURL"], from.Field("endpointURL"))
	c.set(at.Field("s3Credentials"), credentials(store["secretName"]), from.Field("secretName"))
	c.set(schema.At("retentionPolicy"), store["retentionPolicy"], from.Field("retentionPolicy"))
	return compose.Component{Name: l.name + "-objectstore", Type: "cnpg-objectstore", Properties: c.properties, Sources: append(c.sources, compose.Source{At: at, From: from})}
}

func (l *lowering) pooler(pooler map[string]any) compose.Component {
	c := &component{properties: map[string]any{"cluster": map[string]any{"name": l.cluster}}}
	from, at := schema.At("pooler"), schema.At("pgbouncer")
	instances, said := pooler["instances"].(int64)
	if !said {
		instances = 3
	}
	if instances > 0 {
		c.set(schema.At("instances"), instances, from.Field("instances"))
	}
	for _, preset := range []struct {
		at, from schema.Path
		value    string
	}{{schema.At("type"), from.Field("type"), "rw"}, {at.Field("poolMode"), from.Field("poolMode"), "session"}} {
		value, _ := pooler[preset.from[1].Key].(string)
		if value == "" {
			value = preset.value
		}
		c.set(preset.at, value, preset.from)
	}
	c.set(at.Field("parameters"), l.toStrings(pooler["parameters"], from.Field("parameters")), from.Field("parameters"))
	c.set(at.Field("image"), pooler["image"], from.Field("image"))
	return compose.Component{Name: l.name + "-pooler", Type: "cnpg-pooler", Properties: c.properties, Sources: append(c.sources, compose.Source{At: at, From: from})}
}

// databases returns the components for the databases in the cluster. Their objects have names that
// Kubernetes allows, whatever PostgreSQL allows.
func (l *lowering) databases() []compose.Component {
	items, _ := l.in["databases"].([]any)
	var all []compose.Component
	first := map[string]int{}
	for i, item := range items {
		database, _ := item.(map[string]any)
		from := schema.At("databases").Item(i)
		name, _ := database["name"].(string)
		if j, twice := first[name]; twice {
			l.report(schema.NameDuplicate, from.Field("name"), fmt.Sprintf("databases[%d] is the database %s, too", j, name), "")
			continue
		}
		first[name] = i
		c := &component{properties: map[string]any{"cluster": map[string]any{"name": l.cluster}, "objectName": compose.Name(253, l.cluster, name)}}
		c.sources = append(c.sources, compose.Source{From: from}, compose.Source{At: schema.At("objectName"), From: from.Field("name")})
		for _, field := range []string{"name", "owner"} {
			c.properties[field] = database[field]
		}
		for field, usual := range map[string]string{"ensure": "present", "databaseReclaimPolicy": "retain"} {
			if value := database[field]; value != nil && value != "" && value != usual {
				c.properties[field] = value
			}
		}
		extensions, _ := database["extensions"].([]any)
		for _, item := range extensions {
			if extension, ok := item.(map[string]any); ok && (extension["ensure"] == nil || extension["ensure"] == "") {
				extension["ensure"] = "present"
			}
		}
		if len(extensions) > 0 {
			c.properties["extensions"] = extensions
		}
		all = append(all, compose.Component{Name: compose.Name(253, l.name, "db", name), Type: "cnpg-database", Properties: c.properties, Sources: c.sources})
	}
	return all
}
