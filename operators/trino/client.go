package trino

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"
)

const (
	user = "trino-operator"

	requestTimeout = 20 * time.Second // Trino answers a poll within about a second
	maxResponse    = 1 << 20
	maxRows        = 10_000
)

// Client is as much of Trino's HTTP API as the operator needs.
type Client struct {
	address string
	http    *http.Client
}

// NewClient returns a client for the node at a URL. With HTTPS it checks the certificate for a server
// name, against the authorities in a PEM text or, if that is empty, those of the system.
func NewClient(address, serverName string, authority []byte) *Client {
	settings := &tls.Config{ServerName: serverName}
	if len(authority) > 0 {
		settings.RootCAs = x509.NewCertPool()
		settings.RootCAs.AppendCertsFromPEM(authority)
	}
	return &Client{address, &http.Client{
		Timeout: requestTimeout, Transport: &http.Transport{TLSClientConfig: settings, DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
}

// resultPage is one answer to a query.
type resultPage struct {
	NextURI string              `json:"nextUri"`
	Data    [][]json.RawMessage `json:"data"`
	Error   *struct {
		Message string `json:"message"`
		Name    string `json:"errorName"`
	} `json:"error"`
}

// Query runs a statement, and returns at most 10,000 rows, each with its columns joined by spaces.
func (c *Client) Query(ctx context.Context, statement string) ([]string, error) {
	var rows []string
	answer, err := c.send(ctx, http.MethodPost, "/v1/statement", statement)
	for err == nil {
		var page resultPage
		if err := json.Unmarshal(answer, &page); err != nil {
			return nil, fmt.Errorf("reading the answer of %s: %w", c.address, err)
		}
		for _, row := range page.Data {
			rows = append(rows, formatRow(row))
		}
		next, parseErr := url.Parse(page.NextURI)
		switch {
		case page.Error != nil && page.Error.Name == "GENERIC_INSUFFICIENT_RESOURCES":
			return nil, errNoWorkers
		case page.Error != nil:
			return nil, errors.New("the query failed: " + page.Error.Message)
		case len(rows) > maxRows:
			return nil, fmt.Errorf("the query has more than %d rows", maxRows)
		case page.NextURI == "" || parseErr != nil:
			return rows, parseErr
		}
		answer, err = c.send(ctx, http.MethodGet, "/"+strings.TrimPrefix(next.EscapedPath(), "/"), "") // a pod does not choose whom the operator calls
	}
	return nil, err
}

func formatRow(row []json.RawMessage) string {
	columns := make([]string, len(row))
	for i, value := range row {
		if json.Unmarshal(value, &columns[i]) != nil {
			columns[i] = string(value)
		}
	}
	return strings.Join(columns, " ")
}

// ShutDown tells a worker to finish its tasks and exit.
func (c *Client) ShutDown(ctx context.Context) error {
	_, err := c.send(ctx, http.MethodPut, "/v1/info/state", `"SHUTTING_DOWN"`)
	return err
}

func (c *Client) send(ctx context.Context, method, path, body string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, method, c.address+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header = http.Header{"X-Trino-User": {user}, "Content-Type": {"application/json"}, "X-Trino-Session": {"required_workers_max_wait_time=1s"}}
	resp, err := c.http.Do(req)
	if err != nil {
		return nil, err
	}
	defer func() { _ = resp.Body.Close() }()
	switch resp.StatusCode {
	case http.StatusOK:
		return io.ReadAll(io.LimitReader(resp.Body, maxResponse))
	case http.StatusUnauthorized:
		return nil, errNeedsLogin
	default:
		return nil, fmt.Errorf("%s answers %s with %s", c.address, method, resp.Status)
	}
}

// errNeedsLogin says that overrides have turned on authentication, for which the operator has no credentials.
var errNeedsLogin = errors.New("the server asks for credentials")

// errNoWorkers says that the coordinator runs no query, not even about itself, until a worker has joined.
var errNoWorkers = errors.New("the coordinator has no workers")
