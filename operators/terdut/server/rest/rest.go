// Package rest reads and validates requests for the demo server and for the test double.
//
// It has no state. Each of the two decides on its own who may call, what is unique and what a
// call changes, and the conformance suite holds them to the same results.
package rest

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/armature-go/armature/operators/terdut/wire"
)

// Request is an HTTP request that has been read in full.
type Request struct {
	Team, ID   int64  // from the path; 0 if the route has none
	Key        string // from the path
	Token      string // the bearer token, or the password of basic authentication
	Limit      int
	ExternalID string
	Host       string
	Body       []byte
}

// Read reads a request that a [http.ServeMux] has routed. Its errors are of type [*Error].
func Read(r *http.Request) (Request, error) {
	query := r.URL.Query()
	req := Request{Key: r.PathValue("key"), ExternalID: query.Get("external_id"), Host: r.Host}
	_, req.Token, _ = r.BasicAuth()
	if token, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer "); ok {
		req.Token = token
	}
	var limit int64 = wire.DefaultLimit
	if err := cmp.Or(
		parsePositive("team", r.PathValue("team"), &req.Team),
		parsePositive("id", r.PathValue("id"), &req.ID),
		parsePositive("limit", query.Get("limit"), &limit),
		CheckText("external_id", req.ExternalID, 0, maxExternalID),
	); err != nil {
		return req, err
	}
	req.Limit = int(min(limit, wire.MaxLimit))

	size := wire.MaxBody
	if wire.Route(r.Pattern) == wire.Ingest {
		size = wire.MaxIngestBody
	}
	var err error
	if req.Body, err = io.ReadAll(io.LimitReader(r.Body, int64(size)+1)); err != nil {
		return req, Errorf(http.StatusBadRequest, "the body is incomplete; send it again")
	}
	if len(req.Body) > size {
		return req, Errorf(http.StatusRequestEntityTooLarge, "the body is too large; send at most %d MiB", size>>20)
	}
	return req, nil
}

func parsePositive(field, text string, into *int64) error {
	if text == "" {
		return nil
	}
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || n < 1 {
		return Invalid(field, "be a positive integer")
	}
	*into = n
	return nil
}

// WebhookURL returns the URL that accepts alerts for a key. Without a public URL it uses the host
// that the request was sent to.
func (r Request) WebhookURL(publicURL, key string) string {
	return cmp.Or(strings.TrimRight(publicURL, "/"), "http://"+r.Host) + strings.Replace(wire.Ingest.Path(), "{key}", key, 1)
}

// Error is an error whose text is meant for the client.
type Error struct {
	Status int
	wire.Envelope
}

func (e *Error) Error() string { return e.Message }

// Errorf returns an [*Error] with an HTTP status.
func Errorf(status int, format string, args ...any) error {
	return &Error{status, wire.Envelope{Message: fmt.Sprintf(format, args...)}}
}

// Created wraps a result that [Write] sends with status 201.
type Created struct{ Object any }

// Write sends the result of a handler as JSON, or 204 if it is nil. An error that is not an
// [*Error] becomes a 500 without a body.
func Write(w http.ResponseWriter, result any, err error) {
	status := http.StatusOK
	if created, ok := result.(Created); ok {
		status, result = http.StatusCreated, created.Object
	}
	switch public, ok := errors.AsType[*Error](err); {
	case ok:
		status, result = public.Status, public.Envelope
	case err != nil:
		w.WriteHeader(http.StatusInternalServerError)
		return
	case result == nil:
		w.WriteHeader(http.StatusNoContent)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(result) // fails only if the client has left
}

// NewKey returns 32 random bytes in hexadecimal.
func NewKey() string {
	var key [32]byte
	rand.Read(key[:])
	return hex.EncodeToString(key[:])
}

// Hash returns the form in which a key is stored. Keys are random, so they need no salt.
func Hash(key string) string {
	sum := sha256.Sum256([]byte(key))
	return hex.EncodeToString(sum[:])
}
