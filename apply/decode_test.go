package apply_test

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/condition"
)

// crate is a kind whose Go type is narrower than its schema.
type crate struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec struct {
		Patience metav1.Duration              `json:"patience,omitzero"`
		Count    int32                        `json:"count,omitempty"`
		Sizes    []resource.Quantity          `json:"sizes,omitempty"`
		Limits   map[string]resource.Quantity `json:"limits,omitempty"`
		Note     string                       `json:"note,omitempty"`
	} `json:"spec,omitzero"`
	Status struct {
		Phase string `json:"phase,omitempty"`
	} `json:"status,omitzero"`
}

func (c *crate) DeepCopyObject() runtime.Object { copied := *c; return &copied }

type crateList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []crate `json:"items"`
}

func (l *crateList) DeepCopyObject() runtime.Object { copied := *l; return &copied }

// moody is a kind whose decoder checks the object as a whole.
type moody struct{ crate }

func (m *moody) DeepCopyObject() runtime.Object { copied := *m; return &copied }

func (m *moody) UnmarshalJSON(raw []byte) error {
	if err := json.Unmarshal(raw, &m.crate); err != nil {
		return err
	}
	if m.Spec.Count > 0 && m.Spec.Note != "" {
		return errors.New("count and note exclude each other")
	}
	return nil
}

// answering is a transport that always gives the same answer.
type answering struct {
	contentType string
	body        io.Reader
}

func (a answering) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {a.contentType}}, Body: io.NopCloser(a.body)}, nil
}

// through sends a request by a transport that makes answers decodable.
func through(t *testing.T, path string, from answering) io.Reader {
	t.Helper()
	gv := schema.GroupVersion{Group: "decode.armature.dev", Version: "v1"}
	scheme := runtime.NewScheme()
	scheme.AddKnownTypeWithName(gv.WithKind("Crate"), &crate{})
	scheme.AddKnownTypeWithName(gv.WithKind("CrateList"), &crateList{})
	scheme.AddKnownTypeWithName(gv.WithKind("Moody"), &moody{})
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "https://api"+path, http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	res, err := apply.Decoding(scheme)(from).RoundTrip(req)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = res.Body.Close() })
	return res.Body
}

func decoded(t *testing.T, path, contentType, body string) string {
	t.Helper()
	got, err := io.ReadAll(through(t, path, answering{contentType, strings.NewReader(body)}))
	if err != nil {
		t.Fatal(err)
	}
	return string(got)
}

const crates = "/apis/decode.armature.dev/v1/namespaces/a/crates"

func crateWith(fields string) string {
	return `{"apiVersion":"decode.armature.dev/v1","kind":"Crate","metadata":{"name":"x"},` + fields + `}`
}

// The error names the wrong field, in words for people, and the rest of the object can be read.
func TestDecodingNamesTheField(t *testing.T) {
	for fields, want := range map[string]string{
		`"spec":{"count":1},"status":{"phase":"up"}`:                                     "",
		`"spec":{"patience":"five minutes"},"status":{"phase":"up"}`:                     `spec.patience: time: invalid duration "five minutes"`,
		`"spec":{"count":"three"},"status":{"phase":"up"}`:                               "spec.count: this is a string, and has to be an integer",
		`"spec":{"count":1.5,"note":[]},"status":{"phase":"up"}`:                         "spec.count: this is a number, and has to be an integer",
		`"spec":{"sizes":["1Gi","large"]},"status":{"phase":"up"}`:                       "spec.sizes[1]: quantities must match",
		`"spec":{"limits":{"a.b/c":"much","d":"1"}},"status":{"phase":"up"}`:             `spec.limits[a.b/c]: quantities must match`,
		`"spec":"none","status":{"phase":"up"}`:                                          "spec: this is a string, and has to be an object",
		`"spec":{"count":1},"status":{"phase":"up","other":{"unknown":true}}`:            "",
		`"spec":{"patience":"` + strings.Repeat("9", 999) + `"},"status":{"phase":"up"}`: "…",
	} {
		got := &crate{}
		if err := json.Unmarshal([]byte(decoded(t, crates+"/x", "application/json", crateWith(fields))), got); err != nil {
			t.Fatalf("%s: %v", fields, err)
		}
		err := apply.CheckDecoded("Crate x", got)
		switch {
		case want == "" && err != nil:
			t.Errorf("%s: %v", fields, err)
		case want != "" && (!condition.IsInvalid(err) || !strings.Contains(err.Error(), want) || !strings.HasPrefix(err.Error(), "Crate x: ") || len(err.Error()) > 500):
			t.Errorf("%s: got %v, want %s", fields, err, want)
		case got.Name != "x", got.Status.Phase != "up":
			t.Errorf("%s: of the rest is left %v", fields, got)
		}
	}
}

// In a list and in a watch only the wrong object changes. Bookmarks stay, and so do other formats and other
// kinds.
func TestDecodingLeavesTheRest(t *testing.T) {
	good, bad, moodily := crateWith(`"spec":{"count":1}`), crateWith(`"spec":{"count":"one"}`), `{"apiVersion":"decode.armature.dev/v1","kind":"Moody","metadata":{"name":"x"},"spec":{"count":1,"note":"a"}}`
	list := func(items ...string) string {
		return `{"apiVersion":"decode.armature.dev/v1","kind":"CrateList","metadata":{"resourceVersion":"7"},"items":[` + strings.Join(items, ",") + `]}`
	}
	event := func(typ, obj string) string { return `{"type":"` + typ + `","object":` + obj + "}\n" }
	bookmark := event("BOOKMARK", crateWith(`"spec":{}`))
	for _, tc := range []struct {
		name, path, contentType, body string
		marks                         int
	}{
		{"a good list", crates, "application/json", list(good, good), 0},
		{"a list", crates, "application/json", list(good, bad, good), 1},
		{"a watch", crates + "?watch=true", "application/json", event("ADDED", good) + event("ADDED", bad) + bookmark + event("MODIFIED", bad) + event("DELETED", good), 2},
		{"a watch that begins badly", crates + "?watch=true", "application/json", event("ADDED", bad) + event("ADDED", good) + event("MODIFIED", bad), 2},
		{"a watch of a kind that minds the whole", crates + "?watch=true", "application/json", event("ADDED", moodily) + event("MODIFIED", moodily), 2},
		{"an error in a watch", crates + "?watch=1", "application/json", event("ERROR", `{"kind":"Status","apiVersion":"v1","status":"Failure","code":410}`), 0},
		{"a kind that minds the whole", crates + "/x", "application/json", moodily, 1},
		{"another group", "/apis/other.armature.dev/v1/crates", "application/json", bad, 0},
		{"a description", "/apis/decode.armature.dev/v1", "application/json", bad, 0},
		{"protobuf", crates, "application/vnd.kubernetes.protobuf", bad, 0},
	} {
		got := decoded(t, tc.path, tc.contentType, tc.body)
		if n := strings.Count(got, "armature.dev/undecodable"); n != tc.marks {
			t.Errorf("%s: %d marks, want %d: %s", tc.name, n, tc.marks, got)
		}
		if strings.Count(got, good) != strings.Count(tc.body, good) || tc.marks == 0 && strings.TrimSpace(got) != strings.TrimSpace(tc.body) {
			t.Errorf("%s: what is well has changed: %s", tc.name, got)
		}
	}
}

// An event of a watch is passed on when it arrives, whatever follows.
func TestDecodingDoesNotWaitForTheNextEvent(t *testing.T) {
	from, to := io.Pipe()
	go func() { _, _ = io.WriteString(to, `{"type":"ADDED","object":`+crateWith(`"spec":{}`)+`}`) }()
	var event metav1.WatchEvent
	if err := json.NewDecoder(through(t, crates+"?watch=true", answering{"application/json", from})).Decode(&event); err != nil || event.Type != "ADDED" {
		t.Errorf("got %v, %v", event, err)
	}
}
