package operator

import (
	"bufio"
	"context"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"github.com/armature-go/armature/internal/metrics"
	"github.com/armature-go/armature/redact"
)

// requesterKey is the context key of the requester.
type requesterKey struct{}

// requester is the controller and the owner that a request is made for.
type requester struct {
	reconciler *reconciler
	owner      types.NamespacedName
}

// withRequester attributes the requests that are made with the context to a pass over the
// owner.
func withRequester(ctx context.Context, r *reconciler, owner types.NamespacedName) context.Context {
	return context.WithValue(ctx, requesterKey{}, &requester{r, owner})
}

// secretsOfRequest returns the secrets to redact in the response to a request; nil outside of a
// pass.
func secretsOfRequest(ctx context.Context) *redact.Values {
	if from, ok := ctx.Value(requesterKey{}).(*requester); ok {
		return from.reconciler.secretsOf(from.owner)
	}
	return nil
}

// countingTransport counts requests.
type countingTransport struct {
	next       http.RoundTripper
	controller string
}

// countRequests returns a wrapper that counts the requests of a transport.
func countRequests(controller string) func(http.RoundTripper) http.RoundTripper {
	return func(next http.RoundTripper) http.RoundTripper { return &countingTransport{next, controller} }
}

// WrappedRoundTripper lets client-go find the wrapped transport.
func (c *countingTransport) WrappedRoundTripper() http.RoundTripper { return c.next }

// RoundTrip implements [http.RoundTripper].
func (c *countingTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	res, err := c.next.RoundTrip(req)
	code := "error"
	if err == nil {
		code = strconv.Itoa(res.StatusCode)
	}
	kind := "" // outside of a pass
	if from, ok := req.Context().Value(requesterKey{}).(*requester); ok {
		kind = from.reconciler.spec.GVK.Kind
	}
	r := parseRequest(req)
	metrics.CountRequest(c.controller, kind, r.verb, r.group, r.resource, code)
	if err == nil && isPermissionMissing(res) {
		metrics.CountDeniedRequest(c.controller, r.verb, r.group, r.resource)
	}
	return res, err
}

// missingPermissionText matches the refusals that a role can cure, in JSON and in protobuf: by the
// authorizer, by RBAC's check for escalation, and by the check of owner references. Only the text
// tells them from those of a quota or a policy.
var missingPermissionText = regexp.MustCompile(`forbidden: User \\?".*" cannot |RBAC permissions not currently held|forbidden: cannot set (blockOwnerDeletion if|an ownerRef)`)

// isPermissionMissing reports whether a response refuses a request for lack of a permission. The body
// stays readable.
func isPermissionMissing(res *http.Response) bool {
	if res.StatusCode != http.StatusForbidden {
		return false
	}
	body := bufio.NewReader(res.Body)
	start, _ := body.Peek(body.Size()) // most bodies are shorter
	res.Body = struct {
		io.Reader
		io.Closer
	}{body, res.Body}
	return missingPermissionText.Match(start)
}

// apiRequest describes a request as a role would.
type apiRequest struct{ verb, group, resource string }

// parseRequest parses the path of a request to the API server: /api/v1/… or
// /apis/GROUP/VERSION/…, after any prefix. Other requests, such as discovery, have no resource.
func parseRequest(req *http.Request) apiRequest {
	parts := strings.Split(strings.Trim(req.URL.Path, "/"), "/")
	var r apiRequest
	switch at := slices.IndexFunc(parts, func(p string) bool { return p == "api" || p == "apis" }); {
	case at >= 0 && parts[at] == "api" && len(parts) > at+2:
		parts = parts[at+2:]
	case at >= 0 && parts[at] == "apis" && len(parts) > at+3:
		r.group, parts = parts[at+1], parts[at+3:]
	default:
		return apiRequest{verb: strings.ToLower(req.Method)}
	}
	if parts[0] == "namespaces" && len(parts) > 2 {
		parts = parts[2:]
	}
	r.resource = parts[0]
	if len(parts) > 2 {
		r.resource += "/" + strings.Join(parts[2:], "/")
	}
	r.verb = verbs[req.Method]
	switch named := len(parts) > 1; {
	case r.verb == "get" && !named && slices.Contains([]string{"true", "1"}, req.URL.Query().Get("watch")):
		r.verb = "watch"
	case r.verb == "get" && !named:
		r.verb = "list"
	case r.verb == "delete" && !named:
		r.verb = "deletecollection"
	}
	return r
}

var verbs = map[string]string{
	http.MethodGet: "get", http.MethodHead: "get", http.MethodPost: "create", http.MethodPut: "update", http.MethodPatch: "patch", http.MethodDelete: "delete",
}
