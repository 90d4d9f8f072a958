package component

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/redact"
	"github.com/armature-go/armature/resource"
)

// randomSource returns the source of randomness.
func (e Env) randomSource() io.Reader {
	if e.Random == nil {
		return rand.Reader
	}
	return e.Random
}

// generateValue generates a value, and registers it as secret.
func (e Env) generateValue(s resource.Generator) (any, error) {
	value, err := s.Generate(e.randomSource())
	switch value := value.(type) {
	case string:
		e.Secrets.Add("", value)
	case []byte:
		e.Secrets.Add("", string(value))
	}
	return value, err
}

// addGeneratedSecrets registers the generated values that an object has in the cluster as secret.
// Those in the data of a Secret are registered anyway.
func (p *pass) addGeneratedSecrets(e entry) {
	live := p.owned[e.key]
	var tree map[string]any
	for _, s := range e.GenerateOnce {
		if live == nil || e.key.GVK.Kind == "Secret" && s.Path[0].Field == "data" {
			continue
		}
		if tree == nil {
			tree, _ = runtime.DefaultUnstructuredConverter.ToUnstructured(live) // an error makes the apply fail, too
		}
		if value, ok := s.Path.In(tree); ok {
			p.env.Secrets.Add("", fmt.Sprint(value))
		}
	}
}

// observeLive reads an object that belongs to somebody else; nil if there is none.
func (p *pass) observeLive(ctx context.Context, key object.Key) (object.Object, error) {
	live, err := p.env.Observer.Observe(ctx, key)
	if err == nil && !object.IsNil(live) {
		p.env.Secrets.AddSecret(live)
	}
	return live, err
}

// errorText writes an error for a condition, on one line: joined errors have a line each. It
// redacts secrets first, since they may have several lines, too.
func (e Env) errorText(err error) string {
	return strings.ReplaceAll(e.Secrets.Text(err.Error()), "\n", "; ")
}

// redactReport removes secret values from everything that the component reports.
func (r *componentRun) redactReport() {
	secrets := r.pass.env.Secrets
	if r.report.Condition.Message != healthyMessage { // a constant, and the usual case
		r.report.Condition.Message = secrets.Text(r.report.Condition.Message)
	}
	for i := range r.report.States {
		r.report.States[i].Message = secrets.Text(r.report.States[i].Message)
	}
	for i, note := range r.report.Notes {
		r.report.Notes[i].Message, r.report.Notes[i].Path = secrets.Text(note.Message), secrets.Text(note.Path)
	}
	for i := range r.report.PodProblems {
		p := &r.report.PodProblems[i]
		p.Pod, p.Container, p.Detail = secrets.Text(p.Pod), secrets.Text(p.Container), secrets.Text(p.Detail)
	}
	if wait := r.report.Wait; wait != nil {
		wait.Message = secrets.Text(wait.Message)
	}
	redactChanges(secrets, r.report.Changes)
	r.report.Err = secrets.Error(r.report.Err)
}

// redactChanges removes secret values from changes.
func redactChanges(secrets *redact.Values, changes []Change) {
	for i, change := range changes {
		changes[i].Cause = secrets.Text(change.Cause)
		for j, text := range change.AppliedAfter {
			changes[i].AppliedAfter[j] = secrets.Text(text)
		}
		if change.Plan == nil {
			continue
		}
		change.Plan.Unverified = secrets.Text(change.Plan.Unverified)
		for j, c := range change.Plan.Changes {
			c.Path, c.Reason, c.Origin = secrets.Text(c.Path), secrets.Text(c.Reason), secrets.Text(c.Origin)
			c.Old, c.New = secrets.Change(c.Old, c.New)
			change.Plan.Changes[j] = c
		}
	}
}
