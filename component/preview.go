package component

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// Preview renders the objects that a component would apply, in order, without a cluster: those of
// managed resources whose gates are on. It does not ask guards. To render a resource that needs
// data from a live object, set its cell first; otherwise Preview returns the other objects, beside
// an error that joins an [*UnknownDataError] for each missing one. It fills in kind and API
// version from the scheme.
func Preview(scheme *runtime.Scheme, c Component) ([]object.Object, error) {
	return previewResources(scheme, c, entry.render)
}

// PreviewSuspended renders the objects that a suspended component would apply. Objects that
// suspension deletes or leaves alone are not among them. Nil kinds mean [kind.Builtin].
func PreviewSuspended(scheme *runtime.Scheme, kinds *kind.Table, c Component) ([]object.Object, error) {
	env := Env{Kinds: kinds}
	r := &componentRun{pass: &pass{env: Env{Kinds: env.kinds()}}, component: c}
	return previewResources(scheme, c, func(e entry) (object.Object, error) {
		rule, can := r.suspensionRule(e)
		if !can || rule.How == kind.Delete || e.Ownership == object.Shared {
			return nil, nil //nolint:nilnil // it is not applied
		}
		return e.renderSuspended(rule)
	})
}

func previewResources(scheme *runtime.Scheme, c Component, render func(entry) (object.Object, error)) ([]object.Object, error) {
	if c.Err != nil {
		return nil, fmt.Errorf("component %q: %w", c.Name, c.Err)
	}
	on, err := c.Gate.Enabled()
	if err != nil {
		return nil, fmt.Errorf("component %q: %w", c.Name, err)
	}
	if !on {
		return nil, nil
	}
	var objects []object.Object
	var unknown []error
	for n, r := range c.Resources {
		obj, err := previewResource(scheme, r, render)
		if missing, ok := errors.AsType[*UnknownDataError](err); ok {
			missing.AppliedAfter = dataSources(scheme, c, missing.Data)
			missing.After = missing.AppliedAfter
			unknown = append(unknown, fmt.Errorf("component %q, resource %d: %w", c.Name, n+1, err))
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("component %q, resource %d: %w", c.Name, n+1, err)
		}
		if obj != nil {
			objects = append(objects, obj)
		}
	}
	return objects, errors.Join(unknown...)
}

// UnknownDataError says that an object cannot be rendered before the operator has applied others.
type UnknownDataError struct {
	Key          object.Key
	Data         []string     // the names of the cells
	AppliedAfter []object.Key // the objects that the data comes from, in order

	// Deprecated: use AppliedAfter.
	After []object.Key
}

func (e *UnknownDataError) Error() string {
	quoted := make([]string, len(e.Data))
	for i, name := range e.Data {
		quoted[i] = strconv.Quote(name)
	}
	text := fmt.Sprintf("%s: it needs data %s", e.Key.Short(), strings.Join(quoted, ", "))
	if len(e.AppliedAfter) > 0 {
		text += ", which is known after " + joinNames(e.AppliedAfter) + " is applied"
	}
	return text + "; set the cell first"
}

// DataFlow says which objects of a component set a data cell, and which use it.
type DataFlow struct {
	Data     string       // the name of the cell
	From     []object.Key // the objects that set it
	Waiting  []object.Key // objects that cannot be rendered without it
	Optional []object.Key // objects that use it if it is set
}

// DataFlows returns the flow of each data cell of a component, in the order in which resources
// first name them: for tests, and to draw. Resources whose gates are off take no part.
func DataFlows(scheme *runtime.Scheme, c Component) ([]DataFlow, error) {
	var flows []DataFlow
	at := func(cell resource.Data) *DataFlow {
		i := slices.IndexFunc(flows, func(f DataFlow) bool { return f.Data == cell.Name() })
		if i < 0 {
			flows, i = append(flows, DataFlow{Data: cell.Name()}), len(flows)
		}
		return &flows[i]
	}
	for n, r := range c.Resources {
		if r == nil {
			continue
		}
		d := r.Declaration()
		key, err := object.KeyOf(scheme, d.Object)
		if err != nil {
			return nil, fmt.Errorf("component %q, resource %d: %w", c.Name, n+1, err)
		}
		on, err := d.Gate.Enabled()
		if err != nil {
			return nil, fmt.Errorf("component %q, %s: %w", c.Name, key.Short(), err)
		}
		if on {
			addToFlows(at, d, key)
		}
	}
	return flows, nil
}

// addToFlows adds a resource to the flows of the data that it names.
func addToFlows(at func(resource.Data) *DataFlow, d resource.Declaration, key object.Key) {
	for _, cell := range d.Writes {
		at(cell).From = append(at(cell).From, key)
	}
	for _, cell := range d.Reads {
		at(cell).Waiting = append(at(cell).Waiting, key)
	}
	for _, cell := range d.Optional {
		at(cell).Optional = append(at(cell).Optional, key)
	}
}

// dataSources returns the objects that set the data; none where that cannot be told.
func dataSources(scheme *runtime.Scheme, c Component, data []string) []object.Key {
	flows, err := DataFlows(scheme, c)
	if err != nil {
		return nil
	}
	var keys []object.Key
	for _, f := range flows {
		if slices.Contains(data, f.Data) {
			keys = append(keys, f.From...)
		}
	}
	return keys
}

func joinNames(keys []object.Key) string {
	var texts []string
	for _, key := range keys {
		texts = append(texts, key.Short())
	}
	return strings.Join(texts, ", ")
}

// previewResource renders one resource; nil if the component would not apply it.
func previewResource(scheme *runtime.Scheme, r Resource, render func(entry) (object.Object, error)) (object.Object, error) {
	if r == nil {
		return nil, errors.New("it is nil")
	}
	d := declare(scheme, r)
	e := d.newEntry()
	if e.Mode != resource.ModeManage {
		return nil, nil //nolint:nilnil // it is not applied
	}
	if d.keyErr != nil {
		return nil, d.keyErr
	}
	if on, err := e.Gate.Enabled(); err != nil || !on {
		return nil, err
	}
	obj, err := render(e)
	missing := &UnknownDataError{Key: e.key}
	for _, cell := range e.Reads {
		if !cell.IsSet() {
			missing.Data = append(missing.Data, cell.Name())
		}
	}
	if err != nil && len(missing.Data) > 0 {
		return nil, missing
	}
	return obj, err
}
