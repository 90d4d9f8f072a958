package armaturetest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
)

// Network stands between a client and the API server. It simulates the faults of a large or
// broken cluster: delayed or interrupted watches, stale caches, failing requests. It also
// records what the client writes. The zero value simulates no fault.
//
// Resources have names as in [Write], such as configmaps or deployments.apps. Methods may be
// called at any time, and are safe for concurrent use.
type Network struct {
	mu      sync.Mutex
	delays  map[string]time.Duration // of watch events, by resource or resource/name
	stale   map[string]string        // resource version at which lists and watches show a resource
	codes   map[string]int           // status codes of responses, by resource or by verb and resource; "" is everything
	expired map[string]int           // how many watches must list again, by resource
	writes  []Write
	watches map[*watchStream]bool // the open ones
	random  *rand.Rand
	share   float64 // of the writes that fail at random
}

// Wrap sends the requests of clients with this configuration through the network. These clients
// use JSON for built-in kinds, too.
func (n *Network) Wrap(cfg *rest.Config) {
	cfg.ContentType, cfg.AcceptContentTypes = runtime.ContentTypeJSON, runtime.ContentTypeJSON
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(req *http.Request) (*http.Response, error) { return n.roundTrip(req, next) })
	})
}

// Delay delays every event in the watches of a resource, including events that are already
// waiting: an hour holds them back, and 0 releases them. If it names a single object, such as
// configmaps/settings, the events of other objects overtake those of that one, which stay in
// order.
func (n *Network) Delay(resource string, delay time.Duration) {
	n.update(func() { setOrDelete(&n.delays, resource, delay) })
}

// ServeStale simulates an API server that lags behind: lists that fill a cache show the
// resource at an older resource version, that of any object, and watches send nothing newer.
// Live reads see the present. An empty version ends that, and watches send everything that has
// happened meanwhile.
func (n *Network) ServeStale(resource, resourceVersion string) {
	n.update(func() { setOrDelete(&n.stale, resource, resourceVersion) })
}

// Cut interrupts the open watches of the resources, or all of them. Clients resume where they
// were.
func (n *Network) Cut(resources ...string) { n.cutWatches(resources, func(*watchStream) {}) }

// Expire interrupts watches like Cut, but the server has forgotten the past: clients must list
// everything again, and never see what happened in between.
func (n *Network) Expire(resources ...string) {
	n.cutWatches(resources, func(w *watchStream) { setOrDelete(&n.expired, w.resource, n.expired[w.resource]+1) })
}

func (n *Network) cutWatches(resources []string, afterCut func(*watchStream)) {
	n.update(func() {
		for w := range n.watches {
			if w.endError == nil && (len(resources) == 0 || slices.Contains(resources, w.resource)) {
				w.end()
				afterCut(w)
			}
		}
	})
}

// Fail answers requests with an HTTP status such as 429, 500 or 503, until a call with 0 for
// the same requests. A request is named by its resource, or by verb and resource as in a role:
// "patch configmaps". Without names it concerns all requests, and 0 ends all faults. Open
// watches go on; [Network.Cut] interrupts them.
func (n *Network) Fail(code int, requests ...string) {
	n.update(func() {
		if len(requests) == 0 {
			n.codes, requests = nil, []string{""}
		}
		for _, r := range requests {
			setOrDelete(&n.codes, r, code)
		}
	})
}

// FailRandomly answers a share of the writes with 409, 429, 500 or 503, until a call with the
// share 0. The seed decides which ones.
func (n *Network) FailRandomly(seed uint64, share float64) {
	n.update(func() { n.random, n.share = rand.New(rand.NewPCG(seed, 0)), share })
}

var randomCodes = []int{http.StatusConflict, http.StatusTooManyRequests, http.StatusInternalServerError, http.StatusServiceUnavailable}

// Writes returns the writes to objects and their status so far, with their bodies, and with
// those that the server refused. Dry runs, leases, events and reviews are not among them.
func (n *Network) Writes() []Write {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.writes)
}

// update changes the faults, also for events that are waiting.
func (n *Network) update(apply func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	apply()
	for w := range n.watches {
		w.wake()
	}
}

// setOrDelete sets an entry; the zero value deletes it.
func setOrDelete[V comparable](m *map[string]V, key string, value V) {
	var zero V
	switch {
	case value == zero:
		delete(*m, key)
	case *m == nil:
		*m = map[string]V{key: value}
	default:
		(*m)[key] = value
	}
}

// roundTrip sends a request to the server, or answers it with a fault.
func (n *Network) roundTrip(req *http.Request, next http.RoundTripper) (*http.Response, error) {
	e := auditEventOf(req)
	sent, req, err := n.record(e, req)
	if err != nil {
		return nil, err
	}
	code, version := n.faultFor(e, req.URL.Query())
	if code == 0 && version != "" {
		req = atResourceVersion(req, version)
	}
	if code != 0 {
		sent(code)
		if req.Body != nil {
			_ = req.Body.Close() // nobody reads it
		}
		return errorResponse(req, e, code)
	}
	res, err := next.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	sent(res.StatusCode)
	if e.Verb == "watch" && res.StatusCode == http.StatusOK {
		res.Body = n.interceptWatch(e.resource(), res.Body)
	}
	return res, nil
}

// faultFor returns the status code to fail a request with, or 0, and the resource version to
// answer it at if that is not the present one.
func (n *Network) faultFor(e auditEvent, query url.Values) (code int, version string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	resource := e.resource()
	if code := cmp.Or(n.codes[e.Verb+" "+resource], n.codes[resource], n.codes[""]); code != 0 {
		return code, ""
	}
	if n.share > 0 && e.isWrite() && n.random.Float64() < n.share {
		return randomCodes[n.random.IntN(len(randomCodes))], ""
	}
	stale := n.stale[resource]
	switch lists := query.Has("sendInitialEvents"); {
	case e.Verb == "watch" && lists && stale != "": // the client then falls back to a list, which can be stale
		return http.StatusUnprocessableEntity, ""
	case e.Verb == "watch" && !lists && n.expired[resource] > 0:
		setOrDelete(&n.expired, resource, n.expired[resource]-1)
		return http.StatusGone, ""
	case e.Verb == "list" && query.Get("resourceVersion") == "0": // any version will do
		return 0, stale
	}
	return 0, ""
}

// record records a request if it writes, and returns it with an unread body. The returned
// function records the status of the response.
func (n *Network) record(e auditEvent, req *http.Request) (answered func(code int), _ *http.Request, _ error) {
	if !e.isWrite() {
		return func(int) {}, req, nil
	}
	w := e.asWrite()
	if req.Body != nil {
		body, err := io.ReadAll(req.Body)
		if err := errors.Join(err, req.Body.Close()); err != nil {
			return nil, nil, err
		}
		req = req.Clone(req.Context())
		req.Body = io.NopCloser(bytes.NewReader(body))
		w.Body = string(body)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	at := len(n.writes)
	n.writes = append(n.writes, w)
	return func(code int) {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.writes[at].Code = code
	}, req, nil
}

// atResourceVersion makes a list show the state at a resource version.
func atResourceVersion(req *http.Request, version string) *http.Request {
	req = req.Clone(req.Context())
	q := req.URL.Query()
	q.Set("resourceVersion", version)
	q.Set("resourceVersionMatch", string(metav1.ResourceVersionMatchExact))
	req.URL.RawQuery = q.Encode()
	return req
}

// errorResponse returns the response of a failing server.
func errorResponse(req *http.Request, e auditEvent, code int) (*http.Response, error) {
	var resource schema.GroupResource
	name := ""
	if ref := e.ObjectRef; ref != nil {
		resource, name = schema.GroupResource{Group: ref.APIGroup, Resource: ref.Resource}, ref.Name
	}
	status := apierrors.NewGenericServerResponse(code, req.Method, resource, name, "a fault of the test", 0, false).Status()
	status.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}
	body, err := json.Marshal(status)
	if err != nil {
		return nil, err
	}
	res := &http.Response{
		Status: http.StatusText(code), StatusCode: code, Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Header: http.Header{"Content-Type": {runtime.ContentTypeJSON}}, Body: io.NopCloser(bytes.NewReader(body)), ContentLength: int64(len(body)), Request: req,
	}
	if code == http.StatusTooManyRequests {
		res.Header.Set("Retry-After", "1")
	}
	return res, nil
}

// auditEventOf returns the audit event that the server would log for a request.
func auditEventOf(req *http.Request) auditEvent {
	e := auditEvent{Stage: "ResponseComplete", URI: req.URL.RequestURI()}
	parts := strings.Split(strings.Trim(req.URL.Path, "/"), "/")
	ref := &objectRef{}
	switch at := slices.IndexFunc(parts, func(p string) bool { return p == "api" || p == "apis" }); {
	case at >= 0 && parts[at] == "api" && len(parts) > at+2: // api/v1/…
		parts = parts[at+2:]
	case at >= 0 && parts[at] == "apis" && len(parts) > at+3: // apis/apps/v1/…
		ref.APIGroup, parts = parts[at+1], parts[at+3:]
	default: // discovery
		e.Verb = strings.ToLower(req.Method)
		return e
	}
	if len(parts) > 2 && parts[0] == "namespaces" && parts[2] != "status" && parts[2] != "finalize" {
		ref.Namespace, parts = parts[1], parts[2:]
	}
	parts = append(parts, "", "")
	ref.Resource, ref.Name, ref.Subresource = parts[0], parts[1], parts[2]
	e.ObjectRef, e.Verb = ref, verbsByMethod[req.Method]
	watch, _ := strconv.ParseBool(req.URL.Query().Get("watch"))
	switch {
	case watch:
		e.Verb, e.Stage = "watch", "ResponseStarted"
	case ref.Name == "" && e.Verb == "get":
		e.Verb = "list"
	case ref.Name == "" && e.Verb == "delete":
		e.Verb = "deletecollection"
	}
	return e
}

// verbsByMethod maps HTTP methods to the verbs of roles.
var verbsByMethod = map[string]string{
	http.MethodGet: "get", http.MethodHead: "get", http.MethodPost: "create", http.MethodPut: "update", http.MethodPatch: "patch", http.MethodDelete: "delete",
}
