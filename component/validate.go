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
	resources := 0
	for _, c := range components {
		resources += len(c.Resources)
	}
	v := &validator{env: env, owner: owner, names: map[string]bool{}, conditions: map[string]string{}, objects: make(map[object.Key]objectUse, resources)}
	for i, c := range components {
		l := componentValidator{validator: v, index: i, component: c}
		l.check()
	}
	v.checkCycles(components)
	return errors.Join(v.problems...)
}

type validator struct {
	env        Env
	owner      Owner
	names      map[string]bool
	conditions map[string]string // condition type → component
	objects    map[object.Key]objectUse
	writers    map[resource.Data]string // data cell → label of the component that sets it; nil until there is one
	problems   []error
}

// objectUse says which components have a resource for an object.
type objectUse struct {
	last    int    // the index of the last one
	isOwned bool   // one of them does more than observe it
	owner   string // its name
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

// isConditionType is what the schema of metav1.Condition demands of a type; the API server
// refuses the whole status otherwise.
var isConditionType = valid.Matching(`^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$`)

// maxConditionTypeBytes is how many bytes it may have.
const maxConditionTypeBytes = 316

// componentValidator checks one component.
type componentValidator struct {
	*validator

	index     int
	component Component

	// The data of its resources so far; nil until one names any.
	written map[resource.Data]bool
	dormant map[resource.Data]bool   // set by resources whose gate is off, which is enough for optional readers
	cells   map[string]resource.Data // by name
}

func (l *componentValidator) componentField() string { return componentLabel(l.index, l.component) }

func (l *componentValidator) refuse(problem, fix string) {
	l.addProblem(l.componentField(), problem, fix)
}

func (l *componentValidator) check() {
	c := l.component
	switch {
	case c.Name == "":
		l.refuse("it has no name", "")
	case l.names[c.Name]:
		l.refuse("another component has this name", "")
	case !valid.LabelValue(c.Name):
		for _, msg := range validation.IsValidLabelValue(c.Name) {
			l.refuse("its name is no label value: "+msg, "")
		}
	}
	l.names[c.Name] = true
	switch other, taken := l.conditions[c.Condition]; {
	case c.Condition == "":
		l.refuse("it has no condition type", "")
	case len(c.Condition) > maxConditionTypeBytes || !isConditionType(c.Condition):
		l.refuse(fmt.Sprintf("%q is no condition type", c.Condition), "write a word of letters, such as WebReady")
	case c.Condition == Ready:
		l.refuse("condition type Ready is the sum of all components", "name it after what the component does")
	case taken:
		l.refuse(fmt.Sprintf("component %q has condition type %s too", other, c.Condition), "")
	}
	l.conditions[c.Condition] = c.Name
	if c.Grace < 0 {
		l.refuse(fmt.Sprintf("its grace period is negative: %s", c.Grace), "0 means no limit")
	}
	for n, pre := range c.prerequisites() {
		if always, ok := pre.(continuous); pre == nil || ok && always.Prerequisite == nil {
			l.addProblem(fmt.Sprintf("%s, prerequisite %d", l.componentField(), n+1), "it is nil", "")
		}
	}
	if c.Err != nil {
		return
	}
	for n, r := range c.Resources {
		v := resourceValidator{componentValidator: l, number: n + 1}
		v.check(r)
	}
}

// resourceValidator checks one resource.
type resourceValidator struct {
	*componentValidator

	number int
	key    object.Key // without a name until that is known
}

// resourceField returns how a problem names the resource.
func (v *resourceValidator) resourceField() string {
	if v.key.Name == "" {
		return fmt.Sprintf("%s, resource %d", v.componentField(), v.number)
	}
	return v.componentField() + ", " + v.key.Short()
}

func (v *resourceValidator) refuse(problem, fix string) {
	v.addProblem(v.resourceField(), problem, fix)
}

func (v *resourceValidator) check(r Resource) {
	if r == nil {
		v.refuse("it is nil", "")
		return
	}
	cached := declare(v.env.Scheme, r)
	d := &cached.declaration
	if object.IsNil(d.Object) {
		v.refuse("its object is nil", "")
		return
	}
	if cached.keyErr != nil {
		v.refuse(cached.keyErr.Error(), "")
		return
	}
	if v.key = cached.key; v.key.Name == "" {
		v.refuse("the object has no name", "")
	} else {
		v.checkIdentity(d.Mode)
	}
	row, _ := v.env.Kinds.Lookup(v.key.GVK)
	if cached.driven == nil {
		v.checkDeclaredKind(d.Mode)
		v.checkNamespace(d, row.Scope)
	}
	v.checkStorage(d)
	for _, problem := range slices.Concat(d.Problems, v.checkData(d)) {
		v.refuse(problem, "")
	}
	if d.Overlaps != nil {
		for _, o := range findOverlaps(d) {
			v.refuse(o, "let one of them set it, or leave out Strict")
		}
	}
	v.checkSuspension(d, row.Suspend.How)
	v.checkPodOptions(d)
	v.checkDataOwner(d)
}

// findOverlaps returns the overlaps between the mutations of a strict resource. Their code may
// panic: then the component reports that when it runs.
func findOverlaps(d *resource.Declaration) (found []string) {
	defer func() { _ = recover() }()
	return d.Overlaps()
}

// checkDataOwner checks that only one component sets a data cell; others have to read the object
// that the data comes from.
func (v *resourceValidator) checkDataOwner(d *resource.Declaration) {
	for _, cell := range d.Writes {
		if resource.IsNilData(cell) {
			continue
		}
		if v.writers == nil {
			v.writers = map[resource.Data]string{}
		}
		other, taken := v.writers[cell]
		if !taken {
			v.writers[cell] = v.componentField()
		} else if other != v.componentField() {
			v.refuse(fmt.Sprintf("data %q is of %s", cell.Name(), other), "observe the object that it comes from, or come after that component")
		}
	}
}

// checkSuspension checks what the resource says about suspension. How is what its kind does.
func (v *resourceValidator) checkSuspension(d *resource.Declaration, how kind.SuspendAction) {
	if s := d.Suspension; s != nil {
		how = s.How
		switch {
		case !slices.Contains([]kind.SuspendAction{"", kind.Keep, kind.Scale, kind.Pause, kind.Delete}, how):
			v.refuse(fmt.Sprintf("suspension cannot be %q", how), "say how with a constant of package kind")
		case how == "" && (s.Mutate != nil || s.Spares != nil):
			v.refuse("its suspension has functions, and does not say how", "set How to kind.Keep, kind.Scale, kind.Pause or kind.Delete")
		}
	}
	if d.KeepReconciling && how != "" {
		v.refuse("it is kept up to date during suspension, and is itself suspended: "+string(how), "leave out KeepReconciling, or take it out of suspension with an empty Suspension")
	}
}

// checkPodOptions refuses options about pods on kinds where they would have no effect.
func (v *resourceValidator) checkPodOptions(d *resource.Declaration) {
	if d.RestartOnConfigChange && kind.PodTemplate(v.key.GVK.GroupKind()) == "" {
		v.refuse(fmt.Sprintf("a %s does not roll out pods", v.key.GVK.Kind), "leave out RestartOnConfigChange")
	}
	if !d.ReplaceStuckPods {
		return
	}
	if set := kind.PodsOf(v.key.GVK.GroupKind(), d.Object); set == nil || set.Stuck == nil {
		v.refuse(fmt.Sprintf("no pod can block the rollout of a %s", v.key.GVK.Kind), "leave out ReplaceStuckPods")
	}
}

// checkIdentity checks that an object belongs to one component only. Any component may observe it.
func (v *resourceValidator) checkIdentity(mode resource.Mode) {
	use, seen := v.objects[v.key]
	switch {
	case seen && use.last == v.index:
		v.refuse("the component has two resources for this object", "")
	case use.isOwned && mode != resource.ModeObserve:
		v.refuse(fmt.Sprintf("the object is in component %q too", use.owner), "an object belongs to one component; the others may observe it")
	}
	if use.last = v.index; mode != resource.ModeObserve {
		use.isOwned, use.owner = true, v.component.Name
	}
	v.objects[v.key] = use
}

func (v *resourceValidator) checkDeclaredKind(mode resource.Mode) {
	if slices.Contains(v.env.Owns, v.key.GVK) || mode == resource.ModeObserve && slices.Contains(v.env.Reads, v.key.GVK) {
		return
	}
	list := "Owns"
	if mode == resource.ModeObserve {
		list = "Reads"
	}
	v.refuse(fmt.Sprintf("kind %s (%s) is not declared", v.key.GVK.Kind, v.key.GVK.GroupVersion()), "add it to operator.Kinds."+list)
}

// claimKind is the kind that the operator has to declare where storage grows.
var claimKind = corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim")

func (v *resourceValidator) checkStorage(d *resource.Declaration) {
	switch {
	case d.DeleteClaims && !slices.Contains(v.env.Owns, claimKind):
		v.refuse("it deletes claims, and kind PersistentVolumeClaim (v1) is not declared", "add it to operator.Kinds.Owns")
	case !d.GrowStorage:
	case kind.ClaimTemplates(v.key.GVK.GroupKind()) == nil:
		v.refuse(fmt.Sprintf("it grows storage, and a %s makes no claims", v.key.GVK.Kind), "leave out GrowStorage")
	case d.Ownership == object.Shared:
		v.refuse("it grows storage and is shared, so that one owner would recreate it for all", "leave out GrowStorage, or do not share it")
	case !slices.Contains(v.env.Owns, claimKind):
		v.refuse("it grows storage, and kind PersistentVolumeClaim (v1) is not declared", "add it to operator.Kinds.Owns")
	}
}

func (v *resourceValidator) checkNamespace(d *resource.Declaration, scope kind.Scope) {
	home := v.owner.GetNamespace()
	if home != "" && v.key.Namespace == home && scope != kind.Cluster {
		return
	}
	fix := fmt.Sprintf("set its namespace to %q", home)
	if home == "" {
		fix = ""
	}
	switch {
	case scope == kind.Cluster && v.key.Namespace != "":
		v.refuse(fmt.Sprintf("it has namespace %q, and its kind is cluster-scoped", v.key.Namespace), "leave its namespace empty")
	case scope == kind.Namespaced && v.key.Namespace == "":
		v.refuse("it has no namespace", fix)
	case home == "" || d.Ownership == object.Tracked:
	case v.key.Namespace == "" && d.Mode == resource.ModeObserve: // any owner may observe cluster-scoped objects
	case scope == kind.Cluster:
		v.problems = append(v.problems, apply.NewOwnerReferenceError(v.resourceField(), v.key, apply.ClusterScoped, home))
	case v.key.Namespace == "":
		v.refuse("it has no namespace, and its owner cannot own what is cluster-scoped", fix+", or let it be tracked: resource.Manage(…).Tracked()")
	case d.Mode == resource.ModeObserve:
		v.refuse(fmt.Sprintf("it is in namespace %q, and its owner in %q", v.key.Namespace, home), fix)
	default:
		v.problems = append(v.problems, apply.NewOwnerReferenceError(v.resourceField(), v.key, apply.OtherNamespace, home))
	}
}

// checkData checks that a resource sets each value before another one reads it. A resource whose
// gate is off neither sets nor reads data.
func (l *componentValidator) checkData(d *resource.Declaration) []string {
	if len(d.Reads)+len(d.Optional)+len(d.Writes) == 0 {
		return nil
	}
	if l.cells == nil {
		l.written, l.dormant, l.cells = map[resource.Data]bool{}, map[resource.Data]bool{}, map[string]resource.Data{}
	}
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
func (l *componentValidator) checkOptionalData(d *resource.Declaration) []string {
	var problems []string
	for _, cell := range d.Optional {
		if !resource.IsNilData(cell) && !l.written[cell] && !l.dormant[cell] {
			problems = append(problems, fmt.Sprintf("it can use data %q, which no resource before it extracts", cell.Name()))
		}
	}
	return problems
}
