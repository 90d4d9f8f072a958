package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unique"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/metrics"
	"github.com/armature-go/armature/object"
)

// eventFields describe a change in an event and in the log.
type eventFields struct{ reason, action, verb string }

var eventsOf = map[object.Op]eventFields{
	object.OpCreated:  {"Created", "Create", "created"},
	object.OpUpdated:  {"Updated", "Update", "updated"},
	object.OpDeleted:  {"Deleted", "Delete", "deleted"},
	object.OpReleased: {"Released", "Release", "released"},
}

// report reports what a pass did: a log line for each change, events for changes and for transitions of
// conditions, and metrics.
func (p *pass) report(ctx context.Context, res component.Result) {
	p.reportCreations(res.Reports)
	for _, rep := range res.Reports {
		if crash, ok := errors.AsType[*component.PanicError](rep.Err); ok {
			ctrl.LoggerFrom(ctx).Error(crash, "a component panicked", "component", rep.Name, "stack", string(crash.Stack))
			p.metrics.CountPanic(rep.Name)
		}
		if p.isRoutineTransition(rep.Condition, res.Ready) {
			p.state.lastTransitions[rep.Condition.Type] = transitionOf(rep.Condition)
		} else {
			p.reportTransition(rep.Condition)
		}
		p.reportNotes(rep)
		p.reportChanges(ctx, rep.Name, rep.Changes)
		p.metrics.ObserveDuration(rep.Name, rep.Took)
		p.metrics.CountError(rep.Name, rep.Err)
		p.metrics.SetCondition(p.original, rep.Condition)
		p.exportComponent(rep)
	}
	p.reportNotes(component.Report{Condition: res.Ready, Notes: res.Notes})
	p.reportChanges(ctx, "", res.Changes)
	if len(res.Reports) > 0 {
		p.forgetRemovedComponents(res.Reports)
	} else {
		p.metrics.CountError("", res.Err)
	}
	for _, c := range p.ownStatus.Conditions {
		p.state.lastTransitions[c.Type] = transitionOf(c)
		p.metrics.SetCondition(p.original, c)
	}
	p.reportTransition(res.Ready)
	p.metrics.SetCondition(p.original, res.Ready)
}

// exportComponent sets the metrics about the state of a component.
func (p *pass) exportComponent(rep component.Report) {
	var grace time.Duration
	if i := slices.IndexFunc(p.components, func(c component.Component) bool { return c.Name == rep.Name }); i >= 0 {
		grace = p.components[i].Grace
	}
	exported := p.state.exported[rep.Name]
	if exported == nil {
		exported = &metrics.Exported{}
		p.state.exported[rep.Name] = exported
	}
	before, _ := condition.Find(*p.original.Conditions(), rep.Condition.Type)
	*exported = p.metrics.SetComponent(p.original, rep, before, *exported, grace, p.env.Now())
}

// isPlainCreation reports whether a change says no more than that an object was created.
func isPlainCreation(c component.Change) bool {
	return c.Op == object.OpCreated && c.Cause == "" && c.Reason == "" && !c.Warning
}

// reportCreations emits one event for the plain creations of a pass. It relates to the first object.
func (p *pass) reportCreations(reports []component.Report) {
	var first object.Object
	var names []string
	for _, rep := range reports {
		for _, c := range rep.Changes {
			if isPlainCreation(c) {
				first, names = cmp.Or(first, c.Object), append(names, c.Key.Short())
			}
		}
	}
	if len(names) == 0 {
		return
	}
	created, what := eventsOf[object.OpCreated], names[0]
	if len(names) > 1 {
		what = fmt.Sprintf("%d objects: %s", len(names), strings.Join(names, ", "))
	}
	p.recordEvent(first, corev1.EventTypeNormal, created.reason, created.action, created.verb+" "+what)
}

// dropCreationEvents is for a new owner of a busy controller: an event costs the API server about as much as
// an object, and the log names the objects, too.
func (p *pass) dropCreationEvents() {
	p.events = slices.DeleteFunc(p.events, func(e passEvent) bool {
		return e.eventType == corev1.EventTypeNormal && e.reason == eventsOf[object.OpCreated].reason
	})
}

// reportChanges reports the changes of a component; an empty name means that they belong to
// none.
func (p *pass) reportChanges(ctx context.Context, name string, changes []component.Change) {
	for _, c := range changes {
		a := eventsOf[c.Op]
		eventType, message := corev1.EventTypeNormal, a.verb+" "+c.Key.Short()+causeSuffix(c.Cause)
		if c.Reason != "" {
			a.reason, a.action, message = c.Reason, cmp.Or(a.action, "Apply"), c.Key.Short()+causeSuffix(c.Cause)
		}
		if c.Warning {
			eventType = corev1.EventTypeWarning
		}
		if !isPlainCreation(c) {
			p.recordEvent(c.Object, eventType, a.reason, a.action, message)
		}
		if c.Op == "" {
			continue
		}
		ctrl.LoggerFrom(ctx).Info("changed", "object", c.Key.String(), "action", a.verb, "cause", c.Cause)
		p.metrics.CountChange(name, c)
	}
}

// forgetRemovedComponents deletes the metrics and transitions of components and conditions that
// no longer exist.
func (p *pass) forgetRemovedComponents(reports []component.Report) {
	for t := range p.state.lastTransitions {
		_, own := condition.Find(p.ownStatus.Conditions, t)
		if t != component.Ready && !own && !slices.ContainsFunc(reports, func(rep component.Report) bool { return rep.Condition.Type == t }) {
			delete(p.state.lastTransitions, t)
			p.metrics.DeleteCondition(p.original, t)
		}
	}
	for name := range p.state.exported {
		if !slices.ContainsFunc(reports, func(rep component.Report) bool { return rep.Name == name }) {
			delete(p.state.exported, name)
			p.metrics.DeleteComponent(p.original, name)
		}
	}
}

// reportNotes emits an event when a note appears, such as that a field cannot be changed. While
// the note holds, the condition's message contains it, also after a restart.
func (p *pass) reportNotes(rep component.Report) {
	old, _ := condition.Find(*p.original.Conditions(), rep.Condition.Type)
	p.metrics.SetContested(p.original, rep)
	lastNotes := p.state.lastNotes[rep.Name]
	delete(p.state.lastNotes, rep.Name)
	for _, n := range rep.Notes {
		if !slices.Contains(lastNotes, n) && !strings.Contains(old.Message, n.String()) {
			eventType := corev1.EventTypeWarning
			if n.Progress {
				eventType = corev1.EventTypeNormal
			}
			// the recorder aggregates events with the same reason under the first text, unless
			// they relate to different objects
			related := &corev1.ObjectReference{Namespace: n.Key.Namespace, Name: n.Key.Name}
			related.APIVersion, related.Kind = n.Key.GVK.ToAPIVersionAndKind()
			p.recordEvent(related, eventType, n.Reason, "Apply", n.String())
		}
	}
	if len(rep.Notes) == 0 {
		return
	}
	if p.state.lastNotes == nil {
		p.state.lastNotes = map[string][]component.Note{}
	}
	p.state.lastNotes[rep.Name] = rep.Notes
}

func causeSuffix(cause string) string {
	if cause == "" {
		return ""
	}
	return ": " + cause
}

// warningCategories are the categories of reasons for which a transition is a Warning.
var warningCategories = map[condition.Category]bool{
	condition.CategoryFailure: true,
	condition.CategoryGrace:   true,
	condition.CategoryFailing: true,
}

// transition is the state that a condition has changed to.
type transition struct {
	status metav1.ConditionStatus
	reason string
}

// transitionOf returns a value that all owners share.
func transitionOf(c metav1.Condition) unique.Handle[transition] {
	return unique.Make(transition{c.Status, c.Reason})
}

// isRoutineTransition reports whether the condition of a component needs no event although it may have become
// Healthy: it is so from the start, or the event of Ready says as much. The end of a failure is never routine.
func (p *pass) isRoutineTransition(c, ready metav1.Condition) bool {
	if c.Reason != string(condition.Healthy) {
		return false
	}
	old, existed := condition.Find(*p.original.Conditions(), c.Type)
	row, _ := condition.Lookup(condition.Reason(old.Reason))
	becomesReady := ready.Status == metav1.ConditionTrue && !meta.IsStatusConditionTrue(*p.original.Conditions(), ready.Type)
	return !existed || becomesReady && !warningCategories[row.Category]
}

// reportTransition emits an event when a condition becomes True or reports a failure. It does
// so once, even if the status could not be written.
func (p *pass) reportTransition(c metav1.Condition) {
	old, existed := condition.Find(*p.original.Conditions(), c.Type)
	now := transitionOf(c)
	last := p.state.lastTransitions[c.Type]
	p.state.lastTransitions[c.Type] = now
	if old.Status == c.Status && old.Reason == c.Reason || last == now {
		return
	}
	row, _ := condition.Lookup(condition.Reason(c.Reason))
	switch {
	case warningCategories[row.Category]:
		p.recordEvent(nil, corev1.EventTypeWarning, c.Reason, c.Type, c.Type+": "+c.Message)
	case !existed && p.state.statusPostponed: // nobody has seen another state
	case c.Status == metav1.ConditionTrue && old.Status != c.Status:
		p.recordEvent(nil, corev1.EventTypeNormal, c.Reason, c.Type, c.Type+": "+c.Message)
	}
}

// warnStatusError emits a Warning about a status that cannot be written, once for each text.
func (p *pass) warnStatusError(reason condition.Reason, err error) {
	if text := p.state.secrets.Text(err.Error()); p.state.lastStatusError != text {
		p.state.lastStatusError = text
		p.recordEvent(nil, corev1.EventTypeWarning, string(reason), "WriteStatus", text)
	}
}

// The API server refuses events with more bytes than these.
const (
	maxEventController = 63
	maxEventWord       = 128 // in the reason, and in the action
	maxEventNote       = 1024
)

// passEvent is an event about the owner of a pass.
type passEvent struct {
	related                         runtime.Object
	eventType, reason, action, note string
}

// recordEvent adds an event to those that the pass emits at its end. Until then they would compete with the
// write of the status, for which people wait.
func (p *pass) recordEvent(related runtime.Object, eventType, reason, action, note string) {
	p.events = append(p.events, passEvent{related, eventType, reason, action, note})
}

// emitEvents emits the events of the pass, cut to what the API server accepts.
func (p *pass) emitEvents() {
	for _, e := range p.events {
		p.recorder.Eventf(p.original, e.related, e.eventType, truncate(e.reason, maxEventWord), truncate(e.action, maxEventWord), "%s", truncate(e.note, maxEventNote))
	}
}

// truncate returns the text as valid UTF-8 of at most limit bytes.
func truncate(text string, limit int) string {
	const more = "…"
	if text = strings.ToValidUTF8(text, "?"); len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit-len(more)], "") + more
}
