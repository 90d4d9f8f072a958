package command

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/armature-go/armature/cmd/armature/application"
	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/kinds"
	"github.com/armature-go/armature/schema"
)

// shown is what the scenarios of testdata/build show: of each component type, what is told
// of which property, and what is let through under a policy.
type shown struct {
	told     map[string]bool   // type, code and path: cnpg-cluster value.zero startDelay
	messages map[string]string // of those, one after the other
	allowed  map[string]bool   // type and path, under a policy
	accepted map[string]bool   // type and path, with or without one
}

var index = regexp.MustCompile(`\[\d+\]`)

// general is a path with [] for every item.
func general(path string) string { return index.ReplaceAllString(path, "[]") }

// scenarios builds them all, once for all tests.
func scenarios(t *testing.T) shown {
	t.Helper()
	if allShown.told == nil {
		allShown = buildAll(t)
	}
	return allShown
}

var allShown shown

func buildAll(t *testing.T) shown {
	t.Helper()
	s := shown{map[string]bool{}, map[string]string{}, map[string]bool{}, map[string]bool{}}
	apps, err := filepath.Glob("testdata/build/*/app.yaml")
	if err != nil {
		t.Fatal(err)
	}
	crds := strings.Join(operators(t), ",")
	root, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for _, app := range apps {
		t.Chdir(filepath.Join(root, filepath.Dir(app)))
		components := authored(t)
		code, _, stderr := run(t, append(arguments(t, crds), "-o", "json")...)
		var report struct {
			Problems []struct {
				Code    schema.Code `json:"code"`
				Path    string      `json:"path"`
				Message string      `json:"message"`
			} `json:"problems"`
		}
		if err := json.NewDecoder(strings.NewReader(stderr)).Decode(&report); err != nil {
			t.Fatalf("%s: %v: %s", app, err, stderr)
		}
		for _, p := range report.Problems {
			for i, c := range components {
				at := schema.At("spec", "components").Item(i)
				path, ok := strings.CutPrefix(p.Path, at.Field("properties").String()+".")
				if ok || p.Path == at.String() {
					key := c.Type + " " + string(p.Code) + " " + general(strings.TrimPrefix(path, at.String()))
					s.told[key] = true
					s.messages[key] += p.Message + "\n"
				}
			}
		}
		_, err := os.Stat("policy.yaml")
		for _, c := range components {
			leaves(c.Properties, nil, func(path string) {
				s.accepted[c.Type+" "+path] = s.accepted[c.Type+" "+path] || code == cli.Done
				s.allowed[c.Type+" "+path] = s.allowed[c.Type+" "+path] || code == cli.Done && err == nil
			})
		}
	}
	t.Chdir(root)
	return s
}

type component struct {
	Type       string
	Properties map[string]any
}

// authored are the components of app.yaml.
func authored(t *testing.T) []component {
	t.Helper()
	file, err := os.Open("app.yaml")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	var all []component
	for doc := range schema.Documents("app.yaml", file) {
		root, _ := doc.Value.(map[string]any)
		spec, _ := root["spec"].(map[string]any)
		list, _ := spec["components"].([]any)
		for _, item := range list {
			m, _ := item.(map[string]any)
			c := component{}
			c.Type, _ = m["type"].(string)
			c.Properties, _ = m["properties"].(map[string]any)
			all = append(all, c)
		}
	}
	return all
}

// leaves calls f with every path there is in a value, those around others, too.
func leaves(value any, at schema.Path, f func(string)) {
	if len(at) > 0 {
		f(general(at.String()))
	}
	switch value := value.(type) {
	case map[string]any:
		for name, below := range value {
			leaves(below, at.Field(name), f)
		}
	case []any:
		for i, below := range value {
			leaves(below, at.Item(i), f)
		}
	}
}

// property is a path of an object as one of the component's properties.
func property(path string) string {
	return general(regexp.MustCompile(`\[[^\]]*\]`).ReplaceAllString(strings.TrimPrefix(path, "spec."), "[]"))
}

// Every entry of the tables of the kinds is shown: each zero and each empty text that would
// become a default, each field that is refused, and each image, claim, block of resources
// and security context with a policy that allows and with one that refuses.
func TestEveryTableEntryIsShown(t *testing.T) {
	s := scenarios(t)
	told := func(kind *kinds.Kind, path string, codes ...schema.Code) {
		t.Helper()
		if !slices.ContainsFunc(codes, func(code schema.Code) bool {
			for key := range s.told {
				if rest, ok := strings.CutPrefix(key, kind.Type+" "+string(code)+" "+path); ok && (rest == "" || rest[0] == '.' || rest[0] == '[') {
					return true
				}
			}
			return false
		}) {
			t.Errorf("no scenario shows %s of %s with %v", path, kind.Type, codes)
		}
	}
	allowed := func(kind *kinds.Kind, path string) {
		t.Helper()
		if !s.allowed[kind.Type+" "+path] {
			t.Errorf("no scenario with a policy lets %s of %s through", path, kind.Type)
		}
	}
	entries := 0
	for _, about := range application.Registry().Components() {
		kind := application.Kind(about.Type)
		if kind == nil {
			continue
		}
		both := func(path string, codes ...schema.Code) {
			t.Helper()
			entries++
			told(kind, property(path), codes...)
			allowed(kind, property(path))
		}
		for path := range kind.Zeros {
			entries++
			told(kind, path, schema.ValueZero)
		}
		for path := range kind.Empty {
			if strings.Contains(path, "ephemeralContainers") {
				continue // the field is refused
			}
			entries++
			told(kind, path, schema.ValueEmpty)
		}
		for _, r := range kind.Refused {
			entries++
			told(kind, property(r.At), schema.FieldRefused)
		}
		row := kind.Kind.Policy
		for _, path := range row.Images {
			both(path, schema.ImageRef)
			both(path, schema.PolicyRegistry)
		}
		for _, path := range row.Resources {
			both(path, schema.PolicyCPU, schema.PolicyMemory)
		}
		for _, path := range row.Contexts {
			both(path, schema.PolicyPrivileged, schema.PolicySysctl)
		}
		for _, path := range row.Ungated {
			entries++
			told(kind, property(path), schema.PolicyUngated)
		}
		for _, c := range row.Claims {
			both(c.At+"."+c.Request, schema.PolicyStorage)
			if c.Size != "" {
				both(c.At+"."+c.Size, schema.PolicyStorage)
			}
		}
		for _, path := range row.Pods {
			for _, code := range []schema.Code{
				schema.PolicyHostNamespace, schema.PolicyHostPath, schema.PolicyHostPort, schema.PolicyHostProcess, schema.PolicyPrivileged,
				schema.PolicyLinuxCapability, schema.PolicySysctl, schema.PolicyProcMount, schema.PolicyCPU, schema.PolicyMemory, schema.PolicyStorage, schema.PolicyRegistry,
				schema.ImageRef,
			} {
				both(path, code)
			}
		}
		if row.Replicas != "" {
			both(row.Replicas, schema.PolicyReplicas)
		}
	}
	if entries < 50 {
		t.Errorf("the tables have %d entries", entries)
	}
}

// What bad input gets, and a golden file that shows it.
var badInput = []struct {
	input string
	code  schema.Code
	file  string
}{
	{"an unknown key of the envelope", schema.FieldUnknown, "../../../compose/testdata/envelope.txt"},
	{"an unknown type of components or traits", schema.TypeUnknown, "../../../compose/testdata/types.txt"},
	{"a wrong apiVersion or kind", schema.ObjectKind, "../../../compose/testdata/envelope.txt"},
	{"a wrong name", schema.ObjectMetadata, "../../../compose/testdata/envelope.txt"},
	{"the same application twice", schema.NameDuplicate, "../../../compose/testdata/same-application.txt"},
	{"the same component twice", schema.NameDuplicate, "testdata/build/all-problems/want.txt"},
	{"a capability that no profile has", schema.CapabilityMissing, "../../../compose/testdata/trait-without-capability.txt"},
	{"a property that is the platform's, even null", schema.FieldReserved, "../../../compose/testdata/trait-reserved.txt"},
	{"a key that the platform renders and no trait reads", schema.FieldUnknown, "../../../compose/testdata/profile-wrong.txt"},
	{"values that the platform renders, and that do not go together", schema.ValueInvalid, "../../../compose/testdata/capability-combination.txt"},
	{"a trait that is defined, and that nobody carries out", schema.TypeUnhandled, "../../../compose/testdata/capability-unhandled.txt"},
	{"a capability that nobody knows, strictly", schema.CapabilityUndefined, "../../../compose/testdata/capability-unknown-said.txt"},
	{"a rule that makes nothing", schema.LoweringRule, "../../../compose/testdata/lowered-to-nothing.txt"},
	{"a rule that fills a wrong slot", schema.LoweringRule, "../../../compose/testdata/lowered-misplaced.txt"},
	{"a rule without end", schema.LoweringLoop, "../../../compose/testdata/lowered-without-end.txt"},
	{"a misspelt key of a spec, null or not", schema.FieldUnknown, "testdata/build/nulls/want.txt"},
	{"a null in a list", schema.ValueNull, "testdata/build/nulls/want.txt"},
	{"a key with the wrong case, or two spellings of one", schema.FieldCase, "testdata/build/all-problems/want.txt"},
	{"a zero that would become a default", schema.ValueZero, "testdata/build/zeros-refused/want.txt"},
	{"an empty text that becomes a default", schema.ValueEmpty, "testdata/build/empty-texts-everywhere/want.txt"},
	{"an empty ensure, fields of pods that a Deployment has not, the serverName of a store", schema.FieldRefused, "testdata/build/fields-refused/want.txt"},
	{"an image without a tag", schema.ImageRef, "testdata/build/images-refused/want.txt"},
	{"an image from elsewhere", schema.PolicyRegistry, "testdata/build/policy-images-refused/want.txt"},
	{"an image that the operator chooses", schema.PolicyRegistry, "testdata/build/policy-operator-image/want.txt"},
	{"a request above its limit, huge pages", schema.ResourceBlock, "testdata/build/resources-refused/want.txt"},
	{"a wrong enum", schema.ValueEnum, "testdata/build/postgresql-refused/want.txt"},
	{"a wrong pattern", schema.ValuePattern, "testdata/build/postgresql-refused/want.txt"},
	{"a number out of its bounds", schema.ValueBound, "testdata/build/postgresql-refused/want.txt"},
	{"a field that is missing", schema.FieldRequired, "testdata/build/postgresql-refused/want.txt"},
	{"a rule of the kind's author", schema.ValueRule, "testdata/build/all-problems/want.txt"},
	{"components in a circle", schema.DependencyCycle, "testdata/build/delivery-refused/want.txt"},
	{"a reference that dangles", schema.ReferenceDangling, "testdata/build/references-dangling/want.txt"},
	{"a reference that dangles, strictly", schema.ReferenceDangling, "testdata/build/references-strict/want.txt"},
	{"an object of unknown scope", schema.ObjectScope, "../../../compose/raw/testdata/many-unknown.txt"},
	{"two owners of a Service, or of a database", schema.ObjectClaim, "testdata/build/claims-refused/want.txt"},
	{"the same object twice", schema.ObjectDuplicate, "../../../compose/testdata/same-object.txt"},
	{"an undeclared parameter", schema.ParameterUnknown, "testdata/delivery/package.txt"},
	{"a missing parameter, a default that uses a later one", schema.ParameterMissing, "testdata/delivery/package.txt"},
	{"a parameter of the wrong type", schema.ValueType, "testdata/delivery/package.txt"},
	{"a chart that does not render", schema.ChartInvalid, "testdata/delivery/chart.txt"},
	{"no object at all", schema.OutputEmpty, "testdata/build-nothing.txt"},
}

func TestAllBadInputIsShown(t *testing.T) {
	for _, row := range badInput {
		text, err := os.ReadFile(row.file)
		if err != nil {
			t.Errorf("%s: %v", row.input, err)
			continue
		}
		if !strings.Contains(string(text), "("+string(row.code)+")") {
			t.Errorf("%s: %s does not show %s", row.input, row.file, row.code)
		}
	}
}
