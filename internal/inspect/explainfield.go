package inspect

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/runtime"
	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/build"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/redact"
	"github.com/armature-go/armature/resource"
)

// objectExplainer collects what explain says about one object.
type objectExplainer struct {
	*session
	*declaredObject

	desired map[string]any // nil if the operator does not want the object
	trace   object.Trace   // of the rendering
	live    object.Object  // nil if the object does not exist
	tree    map[string]any // the live object without its status

	change          *component.Change // what a pass would do to the object; nil if nothing, or unknown
	immutableFields []component.Note  // notes about fields that cannot be changed
	planProblem     string            // why the next pass cannot be predicted
	blockedBy       string            // why the owner gets no pass
}

// explainObject says who set the fields of an object. An empty path means all fields that the
// operator sets.
func (s *session) explainObject(ctx context.Context, declared *declaredObject, path string) (*explainDocument, error) {
	ref := referenceTo(declared.key)
	doc := &explainDocument{Operator: s.Name, Version: s.Version, Owner: ownerReference(declared.controller.GVK, declared.owner), Object: &ref, Component: declared.component.Name}
	e := objectExplainer{session: s, declaredObject: declared, trace: declared.resource.Trace()}
	var err error
	if e.live, err = s.Observe(ctx, declared.key); err != nil {
		return nil, err
	}
	if e.live != nil {
		doc.Exists = true
		if e.tree, err = runtime.DefaultUnstructuredConverter.ToUnstructured(e.live); err != nil {
			return nil, err
		}
		delete(e.tree, "status")
	}
	if doc.Settings, err = s.explainSettings(declared.resource.Layers, path); err != nil || path != "" && len(doc.Settings) > 0 {
		return doc, err
	}
	if err := e.loadDesired(ctx); err != nil {
		return nil, err
	}
	if e.desired == nil {
		doc.Unwanted = "it is switched off, or its component is"
		if e.willBeDeleted() {
			doc.Unwanted = "it is to be deleted"
		}
	}
	doc.Fields, err = e.explainFields(path)
	return doc, err
}

// loadDesired renders the object, and plans what a pass would do to it.
func (e *objectExplainer) loadDesired(ctx context.Context) error {
	render := e.renderRunning
	if e.component.Suspend {
		render = e.renderSuspended
	}
	var err error
	if e.desired, err = e.renderDesired(ctx, render); err != nil {
		return err
	}
	e.planChange(ctx)
	if e.component.Suspend && e.desired == nil && !e.willBeDeleted() { // suspension does not touch the object
		if e.desired, err = e.renderDesired(ctx, e.renderRunning); e.change == nil && !e.resource.KeepReconciling {
			e.planProblem = cmp.Or(e.planProblem, "the component is suspended, and leaves it as it is")
		}
	}
	return err
}

// renderDesired renders the object with the data that is known; nil if the operator does not
// want it.
func (e *objectExplainer) renderDesired(ctx context.Context, render renderFunc) (map[string]any, error) {
	c := e.component
	c.Err, c.Resources = nil, nil
	for _, res := range e.component.Resources {
		d := res.Declaration()
		key, err := object.KeyOf(e.Scheme, d.Object)
		if err != nil {
			return nil, err
		}
		if key == e.key {
			c.Resources = []component.Resource{res}
			break
		}
		if d.Extract == nil {
			continue
		}
		live, err := e.Observe(ctx, key)
		if err == nil && live != nil {
			err = d.Extract(live)
			d.AddSecrets(e.secretValues)
		}
		if err != nil {
			return nil, err
		}
	}
	objects, err := render(c)
	if err != nil || len(objects) == 0 {
		return nil, err
	}
	return object.Tree(e.Scheme, objects[0])
}

// planChange plans the component up to the object.
func (e *objectExplainer) planChange(ctx context.Context) {
	c := e.component
	var existing []object.Object
	for i, res := range e.component.Resources {
		key, err := object.KeyOf(e.Scheme, res.Declaration().Object)
		if err == nil && key == e.key && !c.Suspend { // suspension applies resources in another order
			c.Resources = c.Resources[:i+1]
		}
		if live, err := e.Observe(ctx, key); err == nil && live != nil {
			existing = append(existing, live)
		}
	}
	planner, err := e.controller.applier.PlannerAmong(existing...)
	if err != nil {
		e.planProblem = err.Error()
		return
	}
	components := build.ReplaceUnserved(e.Scheme, e.controller.unserved, e.controller.Optional, []component.Component{c})
	res := component.Plan(ctx, e.env(e.controller), e.owner, components, planner)
	if len(res.Reports) == 0 {
		e.planProblem = res.Ready.Message
	}
	for i, rep := range res.Reports {
		if err := componentProblem(components[i], rep); err != nil {
			e.planProblem = err.Error()
		}
		e.addReport(rep)
	}
	switch owner := ownerReference(e.controller.GVK, e.owner); {
	case e.controller.PausedBy(e.owner) != "":
		e.blockedBy = fmt.Sprintf("%s is paused by %s", owner, e.controller.PausedBy(e.owner))
	case e.owner.GetDeletionTimestamp() != nil:
		e.blockedBy = owner.String() + " is being deleted"
	}
}

// addReport keeps what a plan says about the object.
func (e *objectExplainer) addReport(rep component.Report) {
	for _, change := range rep.Changes {
		if change.Key == e.key {
			e.change = &change
		}
	}
	for _, note := range rep.Notes {
		if note.Key == e.key && note.Path != "" {
			e.immutableFields = append(e.immutableFields, note)
		}
	}
}

// willBeDeleted reports whether a pass would delete the object without creating it again.
func (e *objectExplainer) willBeDeleted() bool {
	return e.change != nil && e.change.Op == object.OpDeleted && (e.change.Plan == nil || !e.change.Plan.Recreate)
}

// explainFields explains the requested field and all fields below it.
func (e *objectExplainer) explainFields(requested string) ([]fieldExplanation, error) {
	gk := e.key.GVK.GroupKind()
	path := e.resolveIndexes(requested)
	var out []fieldExplanation
	known := map[string]bool{}
	for _, leaf := range object.Leaves(gk, e.desired) {
		known[leaf.Path.String()] = true
		if !isAtOrBelow(leaf.Path.String(), path) || path == "" && len(leaf.Path) == 1 { // apiVersion and kind
			continue
		}
		f, err := e.explainDesiredField(leaf)
		if err != nil {
			return nil, err
		}
		out = append(out, f)
	}
	for _, leaf := range object.Leaves(gk, e.tree) {
		text := leaf.Path.String()
		if known[text] || path == "" || !isAtOrBelow(text, path) {
			continue
		}
		f, err := e.explainUndesiredField(leaf)
		if err != nil {
			return nil, err
		}
		out = append(out, f)
	}
	if len(out) == 0 && path != "" {
		return nil, e.unknownFieldError(requested, path)
	}
	slices.SortStableFunc(out, func(a, b fieldExplanation) int { return strings.Compare(a.Path, b.Path) })
	return out, nil
}

// isAtOrBelow reports whether a path equals another one or leads below it.
func isAtOrBelow(path, parent string) bool {
	rest, ok := strings.CutPrefix(path, parent)
	return ok && (parent == "" || rest == "" || rest[0] == '.' || rest[0] == '[')
}

// explainDesiredField explains a field that the operator sets.
func (e *objectExplainer) explainDesiredField(leaf object.Leaf) (fieldExplanation, error) {
	f := fieldExplanation{Path: e.secretValues.Text(leaf.Path.String()), Desired: leaf.Value, Origin: e.originOf(leaf), State: fieldPending}
	if origins := e.trace.ItemOrigins(leaf.Path); f.Origin != "the suspension" && slices.ContainsFunc(origins, func(o string) bool { return o != origins[0] }) {
		f.ItemOrigins = origins
	}
	ignored := matchesAny(e.resource.Ignore, leaf.Path)
	if ignored {
		f.State, f.Why = fieldIgnored, "the operator never sets it, and leaves it to others"
	}
	if e.live == nil {
		if !ignored {
			e.setAbsentState(&f)
		}
		return e.redactField(f), nil
	}
	ours, others, err := e.addLiveValue(leaf.Path, &f)
	if err != nil {
		return f, err
	}
	switch {
	case ignored:
	case !ours && len(others) > 0 && matchesAny(e.resource.Yield, leaf.Path):
		f.State, f.Why = fieldYielded, "it is the operator's until somebody else sets it, as "+strings.Join(others, ", ")+" did"
	default:
		e.setFieldState(&f)
	}
	return e.redactField(f), nil
}

// setAbsentState says what will happen to a field whose object does not exist.
func (e *objectExplainer) setAbsentState(f *fieldExplanation) {
	f.Why = "the object is not in the cluster"
	if trouble := cmp.Or(e.blockedBy, e.planProblem); trouble != "" {
		f.State = fieldDiffers
		f.Why += ": " + trouble
	} else if e.change != nil && len(e.change.AppliedAfter) > 0 {
		f.Why += ", and is made after this: " + strings.Join(e.change.AppliedAfter, "; ")
	}
}

// setFieldState says whether the live value is the desired one and, if not, what will happen to
// it.
func (e *objectExplainer) setFieldState(f *fieldExplanation) {
	for _, note := range e.immutableFields {
		if isAtOrBelow(f.Path, note.Path) || isAtOrBelow(note.Path, f.Path) {
			f.State, f.Why = fieldKept, note.Message+recreateHint
			return
		}
	}
	reason, pending := e.pendingChange(f)
	action := "makes it so"
	if f.Desired == nil {
		action = "takes it away"
	}
	switch {
	case !pending:
		f.State = fieldSet
		if e.change != nil && e.change.Op == "" && strings.Contains(f.Origin, "mutation") {
			f.Why = "it may become another after this: " + strings.Join(e.change.AppliedAfter, "; ")
		}
	case e.blockedBy != "":
		f.State, f.Why = fieldDiffers, e.blockedBy
	case e.change == nil:
		f.State, f.Why = fieldDiffers, e.planProblem
	case len(e.change.AppliedAfter) > 0:
		f.State, f.Why = fieldPending, "the operator "+action+" after this: "+strings.Join(e.change.AppliedAfter, "; ")
	default:
		f.State, f.Why = fieldPending, strings.TrimSuffix("the next pass "+action+": "+reason, ": ")
	}
}

// pendingChange reports whether a pass would change a field, and why. Without a plan it
// compares the desired value with the live one.
func (e *objectExplainer) pendingChange(f *fieldExplanation) (reason string, pending bool) {
	switch {
	case e.willBeDeleted():
		return e.change.Cause, true
	case e.change != nil && e.change.Plan != nil:
		for _, c := range e.change.Plan.Changes {
			if isAtOrBelow(c.Path, f.Path) || isAtOrBelow(f.Path, c.Path) {
				return c.Reason, true
			}
		}
		return "", false
	case e.change != nil || e.planProblem != "":
		return "", !equality.Semantic.DeepEqual(f.Desired, f.Live)
	default:
		return "", false
	}
}

// explainUndesiredField explains a field that the operator does not set.
func (e *objectExplainer) explainUndesiredField(leaf object.Leaf) (fieldExplanation, error) {
	f := fieldExplanation{Path: e.secretValues.Text(leaf.Path.String()), State: fieldForeign, Why: "this operator does not set it"}
	ours, others, err := e.addLiveValue(leaf.Path, &f)
	if err != nil {
		return f, err
	}
	generated := slices.ContainsFunc(e.resource.GenerateOnce, func(s resource.Generator) bool { return matchesAny([]object.Path{s.Path}, leaf.Path) })
	switch {
	case isOwnershipMark(f.Path):
		f.Origin, f.State, f.Why = "the library", fieldSet, "it says whose the object is"
	case ours && f.Path == suspendNote && e.component.Suspend:
		f.Origin, f.State, f.Why = "the library", fieldSet, "it says what the suspension has overwritten"
	case generated:
		f.Origin, f.State, f.Why = "a seed", fieldSet, "it got its value once, and keeps it"
	case ours, e.willBeRemoved(f.Path):
		f.Why = ""
		e.setFieldState(&f)
	case len(others) == 0:
		f.Why = "nobody has set it: it is a default of the API server"
	}
	return e.redactField(f), nil
}

// willBeRemoved reports whether a pass would remove a field, or the item of a list that has it.
func (e *objectExplainer) willBeRemoved(path string) bool {
	if e.change == nil || e.change.Plan == nil {
		return false
	}
	return slices.ContainsFunc(e.change.Plan.Changes, func(c apply.FieldChange) bool {
		oldNames, _ := c.Old.([]any)
		newNames, _ := c.New.([]any)
		return c.New == nil && isAtOrBelow(path, c.Path) || slices.ContainsFunc(oldNames, func(item any) bool {
			name, ok := item.(string)
			return ok && !slices.Contains(newNames, item) && isAtOrBelow(path, c.Path+"[name="+name+"]")
		})
	})
}

var (
	componentLabel = object.Path{{Field: "metadata"}, {Field: "labels"}, {Field: apply.ComponentLabel}}.String()
	suspendNote    = object.Path{{Field: "metadata"}, {Field: "annotations"}, {Field: apply.SuspensionAnnotation}}.String()
	ownerMark      = object.Path{{Field: apply.OwnerMark}}.String() // both a label and an annotation have this name
)

// isOwnershipMark reports whether the library sets a field to say whose the object is.
func isOwnershipMark(path string) bool {
	return path == componentLabel || strings.HasPrefix(path, "metadata.ownerReferences") || strings.HasSuffix(path, ownerMark)
}

// addLiveValue adds the live value of a field and its writers.
func (e *objectExplainer) addLiveValue(path object.Path, f *fieldExplanation) (ours bool, others []string, err error) {
	f.Live, _ = path.In(e.tree)
	ours, others, err = e.controller.applier.FieldManagers(e.owner, e.live, path)
	if ours {
		f.Writers = append(f.Writers, "this operator")
	}
	f.Writers = append(f.Writers, others...)
	return ours, others, err
}

// originOf says what in the operator sets a field.
func (e *objectExplainer) originOf(leaf object.Leaf) string {
	rendered, ok := leaf.Path.In(e.trace.Final())
	switch {
	case !ok && e.component.Suspend:
		return "the suspension"
	case !ok:
		return "the library, as the API server would"
	case e.component.Suspend && !equality.Semantic.DeepEqual(rendered, leaf.Value):
		return "the suspension"
	default:
		live, _ := leaf.Path.In(e.tree)
		if equality.Semantic.DeepEqual(live, leaf.Value) {
			live = nil // nothing changes: name every step that adds to a list
		}
		return cmp.Or(e.trace.OriginOfChange(leaf.Path, live), e.trace.OriginOfChange(leaf.Path, nil))
	}
}

// matchesAny reports whether one of the patterns matches a path or a parent of it.
func matchesAny(patterns []object.Path, path object.Path) bool {
	return slices.ContainsFunc(patterns, func(p object.Path) bool {
		if len(p) > len(path) {
			return false
		}
		for i, s := range p {
			if s.Field != path[i].Field || s.Key != "" && (s.Key != path[i].Key || s.Value != path[i].Value) {
				return false
			}
		}
		return true
	})
}

// redactField removes the values of Secrets from an explanation.
func (e *objectExplainer) redactField(f fieldExplanation) fieldExplanation {
	f.Why, f.Origin = e.secretValues.Text(f.Why), e.secretValues.Text(f.Origin)
	for i, origin := range f.ItemOrigins {
		f.ItemOrigins[i] = e.secretValues.Text(origin)
	}
	if e.key.GVK == (runtimeschema.GroupVersionKind{Version: "v1", Kind: "Secret"}) && (isAtOrBelow(f.Path, "data") || isAtOrBelow(f.Path, "stringData")) {
		if f.Desired != nil {
			f.Desired = redact.Placeholder
		}
		if f.Live != nil {
			f.Live = redact.Placeholder
		}
		return f
	}
	f.Desired, f.Live = e.secretValues.Change(f.Desired, f.Live)
	return f
}

// allPaths returns the paths of all live and desired fields, and of their parents.
func (e *objectExplainer) allPaths() []object.Path {
	var all []object.Path
	for _, tree := range []map[string]any{e.tree, e.desired} {
		for _, leaf := range object.Leaves(e.key.GVK.GroupKind(), tree) {
			for i := range leaf.Path {
				all = append(all, leaf.Path[:i+1])
			}
		}
	}
	return all
}

var listIndex = regexp.MustCompile(`\[(\d+)\]`)

// resolveIndexes replaces indexes of list items, as kubectl writes them, by keys: containers[0]
// becomes containers[name=web]. For a list whose items have no keys it returns the path of the
// list.
func (e *objectExplainer) resolveIndexes(path string) string {
	path = strings.TrimPrefix(path, ".")
	match := listIndex.FindStringSubmatchIndex(path)
	if match == nil {
		return path
	}
	list, rest := path[:match[0]], path[match[1]:]
	n, err := strconv.Atoi(path[match[2]:match[3]])
	var items []string
	for _, step := range e.allPaths() {
		last := step[len(step)-1]
		withoutKey := append(slices.Clone(step[:len(step)-1]), object.Step{Field: last.Field})
		switch text := step.String(); {
		case withoutKey.String() != list:
		case !last.List:
			return list
		case !slices.Contains(items, text):
			items = append(items, text)
		}
	}
	if err != nil || n >= len(items) {
		return path
	}
	return e.resolveIndexes(items[n] + rest)
}

// unknownFieldError says that there is no field at a path. It suggests the nearest path or, if
// none is near, the fields of the last parent that exists.
func (e *objectExplainer) unknownFieldError(requested, path string) error {
	var all, fields []string
	parent := "" // the longest prefix that exists
	steps := e.allPaths()
	for _, step := range steps {
		text := step.String()
		all = append(all, text)
		if isAtOrBelow(path, text) && len(text) > len(parent) {
			parent = text
		}
	}
	for _, step := range steps {
		if name := step[len(step)-1:].String(); step[:len(step)-1].String() == parent && !slices.Contains(fields, name) {
			fields = append(fields, name)
		}
	}
	fix := ""
	if nearest := object.Nearest(path, all); nearest != "" {
		fix = "did you mean " + nearest + "?"
	} else if len(fields) > 0 {
		fix = fmt.Sprintf("%s has %s", cmp.Or(parent, "the object"), strings.Join(fields, ", "))
	}
	return &condition.InvalidError{Field: e.key.Short(), Problem: "there is nothing at " + requested, Fix: fix}
}
