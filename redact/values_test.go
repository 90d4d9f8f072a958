package redact

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/url"
	"reflect"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func inJSON(text string) string {
	raw, _ := json.Marshal(text)
	return string(raw[1 : len(raw)-1])
}

// ways are those in which servers, encoders and code repeat a value.
var ways = map[string]func(string) string{
	"as it is":            func(v string) string { return v },
	"trimmed":             strings.TrimSpace,
	"with a newline":      func(v string) string { return v + "\n" },
	"in Go":               func(v string) string { return strings.Trim(strconv.Quote(v), `"`) },
	"in ASCII":            func(v string) string { return strings.Trim(strconv.QuoteToASCII(v), `"`) },
	"in JSON":             inJSON,
	"in a query":          url.QueryEscape,
	"in a path":           url.PathEscape,
	"in a URL":            func(v string) string { return url.UserPassword("u", v).String()[2:] },
	"in base64":           func(v string) string { return base64.StdEncoding.EncodeToString([]byte(v)) },
	"in base64 of a URL":  func(v string) string { return base64.URLEncoding.EncodeToString([]byte(v)) },
	"in base64, unpadded": func(v string) string { return base64.RawURLEncoding.EncodeToString([]byte(v)) },
	"with a user":         func(v string) string { return base64.StdEncoding.EncodeToString([]byte("user:" + v)) },
	"with another user":   func(v string) string { return base64.StdEncoding.EncodeToString([]byte("admin:" + v)) },
	"amid others":         func(v string) string { return base64.StdEncoding.EncodeToString([]byte("a:b:" + v + "@host")) },
	"in hex":              func(v string) string { return hex.EncodeToString([]byte(v)) },
	"in upper-case hex":   func(v string) string { return fmt.Sprintf("%X", v) },
	"as bytes":            func(v string) string { return fmt.Sprintf("%d", []byte(v)) },
	"as Go has bytes":     func(v string) string { return fmt.Sprintf("%#v", []byte(v)) },
}

// around are ways in which a text is repeated that has the value in it.
var around = map[string]func(string) string{
	"":                          func(text string) string { return text },
	", quoted":                  strconv.Quote,
	", in JSON":                 func(text string) string { return `{"message":"` + inJSON(text) + `"}` },
	", in the JSON of a string": func(text string) string { return inJSON(`{"message":"` + inJSON(text) + `"}`) },
	", in a query":              url.QueryEscape,
}

// letters are what passwords have, and what is escaped in one place or another.
var letters = []rune("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789 !\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~\t\x00\x7fäß€😀")

func random(r *rand.Rand, n int) string {
	var b strings.Builder
	for range n {
		b.WriteRune(letters[r.IntN(len(letters))])
	}
	return b.String()
}

// left is what is left of a value in some ways, beside what is here; else it is nothing.
var left = map[string]string{"with a newline": "HERE\n", "as bytes": "[HERE]", "as Go has bytes": "[]byte{HERE}"}

// Whatever a value looks like and however it is repeated, nothing of it is left, and all that
// is around it.
func TestNoFormOfAValueIsLeft(t *testing.T) {
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 0))
		value := "x" + strconv.Itoa(r.IntN(10)) + random(r, 4+r.IntN(30)) + "y"
		v := &Values{}
		v.Add("password", value)
		for way, as := range ways {
			for outer, in := range around {
				text := in("before " + as(value) + " after")
				want := strings.ReplaceAll(in("before "+cmp.Or(left[way], "HERE")+" after"), "HERE", Placeholder)
				got := v.Text(text)
				if glued := strings.Contains(way, "base64") || strings.Contains(way, "user") || strings.Contains(way, "amid"); glued && outer == ", in a query" {
					got = strings.ReplaceAll(strings.ReplaceAll(got, "before+", ""), "+after", "") // a plus is a digit of base64, and what is next to it hidden with the rest
					want = Placeholder
				}
				if got != want {
					t.Fatalf("seed %d, %s%s: value %q in %q becomes %q, want %q", seed, way, outer, value, text, got, want)
				}
			}
		}
	}
}

// What is shown has no value of a Secret in it, and is readable all the same.
func TestText(t *testing.T) {
	for _, tt := range []struct {
		name       string
		data       map[string]string
		text, want string
	}{
		{"a value in another one", map[string]string{"user": "Application", "password": "s3cr3t!", "uri": "postgres://Application:s3cr3t!@db/app"}, "at postgres://Application:s3cr3t!@db/app", "at (redacted)"},
		{"a value that is the beginning of another one", map[string]string{"a": "hunter2", "b": "hunter2-and-more"}, "hunter2-and-more, hunter2", "(redacted), (redacted)"},
		{"values that overlap", map[string]string{"a": "one-two-3", "b": "two-3-four"}, "<one-two-3-four>", "<(redacted)>"},
		{"a value with an end of line", map[string]string{"a": "hunter2\n"}, "it is hunter2.", "it is (redacted)."},
		{"as it stands in a URL", map[string]string{"a": "p@ss w0rd!"}, "p%40ss%20w0rd%21 p%40ss+w0rd%21 p@ss%20w0rd%21", "(redacted) (redacted) (redacted)"},
		{"as it stands in JSON", map[string]string{"a": "one\ntwo\"three"}, `{"x":"one\ntwo\"three"}`, `{"x":"(redacted)"}`},
		{"as it is stored", map[string]string{"a": "hunter2"}, "aHVudGVyMg==", "(redacted)"},
		{"as a header has it", map[string]string{"a": "hunter2"}, "Basic dXNlcjpodW50ZXIy, and so on", "Basic (redacted), and so on"},
		{"as Go prints a Secret", map[string]string{"a": "hunter2"}, "map[a:[104 117 110 116 101 114 50]]", "map[a:[(redacted)]]"},
		{"a line of several", map[string]string{"a": "user: ann\npassword: hunter2\nkind: Config\n"}, "bad line password: hunter2 in kind: Config of ann", "bad line (redacted) in kind: Config of ann"},
		{"a line that sets a password", map[string]string{"a": "db.password = correct horse\nuseToken: false\n"}, "bad line db.password = correct horse, useToken: false", "bad line (redacted), useToken: false"},
		{"in another case", map[string]string{"a": "Hunter2 and\nHunter3"}, "HUNTER2 AND\nHUNTER3, hunter2 and, hunter3", "(redacted), (redacted), hunter3"},
		{"what every key begins with", map[string]string{"tls.crt": "-----BEGIN CERTIFICATE-----\nMIIB8zCCAZ\n-----END CERTIFICATE-----\n"}, "no -----BEGIN CERTIFICATE----- in MIIB8zCCAZ", "no -----BEGIN CERTIFICATE----- in (redacted)"},
		{"too short to be one", map[string]string{"a": "on"}, "on and on", "on and on"},
		{"a short one", map[string]string{"password": "pass"}, "pass is no password", "(redacted) is no password"},
		{"a short word that may be anything", map[string]string{"mode": "info", "port": "5432", "retries": "1000"}, "info: port 5432 after 1000 retries", "info: port 5432 after 1000 retries"},
		{"names that are words", map[string]string{"username": "postgres", "POSTGRES_DB": "orders", "namespace": "default"}, "orders/postgres:16 in default", "orders/postgres:16 in default"},
		{"names made of words", map[string]string{"username": "orders-db", "dbname": "shop_2"}, "Deployment orders-db has shop_2", "Deployment orders-db has shop_2"},
		{"hosts and the like", map[string]string{"host": "db.shop.svc", "db-host": "db-0:5432", "endpoint": "http://minio:9000", "ENVIRONMENT": "production"}, "production has db.shop.svc, db-0:5432 and http://minio:9000", "production has db.shop.svc, db-0:5432 and http://minio:9000"},
		{"a word that is no name", map[string]string{"password": "postgres"}, "postgres", "(redacted)"},
		{"a name that is no word", map[string]string{"username": "svc-7f3a9c21"}, "svc-7f3a9c21", "(redacted)"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			typed := &corev1.Secret{Data: map[string][]byte{}}
			texts, stored := map[string]any{}, map[string]any{}
			for key, value := range tt.data {
				typed.Data[key], texts[key], stored[key] = []byte(value), value, base64.StdEncoding.EncodeToString([]byte(value))
			}
			for _, obj := range []any{
				typed, &corev1.Secret{StringData: tt.data},
				&unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "Secret", "stringData": texts}},
				&unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "Secret", "data": stored}},
			} {
				v := &Values{}
				v.AddSecret(obj)
				if got := v.Text(tt.text); got != tt.want {
					t.Errorf("%T: %q is shown as %q, want %q", obj, tt.text, got, tt.want)
				}
				if got := v.Error(errors.New(tt.text)).Error(); got != tt.want {
					t.Errorf("%T: error %q is shown as %q, want %q", obj, tt.text, got, tt.want)
				}
			}
		})
	}
}

func BenchmarkText(b *testing.B) {
	v := &Values{}
	v.AddSecret(&corev1.Secret{Data: map[string][]byte{"username": []byte("postgres"), "password": []byte("s3cr3t-value"), "uri": []byte("postgres://postgres:s3cr3t-value@db/app"), "host": []byte("db")}})
	b.ReportAllocs()
	for b.Loop() {
		v.Text(`Deployment shop-frontend: 2 of 3 pods are updated; waiting for the Deployment controller to observe it`)
	}
}

// Where one side of a difference is hidden both are, unless all that is secret in it is known.
func TestChange(t *testing.T) {
	v := &Values{}
	v.Add("password", "hunter2")
	list := func(items ...any) any { return items }
	for _, tt := range []struct {
		name          string
		before, after any
		want          string
	}{
		{"nothing secret", "one", "two", "one two"},
		{"a value of before that is not known", "old-secret", "hunter2", "(redacted) (redacted)"},
		{"the same the other way round", "hunter2", "new-secret", "(redacted) (redacted)"},
		{"something else changes", "http://u:hunter2@a", "http://u:hunter2@b", "http://u:(redacted)@a http://u:(redacted)@b"},
		{"a part is not known", "hunter2, old-secret", "hunter2, hunter2", "(redacted) (redacted)"},
		{"in a list", list("--name=a", "--password=old-secret"), list("--name=a", "--password=hunter2"), "(redacted) (redacted)"},
		{"in a name", map[string]any{"hunter2": int64(1)}, map[string]any{"hunter2": int64(2)}, "map[(redacted):1] map[(redacted):2]"},
		{"there was nothing", nil, "is hunter2", "<nil> is (redacted)"},
		{"there is nothing", "is hunter2", nil, "is (redacted) <nil>"},
		{"numbers", int64(1), int64(2), "1 2"},
	} {
		before, after := v.Change(tt.before, tt.after)
		if got := fmt.Sprint(before, " ", after); got != tt.want {
			t.Errorf("%s: got %s, want %s", tt.name, got, tt.want)
		}
		if again, twice := v.Change(before, after); !reflect.DeepEqual(again, before) || !reflect.DeepEqual(twice, after) {
			t.Errorf("%s: redacted again it is %v and %v", tt.name, again, twice)
		}
	}
}

// The values of before a rotation stay known, and do not pile up.
func TestFormerValuesAreKnownForLong(t *testing.T) {
	v := &Values{}
	for pass := range 2 * maxOldValues {
		v.Add("password", fmt.Sprintf("secret-%04d", pass))
		v.Add("password", "in-use-4-ever")
		v.EndPass()
	}
	for text, want := range map[string]string{
		"secret-0199": Placeholder, "secret-0101": Placeholder, "secret-0001": "secret-0001", "in-use-4-ever": Placeholder,
	} {
		if got := v.Text(text); got != want {
			t.Errorf("%s is shown as %s, want %s", text, got, want)
		}
	}
}

// Who knows no value costs nothing.
func TestNothingKnown(t *testing.T) {
	var none *Values
	none.Add("password", "hunter2")
	none.EndPass()
	err := errors.New("hunter2")
	for _, v := range []*Values{none, {}} {
		if n := testing.AllocsPerRun(100, func() {
			if v.Text("hunter2") != "hunter2" || v.Error(err).Error() != "hunter2" || v.Error(nil) != nil {
				t.Error("a text is not what it was")
			}
		}); n != 0 {
			t.Errorf("it takes %v allocations", n)
		}
	}
}
