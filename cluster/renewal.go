package cluster

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/cert"
	"k8s.io/utils/ptr"

	"github.com/armature-go/armature/cluster/platform"
	"github.com/armature-go/armature/cluster/workload"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/feature"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// The secret driver fills a volume once. These annotations of a pod template replace the pods when
// their volumes are out of date.
const (
	secretsHashAnnotation = "armature.dev/secret-volumes-hash"
	renewedAtAnnotation   = "armature.dev/certificates-renewed-at"
)

// expiry is the time at which a problem begins.
type expiry struct {
	at      time.Time
	problem error
}

// addExpiries notes when the certificates under those of the keys expire that end in .crt.
func (v *platformVolumes) addExpiries(field string, secret *corev1.Secret, keys ...string) error {
	for _, key := range keys {
		if !strings.HasSuffix(key, ".crt") {
			continue
		}
		subject := key + " in Secret " + secret.Name
		chain, err := cert.ParseCertsPEM(secret.Data[key])
		if err != nil {
			return &condition.InvalidError{Field: field, Problem: subject + " is no certificate", Fix: "store one in PEM format"}
		}
		end := chain[0].NotAfter
		if key != corev1.TLSCertKey { // a bundle of authorities keeps former ones
			end = slices.MaxFunc(chain, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }).NotAfter
		}
		v.expiries = append(v.expiries, expiry{end, &condition.InvalidError{Field: field, Problem: subject + " expired at " + formatTime(end), Fix: "replace it with a valid certificate"}})
	}
	return nil
}

// prepareRenewal annotates the pod template, and adds the step that looks at the clock before the
// workload is applied. It returns the function that makes the workload follow that step.
func (g *groupBuilder[T, C]) prepareRenewal(template *corev1.PodTemplateSpec) func(*resource.Managed[object.Object]) {
	canRoll := len(g.role.kind().Strategies) > 0
	if canRoll {
		g.setRenewalAnnotations(template)
	}
	if g.Suspend || !canRoll || !g.volumes.issued && len(g.volumes.expiries) == 0 {
		return func(*resource.Managed[object.Object]) {}
	}
	r := &renewal{expiries: g.volumes.expiries, last: template.Annotations[renewedAtAnnotation], next: resource.NewCell[string]("time of the last renewal")}
	if g.volumes.issued {
		r.pods = resource.FactList[*corev1.Pod](g.facts, g.owner.GetNamespace(), g.selector(g.id).String())
		live := workload.ViewOf(g.findWorkload(g.id))
		r.isRolling = live != nil && live.IsProgressing()
	}
	g.Resources = append(g.Resources, &component.Driven{Kind: "Certificates", Name: g.Name, Driver: r, Writes: []resource.Data{r.next}})
	return func(managed *resource.Managed[object.Object]) {
		managed.MutateUsing("renew-certificates", feature.When(g.volumes.issued), resource.UsingIfSet(r.next, func(obj object.Object, at string, _ bool) error {
			annotatePods(workload.ViewOf(obj).Template, renewedAtAnnotation, at)
			return nil
		}))
		g.Resources = append(g.Resources, &component.Driven{Kind: "PodCertificates", Name: g.Name, Driver: expiryCheck{expiries: listPodExpiries(r.pods)}, Independent: true})
	}
}

// setRenewalAnnotations keeps the live values unless a Secret has changed, since removing one would restart the pods.
func (g *groupBuilder[T, C]) setRenewalAnnotations(template *corev1.PodTemplateSpec) {
	if live := workload.ViewOf(g.findWorkload(g.id)); live != nil {
		annotatePods(template, renewedAtAnnotation, live.Template.Annotations[renewedAtAnnotation])
		annotatePods(template, secretsHashAnnotation, live.Template.Annotations[secretsHashAnnotation])
	}
	if len(g.volumes.copied) == 0 || !ptr.Deref(g.config.RestartOnConfigChange, true) {
		return
	}
	hash := sha256.New()
	for _, secret := range g.volumes.copied {
		fmt.Fprintf(hash, "%s%q", secret.UID, secret.Data) // the UID keeps readers of pods from testing guesses
	}
	annotatePods(template, secretsHashAnnotation, hex.EncodeToString(hash.Sum(nil)))
}

func annotatePods(template *corev1.PodTemplateSpec, key, value string) {
	if value != "" {
		metav1.SetMetaDataAnnotation(&template.ObjectMeta, key, value)
	}
}

// expiryCheck fails once something has expired, and until then asks for a pass at that time.
type expiryCheck struct {
	nothingToRemove

	expiries []expiry
}

// Converge implements [component.Driver].
func (c expiryCheck) Converge(_ context.Context, env component.DriverEnv) (outcome component.Outcome, err error) {
	var problems []error
	for _, e := range c.expiries {
		if isDue(e.at, env.Now(), &outcome) {
			problems = append(problems, e.problem)
		}
	}
	return outcome, errors.Join(problems[:min(len(problems), maxNamedPods)]...)
}

// renewal starts a rolling update when a pod has used two thirds of its time. That is before the
// platform's restarter would evict it, so a restarter finds nothing left to do.
type renewal struct {
	nothingToRemove

	expiries  []expiry // pods are not replaced by ones whose certificate has expired
	pods      []*corev1.Pod
	isRolling bool   // the workload is still replacing pods
	last      string // the annotation of the live workload
	next      *resource.Cell[string]
}

// Converge implements [component.Driver].
func (r *renewal) Converge(ctx context.Context, env component.DriverEnv) (component.Outcome, error) {
	outcome, err := expiryCheck{expiries: r.expiries}.Converge(ctx, env)
	current := r.last
	for _, pod := range r.pods { // the cache may show them before it shows our last write
		current = max(current, pod.Annotations[renewedAtAnnotation])
	}
	var due []string
	unfinished := false
	for _, pod := range r.pods {
		end, expires := readPodExpiry(pod)
		if !expires {
			continue
		}
		if pod.Annotations[renewedAtAnnotation] != current { // the last renewal has yet to replace it
			unfinished = r.isRolling
			continue
		}
		if at := end.Add(-end.Sub(pod.CreationTimestamp.Time) / 3); isDue(at, env.Now(), &outcome) {
			due = append(due, formatTime(at))
		}
	}
	if len(due) > 0 && !unfinished { // a StatefulSet would begin at its highest ordinal again, and never reach the lowest
		current = slices.Min(due) // not the present time: a repeated pass has to write the same value
	}
	r.next.Set(current)
	return outcome, err
}

// isDue reports whether a time has come, and otherwise asks for a pass at that time.
func isDue(at, now time.Time, outcome *component.Outcome) bool {
	left := at.Sub(now)
	if left > 0 {
		outcome.RequeueAfter = min(cmp.Or(outcome.RequeueAfter, left), left)
	}
	return left <= 0
}

// listPodExpiries says when to report pods that no rolling update has replaced.
func listPodExpiries(pods []*corev1.Pod) []expiry {
	var all []expiry
	for _, pod := range pods {
		if end, expires := readPodExpiry(pod); expires {
			all = append(all, expiry{end, &condition.InvalidError{
				Field: "pod " + pod.Name, Problem: "its certificate had to be renewed by " + formatTime(end), Fix: "delete the pod, unless a rolling update is about to",
			}})
		}
	}
	return all
}

// readPodExpiry returns the earliest time by which the driver wants a running pod replaced.
func readPodExpiry(pod *corev1.Pod) (end time.Time, expires bool) {
	if pod.DeletionTimestamp != nil || pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded {
		return end, false
	}
	for key, value := range pod.Annotations {
		at, err := time.Parse(time.RFC3339, value)
		if err == nil && strings.HasPrefix(key, platform.ExpiresAtPrefix) && at.After(pod.CreationTimestamp.Time) && (!expires || at.Before(end)) {
			end, expires = at, true
		}
	}
	return end, expires
}

// formatTime returns a text that sorts like the time.
func formatTime(t time.Time) string { return t.UTC().Format(time.RFC3339) }
