package sidecar_test

import (
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"testing"

	"k8s.io/client-go/util/cert"

	"github.com/armature-go/armature/cluster/logging"
	"github.com/armature-go/armature/cluster/sidecar"
)

type vectorConfig struct {
	API                        struct{ Enabled *bool }
	Sources, Transforms, Sinks map[string]struct {
		Inputs, Include []string
		Address         string
		TLS             map[string]any
	}
}

func renderVector(t *testing.T, data map[string]string) string {
	t.Helper()
	to, err := sidecar.ParseAggregator(data)
	must(t, err)
	return sidecar.Vector{Namespace: "ns", Cluster: "c", Role: "db", RoleGroup: "a"}.Render(to).Text
}

func TestEveryLogReachesTheAggregator(t *testing.T) {
	config := parse[vectorConfig](t, renderVector(t, map[string]string{"ADDRESS": "logs:6000"}))
	if config.API.Enabled == nil || *config.API.Enabled {
		t.Error("the API is not turned off")
	}
	unread := maps.Clone(config.Sources)
	maps.Copy(unread, config.Transforms)
	var patterns []string
	for queue := config.Sinks["aggregator"].Inputs; len(queue) > 0; queue = queue[1:] {
		part, exists := unread[queue[0]]
		if !exists {
			t.Errorf("the input %s does not exist, or is read twice", queue[0])
		}
		delete(unread, queue[0])
		queue, patterns = append(queue, part.Inputs...), append(patterns, part.Include...)
	}
	if left := slices.Collect(maps.Keys(unread)); !slices.Equal(left, config.Sinks["prometheus"].Inputs) {
		t.Errorf("%v do not reach the aggregator", left)
	}
	for _, p := range parse[[]logging.Producer](t, `[{framework: log4j}, {framework: log4j2}, {framework: logback}, {framework: python}, {framework: airlift}, {logFile: a.stdout.log}, {logFile: a.stderr.log}]`) {
		p.Container = "app"
		if !slices.ContainsFunc(patterns, func(pattern string) bool { ok, _ := path.Match(pattern, p.Path()); return ok }) {
			t.Errorf("no source reads %s", p.Path())
		}
	}
}

func TestVectorValidates(t *testing.T) {
	if _, err := exec.LookPath("vector"); err != nil {
		t.Skip("needs vector, which neither Debian nor conda-forge has")
	}
	file := filepath.Join(t.TempDir(), sidecar.VectorFile)
	must(t, os.WriteFile(file, []byte(renderVector(t, map[string]string{"ADDRESS": "localhost:6000"})), 0o600))
	if out, err := exec.CommandContext(t.Context(), "vector", "validate", "--no-environment", file).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestAggregator(t *testing.T) {
	chain, key, err := cert.GenerateSelfSignedCertKey("logs", nil, nil)
	must(t, err)
	for _, c := range []struct {
		address, authority string
		tls                map[string]any
	}{
		{"[::1]:6000", "", map[string]any{"enabled": false}},
		{"https://Logs.example.:6000", "", map[string]any{"enabled": true}},
		{"logs:6000", "# $HOME\n" + string(chain) + string(key), map[string]any{"enabled": true, "ca_file": string(chain)}},
	} {
		sink := parse[vectorConfig](t, renderVector(t, map[string]string{"ADDRESS": c.address, "ca.crt": c.authority})).Sinks["aggregator"]
		if sink.Address != c.address || !maps.Equal(sink.TLS, c.tls) {
			t.Errorf("%s: got %+v", c.address, sink)
		}
	}
	for _, bad := range [][2]string{{""}, {"a"}, {":1"}, {"a:0"}, {"a:65536"}, {"a:1\n"}, {" a:1"}, {`a":1`}, {"$A:1"}, {"::1:1"}, {"[a]:1"}, {"tcp://a:1"}, {"a:1/b"}, {"a:1", "text"}, {"http://a:1", string(chain)}} {
		if _, err := sidecar.ParseAggregator(map[string]string{"ADDRESS": bad[0], "ca.crt": bad[1]}); err == nil {
			t.Errorf("%.20q is accepted", bad)
		}
	}
}

// An address that is accepted arrives unchanged.
func FuzzAggregator(f *testing.F) {
	f.Add("https://logs:6000")
	f.Add("[fe80::1%$A]:1")
	f.Fuzz(func(t *testing.T, address string) {
		to, err := sidecar.ParseAggregator(map[string]string{"ADDRESS": address})
		if err == nil && parse[vectorConfig](t, sidecar.Vector{}.Render(to).Text).Sinks["aggregator"].Address != address {
			t.Errorf("%q has changed", address)
		}
	})
}
