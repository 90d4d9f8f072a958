package source

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"oras.land/oras-go/v2/registry/remote/auth"

	"github.com/armature-go/armature/compose"
)

// The limits of one download.
const (
	timeout      = 30 * time.Second
	maxRedirects = 10
	maxManifests = 5 << 20
	maxChart     = 20 << 20
	maxIndex     = 64 << 20
)

// response is a finished download.
type response struct {
	body    []byte
	visited []string // URLs, including redirects and token services
}

// get returns the content of a URL.
func (l *Loader) get(ctx context.Context, r compose.Request, address string, limit int64) ([]byte, error) {
	l.mu.Lock()
	once, isShared := l.downloads[address]
	if !isShared {
		once = sync.OnceValues(func() (response, error) { return download(ctx, address, limit, r.CheckURL) })
		l.downloads[address] = once
	}
	l.mu.Unlock()
	answer, err := once()
	// The first caller may have had another policy, stricter or not.
	if _, refused := errors.AsType[policyError](err); refused && isShared {
		answer, err = download(ctx, address, limit, r.CheckURL)
	}
	for i := 0; err == nil && i < len(answer.visited); i++ {
		err = checkHop(r.CheckURL, answer.visited[i])
	}
	if transport, ok := errors.AsType[*url.Error](err); ok {
		err = transport.Err // without the query
	}
	if err != nil {
		return nil, fmt.Errorf("downloading %s: %w", trimQuery(address), err)
	}
	return answer.body, nil
}

func download(ctx context.Context, address string, limit int64, check func(string) error) (response, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, fmt.Errorf("it takes more than %s", timeout))
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return response{}, err
	}
	request.Header.Set("Accept", "application/vnd.oci.image.manifest.v1+json, */*")
	transport := &checkingTransport{check: check, scheme: request.URL.Scheme}
	client := auth.Client{Client: &http.Client{Transport: transport}} // gets the anonymous tokens of registries
	answer, err := client.Do(request)
	if err != nil {
		return response{}, err
	}
	defer answer.Body.Close() //nolint:errcheck // it was only read
	if answer.StatusCode != http.StatusOK {
		return response{}, fmt.Errorf("the server answers %d %s", answer.StatusCode, http.StatusText(answer.StatusCode))
	}
	body, err := io.ReadAll(io.LimitReader(answer.Body, limit+1))
	if int64(len(body)) > limit {
		return response{}, fmt.Errorf("it has more than %d MiB", limit>>20)
	}
	return response{body, transport.visited}, err
}

// checkingTransport checks each request of one download before it is sent.
type checkingTransport struct {
	check   func(string) error
	scheme  string // of the first request
	visited []string
}

func (t *checkingTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	if len(t.visited) > maxRedirects { // the client of oras turns Go's own limit off
		return nil, fmt.Errorf("it takes more than %d redirects", maxRedirects)
	}
	if scheme := request.URL.Scheme; scheme != t.scheme && scheme != "https" {
		return nil, fmt.Errorf("the server redirects from %s to %s", t.scheme, scheme)
	}
	if err := checkHop(t.check, request.URL.String()); err != nil {
		return nil, err
	}
	t.visited = append(t.visited, request.URL.String())
	return http.DefaultTransport.RoundTrip(request)
}

// policyError says that the policy does not list a URL.
type policyError struct{ error }

func checkHop(check func(string) error, address string) error {
	if check == nil {
		return nil
	}
	if err := check(address); err != nil {
		return policyError{err}
	}
	return nil
}

// trimQuery returns a URL without its query, which may hold a token.
func trimQuery(address string) string {
	address, _, _ = strings.Cut(address, "?")
	return address
}
