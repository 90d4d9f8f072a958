package manifest

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/armature-go/armature/internal/metrics"
)

// known are all metrics that a query may name.
var known = []metrics.Series{
	metrics.Changes, metrics.Errors, metrics.Panics, metrics.Duration, metrics.Requests, metrics.Condition, metrics.Since, metrics.Reason, metrics.Blocked, metrics.Grace,
	metrics.Paused, metrics.PodProblem, metrics.Denied, metrics.PermissionMissing, metrics.Contested,
	reconcilesSeries, reconcileErrors, reconcilePanics, reconcileSeconds, queueSeconds, queueDepth, leaderSeries,
}

// queries returns all queries for an operator, each with the labels that its text refers to.
func queries(t *testing.T, label string) map[string][]string {
	t.Helper()
	all := map[string][]string{}
	for _, group := range alertRules("demo-operator", label).Groups {
		for _, r := range group.Rules {
			for _, text := range r.Annotations {
				all[r.Expr] = append(all[r.Expr], found(`\$labels\.(\w+)`, text)...)
			}
		}
	}
	raw, err := json.Marshal(dashboards("demo-operator", label))
	if err != nil {
		t.Fatal(err)
	}
	var boards map[string]struct {
		Panels []struct {
			Targets []struct {
				Expr         string `json:"expr"`
				LegendFormat string `json:"legendFormat"`
			} `json:"targets"`
		} `json:"panels"`
	}
	if err := json.Unmarshal(raw, &boards); err != nil {
		t.Fatal(err)
	}
	for _, board := range boards {
		for _, p := range board.Panels {
			for _, target := range p.Targets {
				all[target.Expr] = append(all[target.Expr], found(`\{\{(\w+)\}\}`, target.LegendFormat)...)
			}
		}
	}
	return all
}

// found returns the first group of each match.
func found(pattern, text string) []string {
	var all []string
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		all = append(all, m[1])
	}
	return all
}

// Queries use only existing metrics and labels, and texts only labels that the query returns.
func TestQueriesAreAboutSeriesThatThereAre(t *testing.T) {
	const label = "resource_namespace"
	all := queries(t, label)
	if len(all) < 25 {
		t.Fatalf("only %d queries", len(all))
	}
	used := map[string]bool{}
	for query, shown := range all {
		if strings.ContainsAny(query, "<") || strings.Count(query, "(") != strings.Count(query, ")") {
			t.Errorf("a name is left open, or a bracket: %s", query)
		}
		labels := []string{"le"}
		for _, m := range regexp.MustCompile(`(\w+)\{([^}]*)\}`).FindAllStringSubmatch(query, -1) {
			name := strings.TrimSuffix(strings.TrimSuffix(m[1], "_bucket"), "_count")
			at := slices.IndexFunc(known, func(s metrics.Series) bool { return s.Name == name })
			if at < 0 {
				t.Errorf("there is no series %s: %s", name, query)
				continue
			}
			used[name] = true
			has := slices.Clone(known[at].Labels)
			if i := slices.Index(has, "namespace"); i >= 0 {
				has[i] = label
			}
			labels = append(labels, has...)
			for _, selected := range found(`(\w+)(?:=|!)`, m[2]) {
				if !slices.Contains(has, selected) {
					t.Errorf("%s has no label %s: %s", name, selected, query)
				}
			}
		}
		if names := found(`\b((?:armature|controller_runtime|workqueue|leader_election)_\w+)`, query); len(names) != strings.Count(query, "{") {
			t.Errorf("a series is taken whatever its labels are: %s", query)
		}
		var grouped []string
		for _, list := range found(`by \(([^)]*)\)`, query) {
			for name := range strings.SplitSeq(list, ", ") {
				if grouped = append(grouped, name); !slices.Contains(labels, name) {
					t.Errorf("no series of it has label %s: %s", name, query)
				}
			}
		}
		for _, name := range shown {
			if !slices.Contains(grouped, name) {
				t.Errorf("label %s is shown and not asked for: %s", name, query)
			}
		}
	}
	for _, s := range known {
		if !used[s.Name] {
			t.Errorf("nobody asks for %s", s.Name)
		}
	}
}

// Grafana accepts dashboard UIDs of at most 40 bytes.
func TestDashboardsOfLongNamesHaveShortOnes(t *testing.T) {
	seen := map[string]bool{}
	for _, operator := range []string{strings.Repeat("a", 60), strings.Repeat("a", 61), "a"} {
		for file, d := range dashboards(operator, "namespace") {
			if len(d.UID) > 40 || seen[d.UID] {
				t.Errorf("%s has the name %s", file, d.UID)
			}
			seen[d.UID] = true
		}
	}
}

func TestTablesHaveNoRawColumns(t *testing.T) {
	tables := 0
	for _, board := range dashboards("demo-operator", "resource_namespace") {
		for _, item := range board.Panels {
			p := item.(map[string]any)
			if p["type"] != "table" {
				continue
			}
			tables++
			options := p["transformations"].([]any)[0].(map[string]any)["options"].(map[string]any)
			query := p["targets"].([]any)[0].(map[string]any)["expr"].(string)
			for column := range strings.SplitSeq("Time, Value, "+found(`by \(([^)]*)\)`, query)[0], ", ") {
				if !options["excludeByName"].(map[string]bool)[column] && options["renameByName"].(map[string]string)[column] == "" {
					t.Errorf("%s shows the raw column %s", p["title"], column)
				}
			}
		}
	}
	if tables == 0 {
		t.Error("there is no table")
	}
}
