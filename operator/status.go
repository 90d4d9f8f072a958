package operator

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/armature-go/armature/api"
	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/build"
	"github.com/armature-go/armature/internal/fieldset"
)

// statusTextDelay is how long after the last write a change of mere text waits, so that
// progress counters do not become a stream of writes.
const statusTextDelay = 5 * time.Second

// runtimeStatus is the part of an owner's status that the library writes.
type runtimeStatus struct {
	ObservedGeneration int64                 `json:"observedGeneration,omitempty"`
	Conditions         []metav1.Condition    `json:"conditions,omitempty"`
	Components         []api.ComponentStatus `json:"components,omitempty"`
	Resources          []api.ResourceStatus  `json:"resources,omitempty"`
}

// toMap returns the status together with the fields that components report.
func (s *runtimeStatus) toMap(fields map[string]any) (map[string]any, error) {
	tree, err := runtime.DefaultUnstructuredConverter.ToUnstructured(s)
	if err != nil {
		return nil, err
	}
	maps.Copy(tree, fields)
	return tree, nil
}

// copyTo copies the status into an owner that was read before it was written.
func (s *runtimeStatus) copyTo(owner component.Owner) {
	*owner.Conditions() = slices.Clone(s.Conditions)
	if rs := component.RuntimeStatus(owner); rs != nil {
		rs.ObservedGeneration = s.ObservedGeneration
		rs.Components = slices.Clone(s.Components)
	}
	if list := component.ResourceStatuses(owner); list != nil {
		*list = slices.Clone(s.Resources)
	}
}

// computeOwnStatus calls the status function, if the controller has one. If that fails, so does the
// pass, and its conditions are removed: they would no longer be true.
func (p *pass) computeOwnStatus(ctx context.Context, res *component.Result) {
	if p.builder.StatusFunc == nil {
		return
	}
	own, err := p.builder.Status(ctx, p.owner, p.reads, &p.state.secrets, *res, p.env.Now())
	if err != nil {
		if before, ok := condition.Find(*p.original.Conditions(), component.Ready); ok { // with its transition time
			condition.Set(p.owner.Conditions(), before, before.LastTransitionTime)
		}
		res.Ready, res.Err = component.Failed(p.env, p.owner, err).Ready, errors.Join(res.Err, err)
	}
	p.ownStatus, res.RequeueAfter = own, shorterDelay(res.RequeueAfter, own.RequeueAfter)
}

// writeStatus writes the result of a pass if that changes the status. It returns whether it
// wrote, and after which time the owner needs another pass because the write was postponed.
func (p *pass) writeStatus(ctx context.Context, res component.Result) (bool, time.Duration, error) {
	lastSent, err := p.lastOwnStatus()
	if err != nil {
		return false, 0, err
	}
	desired := p.desiredStatus(res, lastSent)
	fields := reportedFields(res, lastSent)
	if len(fields) == 0 && p.postponeFirstStatus(res) { // fields may record what a driver has done
		p.dropCreationEvents()
		return false, firstStatusDelay, nil
	}
	maps.Copy(fields, p.ownStatus.Fields)
	maps.DeleteFunc(fields, func(_ string, value any) bool { return value == nil })
	if wait := p.state.statusWrittenAt.Add(statusTextDelay).Sub(p.env.Now()); wait > 0 && wait <= statusTextDelay && onlyMessagesDiffer(p.original, desired) && equality.Semantic.DeepEqual(fields, lastSent.fields) {
		return false, wait, nil
	}
	digest := fieldset.Digest(desired, fields, p.original.GetResourceVersion(), p.original.Conditions())
	if digest == lastSent.verified && p.state.lastStatusError == "" {
		return false, 0, nil
	}
	return p.applyStatus(ctx, desired, fields, digest)
}

// postponeFirstStatus reports whether the next pass writes the first status of the owner. That is so if the
// controller is busy, and all that the status would say is that objects are being created.
func (p *pass) postponeFirstStatus(res component.Result) bool {
	_, hasStatus := condition.Find(*p.original.Conditions(), component.Ready)
	if hasStatus || p.state.statusPostponed || res.Err != nil || res.Ready.Reason != string(condition.Creating) || !hasChanges(res) {
		return false
	}
	p.state.statusPostponed = p.order.postponeIfBusy(p.name)
	return p.state.statusPostponed
}

// applyStatus applies a status and remembers it. Its results are those of writeStatus.
func (p *pass) applyStatus(ctx context.Context, desired *runtimeStatus, fields map[string]any, digest fieldset.Hash) (bool, time.Duration, error) {
	tree, err := desired.toMap(fields)
	if err != nil {
		return false, 0, err
	}
	live, err := p.applier.ApplyStatus(ctx, p.original, tree)
	err = p.state.secrets.Error(err)
	if fight, ok := errors.AsType[*apply.ContestedError](err); ok {
		p.warnStatusError(condition.Reason(fight.Note.Reason), err)
	}
	var wait *condition.WaitError
	var invalid *condition.InvalidError
	switch {
	case errors.As(err, &wait):
		return false, wait.RequeueAfter, nil
	case errors.As(err, &invalid): // the CustomResourceDefinition does not fit, and a retry would not help
		ctrl.LoggerFrom(ctx).Error(err, "the status is refused")
		p.warnStatusError(condition.Invalid, err)
		return false, invalid.RequeueAfter, nil
	case err != nil:
		return false, 0, err
	}
	p.state.lastStatusError = ""
	p.state.sentStatus = newSentStatus(tree)
	if live == nil {
		if p.state.writtenStatus == nil { // the cached owner itself has the status
			p.state.sentStatus.verified = digest
		}
		return false, 0, nil
	}
	written := &runtimeStatus{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(live, written); err != nil {
		return false, 0, err
	}
	p.state.writtenStatus, p.state.statusWrittenAt = written, p.env.Now()
	return true, 0, nil
}

// sentStatus is what later passes need of a status that was applied.
type sentStatus struct {
	conditionTypes []string
	fields         map[string]any // that components and the status function have reported; nil for none
	verified       fieldset.Hash  // of this status and of an owner that was found to have it; zero if none was
}

func newSentStatus(tree map[string]any) *sentStatus {
	s := &sentStatus{}
	conditions, _ := tree["conditions"].([]any)
	for _, item := range conditions {
		c, _ := item.(map[string]any)
		t, _ := c["type"].(string)
		s.conditionTypes = append(s.conditionTypes, t)
	}
	for name, value := range tree {
		if slices.Contains(build.RuntimeFields, name) {
			continue
		}
		if s.fields == nil {
			s.fields = map[string]any{}
		}
		s.fields[name] = value
	}
	return s
}

// lastOwnStatus returns the status that we applied last.
func (p *pass) lastOwnStatus() (*sentStatus, error) {
	if p.state.sentStatus != nil {
		return p.state.sentStatus, nil
	}
	tree, err := p.applier.OwnStatus(p.original) // written by an earlier process
	return newSentStatus(tree), err
}

// desiredStatus returns the status after a pass, without the fields that components report.
func (p *pass) desiredStatus(res component.Result, lastSent *sentStatus) *runtimeStatus {
	s := &runtimeStatus{Conditions: make([]metav1.Condition, 0, 1+len(p.ownStatus.Conditions)+len(res.Reports))}
	s.Conditions = append(append(s.Conditions, res.Ready), p.ownStatus.Conditions...)
	if res.Reports == nil { // no component ran
		for _, t := range lastSent.conditionTypes {
			if c, ok := condition.Find(*p.original.Conditions(), t); ok && p.isComponentCondition(t) {
				s.Conditions = append(s.Conditions, p.expireCondition(c))
			}
		}
	}
	for _, report := range res.Reports {
		s.Conditions = append(s.Conditions, report.Condition)
	}
	slices.SortFunc(s.Conditions, func(a, b metav1.Condition) int { return strings.Compare(a.Type, b.Type) })
	if list := component.ResourceStatuses(p.original); list != nil {
		if s.Resources = resourceStatuses(res.Reports, *list); res.Reports == nil {
			s.Resources = *list
		}
	}
	rs := component.RuntimeStatus(p.original)
	if rs == nil {
		return s
	}
	s.ObservedGeneration = p.original.GetGeneration()
	if res.Reports == nil {
		s.Components = rs.Components
	}
	for _, report := range res.Reports {
		s.Components = append(s.Components, api.ComponentStatus{Name: report.Name, Condition: report.Condition.Type, Started: report.Started})
	}
	return s
}

// isComponentCondition reports whether a condition that the operator has written is that of a component.
func (p *pass) isComponentCondition(conditionType string) bool {
	if _, own := condition.Find(p.ownStatus.Conditions, conditionType); own || conditionType == component.Ready {
		return false
	}
	rs := component.RuntimeStatus(p.original)
	return p.builder.StatusFunc == nil || rs == nil || slices.ContainsFunc(rs.Components, func(c api.ComponentStatus) bool { return c.Condition == conditionType })
}

// expireCondition returns the condition of a component that did not run. It stays as it is, unless
// it is True for an older generation: readers that ignore generations would believe it.
func (p *pass) expireCondition(c metav1.Condition) metav1.Condition {
	if c.Status != metav1.ConditionTrue || c.ObservedGeneration >= p.owner.GetGeneration() {
		return c
	}
	c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(condition.Unknown), "The latest change has not been reconciled; the condition Ready says why."
	c.ObservedGeneration, c.LastTransitionTime = p.owner.GetGeneration(), metav1.NewTime(p.env.Now())
	p.state.lastTransitions[c.Type] = transitionOf(c)
	p.metrics.SetCondition(p.owner, c)
	return c
}

// reportedFields returns the fields that components report. If a component could not report,
// its last fields stay, unless another component reports them.
func reportedFields(res component.Result, lastSent *sentStatus) map[string]any {
	fields := map[string]any{}
	if len(res.Reports) == 0 || slices.ContainsFunc(res.Reports, func(rep component.Report) bool { return rep.Status == nil }) {
		maps.Copy(fields, lastSent.fields)
	}
	for _, rep := range res.Reports {
		maps.Copy(fields, rep.Status)
	}
	return fields
}

// maxResourceMessage is the maximum length of the message about one object.
const maxResourceMessage = 1024

// resourceStatuses returns the status of each object, sorted by component and object. For a
// component that could not observe any, the previous entries stay.
func resourceStatuses(reports []component.Report, shown []api.ResourceStatus) []api.ResourceStatus {
	var all []api.ResourceStatus
	for _, report := range reports {
		if report.Status == nil && len(report.States) == 0 {
			all = append(all, slices.DeleteFunc(slices.Clone(shown), func(row api.ResourceStatus) bool { return row.Component != report.Name })...)
		}
		for _, state := range report.States {
			version, kind := state.Key.GVK.ToAPIVersionAndKind()
			message := state.Message
			if len(message) > maxResourceMessage {
				message = strings.ToValidUTF8(message[:maxResourceMessage], "") + "…"
			}
			all = append(all, api.ResourceStatus{
				Component: report.Name, APIVersion: version, Kind: kind, Namespace: state.Key.Namespace, Name: state.Key.Name,
				Reason: string(state.Reason), Message: message, Auxiliary: state.Auxiliary,
			})
		}
	}
	slices.SortStableFunc(all, func(a, b api.ResourceStatus) int {
		return cmp.Or(cmp.Compare(a.Component, b.Component), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.APIVersion, b.APIVersion), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	return all
}

// onlyMessagesDiffer reports whether the desired status differs from the current one only in
// the messages of conditions and in the list of objects.
func onlyMessagesDiffer(original component.Owner, desired *runtimeStatus) bool {
	before, differs := *original.Conditions(), false
	for _, c := range desired.Conditions {
		old, ok := condition.Find(before, c.Type)
		if !ok || old.Status != c.Status || old.Reason != c.Reason || old.ObservedGeneration != c.ObservedGeneration {
			return false
		}
		differs = differs || old.Message != c.Message
	}
	if rs := component.RuntimeStatus(original); rs != nil && !slices.Equal(rs.Components, desired.Components) {
		return false
	}
	list := component.ResourceStatuses(original)
	return differs || list != nil && !slices.Equal(*list, desired.Resources)
}
