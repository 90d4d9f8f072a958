package apply

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	builtinscheme "k8s.io/client-go/kubernetes/scheme"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/schema"
)

// The schema of a custom resource may allow what its Go type cannot hold, such as a duration in
// words. One such object in a list keeps client-go from decoding the others, and informers from
// syncing. So the transport cuts such an object down to its metadata and the readable part of its
// status, and marks it: enough to find it and to report on it, and to decide nothing by it.

// undecodable begins the mark, in metadata.selfLink, followed by what is wrong. The API server
// empties that field whenever it stores an object, so nobody else can set the mark.
const undecodable = "armature.dev/undecodable: "

// CheckDecoded returns a [*condition.InvalidError] for an object, read through [Decoding], with a
// field that its Go type cannot hold. Such an object must not be judged, changed or deleted: its
// fields are missing. The error calls the object by the name; it is empty for a custom resource that
// reports on itself.
func CheckDecoded(name string, obj object.Object) error {
	problem, marked := strings.CutPrefix(obj.GetSelfLink(), undecodable)
	if !marked {
		return nil
	}
	return &condition.InvalidError{Field: name, Problem: problem, Fix: "correct it"}
}

// Decoding returns a wrapper for the transport of client-go, with which it can decode every custom
// resource of the scheme; see [CheckDecoded]. Answers about built-in kinds pass through unchanged.
func Decoding(scheme *runtime.Scheme) func(http.RoundTripper) http.RoundTripper {
	return func(next http.RoundTripper) http.RoundTripper {
		return &decodingTransport{next: next, decoder: decoder{scheme}}
	}
}

// skipRepairKey is the context key of requests whose answers [Decoding] passes on unchecked.
type skipRepairKey struct{}

// skipRepairIfDecoded returns the context for a request whose answer is the object again, but read as a tree.
func skipRepairIfDecoded(ctx context.Context, obj object.Object) context.Context {
	if CheckDecoded("", obj) != nil {
		return ctx
	}
	return context.WithValue(ctx, skipRepairKey{}, true)
}

type decodingTransport struct {
	next    http.RoundTripper
	decoder decoder
}

// WrappedRoundTripper lets client-go find the inner transport.
func (d *decodingTransport) WrappedRoundTripper() http.RoundTripper { return d.next }

// RoundTrip implements [http.RoundTripper].
func (d *decodingTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	res, err := d.next.RoundTrip(req)
	if err != nil || req.Context().Value(skipRepairKey{}) != nil || res.StatusCode >= http.StatusMultipleChoices || !d.handles(req) || !strings.HasPrefix(res.Header.Get("Content-Type"), runtime.ContentTypeJSON) {
		return res, err
	}
	check := d.decoder.repairAnswer
	if watch := req.URL.Query().Get("watch"); watch == "true" || watch == "1" {
		check = (&eventDecoder{decoder: d.decoder}).repairEvent
	}
	res.Body = &valueReader{Closer: res.Body, from: json.NewDecoder(res.Body), check: check}
	res.ContentLength = -1
	res.Header.Del("Content-Length")
	return res, nil
}

// handles reports whether a request is for a group of the scheme that is not built in. The path is
// /apis/GROUP/VERSION/RESOURCE…, maybe behind that of a proxy.
func (d *decodingTransport) handles(req *http.Request) bool {
	_, path, _ := strings.Cut(req.URL.Path, "/apis/")
	parts := strings.Split(path, "/")
	return len(parts) > 2 && !builtinscheme.Scheme.IsGroupRegistered(parts[0]) && d.decoder.scheme.IsVersionRegistered(runtimeschema.GroupVersion{Group: parts[0], Version: parts[1]})
}

// valueReader reads a stream of JSON values and passes each through a function.
type valueReader struct {
	io.Closer

	from  *json.Decoder
	check func(json.RawMessage) json.RawMessage
	left  []byte // of the last value, still to be read
}

// Read implements [io.Reader].
func (v *valueReader) Read(p []byte) (int, error) {
	if len(v.left) == 0 {
		var value json.RawMessage
		if err := v.from.Decode(&value); err != nil {
			return 0, err
		}
		v.left = v.check(value)
	}
	n := copy(p, v.left)
	v.left = v.left[n:]
	return n, nil
}

// decoder replaces objects that cannot be decoded, and returns all else unchanged.
type decoder struct{ scheme *runtime.Scheme }

// eventDecoder is the decoder of one watch.
type eventDecoder struct {
	decoder

	kind metav1.TypeMeta // of the first event; the others have the same, except for an error, which is the last
}

// typedEvent is the event of a watch, with an object of a Go type.
type typedEvent struct {
	Object runtime.Object `json:"object"`
}

// repairEvent does so for an event. Once the kind is known, it decodes a good one only once.
func (d *eventDecoder) repairEvent(raw json.RawMessage) json.RawMessage {
	if like, err := d.scheme.New(d.kind.GroupVersionKind()); err == nil && utiljson.Unmarshal(raw, &typedEvent{like}) == nil {
		return raw
	}
	var e struct {
		Type   string          `json:"type"`
		Object json.RawMessage `json:"object"`
	}
	if json.Unmarshal(raw, &e) != nil || d.kind.Kind == "" && json.Unmarshal(e.Object, &d.kind) != nil {
		return raw
	}
	fixed := d.repairAnswer(e.Object)
	if bytes.Equal(fixed, e.Object) {
		return raw
	}
	e.Object = fixed
	return marshalOrKeep(e, raw)
}

// repairAnswer does so for an object or a list.
func (d decoder) repairAnswer(raw json.RawMessage) json.RawMessage {
	var of metav1.TypeMeta
	if err := json.Unmarshal(raw, &of); err != nil {
		return raw
	}
	gvk := of.GroupVersionKind()
	like, err := d.scheme.New(gvk)
	if err != nil || utiljson.Unmarshal(raw, like) == nil {
		return raw
	}
	if !meta.IsListType(like) {
		return d.repairObject(gvk, raw)
	}
	var list map[string]json.RawMessage
	var items []json.RawMessage
	if json.Unmarshal(raw, &list) != nil || json.Unmarshal(list["items"], &items) != nil {
		return raw
	}
	gvk.Kind = strings.TrimSuffix(gvk.Kind, "List")
	for i, item := range items {
		items[i] = d.repairObject(gvk, item)
	}
	list["items"] = marshalOrKeep(items, list["items"])
	return marshalOrKeep(list, raw)
}

// repairObject does so for one object: it keeps the metadata, and what can be decoded of the status.
func (d decoder) repairObject(gvk runtimeschema.GroupVersionKind, raw json.RawMessage) json.RawMessage {
	decode := func(raw []byte) error { return d.decode(gvk, raw) }
	if decode(raw) == nil {
		return raw
	}
	var tree map[string]any
	if err := utiljson.Unmarshal(raw, &tree); err != nil {
		return raw
	}
	at, problem := schema.FindDecodeError(tree, decode)
	if problem = at.String() + ": " + problem; len(problem) > maxProblem {
		problem = strings.ToValidUTF8(problem[:maxProblem], "") + "…"
	}
	status, _ := tree["status"].(map[string]any)
	maps.DeleteFunc(status, func(name string, value any) bool {
		return decode(marshalOrKeep(map[string]any{"status": map[string]any{name: value}}, nil)) != nil
	})
	left := &unstructured.Unstructured{Object: map[string]any{"apiVersion": tree["apiVersion"], "kind": tree["kind"], "metadata": tree["metadata"], "status": status}}
	left.SetSelfLink(undecodable + strings.TrimPrefix(problem, ": "))
	return marshalOrKeep(left.Object, raw)
}

// maxProblem limits the text of the problem, which may quote the value.
const maxProblem = 300

// decode decodes an object as client-go does.
func (d decoder) decode(gvk runtimeschema.GroupVersionKind, raw []byte) error {
	like, err := d.scheme.New(gvk)
	if err != nil {
		return err
	}
	if err = utiljson.Unmarshal(raw, like); err == nil {
		return nil
	}
	return cmp.Or(json.Unmarshal(raw, like), err) // encoding/json says by the type of its error what is wrong
}

// marshalOrKeep returns a value as JSON, or the one before if it cannot be written.
func marshalOrKeep(value any, before json.RawMessage) json.RawMessage {
	raw, err := json.Marshal(value)
	if err != nil {
		return before
	}
	return raw
}
