package rest_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/armature-go/armature/operators/terdut/server/rest"
	"github.com/armature-go/armature/operators/terdut/wire"
)

const (
	payload = `{"version":"4","groupKey":"{}:{}","status":"firing","receiver":"terdut","alerts":[
		{"status":"firing","fingerprint":"a1","startsAt":"2026-01-01T00:00:00Z","labels":{"alertname":"Down","severity":"critical"},"annotations":{"summary":"Shop is down"}},
		{"status":"resolved","fingerprint":"b2","labels":{"alertname":"Down","severity":"page"}}]}`
	target  = `{"kind":"oncall"}`
	level   = `{"timeout":"5m","targets":[` + target + `]}`
	ladder  = `{"repeat_count":9,"fallback_topic":"web","levels":[` + level + `]}`
	deadman = `{"name":"watchdog","matcher":"a=b,c=d","timeout":"1m","severity":"info"}`
)

func ExampleParseAlerts() {
	alerts, _ := rest.ParseAlerts([]byte(payload))
	for _, a := range alerts {
		fmt.Printf("%s: %s, firing %t, matches %t\n", a.Title, a.Severity, a.Firing, a.Matches("alertname=Down,severity=page"))
	}
	// Output:
	// Shop is down: critical, firing true, matches false
	// Down: warning, firing false, matches true
}

func TestErrorsNameTheField(t *testing.T) {
	parsers := map[string]func([]byte) error{
		payload: func(body []byte) error { _, err := rest.ParseAlerts(body); return err },
		ladder:  func(body []byte) error { return rest.Request{Body: body}.Decode(&wire.LadderSpec{}) },
		deadman: func(body []byte) error { return rest.Request{Body: body}.Decode(&wire.SwitchSpec{}) },
	}
	for _, test := range []struct{ valid, from, to, want string }{
		{payload, "]}", "", "body must"},
		{payload, `"4"`, `"3"`, "version must"},
		{payload, "{}:{}", "", "groupKey must"},
		{payload, "resolved", "pending", "alerts[1]: status must"},
		{payload, "b2", "", "alerts[1]: fingerprint must"},
		{payload, "2026", "today", "alerts[0]: parsing time"},
		{ladder, "9", "10", "repeat_count must"},
		{ladder, "9", "-1", "repeat_count must"},
		{ladder, "web", "a/b", "fallback_topic must"},
		{ladder, level, level + strings.Repeat(","+level, 20), "levels must"},
		{ladder, "5m", "25h", "levels[0].timeout must"},
		{ladder, target, "", "levels[0].targets must"},
		{ladder, "oncall", "user", "levels[0].targets[0] must"},
		{ladder, `"oncall"`, `"oncall","username":"a"`, "levels[0].targets[0] must"},
		{deadman, "watchdog", strings.Repeat("a", 257), "name must"},
		{deadman, "c=d", "c!=d", "matcher must"},
		{deadman, "c=d", `c=\u0000`, "matcher must"},
		{deadman, "1m", "59s", "timeout must"},
		{deadman, "info", "page", "severity must"},
	} {
		parse := parsers[test.valid]
		if err := parse([]byte(test.valid)); err != nil {
			t.Fatal(err)
		}
		if err := parse([]byte(strings.Replace(test.valid, test.from, test.to, 1))); err == nil || !strings.HasPrefix(err.Error(), test.want) {
			t.Errorf("%q for %q: got %v, want %s", test.to, test.from, err, test.want)
		}
	}
}

// The parser returns a short 400, or alerts that the database can store.
func FuzzParseAlerts(f *testing.F) {
	for _, text := range []string{"", `\u0000`, `\ud800`, "\xff", strings.Repeat("é", 600)} {
		for _, field := range []string{"Shop", "a1", "2026"} {
			f.Add([]byte(strings.Replace(payload, field, text, 1)))
		}
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		alerts, err := rest.ParseAlerts(body)
		if public, ok := errors.AsType[*rest.Error](err); err != nil && (!ok || public.Status != 400 || len(public.Message) > 1024 || alerts != nil) {
			t.Fatalf("got %v, %#v", alerts, err)
		}
		for _, a := range alerts {
			err := errors.Join(rest.CheckName("group", a.Group), rest.CheckName("title", a.Title), rest.CheckName("fingerprint", a.Fingerprint))
			if err != nil || !slices.Contains(rest.Severities, a.Severity) {
				t.Fatalf("accepted %+v: %v", a, err)
			}
		}
	})
}

// A body that was accepted means the same after a client has read it back and sent it again.
func FuzzDecode(f *testing.F) {
	for _, body := range []string{ladder, deadman, "null"} {
		f.Add([]byte(body))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		for first, second := range map[any]any{&wire.LadderSpec{}: &wire.LadderSpec{}, &wire.SwitchSpec{}: &wire.SwitchSpec{}} {
			if (rest.Request{Body: body}).Decode(first) != nil {
				continue
			}
			again, _ := json.Marshal(first)
			if err := (rest.Request{Body: again}).Decode(second); err != nil || !reflect.DeepEqual(first, second) {
				t.Fatalf("%+v became %+v: %v", first, second, err)
			}
		}
	})
}
