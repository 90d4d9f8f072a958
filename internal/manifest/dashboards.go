package manifest

import "github.com/armature-go/armature/object"

// panel is a row of the tables of panels. Names of metrics and labels stand in <>.
type panel struct {
	title, description string
	kind               string // Grafana's type: stat, timeseries, table
	unit               string // Grafana's unit: none, bool, s, reqps
	width              int    // of 24 columns
	query              string
	legend             string      // of a table: the title of the column with the values; empty leaves it out
	extraQueries       [][2]string // pairs of query and legend
}

// overviewPanels are the panels of the dashboard about an operator.
var overviewPanels = []panel{
	{"Ready", "Resources that are ready.", "stat", "none", 6, `sum by (owner_kind) (max by (owner_kind, <namespace>, name) (<condition>{controller="<operator>",condition="Ready"}))`, "{{owner_kind}}", nil},
	{"Not ready", "Resources that are not.", "stat", "none", 6, `count by (owner_kind) (max by (owner_kind, <namespace>, name) (<condition>{controller="<operator>",condition="Ready"}) == 0)`, "{{owner_kind}}", nil},
	{"Waiting components", "Components that are held back by something that has to be there first.", "stat", "none", 6, `count by (owner_kind) (max by (owner_kind, <namespace>, name, component) (<blocked>{controller="<operator>"}))`, "{{owner_kind}}", nil},
	{"Leading instances", "1 is right.", "stat", "none", 6, `sum by (name) (` + leaders + `)`, "{{name}}", nil},
	{"Changes", "Writes to objects. At rest there are none.", "timeseries", "ops", 12, `sum by (component, action) (rate(<changes>{controller="<operator>"}[$__rate_interval]))`, "{{component}} {{action}}", nil},
	{"Failures", "Passes in which a component failed.", "timeseries", "ops", 12, `sum by (component, reason) (rate(<errors>{controller="<operator>"}[$__rate_interval]))`, "{{component}} {{reason}}", nil},
	{"Time for a component", "Of one pass: the median, and what one of a hundred exceeds.", "timeseries", "s", 12, `histogram_quantile(0.5, sum by (component, le) (rate(<duration>_bucket{controller="<operator>"}[$__rate_interval])))`, "{{component}}, median", [][2]string{
		{`histogram_quantile(0.99, sum by (component, le) (rate(<duration>_bucket{controller="<operator>"}[$__rate_interval])))`, "{{component}}, one of a hundred"},
	}},
	{"Requests to the API server", "By the status code of the answer. 403 is a missing right, a quota or a policy.", "timeseries", "reqps", 12, `sum by (verb, code) (rate(<requests>{controller="<operator>"}[$__rate_interval]))`, "{{verb}} {{code}}", nil},
	{"Passes", "By how they ended.", "timeseries", "ops", 12, `sum by (controller, result) (rate(<reconciles>{<controllers>}[$__rate_interval]))`, "{{controller}} {{result}}", nil},
	{"Time for a pass", "What one of a hundred exceeds.", "timeseries", "s", 12, `histogram_quantile(0.99, sum by (controller, le) (rate(<reconcileSeconds>_bucket{<controllers>}[$__rate_interval])))`, "{{controller}}", nil},
	{"Resources that wait for their turn", "", "timeseries", "none", 12, `sum by (controller) (<queueDepth>{<controllers>})`, "{{controller}}", nil},
	{"Time until their turn", "What one of a hundred exceeds.", "timeseries", "s", 12, `histogram_quantile(0.99, sum by (controller, le) (rate(<queueSeconds>_bucket{<controllers>}[$__rate_interval])))`, "{{controller}}", nil},
	{"Panics", "Each is a mistake in the code of the operator.", "timeseries", "none", 24, `sum by (component) (increase(<panics>{controller="<operator>"}[$__rate_interval]))`, "{{component}}", [][2]string{
		{`sum by (controller) (increase(<reconcilePanics>{<controllers>}[$__rate_interval]))`, "{{controller}}"},
	}},
}

// conditionPanels are the panels of the dashboard about its resources. The dashboard's
// variables kind and namespace select the resources.
var conditionPanels = []panel{
	{"Conditions", "The conditions of each resource.", "table", "bool", 12, `max by (owner_kind, <namespace>, name, condition) (<condition>{<chosen>})`, "Status", nil},
	{"Reasons of components", "Why a component is as it is.", "table", "none", 12, `max by (owner_kind, <namespace>, name, component, category, reason) (<reason>{<chosen>})`, "", nil},
	{"Not ready since", "How long each resource has not been ready.", "table", "s", 12, `time() - max by (owner_kind, <namespace>, name) (<since>{<chosen>,condition="Ready"} and <condition>{<chosen>,condition="Ready"} == 0)`, "Not ready for", nil},
	{"Waiting since", "How long each component has been held back.", "table", "s", 12, `time() - max by (owner_kind, <namespace>, name, component) (<blocked>{<chosen>})`, "Waiting for", nil},
	{"Grace periods", "How long each component still has until it counts as failed.", "table", "s", 12, `max by (owner_kind, <namespace>, name, component) (<grace>{<chosen>}) - time() > 0`, "Time left", nil},
	{"Components by reason", "", "timeseries", "none", 12, `count by (category, reason) (max by (owner_kind, <namespace>, name, component, category, reason) (<reason>{<chosen>}))`, "{{category}} {{reason}}", nil},
}

// dashboard is the JSON that Grafana imports.
type dashboard struct {
	UID           string         `json:"uid"`
	Title         string         `json:"title"`
	Description   string         `json:"description"`
	Tags          []string       `json:"tags"`
	SchemaVersion int            `json:"schemaVersion"`
	Editable      bool           `json:"editable"`
	Refresh       string         `json:"refresh"`
	Time          map[string]any `json:"time"`
	Templating    map[string]any `json:"templating"`
	Panels        []any          `json:"panels"`
}

// grafanaDatasource refers to the variable with which a person selects a Prometheus.
var grafanaDatasource = map[string]any{"type": "prometheus", "uid": "${datasource}"}

// dashboards returns the dashboards of an operator by file name.
func dashboards(operator, namespaceLabel string) map[string]dashboard {
	datasource := map[string]any{"name": "datasource", "type": "datasource", "query": "prometheus", "label": "Prometheus"}
	variable := func(name, label string) any {
		text := placeholders(operator, namespaceLabel).Replace(`label_values(<condition>{controller="<operator>"}, ` + label + `)`)
		return map[string]any{
			"name": name, "label": name, "type": "query", "datasource": grafanaDatasource, "query": map[string]any{"query": text, "refId": name},
			"refresh": 2, "multi": true, "includeAll": true, "allValue": ".*", "current": map[string]any{"text": "All", "value": "$__all"},
		}
	}
	overview := dashboard{
		UID: object.Name(40, operator, "overview"), Title: operator, Description: "What " + operator + " does.",
		Panels: layoutPanels(overviewPanels, operator, namespaceLabel), Templating: map[string]any{"list": []any{datasource}},
	}
	conditions := dashboard{
		UID: object.Name(40, operator, "conditions"), Title: operator + ": resources", Description: "How the resources of " + operator + " are.",
		Panels:     layoutPanels(conditionPanels, operator, namespaceLabel),
		Templating: map[string]any{"list": []any{datasource, variable("kind", "owner_kind"), variable("namespace", namespaceLabel)}},
	}
	all := map[string]dashboard{}
	for name, d := range map[string]dashboard{"overview": overview, "conditions": conditions} {
		d.Tags, d.SchemaVersion, d.Editable, d.Refresh = []string{"armature", operator}, 39, true, "30s"
		d.Time = map[string]any{"from": "now-6h", "to": "now"}
		all[operator+"-"+name+".json"] = d
	}
	return all
}

// layoutPanels places panels from left to right, and begins a new row where one does not fit.
func layoutPanels(panels []panel, operator, namespaceLabel string) []any {
	const total, height = 24, 8
	text := placeholders(operator, namespaceLabel)
	var all []any
	x, y := 0, 0
	for i, p := range panels {
		if x+p.width > total {
			x, y = 0, y+height
		}
		var targets []any
		for n, queryAndLegend := range append([][2]string{{p.query, p.legend}}, p.extraQueries...) {
			target := map[string]any{"refId": string(rune('A' + n)), "datasource": grafanaDatasource, "expr": text.Replace(queryAndLegend[0])}
			if p.kind == "table" {
				target["format"], target["instant"] = "table", true
			} else {
				target["legendFormat"] = queryAndLegend[1]
			}
			targets = append(targets, target)
		}
		fields := map[string]any{
			"id": i + 1, "title": p.title, "description": p.description, "type": p.kind, "datasource": grafanaDatasource, "targets": targets,
			"gridPos":     map[string]any{"x": x, "y": y, "w": p.width, "h": height},
			"fieldConfig": map[string]any{"defaults": map[string]any{"unit": p.unit}, "overrides": []any{}},
		}
		if p.kind == "table" {
			fields["transformations"] = []any{organizeColumns(p.legend, namespaceLabel)}
			fields["fieldConfig"] = map[string]any{"defaults": map[string]any{}, "overrides": []any{map[string]any{ // names have no unit
				"matcher":    map[string]any{"id": "byType", "options": "number"},
				"properties": []any{map[string]any{"id": "unit", "value": p.unit}},
			}}}
		}
		all = append(all, fields)
		x += p.width
	}
	return all
}

// organizeColumns returns the transformation that orders and titles the columns of a table. It
// drops Time, which is the time of the query, and Value unless that gets a title.
func organizeColumns(valueTitle, namespaceLabel string) map[string]any {
	order, titles := map[string]int{}, map[string]string{}
	for i, column := range [][2]string{
		{"owner_kind", "Kind"},
		{namespaceLabel, "Namespace"},
		{"name", "Name"},
		{"component", "Component"},
		{"condition", "Condition"},
		{"category", "Category"},
		{"reason", "Reason"},
		{"Value", valueTitle},
	} {
		order[column[0]], titles[column[0]] = i, column[1]
	}
	return map[string]any{"id": "organize", "options": map[string]any{
		"excludeByName": map[string]bool{"Time": true, "Value": valueTitle == ""}, "indexByName": order, "renameByName": titles,
	}}
}
