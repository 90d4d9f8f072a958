package operator_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/operator"
)

// writeWare writes a file with a Ware of [webhookOptions].
func writeWare(t *testing.T, opts operator.Options, version, spec string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "ware.yaml")
	must(t, os.WriteFile(file, fmt.Appendf(nil, "apiVersion: %s.armature.dev/%s\nkind: Ware\nmetadata: {name: a}\nspec: %s\n", opts.Name, version, spec), 0o600))
	return file
}

func TestRenderTakesServedVersions(t *testing.T) {
	t.Parallel()
	converting := func(toHub func(*mate, *thing) error) []operator.Webhook {
		return []operator.Webhook{operator.Converting(toHub, thingToMate)}
	}
	const v3 = `  - name: v3
    served: true
    storage: false
    schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: {value: {type: string, default: third}, more: {type: string}}}}}}
`
	for name, tt := range map[string]struct {
		hooks                           []operator.Webhook
		definition, version, spec, want string
		exit                            int
	}{
		"converted":            {converting(mateToThing), "", "v2", "{value: 'v2:one'}", "value: one", cli.Done},
		"without a conversion": {nil, "", "v2", "{value: 'v2:one'}", "value: v2:one", cli.Done},
		"defaulted and pruned": {nil, v3, "v3", "{more: yes please}", "value: third", cli.Done},
		"invalid":              {nil, "", "v2", "{valeu: one}", "ware.yaml:4:", cli.Invalid},
		"not served":           {nil, "", "v9", "{}", "v2", cli.Invalid},
		"conversion fails":     {converting(func(*mate, *thing) error { return errors.New("too new") }), "", "v2", "{}", "to v1: too new", cli.Invalid},
		"conversion panics":    {converting(func(*mate, *thing) error { panic("oh") }), "", "v2", "{}", "panicked: oh", cli.Invalid},
		"converted elsewhere":  {nil, "  conversion: {strategy: Webhook, webhook: {conversionReviewVersions: [v1], clientConfig: {service: {namespace: a, name: b}}}}\n", "v2", "{}", "has no operator.Converting", cli.Invalid},
	} {
		t.Run(name, func(t *testing.T) {
			opts := webhookOptions(t, "wares")
			text, err := fs.ReadFile(opts.CRDs[0], "wares.yaml")
			must(t, err)
			opts.Webhooks, opts.CRDs[0] = tt.hooks, fstest.MapFS{"wares.yaml": {Data: append(text, tt.definition...)}}
			stdout, stderr, exit := operator.Ask(t.Context(), opts, "render", "-f", writeWare(t, opts, tt.version, tt.spec))
			if exit != tt.exit || !contains(strings.Join(strings.Fields(stdout+stderr), " "), tt.want) {
				t.Errorf("want %d and %q, got %d:\n%s%s", tt.exit, tt.want, exit, stdout, stderr)
			}
		})
	}
}

func TestRenderKeepsFieldsThatOnlyAConversionStores(t *testing.T) {
	t.Parallel()
	opts := webhookOptions(t, "wares")
	text, err := fs.ReadFile(opts.CRDs[0], "wares.yaml")
	must(t, err)
	v1, v2, _ := strings.Cut(string(text), "name: v2")
	opts.CRDs[0] = fstest.MapFS{"wares.yaml": {Data: []byte(v1 + "name: v2" + strings.Replace(v2, "value:", "renamed:", 1))}}
	if got := printManifests(t, opts, "render -f "+writeWare(t, opts, "v1", "{value: one}")); !contains(got, "value: one") {
		t.Error(got)
	}
}

// The API server calls the conversion webhook, and plan must come to the same result.
func TestPlanTakesServedVersions(t *testing.T) {
	f := setUpWebhooks(t)
	url := "https://" + armaturetest.FreeAddress()
	flags := " --webhook-namespace " + f.ns + " --webhook-url " + url
	f.applyPrinted("webhooks" + flags)
	crd := f.applyPrinted("crds" + flags)[0]
	defer func() { must(t, f.mergePatch(crd, `{"spec":{"conversion":null}}`)) }() // or the garbage collector would wait for the webhook
	f.startReplica(operator.Settings{Config: f.cluster.Config(), Webhooks: operator.WebhookSettings{Namespace: f.ns, URL: url}})
	f.ready("ok")
	f.awaitCreate("bad", "choose a good one")
	f.awaitCreate("good", "<nil>")
	plan := func(value string, wantExit int, want string) {
		t.Helper()
		stdout, stderr, exit := operator.Ask(t.Context(), f.opts, "plan", "-n", f.ns, "--kubeconfig", f.cluster.Kubeconfig(), "-f", writeWare(t, f.opts, "v2", "{value: '"+value+"'}"))
		if exit != wantExit || !contains(stdout+stderr, want) {
			t.Errorf("%s: want %d and %q, got %d:\n%s%s", value, wantExit, want, exit, stdout, stderr)
		}
	}
	plan("v2:one", cli.Changes, "1 to create")
	f.create("a", "one")
	f.wait("a", "Ready True Healthy")
	plan("v2:one", cli.Done, "")
	plan("v2:two", cli.Changes, "+ two")
	plan("v2:bad", cli.Invalid, "choose a good one")
}
