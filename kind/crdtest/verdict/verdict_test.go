package verdict

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/schema"
	"github.com/armature-go/armature/schema/crd"
)

var (
	seed = flag.Uint64("seed", 7, "of the corpus")
	only = flag.String("kind", "", "the only kind to look at, for example Cluster; without, floors are checked")
)

// modules are where definitions come from, and in which directories of them. One with a
// version is not required: what its module needs does not go together with the others.
var modules = map[string]string{
	"github.com/cert-manager/cert-manager":                  "deploy/crds",
	"github.com/cloudnative-pg/cloudnative-pg":              "config/crd/bases",
	"github.com/cloudnative-pg/plugin-barman-cloud@v0.15.0": "config/crd/bases",
	"sigs.k8s.io/gateway-api":                               "config/crd/standard",
}

// largeKinds take most of the time. With -short they get the written samples, and no generated ones.
var largeKinds = []string{"Challenge", "Cluster", "ClusterIssuer", "GRPCRoute", "HTTPRoute", "Issuer", "Pooler"}

// own is where package crd has a definition with every class of rule, and objects.
const own = "../../../schema/crd/testdata"

// moduleDir is the directory of a module in the module cache.
func moduleDir(t *testing.T, module string) string {
	t.Helper()
	if strings.Contains(module, "@") {
		return armaturetest.Module(t, module)
	}
	dir, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}", module).Output()
	if err != nil || len(dir) == 0 {
		t.Fatalf("%s is not in the module cache: %v; fetch it with go mod download", module, err)
	}
	return strings.TrimSpace(string(dir))
}

var loaded struct {
	set   *crd.Set
	kinds []*kind
	files fstest.MapFS
}

// load returns all definitions, which it reads once.
func load(t *testing.T) (*crd.Set, []*kind, fstest.MapFS) {
	t.Helper()
	if loaded.set == nil {
		loaded.set, loaded.kinds, loaded.files = readDefinitions(t)
	}
	return loaded.set, slices.Clone(loaded.kinds), loaded.files
}

func readDefinitions(t *testing.T) (*crd.Set, []*kind, fstest.MapFS) {
	t.Helper()
	var sources []crd.Source
	var kinds []*kind
	files := fstest.MapFS{}
	dirs := []string{filepath.Join(own, "crds")}
	for _, module := range slices.Sorted(maps.Keys(modules)) {
		dirs = append(dirs, filepath.Join(moduleDir(t, module), modules[module]))
	}
	for _, dir := range dirs {
		sources = append(sources, crd.Path(dir))
		names, err := filepath.Glob(filepath.Join(dir, "*.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range names {
			text, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			definition := &apiextensionsv1.CustomResourceDefinition{}
			if err := yaml.Unmarshal(text, definition); err != nil || definition.Kind != "CustomResourceDefinition" {
				continue
			}
			files[filepath.Base(name)] = &fstest.MapFile{Data: text}
			for i := range definition.Spec.Versions {
				if v := &definition.Spec.Versions[i]; v.Served {
					kinds = append(kinds, &kind{crd: definition, version: v, schema: v.Schema.OpenAPIV3Schema})
				}
			}
		}
	}
	set, problems := crd.Load(sources...)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	if problems := set.Prepare(t.Context()); len(problems) > 0 {
		t.Fatal(problems)
	}
	return set, kinds, files
}

// server sends objects to a real API server.
type server struct {
	client    *http.Client
	host      string
	namespace string
}

func newServer(t *testing.T, files fstest.MapFS) *server {
	t.Helper()
	cluster := armaturetest.Server(t)
	cluster.InstallCRDs(t, files)
	client, err := rest.HTTPClientFor(cluster.Config())
	if err != nil {
		t.Fatal(err)
	}
	return &server{client, cluster.Config().Host, cluster.Namespace(t)}
}

// answer is what the server says to a request.
type answer struct {
	object   map[string]any // if it accepts
	status   *metav1.Status // if it refuses
	warnings []string
}

// path is where objects of a kind are.
func (s *server) path(k *kind) string {
	path := "/apis/" + k.crd.Spec.Group + "/" + k.version.Name + "/"
	if k.crd.Spec.Scope == apiextensionsv1.NamespaceScoped {
		path += "namespaces/" + s.namespace + "/"
	}
	return path + k.crd.Spec.Names.Plural
}

// create asks for a creation that is not carried out.
func (s *server) create(t *testing.T, k *kind, object map[string]any, fieldValidation string) answer {
	t.Helper()
	return s.send(t, http.MethodPost, s.path(k)+"?dryRun=All&fieldValidation="+fieldValidation, encoded(object))
}

// send sends a request until the server is not too busy for it.
func (s *server) send(t *testing.T, method, path, body string) answer {
	t.Helper()
	for range 100 {
		request, err := http.NewRequestWithContext(t.Context(), method, s.host+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Content-Type", "application/json")
		response, err := s.client.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(response.Body)
		response.Body.Close()
		if err != nil {
			t.Fatal(err)
		}
		switch {
		case response.StatusCode == http.StatusTooManyRequests:
			time.Sleep(50 * time.Millisecond)
			continue
		case response.StatusCode < 300:
			warnings, errs := utilnet.ParseWarningHeaders(response.Header["Warning"])
			if len(errs) > 0 {
				t.Fatal(errs)
			}
			got := answer{object: decoded(text).(map[string]any)}
			for _, w := range warnings {
				got.warnings = append(got.warnings, w.Text)
			}
			slices.Sort(got.warnings)
			return got
		}
		status := &metav1.Status{}
		if err := json.NewDecoder(bytes.NewReader(text)).Decode(status); err != nil {
			t.Fatalf("%v: %s", err, text)
		}
		return answer{status: status}
	}
	t.Fatal("the server is busy")
	return answer{}
}

// same compares an answer of the server with the verdict, and says how they differ.
func same(got answer, verdict crd.Verdict) string {
	switch {
	case got.status == nil && verdict.Status == nil:
		theirs, ours := essence(got.object), essence(verdict.Object)
		if encoded(theirs) == encoded(ours) { // which is much faster
			return cmp.Diff(got.warnings, warnings(verdict, got.warnings))
		}
		return cmp.Diff(theirs, ours)
	case got.status == nil:
		return "the server accepts it, and we do not: " + verdict.Status.Message
	case verdict.Status == nil:
		return "the server refuses it, and we do not: " + got.status.Message
	case got.status.Code != verdict.Status.Code || got.status.Reason != verdict.Status.Reason:
		return fmt.Sprintf("the server says %d %s, and we say %d %s", got.status.Code, got.status.Message, verdict.Status.Code, verdict.Status.Message)
	case got.status.Code == http.StatusUnprocessableEntity:
		return cmp.Diff(causes(got.status), causes(verdict.Status))
	case got.status.Message != verdict.Status.Message:
		return fmt.Sprintf("the server says\n%s\nand we say\n%s", got.status.Message, verdict.Status.Message)
	}
	return ""
}

// warnings are what we say that the server warns of, in its words. It says no more than four
// kilobytes; what is over that is left out here, too.
func warnings(verdict crd.Verdict, said []string) []string {
	var all []string
	for _, p := range verdict.Problems {
		if p.Code == schema.VersionDeprecated {
			all = append(all, p.Message)
		}
		if p.Code == schema.ValueRule && p.Severity == schema.SeverityWarning {
			all = append(all, p.Path.String()+": "+p.Message)
		}
		if p.Code == schema.ObjectMetadata && strings.HasPrefix(p.Path.String(), "metadata.finalizers") {
			all = append(all, "metadata.finalizers: "+p.Message)
		}
	}
	slices.Sort(all)
	all = slices.Compact(all) // the server says everything once
	if len(strings.Join(all, "")) > 4096 {
		all = slices.DeleteFunc(all, func(text string) bool { return !slices.Contains(said, text) })
	}
	return all
}

// causes are the causes of a refusal, in an order that does not depend on that of maps.
func causes(status *metav1.Status) []string {
	if status == nil || status.Details == nil {
		return nil
	}
	var all []string
	for _, c := range status.Details.Causes {
		all = append(all, fmt.Sprintf("%s %s: %s", c.Field, c.Type, c.Message))
	}
	slices.Sort(all)
	return all
}

// essence is an object without what only a server can add to it.
func essence(object map[string]any) map[string]any {
	object = clone(object)
	if metadata, ok := object["metadata"].(map[string]any); ok {
		if metadata["generateName"] != nil {
			delete(metadata, "name")
		}
		for _, name := range []string{"uid", "creationTimestamp", "managedFields", "generation", "namespace", "resourceVersion"} {
			delete(metadata, name)
		}
	}
	return object
}

// tally counts what the server has said about the rules.
type tally struct {
	sync.Mutex
	kept, broken map[string]int
	sent, agreed map[string]int    // by why, and refused or accepted
	rules        map[string][]kept // by kind and place
	failures     int
}

func TestVerdictsAreTheServers(t *testing.T) {
	set, kinds, files := load(t)
	s := newServer(t, files)
	began := time.Now()
	counts := &tally{kept: map[string]int{}, broken: map[string]int{}, sent: map[string]int{}, agreed: map[string]int{}, rules: map[string][]kept{}}
	work := make(chan sample, 1000)
	var workers sync.WaitGroup
	for range 4 {
		workers.Go(func() {
			for one := range work {
				judge(t, set, s, one, counts)
			}
		})
	}
	var rules, update []rule
	for _, k := range kinds {
		if *only != "" && k.crd.Spec.Names.Kind != *only {
			continue
		}
		start := time.Now()
		c := corpusOf(t.Context(), k, set)
		t.Logf("%s: %d samples in %s", k, len(c.samples), time.Since(start).Round(time.Millisecond))
		rules, update = append(rules, c.rules...), append(update, c.update...)
		for _, one := range c.samples {
			work <- one
		}
	}
	for _, one := range written(t, kinds) {
		if *only == "" || one.kind.crd.Spec.Names.Kind == *only {
			work <- one
		}
	}
	close(work)
	workers.Wait()
	t.Logf("seed %d, %s: sent %d objects of %d kinds, agreed on %d", *seed, time.Since(began).Round(time.Second), sum(counts.sent), len(kinds), sum(counts.agreed))
	counts.report(t, rules, update)
}

func sum(counts map[string]int) int {
	n := 0
	for _, m := range counts {
		n += m
	}
	return n
}

// judge sends one object both ways.
func judge(t *testing.T, set *crd.Set, s *server, one sample, counts *tally) {
	t.Helper()
	verdict := set.Check(t.Context(), one.object)
	got := s.create(t, one.kind, one.object, "Strict")
	difference := same(got, verdict)
	counts.Lock()
	defer counts.Unlock()
	counts.sent[one.why]++
	if difference != "" {
		if counts.failures++; counts.failures <= 10 {
			t.Errorf("%s, %s %v:\n%s\n%s", one.kind, one.why, one.aims, difference, encoded(one.object))
		}
		return
	}
	counts.agreed[one.why]++
	if got.status == nil {
		counts.keep(one.kind, one.kind.schema, place{}, one.object)
		return
	}
	if got.status.Details == nil {
		return
	}
	aims := []rule{}
	switch {
	case one.aims != nil:
		aims = append(aims, *one.aims)
	case one.why == byHand:
		for _, p := range places(one.kind.schema, nil) {
			aims = append(aims, one.kind.rules(p)...)
		}
	}
	for _, r := range aims {
		if r.names(got.status.Details.Causes) {
			counts.broken[r.String()]++
		}
	}
}

// keep counts the rules that an accepted object keeps.
func (c *tally) keep(k *kind, s *props, p place, value any) {
	id := k.String() + p.id()
	rules, known := c.rules[id]
	if !known {
		p.schema = s
		for _, r := range k.rules(p) {
			rules = append(rules, kept{r.String(), r.class == "keys" || r.class == "set"})
		}
		c.rules[id] = rules
	}
	for _, r := range rules {
		if list, ok := value.([]any); !r.several || ok && len(list) > 1 {
			c.kept[r.id]++
		}
	}
	down := func(next step, below *props, value any) {
		if value != nil {
			c.keep(k, below, place{path: append(slices.Clip(p.path), next)}, value)
		}
	}
	switch value := value.(type) {
	case map[string]any:
		for name, v := range value {
			if field, ok := s.Properties[name]; ok {
				down(step{field: name}, &field, v)
			} else if s.AdditionalProperties != nil && s.AdditionalProperties.Schema != nil {
				down(step{entry: true}, s.AdditionalProperties.Schema, v)
			}
		}
	case []any:
		for _, v := range value[:min(len(value), 8)] {
			if s.Items != nil && s.Items.Schema != nil {
				down(step{item: true}, s.Items.Schema, v)
			}
		}
	}
}

// kept is a rule that is kept by a value at its place; if it is about several items, by
// a list that has some.
type kept struct {
	id      string
	several bool
}

// shadowed are rules that no object can keep, or that none can break, by a text that only
// they have in their names, and why.
var shadowed = []struct{ rule, why string }{
	{"never kept: ObjectStore.barmancloud.cnpg.io/v1 .spec.configuration.serverName type", "a rule of configuration forbids the field"},
	{`"self.type in ['Exact','PathPrefix'] || self.type == 'RegularExpression'"`, "so does the enum, and rules are not run when it is broken"},
	{`.spec.hostnames cel "self.all(h, !h.contains('*')`, "the pattern of each hostname asks for the same"},
	{`.spec.hostnames cel "self.all(h, h.contains('*')`, "the pattern of each hostname asks for the same"},
}

// report says how many rules of each class were hit: each has to be kept by an object and
// broken by one.
func (c *tally) report(t *testing.T, rules, update []rule) {
	t.Helper()
	type row struct{ all, kept, broken int }
	rows := map[string]*row{}
	var missing []string
	for _, r := range rules {
		id := r.String()
		if rows[r.class] == nil {
			rows[r.class] = &row{}
		}
		rows[r.class].all++
		if c.kept[id] > 0 {
			rows[r.class].kept++
		} else {
			missing = append(missing, "never kept: "+id)
		}
		if c.broken[id] > 0 {
			rows[r.class].broken++
		} else {
			missing = append(missing, "never broken: "+id)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(rows)) {
		t.Logf("%-14s %5d rules, %5d kept, %5d broken", name, rows[name].all, rows[name].kept, rows[name].broken)
	}
	t.Logf("%d rules compare with the old object", len(update))
	complain := t.Errorf
	if *only != "" || *seed != 7 { // another corpus misses other rules
		complain = t.Logf
	}
	for _, s := range shadowed {
		if testing.Short() && !slices.ContainsFunc(rules, func(r rule) bool { return strings.Contains("never kept: "+r.String(), s.rule) }) {
			continue // a rule of a large kind
		}
		before := len(missing)
		missing = slices.DeleteFunc(missing, func(text string) bool { return strings.Contains(text, s.rule) })
		if len(missing) == before {
			complain("%s: it can be hit, although %s", s.rule, s.why)
		}
	}
	for _, text := range missing {
		complain("%s", text)
	}
}
