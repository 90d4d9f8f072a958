package certificate_test

import (
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"testing"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/internal/certificate"
)

const day = 24 * time.Hour

// fixture has two configurations without rules. The second webhook of each is somebody else's.
type fixture struct {
	*testing.T
	client.Client

	cluster *armaturetest.Cluster
	opts    certificate.Options
	now     time.Time
	onWrite func() error // called before and after each write of a replica
}

func setUp(t *testing.T) *fixture {
	t.Helper()
	t.Parallel()
	cluster := armaturetest.Server(t)
	f := &fixture{T: t, Client: cluster.Client(t), cluster: cluster, now: time.Now(), onWrite: func() error { return nil }}
	ns := cluster.Namespace(t)
	f.opts = certificate.Options{Secret: client.ObjectKey{Namespace: ns, Name: "ca"}, Hosts: []string{"ours." + ns + ".svc"}, Now: func() time.Time { return f.now }}
	for _, name := range []string{ns + "-a", ns + "-b"} {
		c := &admissionregistrationv1.ValidatingWebhookConfiguration{ObjectMeta: metav1.ObjectMeta{Name: name}}
		for _, service := range []string{"ours", "theirs"} {
			c.Webhooks = append(c.Webhooks, admissionregistrationv1.ValidatingWebhook{
				Name: service + ".example.com", AdmissionReviewVersions: []string{"v1"}, SideEffects: new(admissionregistrationv1.SideEffectClassNone),
				ClientConfig: admissionregistrationv1.WebhookClientConfig{Service: &admissionregistrationv1.ServiceReference{Namespace: ns, Name: service}},
			})
		}
		f.must(f.Create(t.Context(), c))
		f.opts.Targets = append(f.opts.Targets, certificate.Target{Resource: admissionregistrationv1.SchemeGroupVersion.WithResource("validatingwebhookconfigurations"), Name: name})
	}
	return f
}

func (f *fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(req *http.Request) (*http.Response, error) { return f(req) }

func (f *fixture) newReplica() *certificate.Rotator {
	cfg := f.cluster.Config()
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(req *http.Request) (*http.Response, error) {
			if req.Method == http.MethodGet {
				return next.RoundTrip(req)
			}
			if err := f.onWrite(); err != nil {
				return nil, err
			}
			res, err := next.RoundTrip(req)
			f.must(err)
			if err := f.onWrite(); err != nil {
				return nil, errors.Join(err, res.Body.Close())
			}
			return res, nil
		})
	})
	r, err := certificate.NewRotator(cfg, f.opts)
	f.must(err)
	return r
}

func (f *fixture) syncAfter(d time.Duration, r *certificate.Rotator) error {
	f.now = f.now.Add(d)
	_, err := r.Sync(f.Context())
	return err
}

func (f *fixture) readTarget(i int) *admissionregistrationv1.ValidatingWebhookConfiguration {
	c := &admissionregistrationv1.ValidatingWebhookConfiguration{}
	f.must(f.Get(f.Context(), client.ObjectKey{Name: f.opts.Targets[i].Name}, c))
	return c
}

// assertTrusted verifies the certificate of a replica with each target, and returns its expiry.
func (f *fixture) assertTrusted(r *certificate.Rotator) time.Time {
	f.Helper()
	cert, err := r.GetCertificate(nil)
	f.must(err)
	leaf, err := x509.ParseCertificate(cert.Certificate[0])
	f.must(err)
	for i := range f.opts.Targets {
		webhooks, roots := f.readTarget(i).Webhooks, x509.NewCertPool()
		roots.AppendCertsFromPEM(webhooks[0].ClientConfig.CABundle)
		_, err := leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: f.opts.Hosts[0], CurrentTime: f.now})
		if f.must(err); webhooks[1].ClientConfig.CABundle != nil {
			f.Error("somebody else's webhook has our bundle")
		}
	}
	return leaf.NotAfter
}

// One replica crashes before or after a write. Another one sleeps through the rotation.
func TestRotationSurvivesCrashes(t *testing.T) {
	const crashPoints = 2 * 8 // four writes to start, three to add a CA, one to use it
	errCrashed := errors.New("crashed")
	for crashAt := 1; crashAt <= crashPoints; crashAt++ {
		t.Run(fmt.Sprint(crashAt), func(t *testing.T) {
			f := setUp(t)
			points, isDown := 0, false
			f.onWrite = func() error {
				if points++; isDown || points == crashAt {
					isDown = true
					return errCrashed
				}
				return nil
			}
			active, asleep := f.newReplica(), f.newReplica()
			step := func(d time.Duration) time.Time {
				if err := f.syncAfter(d, active); !errors.Is(err, errCrashed) {
					f.must(err)
					return f.assertTrusted(active)
				}
				if d > 0 {
					f.assertTrusted(asleep)
				}
				active, isDown = f.newReplica(), false
				f.must(f.syncAfter(0, active))
				return f.assertTrusted(active)
			}
			first := step(0)
			f.must(f.syncAfter(0, asleep))
			if !step(250*day).Equal(first) || !step(9*time.Minute).Equal(first) {
				t.Error("the new CA signs before all API servers can have loaded it")
			}
			if step(time.Hour); !step(time.Hour).After(first) || points < crashAt {
				t.Errorf("no rotation or no crash after %d points", points)
			}
			f.assertTrusted(asleep)
			f.onWrite = func() error { return errors.New("a write at rest") }
			f.must(errors.Join(f.syncAfter(200*day, active), f.syncAfter(0, asleep)))
		})
	}
}

func TestReplicasThatStartTogetherAgree(t *testing.T) {
	for overtakeAt := 1; overtakeAt <= 7; overtakeAt += 2 { // before each write
		t.Run(fmt.Sprint(overtakeAt), func(t *testing.T) {
			f := setUp(t)
			slow, fast, points := f.newReplica(), f.newReplica(), 0
			f.onWrite = func() error {
				if points++; points == overtakeAt {
					f.must(f.syncAfter(0, fast))
				}
				return nil
			}
			if err := f.syncAfter(0, slow); !apierrors.IsConflict(err) {
				t.Errorf("got %v, want a conflict", err)
			}
			f.must(f.syncAfter(0, slow))
			f.assertTrusted(slow)
			f.assertTrusted(fast)
		})
	}
}

func TestRotationWaitsForATargetThatLostTheBundle(t *testing.T) {
	f := setUp(t)
	r := f.newReplica()
	f.must(errors.Join(f.syncAfter(0, r), f.syncAfter(250*day, r)))
	first, target := f.assertTrusted(r), f.readTarget(1)
	target.Webhooks[0].ClientConfig.CABundle = nil
	f.must(errors.Join(f.Update(t.Context(), target), f.syncAfter(time.Hour, r)))
	if !f.assertTrusted(r).Equal(first) {
		t.Error("the new CA signs although a target has only just got it")
	}
}

func TestAnUnusableAuthorityIsReplaced(t *testing.T) {
	f := setUp(t)
	r := f.newReplica()
	f.must(f.syncAfter(0, r))
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: f.opts.Secret.Namespace, Name: "ca"}, StringData: map[string]string{"current.pem": "damaged"}}
	for _, spoil := range []func() error{
		func() error { f.now = f.now.Add(400 * day); return nil },
		func() error { return f.Update(t.Context(), secret) },
		func() error { return f.Delete(t.Context(), secret) },
	} {
		before := f.assertTrusted(r)
		f.must(errors.Join(spoil(), f.syncAfter(time.Minute, r)))
		if !f.assertTrusted(r).After(before) {
			t.Error("the CA is the old one")
		}
	}
}
