package operator_test

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	kresource "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/resource"
)

// alertRun is an operator whose scraped series are stretched over hours for promtool.
type alertRun struct {
	*fixture

	began   time.Time    // time 0 for promtool
	skipped atomic.Int64 // how far the operator's clock is ahead
}

// scrapedSeries is a series that begins with its scraped value, and grows each minute.
type scrapedSeries struct {
	name          string // with labels
	value, growth float64
	minutes       int // until it vanishes
}

// firingAlerts lists all alerts that fire at some minutes, each optionally followed by label matchers.
type firingAlerts map[int][]string

// alertCase changes the scraped series, if edit is not nil, and says what fires then.
type alertCase struct {
	name string
	edit func(*scrapedSeries)
	want firingAlerts
}

var alertScenarios = []struct {
	name  string
	run   func(*alertRun)
	cases []alertCase
}{
	{"healthy", (*alertRun).runHealthy, []alertCase{
		{"at rest", nil, firingAlerts{5: nil, 400: nil}},
		{"no instance", vanishAfter("", 12), firingAlerts{15: nil, 25: {"OperatorMissing"}}},
		{"slow passes", slowDown("controller_runtime_reconcile_time_seconds"), firingAlerts{5: nil, 25: {"ReconcileSlow"}}},
		{"slow queue", slowDown("workqueue_queue_duration_seconds"), firingAlerts{5: nil, 25: {"QueueSlow"}}},
	}},
	{"paused", (*alertRun).runPaused, []alertCase{
		{"for hours", nil, firingAlerts{400: {"ResourceNotReady"}}},
		{"just resumed", vanishAfter("armature_paused", 390), firingAlerts{400: {"ResourceNotReady"}}},
	}},
	{"blocked", (*alertRun).runBlocked, []alertCase{{"past its grace period", nil, firingAlerts{
		25: nil, 55: {"ResourceNotReady"}, 65: {"ResourceNotReady", `ComponentBlocked component="store"`}, 365: {"ResourceNotReady", "ComponentBlocked", `ResourceStuck name="x"`},
	}}}},
	{"bad image", (*alertRun).runBadImage, []alertCase{
		{"for good", nil, firingAlerts{10: nil, 20: {`PodNotRunning pod=~"web-.+",container="web",reason="ImagePullBackOff"`}}},
		{"briefly", vanishAfter("armature_component_pod_problem", 5), firingAlerts{15: nil, 20: nil}},
	}},
	{"fight", (*alertRun).runFight, []alertCase{
		{"for good", nil, firingAlerts{25: nil, 35: {`ComponentNotConverging name="x",component="store"`}, 400: {"ComponentNotConverging"}}},
	}},
	{"quota", (*alertRun).runOverQuota, []alertCase{
		{"for good", nil, firingAlerts{5: nil, 60: {"ResourceNotReady", "ComponentFailing", "ReconcileErrors"}}},
	}},
	{"forbidden request", (*alertRun).runForbidden, []alertCase{
		{"for good", nil, firingAlerts{60: {`RightMissing resource="secrets"`, "ResourceNotReady", "ComponentFailing", "ReconcileErrors"}}},
		{"once", stopCounting, firingAlerts{5: {"RightMissing"}, 20: nil}},
	}},
	{"failed access review", (*alertRun).runWithoutList, []alertCase{
		{"for good", nil, firingAlerts{60: {`RightMissing verb="list",resource="things"`}}},
	}},
	{"panic", (*alertRun).runPanic, []alertCase{
		{"for good", nil, firingAlerts{25: {"Panic", "ReconcileErrors"}}},
		{"once", stopCounting, firingAlerts{5: {"Panic"}, 20: nil}},
	}},
	{"standby", (*alertRun).runStandby, []alertCase{{"without a leader", nil, firingAlerts{0: nil, 10: {"LeaderMissing"}}}}},
}

func stopCounting(s *scrapedSeries) { s.growth = 0 }

func vanishAfter(prefix string, minutes int) func(*scrapedSeries) {
	return func(s *scrapedSeries) {
		if strings.HasPrefix(s.name, prefix) {
			s.minutes = minutes
		}
	}
}

// slowDown moves new observations to the last bucket: controller-runtime measures with the system clock.
func slowDown(histogram string) func(*scrapedSeries) {
	return func(s *scrapedSeries) {
		if strings.HasPrefix(s.name, histogram+"_bucket") && !contains(s.name, `le="+Inf"`) {
			s.growth = 0
		}
	}
}

// The scenarios run before the parallel tests. Those leave the series of hundreds of operators in the
// shared registry, which makes each scrape take seconds.
func TestAlerts(t *testing.T) {
	if _, err := exec.LookPath("promtool"); err != nil {
		t.Skip("needs promtool, of the Debian package prometheus")
	}
	for _, tt := range alertScenarios {
		t.Run(tt.name, func(t *testing.T) {
			r := &alertRun{fixture: setUp(t), began: time.Now()}
			r.metrics = armaturetest.FreeAddress()
			r.now = func() time.Time { return time.Now().Add(time.Duration(r.skipped.Load())) }
			tt.run(r)
			r.checkAlerts(tt.cases)
		})
	}
}

func TestEveryAlertFiresInAScenario(t *testing.T) {
	var tested strings.Builder
	for _, scenario := range alertScenarios {
		for _, c := range scenario.cases {
			fmt.Fprint(&tested, c.want)
		}
	}
	for _, match := range regexp.MustCompile(`alert: (\w+)`).FindAllStringSubmatch(printAlertRules(t, "op"), -1) {
		if !contains(tested.String(), match[1]) {
			t.Errorf("%s fires in no scenario", match[1])
		}
	}
}

func printAlertRules(t *testing.T, name string) string {
	t.Helper()
	rules, stderr, exit := operator.Ask(t.Context(), operator.Options{Name: name}, "observability", "--alert-format", "rules")
	if exit != 0 {
		t.Fatal(stderr)
	}
	return rules
}

func buildSettings(x *thing, _ *resource.Facts) ([]component.Component, error) {
	return []component.Component{holding(x, "settings")}, nil
}

func buildSecretReader(x *thing, _ *resource.Facts) ([]component.Component, error) {
	components := storeOf(resource.Observe(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: x.Namespace, Name: "s"}}).BlockOnAbsence())
	components[0].Grace = time.Minute
	return components, nil
}

func (r *alertRun) runHealthy() {
	r.elected = true
	r.run(configMaps, buildSettings)
	r.waitFor(r.create("x", "a"), "Ready True Healthy")
	r.passes(5)
}

func (r *alertRun) runPaused() {
	r.patchAsPlatform(r.create("x", "a"), `{"metadata":{"annotations":{"armature.dev/pause":"true"}}}`)
	r.run(configMaps, buildSettings)
	r.wait("x", "Ready False Paused")
}

func (r *alertRun) runBlocked() {
	r.run(configMaps, buildSecretReader)
	r.waitFor(r.create("x", ""), "StoreReady False Blocked")
	r.skipped.Store(int64(2 * time.Minute))
	r.awaitSeries(`category="grace"`)
	r.passes(5)
}

func (r *alertRun) runBadImage() {
	r.run(operator.Kinds{Owns: []object.Object{&appsv1.Deployment{}}}, func(*thing, *resource.Facts) ([]component.Component, error) {
		d := deployment(r.fixture, "1", 1)
		d.Spec.Template.Annotations = map[string]string{"plane.armature.dev/pull-fail": "true"}
		return storeOf(resource.Manage(d)), nil
	})
	r.waitFor(r.create("x", ""), "StoreReady False Creating")
	r.skipped.Store(int64(time.Minute)) // the operator does not look at pods at once
	r.awaitSeries(`reason="ImagePullBackOff"`)
}

func (r *alertRun) runFight() {
	r.run(configMaps, buildSettings)
	x := r.create("x", "ours")
	r.waitFor(x, "Ready True Healthy")
	armaturetest.Eventually(r, time.Minute, func() string {
		r.patchAsPlatform(r.configMap("settings"), `{"data":{"value":"theirs"}}`)
		r.must(r.Get(r.Context(), client.ObjectKeyFromObject(x), x))
		if conditions := fmt.Sprint(x.Status.Conditions); !contains(conditions, "keeps changing") {
			return conditions
		}
		return ""
	})
}

func (r *alertRun) runOverQuota() {
	r.must(r.Create(r.Context(), &corev1.ResourceQuota{
		ObjectMeta: metav1.ObjectMeta{Namespace: r.ns, Name: "none"},
		Spec:       corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{"count/configmaps": kresource.MustParse("0")}},
	}))
	armaturetest.Eventually(r, time.Minute, func() string {
		if r.Create(r.Context(), r.configMap("probe"), client.DryRunAll) == nil {
			return "the quota is not enforced yet"
		}
		return ""
	})
	r.run(configMaps, buildSettings)
	r.waitFor(r.create("x", "a"), "StoreReady False Error quota")
	r.passes(5)
}

func (r *alertRun) runForbidden() {
	r.health = armaturetest.FreeAddress()
	r.runWith(configMaps, buildSecretReader, r.as(thingRules...))
	r.ready("ok")
	r.waitFor(r.create("x", ""), "StoreReady False PermissionDenied")
	r.passes(5)
}

// runWithoutList runs an operator that may not list its owners, and so never tries to.
func (r *alertRun) runWithoutList() {
	r.health = armaturetest.FreeAddress()
	r.runWith(configMaps, buildSettings, r.as(append(slices.Clone(thingRules[1:]), may("test.armature.dev", "things", "get", "watch"))...))
	r.ready("may not list things")
}

func (r *alertRun) runPanic() {
	r.run(configMaps, func(*thing, *resource.Facts) ([]component.Component, error) { panic("for the test") })
	r.create("x", "")
	r.awaitSeries("armature_panics_total")
	r.passes(5)
}

// runStandby runs an instance that cannot get its lease, which is not named after the operator.
func (r *alertRun) runStandby() {
	lease := &coordinationv1.Lease{
		ObjectMeta: metav1.ObjectMeta{Namespace: r.ns, Name: "lock-" + r.name},
		Spec:       coordinationv1.LeaseSpec{HolderIdentity: new("gone"), LeaseDurationSeconds: new(int32(3600))},
	}
	r.must(r.Create(r.Context(), lease))
	ctx, cancel := context.WithCancel(r.Context())
	ended := make(chan error, 1)
	settings := operator.Settings{Config: r.cluster.Config(), Metrics: r.metrics, LeaseIn: r.ns, Lease: lease.Name}
	go func() { ended <- operator.Run(ctx, operator.Options{Name: r.name}, settings) }()
	r.Cleanup(func() {
		cancel()
		r.must(<-ended)
	})
	r.awaitSeries("leader_election_master_status")
}

// awaitSeries scrapes until a series of the operator contains the text, and returns all of its series.
func (r *alertRun) awaitSeries(text string) []string {
	r.Helper()
	var lines []string
	ours := regexp.MustCompile(r.name + `(-Thing)?"`) // the operators of all tests share a registry
	armaturetest.Eventually(r, time.Minute, func() string {
		_, body := r.ask("http://" + r.metrics + "/metrics")
		lines = slices.DeleteFunc(strings.Split(body, "\n"), func(line string) bool { return !ours.MatchString(line) })
		if all := strings.Join(lines, "\n"); !contains(all, text) {
			return "there is no " + text + " in\n" + all
		}
		return ""
	})
	return lines
}

// stretchSeries scrapes the operator. Gauges keep their values. Counters keep their proportions, and
// grow as if there were a pass every five minutes, the longest back-off.
func (r *alertRun) stretchSeries() []scrapedSeries {
	var all []scrapedSeries
	var passes float64
	counter := regexp.MustCompile(`^\w+_(total|count|sum|bucket)\{`)
	asStored := strings.NewReplacer("{", `{job="operator",instance="a",`, ",namespace=", ",exported_namespace=")
	for _, line := range r.awaitSeries("armature_api_requests_total") {
		name, text, _ := strings.Cut(line, "} ")
		value, err := strconv.ParseFloat(text, 64)
		r.must(err)
		if contains(name, "_timestamp_seconds") {
			value -= float64(r.began.Unix())
		}
		if strings.HasPrefix(name, "controller_runtime_reconcile_total") {
			passes += value
		}
		all = append(all, scrapedSeries{name: asStored.Replace(name) + "}", value: value, minutes: 420})
	}
	for i, s := range all {
		if counter.MatchString(s.name) {
			all[i].growth = s.value / cmp.Or(passes, 1) / 5
		}
	}
	return all
}

// checkAlerts has promtool evaluate the operator's rules for each case.
func (r *alertRun) checkAlerts(cases []alertCase) {
	type fields = map[string]any
	scraped := r.stretchSeries()
	var tests []fields
	for _, c := range cases {
		var input, checks []fields
		for _, s := range scraped {
			if c.edit != nil {
				c.edit(&s)
			}
			input = append(input, fields{"series": s.name, "values": fmt.Sprintf("%f+%fx%d stale", s.value, s.growth, s.minutes)})
		}
		for minute, alerts := range c.want {
			check := func(matchers string, samples ...fields) {
				checks = append(checks, fields{"eval_time": fmt.Sprint(minute, "m"), "expr": `group by (alertname) (ALERTS{alertstate="firing",` + matchers + "})", "exp_samples": samples})
			}
			var names []string
			for _, alert := range alerts {
				name, matchers, _ := strings.Cut(alert, " ")
				names = append(names, name)
				check(fmt.Sprintf("alertname=%q,%s", name, matchers), fields{"labels": fmt.Sprintf("{alertname=%q}", name), "value": 1})
			}
			check(fmt.Sprintf("alertname!~%q", strings.Join(names, "|")))
		}
		tests = append(tests, fields{"name": c.name, "interval": "1m", "input_series": input, "promql_expr_test": checks})
	}
	raw, err := yaml.Marshal(fields{"rule_files": []string{"rules.yaml"}, "evaluation_interval": "5m", "tests": tests})
	r.must(err)
	dir := r.TempDir()
	r.must(os.WriteFile(filepath.Join(dir, "rules.yaml"), []byte(printAlertRules(r.T, r.name)), 0o600))
	r.must(os.WriteFile(filepath.Join(dir, "test.yaml"), raw, 0o600))
	if out, err := exec.CommandContext(r.Context(), "promtool", "test", "rules", filepath.Join(dir, "test.yaml")).CombinedOutput(); err != nil {
		r.Errorf("%v\n%s", err, out)
	}
}
