package terduttest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/armature-go/armature/operators/terdut/wire"
)

// Client sends literal requests for a test. It shares no code with the operator's client.
type Client struct {
	T     testing.TB
	URL   string
	Token string
}

// Response is what a [Client] received.
type Response struct {
	Status int
	Header http.Header
	Body   string
}

// Field returns a field of a JSON object as text, or "" if there is none.
func (r Response) Field(name string) string {
	var object map[string]any
	if json.Unmarshal([]byte(r.Body), &object) != nil || object[name] == nil {
		return ""
	}
	return fmt.Sprint(object[name])
}

// Do sends a request such as "PUT /api/teams/1". It neither retries nor follows redirects.
func (c Client) Do(request, body string) (Response, error) {
	route := wire.Route(request)
	req, err := http.NewRequestWithContext(c.T.Context(), route.Method(), c.URL+route.Path(), strings.NewReader(body))
	if err != nil {
		return Response{}, err
	}
	if c.Token != "" {
		req.Header.Set("Authorization", "Bearer "+c.Token)
	}
	resp, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(req)
	if err != nil {
		return Response{}, err
	}
	data, err := io.ReadAll(resp.Body)
	_ = resp.Body.Close()
	return Response{resp.StatusCode, resp.Header, string(data)}, err
}

// Expect sends a request, and ends the test unless the response has the status and contains the texts.
func (c Client) Expect(status int, request, body string, texts ...string) Response {
	c.T.Helper()
	got, err := c.Do(request, body)
	if err != nil || got.Status != status {
		c.T.Fatalf("%s %.200s: got %d %s (error: %v), want %d", request, body, got.Status, got.Body, err, status)
	}
	for _, text := range texts {
		if !strings.Contains(got.Body, text) {
			c.T.Fatalf("%s: got %s, want it to contain %s", request, got.Body, text)
		}
	}
	return got
}

// Create posts to a collection, expects a 201, and returns the path of the new object.
func (c Client) Create(collection, body string) string {
	c.T.Helper()
	return collection + "/" + c.Expect(http.StatusCreated, "POST "+collection, body).Field("id")
}

// Payload returns a webhook body with one alert in a group of its own. The status is firing or resolved.
func Payload(status, alertname string) string {
	return fmt.Sprintf(`{"version":"4","groupKey":%[2]q,"status":%[1]q,"alerts":[
		{"status":%[1]q,"fingerprint":%[2]q,"labels":{"alertname":%[2]q},"startsAt":"2026-01-01T00:00:00Z"}]}`, status, alertname)
}
