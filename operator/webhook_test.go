package operator_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	certutil "k8s.io/client-go/util/cert"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/resource"
)

func validateThing(old, x *thing) (warnings []string, errs field.ErrorList) {
	if old != nil {
		warnings = []string{"it was " + old.Spec.Value}
	}
	if x.Spec.Value == "panic" {
		panic("in validation")
	}
	if strings.HasPrefix(x.Spec.Value, "bad") {
		errs = append(errs, field.Invalid(field.NewPath("spec", "value"), x.Spec.Value, "choose a good one"))
	}
	return warnings, errs
}

func defaultThing(x *thing) {
	if x.Spec.Patience.Duration == 0 {
		x.Spec.Patience.Duration = time.Hour
	}
}

func mateToThing(from *mate, to *thing) error {
	to.Spec, to.Status = from.Spec, from.Status
	to.Spec.Value = strings.TrimPrefix(from.Spec.Value, "v2:")
	return nil
}

func thingToMate(from *thing, to *mate) error {
	if from.Spec.Value == "inconvertible" {
		panic("in conversion")
	}
	to.Spec, to.Status = from.Spec, from.Status
	to.Spec.Value = "v2:" + from.Spec.Value
	return nil
}

// webhookOptions describes an operator with a group of its own, where thing is v1 and mate is v2 of
// the kind Ware. v2 is stored, so the controller depends on conversion.
func webhookOptions(t *testing.T, name string) operator.Options {
	t.Helper()
	group := name + ".armature.dev"
	text, err := os.ReadFile("../testdata/crd/things.yaml")
	must(t, err)
	head, v1, _ := strings.Cut(strings.NewReplacer("test.armature.dev", group, "Thing", "Ware", "thing", "ware").Replace(string(text)), "  versions:\n")
	definition := head + "  versions:\n" + strings.Replace(v1, "storage: true", "storage: false", 1) + strings.Replace(v1, "name: v1", "name: v2", 1)
	return operator.Options{
		Name: name, Version: "1.2.3",
		CRDs: []fs.FS{fstest.MapFS{"wares.yaml": {Data: []byte(definition)}}},
		Scheme: []func(*runtime.Scheme) error{func(scheme *runtime.Scheme) error {
			for version, objects := range map[string][]runtime.Object{"v1": {&thing{}, &thingList{}}, "v2": {&mate{}, &mateList{}}} {
				gv := schema.GroupVersion{Group: group, Version: version}
				scheme.AddKnownTypeWithName(gv.WithKind("Ware"), objects[0])
				scheme.AddKnownTypeWithName(gv.WithKind("WareList"), objects[1])
				metav1.AddToGroupVersion(scheme, gv)
			}
			return nil
		}},
		Controllers: []operator.Controller{operator.For(func(x *thing, _ *resource.Facts) ([]component.Component, error) {
			return []component.Component{holding(x, x.Name)}, nil
		}, operator.Kinds{Owns: configMaps.Owns, Finalizes: true})},
		Webhooks: []operator.Webhook{operator.Validating(validateThing), operator.Defaulting(defaultThing), operator.Converting(mateToThing, thingToMate)},
	}
}

type webhookFixture struct {
	*fixture

	opts     operator.Options
	warnings []string // that the client has received
}

func (f *webhookFixture) HandleWarningHeaderWithContext(_ context.Context, _ int, _, text string) {
	f.warnings = append(f.warnings, text)
}

func setUpWebhooks(t *testing.T) *webhookFixture {
	t.Helper()
	f := &webhookFixture{fixture: setUp(t)}
	f.opts = webhookOptions(t, f.name)
	f.cluster.InstallCRDs(t, f.opts.CRDs[0])
	cfg := f.cluster.Config()
	cfg.WarningHandlerWithContext = f
	var err error
	f.WithWatch, err = client.NewWithWatch(cfg, client.Options{Scheme: armaturetest.Scheme(t, f.opts.Scheme...)})
	must(t, err)
	f.awaitCreate("good", "<nil>")
	return f
}

func (f *webhookFixture) tryCreate(namespace, value string) error {
	return f.Create(f.Context(), &thing{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "trial"}, Spec: thingSpec{Value: value}}, client.DryRunAll)
}

// awaitCreate waits until the error of a dry run contains want.
func (f *webhookFixture) awaitCreate(value, want string) {
	f.Helper()
	armaturetest.Eventually(f, time.Minute, func() string {
		if got := fmt.Sprint(f.tryCreate(f.ns, value)); !contains(got, want) {
			return fmt.Sprintf("creating %q: got %s, want %s", value, got, want)
		}
		return ""
	})
}

func (f *webhookFixture) mergePatch(obj client.Object, patch string) error {
	return f.Patch(context.WithoutCancel(f.Context()), obj, client.RawPatch(types.MergePatchType, []byte(patch)))
}

// applyPrinted applies what a command prints.
func (f *webhookFixture) applyPrinted(args string) []*unstructured.Unstructured {
	f.Helper()
	all := decodeManifests(f.T, printManifests(f.T, f.opts, args))
	for _, obj := range all {
		must(f, f.Apply(f.Context(), client.ApplyConfigurationFromUnstructured(obj), client.FieldOwner("admin"), client.ForceOwnership))
	}
	return all
}

// startReplica starts the operator; f.ready then asks this replica.
func (f *webhookFixture) startReplica(s operator.Settings) (stop func()) {
	f.health = armaturetest.FreeAddress()
	s.Health, s.Namespaces = f.health, []string{f.ns}
	ctx, cancel := context.WithCancel(f.Context())
	var running sync.WaitGroup
	running.Go(func() {
		if err := operator.Run(ctx, f.opts, s); err != nil {
			f.Error(err)
		}
	})
	stop = func() { cancel(); running.Wait() }
	f.Cleanup(stop)
	return stop
}

func printManifests(t *testing.T, opts operator.Options, args string) string {
	t.Helper()
	stdout, stderr, exit := operator.Ask(t.Context(), opts, strings.Fields(args)...)
	if exit != cli.Done {
		t.Fatalf("%s: %s", args, stderr)
	}
	return stdout
}

func decodeManifests(t *testing.T, text string) (all []*unstructured.Unstructured) {
	t.Helper()
	for decoder := utilyaml.NewYAMLToJSONDecoder(strings.NewReader(text)); ; {
		obj := &unstructured.Unstructured{}
		err := decoder.Decode(&obj.Object)
		if errors.Is(err, io.EOF) {
			return all
		}
		if must(t, err); obj.Object != nil {
			all = append(all, obj)
		}
	}
}

// dialWebhook offers HTTP/2 to a server, and verifies it with a bundle.
func dialWebhook(address string, bundle []byte) (tls.ConnectionState, error) {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(bundle)
	conn, err := tls.Dial("tcp", address, &tls.Config{RootCAs: roots, NextProtos: []string{"h2", "http/1.1"}})
	if err != nil {
		return tls.ConnectionState{}, err
	}
	defer conn.Close()
	return conn.ConnectionState(), nil
}

func TestWebhooksAreCalled(t *testing.T) {
	f := setUpWebhooks(t)
	stored, respelt, undecodable := f.create("stored", "bad"), f.create("respelt", "bad"), untyped(f.name+".armature.dev/v1", "Ware")
	must(t, f.mergePatch(respelt, `{"spec":{"patience":"1m"}}`))
	undecodable.SetNamespace(f.ns)
	undecodable.SetName(f.create("undecodable", "good").Name)
	must(t, f.mergePatch(undecodable, `{"spec":{"patience":"long"}}`))
	f.cluster.ServeWebhooks(t, f.ns, f.opts.Webhooks[:2], f.opts.Scheme...)

	status, ok := errors.AsType[*apierrors.StatusError](f.tryCreate(f.ns, "bad"))
	if !ok || !apierrors.IsInvalid(status) || status.Status().Details.Causes[0].Field != "spec.value" {
		t.Errorf("a bad value: %#v", status)
	}
	f.awaitCreate("panic", "panic: in validation")
	must(t, f.tryCreate(f.cluster.Namespace(t), "bad"))
	x := f.create("a", "one")
	f.edit(x, "two")
	if x.Spec.Patience.Duration != time.Hour || !slices.Equal(slices.Compact(f.warnings), []string{"it was one"}) {
		t.Errorf("spec %+v, warnings %q", x.Spec, f.warnings)
	}

	must(t, f.mergePatch(stored, `{"metadata":{"finalizers":["example.com/keep"]}}`))
	if stored.Generation != 1 {
		t.Errorf("a change of metadata has set defaults: %+v", stored.Spec)
	}
	respelt.Labels = map[string]string{"a": "b"}
	must(t, f.Update(t.Context(), respelt)) // sends 1m0s
	must(t, f.mergePatch(undecodable, `{"metadata":{"labels":{"a":"b"}}}`))
	must(t, f.mergePatch(undecodable, `{"spec":{"patience":"1s"}}`))
	if err := f.mergePatch(stored, `{"spec":{"patience":"1s"}}`); !apierrors.IsInvalid(err) {
		t.Errorf("a change of a bad spec: %v", err)
	}
	must(t, f.Delete(t.Context(), stored))
	must(t, f.mergePatch(stored, `{"metadata":{"finalizers":null},"spec":{"patience":"1s"}}`))

	f.cluster.ServeWebhooks(t, f.ns, f.opts.Webhooks[2:], f.opts.Scheme...)
	f.awaitCreate("inconvertible", "conversion webhook")
	f.awaitCreate("good", "<nil>")
	v2 := &mate{}
	must(t, f.Get(t.Context(), client.ObjectKeyFromObject(f.create("b", "one")), v2))
	if v2.Spec.Value != "v2:one" {
		t.Errorf("v2 has %q", v2.Spec.Value)
	}
	if err := f.mergePatch(v2, `{"spec":{"value":"v2:bad"}}`); !apierrors.IsInvalid(err) {
		t.Errorf("a bad value in the other version: %v", err)
	}
}

// Two replicas have only the printed rights. The API server calls the one that does not lead.
func TestWebhooksRenewTheirCertificates(t *testing.T) {
	f := setUpWebhooks(t)
	var offset atomic.Int64 // the clock begins in the past, because that of the API server does not move
	offset.Store(int64(-300 * 24 * time.Hour))
	address := armaturetest.FreeAddress()
	s := operator.Settings{
		Config: f.cluster.Config(), LeaseIn: f.ns, Now: func() time.Time { return time.Now().Add(time.Duration(offset.Load())) },
		Webhooks: operator.WebhookSettings{Namespace: f.ns, URL: "https://" + address, Address: armaturetest.FreeAddress()},
	}
	s.Config.Impersonate.UserName = "system:serviceaccount:" + f.ns + ":it"
	flags := fmt.Sprintf(" --webhook-namespace %s --webhook-url %s", f.ns, s.Webhooks.URL)
	f.applyPrinted(fmt.Sprintf("rbac --namespaces %[1]s --lease-namespace %[1]s --service-account %[1]s/it", f.ns) + flags)
	f.startReplica(s)
	f.waitFor(f.create("first", "one"), "Ready True Healthy")
	f.ready("it names no webhook; apply what crds, rbac and webhooks print")

	s.Webhooks.Address = ""
	stopCalled := f.startReplica(s)
	f.applyPrinted("webhooks --namespaces " + f.ns + flags)
	crd := f.applyPrinted("crds" + flags)[0]
	stopConversion := func() { must(t, f.mergePatch(crd, `{"spec":{"conversion":null}}`)) }
	defer stopConversion() // or the garbage collector would wait for it
	f.ready("ok")
	f.awaitCreate("bad", "choose a good one")
	f.awaitCreate("inconvertible", "internal error occurred during conversion")
	x := f.create("a", "one")
	f.waitFor(x, "Ready True Healthy")

	readExpiry := func() time.Time {
		configuration := &admissionregistrationv1.ValidatingWebhookConfiguration{}
		must(t, f.Get(t.Context(), client.ObjectKey{Name: f.name + "." + f.ns}, configuration))
		state, err := dialWebhook(address, configuration.Webhooks[0].ClientConfig.CABundle)
		if err != nil || state.NegotiatedProtocol != "http/1.1" {
			t.Fatalf("protocol %q, error %v", state.NegotiatedProtocol, err)
		}
		must(t, f.tryCreate(f.ns, "good"))
		return state.PeerCertificates[0].NotAfter
	}
	first := readExpiry()
	offset.Store(int64(-30 * 24 * time.Hour))
	armaturetest.Eventually(t, 2*time.Minute, func() string {
		if offset.Add(int64(time.Minute)); !readExpiry().After(first) {
			return "the certificate is not renewed"
		}
		return ""
	})

	// No step is due, so only a watch can tell the replicas about this.
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: f.name + "-webhook-ca"}}
	must(t, f.Delete(t.Context(), secret))
	armaturetest.Eventually(t, time.Minute, func() string {
		if err := f.Get(t.Context(), client.ObjectKeyFromObject(secret), secret); err != nil {
			return err.Error()
		}
		return ""
	})
	f.awaitCreate("good", "<nil>")

	stopConversion()
	stopCalled()
	f.awaitCreate("good", "failed calling webhook")
	armaturetest.Eventually(t, time.Minute, func() string {
		if err := f.mergePatch(x, `{"metadata":{"labels":{"a":"b"}}}`); err != nil {
			return "metadata cannot change while the webhooks are down: " + err.Error()
		}
		return ""
	})
}

func TestWebhooksReloadTheirDirectory(t *testing.T) {
	f := setUpWebhooks(t)
	stop := f.startReplica(operator.Settings{Config: f.cluster.Config()})
	f.ready("ok") // without settings for webhooks
	stop()
	dir, address := t.TempDir(), armaturetest.FreeAddress()
	host, _, _ := strings.Cut(address, ":")
	for round := range 2 {
		cert, private, err := certutil.GenerateSelfSignedCertKey(host, nil, nil)
		must(t, errors.Join(err, os.WriteFile(filepath.Join(dir, "tls.crt"), cert, 0o600), os.WriteFile(filepath.Join(dir, "tls.key"), private, 0o600)))
		if round == 0 {
			f.startReplica(operator.Settings{Config: f.cluster.Config(), Webhooks: operator.WebhookSettings{Namespace: f.ns, Address: address, CertDir: dir}})
			f.ready("ok")
		}
		armaturetest.Eventually(t, time.Minute, func() string {
			if _, err := dialWebhook(address, cert); err != nil {
				return err.Error()
			}
			return ""
		})
	}
}

func TestWebhookManifests(t *testing.T) {
	for file, args := range map[string]string{
		"service":      "webhooks --namespaces a,b",
		"cert-manager": "webhooks --webhook-cert-dir /certs --webhook-address :8443 --selector name=it",
		"rbac":         "rbac",
	} {
		armaturetest.Golden(t, "testdata/webhooks/"+file+".yaml", printManifests(t, webhookOptions(t, "shop"), args+" --webhook-namespace ops"))
	}
}

func TestWebhookMistakes(t *testing.T) {
	tests := []struct {
		args string
		more []operator.Webhook
		exit int
		want string
	}{
		{"webhooks", nil, cli.Usage, "with --webhook-namespace"},
		{"rbac --webhook-address :1", nil, cli.Usage, `--webhook-namespace "" is not a namespace`},
		{"webhooks --webhook-namespace a --namespaces A", nil, cli.Usage, `"A" is no name`},
		{"webhooks --webhook-namespace a --webhook-url http://localhost:1", nil, cli.Usage, "https://host:port"},
		{"webhooks --webhook-namespace a --webhook-url https://localhost:1/path", nil, cli.Usage, "https://host:port"},
		{"webhooks --webhook-namespace a --webhook-url %", nil, cli.Usage, "https://host:port"},
		{"webhooks --webhook-namespace a --webhook-address 9443", nil, cli.Usage, "has no valid port"},
		{"crds", nil, cli.Done, "will not convert between the versions of Ware"},
		{"rbac", []operator.Webhook{{}}, cli.Invalid, "a webhook is empty"},
		{"rbac", []operator.Webhook{operator.Defaulting(defaultThing)}, cli.Invalid, "two webhooks default Ware"},
		{"rbac", []operator.Webhook{operator.Defaulting(func(*corev1.Pod) {})}, cli.Invalid, "Pod is not a kind of this operator"},
		{"rbac", []operator.Webhook{operator.Converting(thingToMate, mateToThing)}, cli.Invalid, "Ware has the hubs v1 and v2"},
		{"rbac", []operator.Webhook{operator.Converting(mateToThing, thingToMate)}, cli.Invalid, "duplicate spoke"},
	}
	for _, tt := range tests {
		opts := webhookOptions(t, "shop")
		opts.Webhooks = append(opts.Webhooks, tt.more...)
		if _, stderr, exit := operator.Ask(t.Context(), opts, strings.Fields(tt.args)...); exit != tt.exit || !contains(stderr, tt.want) {
			t.Errorf("%s: exit %d, %q; want %d, %q", tt.args, exit, stderr, tt.exit, tt.want)
		}
	}
}
