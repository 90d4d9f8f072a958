package component

import (
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/valid"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// Validate returns all mistakes that the author of the components made. The error joins
// [*condition.InvalidError] values, some of them wrapped in an [*apply.ShapeError]. Validate reads
// and writes nothing.
//
// A gate that cannot be evaluated is no such mistake, since it depends on what users write: the
// condition of its component reports it, and the other components go on.
func Validate(env Env, owner Owner, components []Component) error {
	env.Kinds = env.kinds()
	v := &validator{
		env: env, owner: owner, names: map[string]bool{}, conditions: map[string]string{}, objects: map[object.Key]string{}, cells: map[resource.Data]string{},
	}
	for i, c := range components {
		v.checkComponent(i, c)
	}
	v.checkCycles(components)
	return errors.Join(v.problems...)
}

type validator struct {
	env        Env
	owner      Owner
	names      map[string]bool
	conditions map[string]string        // condition type → component
	objects    map[object.Key]string    // object → component, except for objects that are only observed
	cells      map[resource.Data]string // data cell → component
	problems   []error
}

func (v *validator) addProblem(field, problem, fix string) {
	v.problems = append(v.problems, &condition.InvalidError{Field: field, Problem: problem, Fix: fix})
}

// componentLabel returns how a problem names a component.
func componentLabel(i int, c Component) string {
	if c.Name == "" {
		return fmt.Sprintf("component %d", i+1)
	}
	return fmt.Sprintf("component %q", c.Name)
}

func (v *validator) checkComponent(i int, c Component) {
	field := componentLabel(i, c)
	switch {
	case c.Name == "":
		v.addProblem(field, "it has no name", "")
	case v.names[c.Name]:
		v.addProblem(field, "another component has this name", "")
	case !valid.LabelValue(c.Name):
		for _, msg := range validation.IsValidLabelValue(c.Name) {
			v.addProblem(field, "its name is no label value: "+msg, "")
		}
	}
	v.names[c.Name] = true
	switch other, taken := v.conditions[c.Condition]; {
	case c.Condition == "":
		v.addProblem(field, "it has no condition type", "")
	case len(c.Condition) > maxConditionTypeBytes || !conditionTypePattern.MatchString(c.Condition):
		v.addProblem(field, fmt.Sprintf("%q is no condition type", c.Condition), "write a word of letters, such as WebReady")
	case c.Condition == Ready:
		v.addProblem(field, "condition type Ready is the sum of all components", "name it after what the component does")
	case taken:
		v.addProblem(field, fmt.Sprintf("component %q has condition type %s too", other, c.Condition), "")
	}
	v.conditions[c.Condition] = c.Name
	if c.Grace < 0 {
		v.addProblem(field, fmt.Sprintf("its grace period is negative: %s", c.Grace), "0 means no limit")
	}
	for n, pre := range c.prerequisites() {
		if always, ok := pre.(continuous); pre == nil || ok && always.Prerequisite == nil {
			v.addProblem(fmt.Sprintf("%s, prerequisite %d", field, n+1), "it is nil", "")
		}
	}
	if c.Err != nil {
		return
	}
	l := componentCheck{component: c, field: field, objects: map[object.Key]bool{}, written: map[resource.Data]bool{}, dormant: map[resource.Data]bool{}, cells: map[string]resource.Data{}}
	for n, r := range c.Resources {
		v.checkResource(&l, n, r)
	}
}

// componentCheck is what the validator knows of the resources of one component so far.
type componentCheck struct {
	component Component
	field     string
	objects   map[object.Key]bool
	written   map[resource.Data]bool
	dormant   map[resource.Data]bool   // set by resources whose gate is off, which is enough for optional readers
	cells     map[string]resource.Data // by name
}

func (v *validator) checkResource(l *componentCheck, n int, r Resource) {
	field := fmt.Sprintf("%s, resource %d", l.field, n+1)
	if r == nil {
		v.addProblem(field, "it is nil", "")
		return
	}
	d := r.Declaration().Resolve()
	if object.IsNil(d.Object) {
		v.addProblem(field, "its object is nil", "")
		return
	}
	key, err := object.KeyOf(v.env.Scheme, d.Object)
	if err != nil {
		v.addProblem(field, err.Error(), "")
		return
	}
	if d.Object.GetName() == "" {
		v.addProblem(field, "the object has no name", "")
	} else {
		field = fmt.Sprintf("%s, %s", l.field, key.Short())
		v.checkIdentity(field, l, d.Mode, key)
	}
	if _, driven := r.(*Driven); !driven {
		v.checkDeclaredKind(field, d.Mode, key)
		v.checkNamespace(field, d, key)
	}
	v.checkStorage(field, d, key)
	for _, problem := range d.Problems {
		v.addProblem(field, problem, "")
	}
	for _, problem := range l.checkData(d) {
		v.addProblem(field, problem, "")
	}
	if d.Overlaps != nil {
		for _, o := range findOverlaps(d) {
			v.addProblem(field, o, "let one of them set it, or leave out Strict")
		}
	}
	v.checkSuspension(field, d, key)
	v.checkPodOptions(field, d, key)
	v.checkDataOwner(field, l, d)
}

// findOverlaps returns the overlaps between the mutations of a strict resource. Their code may
// panic: then the component reports that when it runs.
func findOverlaps(d resource.Declaration) (found []string) {
	defer func() { _ = recover() }()
	return d.Overlaps()
}

// checkDataOwner checks that only one component sets a data cell; others have to read the object
// that the data comes from.
func (v *validator) checkDataOwner(field string, l *componentCheck, d resource.Declaration) {
	for _, cell := range d.Writes {
		if resource.IsNilData(cell) {
			continue
		}
		other, taken := v.cells[cell]
		if !taken {
			v.cells[cell] = l.field
		} else if other != l.field {
			v.addProblem(field, fmt.Sprintf("data %q is of %s", cell.Name(), other), "observe the object that it comes from, or come after that component")
		}
	}
}

// checkSuspension checks what the resource says about suspension.
func (v *validator) checkSuspension(field string, d resource.Declaration, key object.Key) {
	row, _ := v.env.Kinds.Lookup(key.GVK)
	how := row.Suspend.How
	if s := d.Suspension; s != nil {
		how = s.How
		switch {
		case !slices.Contains([]kind.SuspendAction{"", kind.Keep, kind.Scale, kind.Pause, kind.Delete}, how):
			v.addProblem(field, fmt.Sprintf("suspension cannot be %q", how), "say how with a constant of package kind")
		case how == "" && (s.Mutate != nil || s.Spares != nil):
			v.addProblem(field, "its suspension has functions, and does not say how", "set How to kind.Keep, kind.Scale, kind.Pause or kind.Delete")
		}
	}
	if d.KeepReconciling && how != "" {
		v.addProblem(field, "it is kept up to date during suspension, and is itself suspended: "+string(how), "leave out KeepReconciling, or take it out of suspension with an empty Suspension")
	}
}

// checkPodOptions refuses options about pods on kinds where they would have no effect.
func (v *validator) checkPodOptions(field string, d resource.Declaration, key object.Key) {
	if d.RestartOnConfigChange && kind.PodTemplate(key.GVK.GroupKind()) == "" {
		v.addProblem(field, fmt.Sprintf("a %s does not roll out pods", key.GVK.Kind), "leave out RestartOnConfigChange")
	}
	if !d.ReplaceStuckPods {
		return
	}
	if set := kind.PodsOf(key.GVK.GroupKind(), d.Object); set == nil || set.Stuck == nil {
		v.addProblem(field, fmt.Sprintf("no pod can block the rollout of a %s", key.GVK.Kind), "leave out ReplaceStuckPods")
	}
}

// checkIdentity checks that an object belongs to one component only. Any component may observe it.
func (v *validator) checkIdentity(field string, l *componentCheck, mode resource.Mode, key object.Key) {
	other, taken := v.objects[key]
	switch {
	case l.objects[key]:
		v.addProblem(field, "the component has two resources for this object", "")
	case taken && mode != resource.ModeObserve:
		v.addProblem(field, fmt.Sprintf("the object is in component %q too", other), "an object belongs to one component; the others may observe it")
	}
	l.objects[key] = true
	if mode != resource.ModeObserve {
		v.objects[key] = l.component.Name
	}
}

func (v *validator) checkDeclaredKind(field string, mode resource.Mode, key object.Key) {
	if slices.Contains(v.env.Owns, key.GVK) || mode == resource.ModeObserve && slices.Contains(v.env.Reads, key.GVK) {
		return
	}
	list := "Owns"
	if mode == resource.ModeObserve {
		list = "Reads"
	}
	v.addProblem(field, fmt.Sprintf("kind %s (%s) is not declared", key.GVK.Kind, key.GVK.GroupVersion()), "add it to operator.Kinds."+list)
}

// claimKind is the kind that the operator has to declare where storage grows.
var claimKind = corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim")

func (v *validator) checkStorage(field string, d resource.Declaration, key object.Key) {
	switch {
	case d.DeleteClaims && !slices.Contains(v.env.Owns, claimKind):
		v.addProblem(field, "it deletes claims, and kind PersistentVolumeClaim (v1) is not declared", "add it to operator.Kinds.Owns")
	case !d.GrowStorage:
	case kind.ClaimTemplates(key.GVK.GroupKind()) == nil:
		v.addProblem(field, fmt.Sprintf("it grows storage, and a %s makes no claims", key.GVK.Kind), "leave out GrowStorage")
	case d.Ownership == object.Shared:
		v.addProblem(field, "it grows storage and is shared, so that one owner would recreate it for all", "leave out GrowStorage, or do not share it")
	case !slices.Contains(v.env.Owns, claimKind):
		v.addProblem(field, "it grows storage, and kind PersistentVolumeClaim (v1) is not declared", "add it to operator.Kinds.Owns")
	}
}

func (v *validator) checkNamespace(field string, d resource.Declaration, key object.Key) {
	home := v.owner.GetNamespace()
	fix := fmt.Sprintf("set its namespace to %q", home)
	if home == "" {
		fix = ""
	}
	row, _ := v.env.Kinds.Lookup(key.GVK)
	switch {
	case row.Scope == kind.Cluster && key.Namespace != "":
		v.addProblem(field, fmt.Sprintf("it has namespace %q, and its kind is cluster-scoped", key.Namespace), "leave its namespace empty")
	case row.Scope == kind.Namespaced && key.Namespace == "":
		v.addProblem(field, "it has no namespace", fix)
	case home == "" || key.Namespace == home || d.Ownership == object.Tracked:
	case key.Namespace == "" && d.Mode == resource.ModeObserve: // any owner may observe cluster-scoped objects
	case row.Scope == kind.Cluster:
		v.problems = append(v.problems, apply.NewOwnerReferenceError(field, key, apply.ClusterScoped, home))
	case key.Namespace == "":
		v.addProblem(field, "it has no namespace, and its owner cannot own what is cluster-scoped", fix+", or let it be tracked: resource.Manage(…).Tracked()")
	case d.Mode == resource.ModeObserve:
		v.addProblem(field, fmt.Sprintf("it is in namespace %q, and its owner in %q", key.Namespace, home), fix)
	default:
		v.problems = append(v.problems, apply.NewOwnerReferenceError(field, key, apply.OtherNamespace, home))
	}
}

// checkData checks that a resource sets each value before another one reads it. A resource whose
// gate is off neither sets nor reads data.
func (l *componentCheck) checkData(d resource.Declaration) []string {
	var problems []string
	for _, cell := range slices.Concat(d.Reads, d.Optional, d.Writes) {
		if resource.IsNilData(cell) {
			problems = append(problems, "it names a data cell that is nil")
			continue
		}
		if other, ok := l.cells[cell.Name()]; ok && other != cell {
			problems = append(problems, fmt.Sprintf("two data cells are named %q", cell.Name()))
		}
		l.cells[cell.Name()] = cell
	}
	if on, err := d.Gate.Enabled(); err != nil || !on {
		for _, cell := range d.Writes {
			l.dormant[cell] = true
		}
		return problems
	}
	for _, cell := range d.Reads {
		if !resource.IsNilData(cell) && !l.written[cell] {
			problems = append(problems, fmt.Sprintf("it uses data %q, which no resource before it extracts", cell.Name()))
		}
	}
	problems = append(problems, l.checkOptionalData(d)...)
	for _, cell := range d.Writes {
		if !resource.IsNilData(cell) {
			l.written[cell] = true
		}
	}
	return problems
}

// checkOptionalData returns the problems with data that a resource could use and that no resource
// sets, not even one whose gate is off.
func (l *componentCheck) checkOptionalData(d resource.Declaration) []string {
	var problems []string
	for _, cell := range d.Optional {
		if !resource.IsNilData(cell) && !l.written[cell] && !l.dormant[cell] {
			problems = append(problems, fmt.Sprintf("it can use data %q, which no resource before it extracts", cell.Name()))
		}
	}
	return problems
}
