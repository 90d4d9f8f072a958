package cnpg

import (
	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/kinds"
	"github.com/armature-go/armature/schema"
)

// listsWithEnsure are the lists whose items have a field ensure. The Go type cannot tell an empty
// value from a missing one, so the default is written for both.
var listsWithEnsure = []string{"schemas[]", "extensions[]", "fdws[]", "servers[]"}

var database = kinds.Kind{
	Type:    "cnpg-database",
	Summary: "a database in a PostgreSQL cluster of CloudNativePG",
	Tier:    compose.TierServices,
	Kind: compose.Kind{
		GVK:        gvk(group, "Database"),
		Scope:      compose.Namespaced,
		References: []compose.Reference{toCluster},
		Unique:     []string{"database {spec.name} of cluster {spec.cluster.name}"},
		Lints:      databaseLints,
	},
	Empty: map[string]string{
		"ensure":                     "present",
		"databaseReclaimPolicy":      "retain",
		"fdws[].options[].ensure":    "present",
		"fdws[].usage[].type":        "grant",
		"servers[].options[].ensure": "present",
		"servers[].usage[].type":     "grant",
	},
	Completions: completions(),
	Refused:     refusals(),
	Fields: map[string]schema.Property{
		"cluster":               objectSchema("the cluster that the database is in; it cannot change later"),
		"ensure":                stringSchema("whether the database is to be there: present or absent"),
		"name":                  stringSchema("the name of the database in PostgreSQL; it cannot change later"),
		"owner":                 stringSchema("the role that owns the database"),
		"template":              stringSchema("the database that it is made from; it cannot change later"),
		"encoding":              stringSchema("its encoding; it cannot change later"),
		"locale":                stringSchema("its collation and character classes; it cannot change later"),
		"localeProvider":        stringSchema("who provides the locale: libc, icu or builtin; it cannot change later"),
		"localeCollate":         stringSchema("its collation; it cannot change later"),
		"localeCType":           stringSchema("its character classes; it cannot change later"),
		"icuLocale":             stringSchema("its locale of ICU; it cannot change later"),
		"icuRules":              stringSchema("more rules of collation for ICU; they cannot change later"),
		"builtinLocale":         stringSchema("its locale of the builtin provider; it cannot change later"),
		"collationVersion":      stringSchema("the version of its collation; it cannot change later"),
		"isTemplate":            booleanSchema("whether other databases can be made from it"),
		"allowConnections":      booleanSchema("whether anybody can connect"),
		"connectionLimit":       integerSchema("the most connections at once; -1 is no limit"),
		"tablespace":            stringSchema("the tablespace of its objects"),
		"databaseReclaimPolicy": stringSchema("what becomes of the database when this object is deleted: retain or delete"),
		"schemas":               objectListSchema("schemas that are, or are not, in it"),
		"extensions":            objectListSchema("extensions that are, or are not, in it"),
		"fdws":                  objectListSchema("foreign data wrappers that are, or are not, in it"),
		"servers":               objectListSchema("foreign servers that are, or are not, in it"),
	},
}

var databaseLints = bypassable([]compose.Lint{
	lint.Unique("spec.extensions|schemas|fdws|servers", "*.name", duplicateName, nil),
	lint.Unique("spec.fdws|servers.*.options|usage", "*.name", duplicateName, nil),
	lint.Rule("spec.servers.*.fdw", "the database has no such foreign data wrapper", "add it to fdws",
		func(v value) bool {
			return !v.Sibling("ensure").Is("absent") && !v.Spec("fdws").Contains("*.name", v.Text())
		}),
})

func completions() []kinds.Completion {
	var all []kinds.Completion
	for _, list := range listsWithEnsure {
		all = append(all, kinds.Completion{In: list, Field: "ensure", Value: "present"})
	}
	return all
}

func refusals() []kinds.Refusal {
	var all []kinds.Refusal
	for _, list := range listsWithEnsure {
		all = append(all, kinds.Refusal{At: list + ".ensure", Value: "", Why: "this is neither present nor absent", Hint: "leave the field out, or write one of them"})
	}
	return all
}
