package armaturetest

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
)

// Requests counts the requests of one client to the API server. An operator at rest neither
// reads nor writes.
type Requests struct {
	Reads, Writes             int // of objects
	StatusReads, StatusWrites int // of the subresource status
	Watches                   int // and the lists that they begin with
	Leases, Events            int
	Reviews                   int // access reviews
	DryRuns                   int // writes with dryRun
	Discovery                 int // and health checks
}

// Sum returns the number of requests that an operator at rest must not make: reads and writes
// of objects and of status.
func (r Requests) Sum() int { return r.Reads + r.Writes + r.StatusReads + r.StatusWrites }

func (r Requests) String() string {
	return fmt.Sprintf("%d reads, %d writes, %d status reads, %d status writes (apart: %d watches, %d leases, %d events, %d reviews, %d dry runs, %d discovery)",
		r.Reads, r.Writes, r.StatusReads, r.StatusWrites, r.Watches, r.Leases, r.Events, r.Reviews, r.DryRuns, r.Discovery)
}

// Count counts the requests that reach the API server while during runs, from clients whose
// user agent begins with userAgent. It reads the server's audit log. Only a plane keeps one;
// with another cluster it skips the test.
func (c *Cluster) Count(tb testing.TB, userAgent string, during func()) Requests {
	tb.Helper()
	return countRequests(c.auditEvents(tb, userAgent, during))
}

func countRequests(events []auditEvent) Requests {
	var n Requests
	for _, e := range events {
		n = n.plus(e)
	}
	return n
}

// Write is a request that changes something.
type Write struct {
	Verb        string // create, update, patch or delete
	Resource    string // deployments.apps
	Subresource string // status; empty for the object itself
	Namespace   string
	Name        string

	Body string // as sent; only [Network.Writes] sets it
	Code int    // HTTP status of the response, 0 if there was none; only [Network.Writes] sets it
}

// Writes returns the requests that [Cluster.Count] counts as writes of objects and of status,
// in order, without those that the server refused.
func (c *Cluster) Writes(tb testing.TB, userAgent string, during func()) []Write {
	tb.Helper()
	var all []Write
	for _, e := range c.auditEvents(tb, userAgent, during) {
		if e.isWrite() && e.Response.Code < http.StatusBadRequest {
			all = append(all, e.asWrite())
		}
	}
	return all
}

// PolicyRules returns the permissions that a user has used while during ran, as one rule for
// each verb and resource, with resourceNames if the request named an object. Requests that the
// server has forbidden are returned apart. With it a test finds permissions that a role grants
// and nobody needs. The user has the name that the server uses, such as
// system:serviceaccount:shop:operator.
func (c *Cluster) PolicyRules(tb testing.TB, user string, during func()) (used, forbidden []rbacv1.PolicyRule) {
	tb.Helper()
	for _, e := range c.auditEvents(tb, "", during) {
		if cmp.Or(e.Impersonated.Username, e.User.Username) != user {
			continue
		}
		for _, rule := range e.policyRules() {
			list := &used
			if e.Response.Code == http.StatusForbidden {
				list = &forbidden
			}
			if !slices.ContainsFunc(*list, func(other rbacv1.PolicyRule) bool { return equality.Semantic.DeepEqual(other, rule) }) {
				*list = append(*list, rule)
			}
		}
	}
	return used, forbidden
}

// auditEvents returns the audit events of a client's requests while during ran.
func (c *Cluster) auditEvents(tb testing.TB, userAgent string, during func()) []auditEvent {
	tb.Helper()
	if c.audit == "" {
		tb.Skip("counting requests needs the audit log of a plane; unset " + envKubeconfig)
	}
	log, err := os.Open(c.audit)
	if err != nil {
		tb.Fatalf("opening the audit log: %v", err)
	}
	defer func() { _ = log.Close() }() // the file was only read
	if _, err := log.Seek(0, io.SeekEnd); err != nil {
		tb.Fatalf("opening the audit log: %v", err)
	}
	c.readAuditLog(tb, log)
	during()
	events, err := parseAuditLog(strings.NewReader(c.readAuditLog(tb, log)), userAgent)
	if err != nil {
		tb.Fatalf("reading the audit log: %v", err)
	}
	return events
}

// readAuditLog makes a request of its own, and returns the log up to the entry of that request:
// an entry may appear shortly after the response.
func (c *Cluster) readAuditLog(tb testing.TB, log io.ReadSeeker) string {
	tb.Helper()
	cfg := c.Config()
	cfg.UserAgent = fmt.Sprintf("armaturetest-mark-%d", markerCount.Add(1))
	client, err := discovery.NewDiscoveryClientForConfig(cfg)
	if err == nil {
		_, err = client.ServerVersion()
	}
	if err != nil {
		tb.Fatalf("marking a place in the audit log: %v", err)
	}
	var text strings.Builder
	Eventually(tb, time.Minute, func() string {
		lines, err := readWholeLines(log)
		if err != nil {
			tb.Fatalf("reading the audit log: %v", err)
		}
		if text.WriteString(lines); !strings.Contains(lines, `"`+cfg.UserAgent+`"`) {
			return "a request does not show up in the audit log"
		}
		return ""
	})
	return text.String()
}

// readWholeLines leaves a line that is still being written for the next call.
func readWholeLines(log io.ReadSeeker) (string, error) {
	text, err := io.ReadAll(log)
	if err != nil {
		return "", err
	}
	end := bytes.LastIndexByte(text, '\n') + 1
	_, err = log.Seek(int64(end-len(text)), io.SeekCurrent)
	return string(text[:end]), err
}

// markerCount numbers the requests that mark positions in audit logs.
var markerCount atomic.Int64

// auditEvent is the part of an audit event that the tests need.
type auditEvent struct {
	Stage     string `json:"stage"`
	Verb      string `json:"verb"`
	UserAgent string `json:"userAgent"`
	User      struct {
		Username string `json:"username"`
	} `json:"user"`
	Impersonated struct {
		Username string `json:"username"`
	} `json:"impersonatedUser"`
	URI      string `json:"requestURI"`
	Response struct {
		Code int `json:"code"`
	} `json:"responseStatus"`
	ObjectRef *objectRef `json:"objectRef"`
}

type objectRef struct {
	APIGroup    string `json:"apiGroup"`
	Resource    string `json:"resource"`
	Subresource string `json:"subresource"`
	Namespace   string `json:"namespace"`
	Name        string `json:"name"`
}

// resource returns the resource with its group, such as deployments.apps; empty if the request
// has none.
func (e auditEvent) resource() string {
	if e.ObjectRef == nil {
		return ""
	}
	return strings.TrimSuffix(e.ObjectRef.Resource+"."+e.ObjectRef.APIGroup, ".")
}

// policyRules returns the rules that a role needs for the request, one for each verb.
func (e auditEvent) policyRules() []rbacv1.PolicyRule {
	ref := e.ObjectRef
	if ref == nil || ref.Resource == "" {
		return nil
	}
	rule := rbacv1.PolicyRule{APIGroups: []string{ref.APIGroup}, Resources: []string{ref.Resource}, Verbs: []string{e.Verb}}
	if ref.Subresource != "" {
		rule.Resources = []string{ref.Resource + "/" + ref.Subresource}
	}
	if ref.Name != "" {
		rule.ResourceNames = []string{ref.Name}
	}
	if e.Verb != "patch" || e.Response.Code != http.StatusCreated {
		return []rbacv1.PolicyRule{rule}
	}
	create := *rule.DeepCopy() // the apply has created the object
	create.Verbs = []string{"create"}
	return []rbacv1.PolicyRule{rule, create}
}

// isWrite reports whether a request counts as a write of an object or its status.
func (e auditEvent) isWrite() bool {
	n := Requests{}.plus(e)
	return n.Writes+n.StatusWrites > 0
}

// asWrite converts the event to a [Write].
func (e auditEvent) asWrite() Write {
	return Write{Verb: e.Verb, Resource: e.resource(), Subresource: e.ObjectRef.Subresource, Namespace: e.ObjectRef.Namespace, Name: e.ObjectRef.Name}
}

// parseAuditLog returns the events of requests that were answered, and of watches that began.
func parseAuditLog(log io.Reader, userAgent string) ([]auditEvent, error) {
	var all []auditEvent
	lines := bufio.NewScanner(log)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		var e auditEvent
		if err := json.Unmarshal(lines.Bytes(), &e); err != nil {
			return nil, err
		}
		if strings.HasPrefix(e.UserAgent, userAgent) && (e.Stage == "ResponseComplete" || e.Verb == "watch" && e.Stage == "ResponseStarted") {
			all = append(all, e)
		}
	}
	return all, lines.Err()
}

// isDryRun reports whether the request was a dry run.
func (e auditEvent) isDryRun() bool {
	u, err := url.Parse(e.URI)
	return err == nil && u.Query().Has("dryRun")
}

// readVerbs are the verbs that only read.
var readVerbs = map[string]bool{"get": true, "head": true}

// plus returns the counts with one more request.
func (r Requests) plus(e auditEvent) Requests {
	switch ref := e.ObjectRef; {
	case ref == nil || ref.Resource == "":
		r.Discovery++
	case e.Verb == "watch" && e.Stage != "ResponseStarted": // counted when the watch began
	case e.Verb == "watch" || e.Verb == "list":
		r.Watches++
	case ref.Resource == "leases":
		r.Leases++
	case ref.Resource == "events":
		r.Events++
	case ref.APIGroup == "authorization.k8s.io":
		r.Reviews++
	case e.isDryRun():
		r.DryRuns++
	case ref.Subresource == "status" && readVerbs[e.Verb]:
		r.StatusReads++
	case ref.Subresource == "status":
		r.StatusWrites++
	case readVerbs[e.Verb]:
		r.Reads++
	default:
		r.Writes++
	}
	return r
}

const passMetric = "controller_runtime_reconcile_total"

// passCounter gathers only controller-runtime's counter of passes: tests poll it, and the whole
// registry has the histograms of every controller that ever ran. The counter is not exported, but
// registering an equal one returns it. If that fails, the whole registry gives the same numbers.
var passCounter = sync.OnceValue(func() prometheus.Gatherer {
	equal := prometheus.NewCounterVec(prometheus.CounterOpts{Name: passMetric, Help: "Total number of reconciliations per controller"}, []string{"controller", "result"})
	registered, ok := errors.AsType[prometheus.AlreadyRegisteredError](metrics.Registry.Register(equal))
	if !ok {
		return metrics.Registry
	}
	registry := prometheus.NewRegistry()
	registry.MustRegister(registered.ExistingCollector)
	return registry
})

// Passes returns how many passes the controllers of an operator in this process have made. The
// name is that in operator.Options.
func Passes(tb testing.TB, operator string) int {
	tb.Helper()
	families, err := passCounter().Gather()
	if err != nil {
		tb.Fatalf("reading the metrics: %v", err)
	}
	sum := 0.0
	for _, f := range families {
		if f.GetName() != passMetric {
			continue
		}
		for _, m := range f.GetMetric() {
			for _, l := range m.GetLabel() {
				if l.GetName() == "controller" && strings.HasPrefix(l.GetValue(), operator+"-") {
					sum += m.GetCounter().GetValue()
				}
			}
		}
	}
	return int(sum)
}
