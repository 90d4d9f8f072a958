package inspect

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/feature"
	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/internal/spec"
	"github.com/armature-go/armature/internal/tree"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// explainDocument is the answer of explain; docs/output.md describes it.
type explainDocument struct {
	Operator   string                 `json:"operator"`
	Version    string                 `json:"version"`
	Owner      reference              `json:"owner"`
	Components []componentExplanation `json:"components,omitempty"` // if a custom resource is explained
	Object     *reference             `json:"object,omitempty"`     // if an object is explained
	Component  string                 `json:"component,omitempty"`
	Exists     bool                   `json:"exists"`             // the explained object is in the cluster
	Unwanted   string                 `json:"unwanted,omitempty"` // why the operator desires no field; empty if it desires some
	Fields     []fieldExplanation     `json:"fields,omitempty"`
	Settings   []settingExplanation   `json:"settings,omitempty"`
}

// reference names an object.
type reference struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Namespace  string `json:"namespace,omitempty"`
	Name       string `json:"name"`
}

func referenceTo(key object.Key) reference {
	return reference{Kind: key.GVK.Kind, APIVersion: key.GVK.GroupVersion().String(), Namespace: key.Namespace, Name: key.Name}
}

func (r reference) String() string {
	return r.Kind + " " + strings.TrimPrefix(r.Namespace+"/"+r.Name, "/")
}

// componentExplanation says what a component consists of.
type componentExplanation struct {
	Name      string                `json:"name"`
	Condition string                `json:"condition"`
	State     string                `json:"state"` // on, off, suspended, waiting or failed
	Message   string                `json:"message,omitempty"`
	Resources []resourceExplanation `json:"resources,omitempty"`
}

type resourceExplanation struct {
	reference

	Mode      string                `json:"mode"` // manage, observe, remove, release or drive
	On        bool                  `json:"on"`   // whether its gate is on
	Auxiliary bool                  `json:"auxiliary,omitempty"`
	Mutations []mutationExplanation `json:"mutations,omitempty"`
}

type mutationExplanation struct {
	Name string `json:"name"`
	On   bool   `json:"on"`
}

// fieldExplanation says who set a field.
type fieldExplanation struct {
	Path    string   `json:"path"`
	Desired any      `json:"desired,omitempty"` // absent if the operator does not set it
	Origin  string   `json:"origin,omitempty"`  // what in the operator sets it
	Live    any      `json:"live,omitempty"`    // absent if the live object has none
	Writers []string `json:"writers,omitempty"` // field managers that own it in the cluster; "this operator" is one
	State   string   `json:"state"`             // one of the constants below
	Why     string   `json:"why,omitempty"`

	ItemOrigins []string `json:"itemOrigins,omitempty"` // what adds each item of a desired list, if they differ in that
}

// States of fields.
const (
	fieldSet     = "set"     // the live value is the desired one
	fieldPending = "pending" // the operator will change it
	fieldDiffers = "differs" // it differs, and something keeps the operator from changing it
	fieldKept    = "kept"    // it is immutable, so the live value stays
	fieldYielded = "yielded" // another writer has set it
	fieldIgnored = "ignored" // the operator declares it, but never sets it
	fieldForeign = "foreign" // the operator does not set it
)

// explainOwner says what a custom resource consists of.
func (s *session) explainOwner(ctx context.Context, c *controller, owner component.Owner) (*explainDocument, error) {
	components, err := s.componentsOf(ctx, c, owner)
	if err != nil {
		return nil, err
	}
	doc := &explainDocument{Operator: s.Name, Version: s.Version, Owner: ownerReference(c.GVK, owner), Exists: true}
	for _, c := range components {
		e := componentExplanation{Name: c.Name, Condition: c.Condition, State: "on"}
		enabled, err := c.Gate.Enabled()
		switch {
		case condition.IsWait(c.Err):
			e.State, e.Message = "waiting", s.secretValues.Text(c.Err.Error())
		case c.Err != nil:
			e.State, e.Message = "failed", s.secretValues.Text(c.Err.Error())
		case err != nil:
			e.State, e.Message = "failed", s.secretValues.Text(err.Error())
		case !enabled:
			e.State = "off"
		case c.Suspend:
			e.State = "suspended"
		}
		for _, res := range c.Resources {
			d := res.Declaration()
			key, err := object.KeyOf(s.Scheme, d.Object)
			if err != nil {
				return nil, err
			}
			r := resourceExplanation{reference: referenceTo(key), Mode: string(d.Mode), On: isEnabled(d.Gate), Auxiliary: d.Participation == resource.Auxiliary}
			for _, m := range d.Mutations {
				r.Mutations = append(r.Mutations, mutationExplanation{m.Name, isEnabled(m.Gate)})
			}
			e.Resources = append(e.Resources, r)
		}
		doc.Components = append(doc.Components, e)
	}
	return doc, nil
}

// isEnabled reports whether a gate is on. A gate that cannot be evaluated is off.
func isEnabled(gate feature.Gate) bool {
	on, err := gate.Enabled()
	return err == nil && on
}

func ownerReference(gvk schema.GroupVersionKind, owner component.Owner) reference {
	return referenceTo(object.Key{GVK: gvk, Namespace: owner.GetNamespace(), Name: owner.GetName()})
}

// declaredObject is an object, and the resource that declares it.
type declaredObject struct {
	controller *controller
	owner      component.Owner
	component  component.Component
	resource   resource.Declaration
	key        object.Key
}

// findDeclaredObject finds the custom resource and the component that declare an object.
func (s *session) findDeclaredObject(ctx context.Context, key object.Key) (*declaredObject, error) {
	live, err := s.Observe(ctx, key)
	if err != nil {
		return nil, err
	}
	names := map[string]bool{} // of declared objects of the same kind
	for _, c := range s.controllers {
		if !slices.Contains(c.Owns, key.GVK) {
			continue
		}
		declared, err := s.findInOwnerOf(ctx, c, key, live, names)
		if declared == nil && err == nil {
			declared, err = s.findInAllOwners(ctx, c, key, names)
		}
		if declared != nil || err != nil {
			return declared, err
		}
	}
	fix := "explain a custom resource to see what it makes"
	if nearest := object.Nearest(key.Name, slices.Sorted(maps.Keys(names))); nearest != "" {
		fix = "did you mean " + nearest + "?"
	}
	return nil, &condition.InvalidError{Field: key.Short(), Problem: fmt.Sprintf("no custom resource of %s makes an object of that name", s.Name), Fix: fix}
}

// findInOwnerOf looks for the declaration of an object in the custom resource that the live
// object refers to. It returns nil if it finds none.
func (s *session) findInOwnerOf(ctx context.Context, c *controller, key object.Key, live object.Object, names map[string]bool) (*declaredObject, error) {
	owner, err := s.ownerOf(ctx, c, live)
	if owner == nil || err != nil {
		return nil, err
	}
	components, err := s.componentsOf(ctx, c, owner)
	if err != nil {
		return nil, err
	}
	if declared := s.findInComponents(components, key, names); declared != nil {
		declared.controller, declared.owner = c, owner
		return declared, nil
	}
	for _, failed := range components {
		if failed.Err != nil && failed.Name == live.GetLabels()[apply.ComponentLabel] {
			return nil, fmt.Errorf("%s: component %s of %s, which made it, cannot be built: %w", key.Short(), failed.Name, ownerReference(c.GVK, owner), failed.Err)
		}
	}
	return nil, nil //nolint:nilnil // absence is an answer
}

// findInAllOwners looks for the declaration of an object in all custom resources. It begins
// with the namespace of the object, since the user may lack the permission to list others.
func (s *session) findInAllOwners(ctx context.Context, c *controller, key object.Key, names map[string]bool) (*declaredObject, error) {
	for _, namespaces := range [][]string{{key.Namespace}, s.namespaces} {
		scoped := *s
		scoped.namespaces = namespaces
		owners, err := scoped.listOwners(ctx, c)
		if apierrors.IsForbidden(err) && len(names) > 0 {
			break
		}
		if err != nil {
			return nil, err
		}
		for _, owner := range owners {
			components, err := s.componentsOf(ctx, c, owner)
			if err != nil {
				continue // another custom resource may declare the object
			}
			if declared := s.findInComponents(components, key, names); declared != nil {
				declared.controller, declared.owner = c, owner
				return declared, nil
			}
		}
	}
	return nil, nil //nolint:nilnil // absence is an answer
}

// findInComponents looks for the component that declares an object; nil if none does. It adds
// the names of other objects of the same kind to names.
func (s *session) findInComponents(components []component.Component, key object.Key, names map[string]bool) *declaredObject {
	for _, c := range components {
		for _, res := range c.Resources {
			d := res.Declaration()
			found, err := object.KeyOf(s.Scheme, d.Object)
			switch {
			case err != nil || d.Mode != resource.ModeManage:
			case found == key:
				return &declaredObject{component: c, resource: d, key: key}
			case found.GVK == key.GVK:
				names[found.Name] = true
			}
		}
	}
	return nil
}

// ownerOf reads the custom resource that a live object refers to; nil if there is none.
func (s *session) ownerOf(ctx context.Context, c *controller, live object.Object) (component.Owner, error) {
	if object.IsNil(live) {
		return nil, nil //nolint:nilnil // absence is an answer
	}
	ownerKind, name, tracked := apply.TrackedBy(live)
	if tracked && ownerKind != c.GVK.GroupKind() {
		return nil, nil //nolint:nilnil // it is of another controller
	}
	for _, ref := range live.GetOwnerReferences() { // a shared object has several
		if group, _, _ := strings.Cut(ref.APIVersion, "/"); ref.Kind == c.GVK.Kind && group == c.GVK.Group {
			name.Namespace, name.Name, tracked = live.GetNamespace(), ref.Name, true
			break
		}
	}
	if !tracked {
		return nil, nil //nolint:nilnil // absence is an answer
	}
	owner, err := s.findOwner(ctx, c, name.Namespace, name.Name)
	if condition.IsInvalid(err) { // it is gone
		return nil, nil //nolint:nilnil // absence is an answer
	}
	return owner, err
}

func explainCommand(name string, load loader) *cobra.Command {
	var flags clusterFlags
	cmd := &cobra.Command{
		Use:   "explain <kind>/<name> [field]",
		Short: "Say who set a field, or what a custom resource is made of",
		Long: `For an object that the operator makes, say what each field is and who set it -
the baseline or a mutation in the operator, a field manager in the cluster -
and what the operator ignores or leaves to others. Write a field as plan writes
it; it stands for all fields below it. For a custom resource, say what it
consists of and what is switched on. Where an object is made from layers of
configuration, ask for FILE:KEY to see which layer set a key.`,
		Example: fmt.Sprintf("  %[1]s explain deployment/shop-frontend spec.replicas\n  %[1]s explain deployment/shop-frontend\n  %[1]s explain webapp/shop", name),
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) < 1 || len(args) > 2 {
				return cli.Usagef("%s takes <kind>/<name> and at most one field; see %[1]s --help", cmd.CommandPath())
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkOutput(cmd, flags.output); err != nil {
				return err
			}
			s, err := flags.connect(load, nil, nil)
			if err != nil {
				return err
			}
			field := ""
			if len(args) == 2 {
				field = args[1]
			}
			doc, err := s.explain(cmd.Context(), args[0], field, flags.namespace)
			if err != nil {
				return s.secretValues.Error(err)
			}
			return flags.print(cmd.OutOrStdout(), doc, doc.text())
		},
	}
	flags.addTo(cmd)
	cmd.ValidArgsFunction = flags.complete(load, (*spec.Operator).AllKinds)
	return cmd
}

// explain explains an object or a custom resource.
func (s *session) explain(ctx context.Context, arg, field, namespace string) (doc *explainDocument, err error) {
	defer recoverRedacted(s.secretValues, &err)
	kindName, name, ok := strings.Cut(arg, "/")
	if !ok || kindName == "" || name == "" || strings.Contains(name, "/") {
		return nil, cli.Usagef("%q is not of the form <kind>/<name>, such as %s/shop", arg, s.exampleKind())
	}
	for _, c := range s.controllers {
		if !matchesKind(kindName, c.GVK) {
			continue
		}
		if field != "" {
			return nil, cli.Usagef("fields of %s are yours, and explained by kubectl explain; name an object that it makes, as %s explain %s lists them", arg, s.Name, arg)
		}
		owner, err := s.findOwner(ctx, c, namespace, name)
		if err != nil {
			return nil, err
		}
		return s.explainOwner(ctx, c, owner)
	}
	gvk, err := s.parseManagedKind(ctx, kindName)
	if err != nil {
		return nil, err
	}
	key := object.Key{GVK: gvk, Namespace: namespace, Name: name}
	namespaced, err := s.isNamespaced(gvk)
	if err != nil {
		return nil, err
	}
	if !namespaced {
		key.Namespace = ""
	}
	declared, err := s.findDeclaredObject(ctx, key)
	if err != nil {
		return nil, err
	}
	return s.explainObject(ctx, declared, field)
}

// parseManagedKind finds the kind that a user has typed among the kinds that the operator
// makes.
func (s *session) parseManagedKind(ctx context.Context, kindName string) (schema.GroupVersionKind, error) {
	var names []string
	for _, c := range s.controllers {
		for _, gvk := range c.Owns {
			if matchesKind(kindName, gvk) {
				return gvk, nil
			}
			names = append(names, strings.ToLower(gvk.Kind))
		}
	}
	for _, c := range s.controllers {
		names = append(names, strings.ToLower(c.GVK.Kind))
	}
	if gvk, ok := s.resolveShortName(ctx, kindName); ok {
		return gvk, nil
	}
	hint := ""
	if nearest := object.Nearest(strings.ToLower(kindName), names); nearest != "" {
		hint = "; did you mean " + nearest + "?"
	}
	return schema.GroupVersionKind{}, cli.Usagef("%s makes no objects of kind %q, only %s%s", s.Name, kindName, strings.Join(names, ", "), hint)
}

// resolveShortName finds a kind that the operator makes by a short name of the cluster, such as
// deploy.
func (s *session) resolveShortName(ctx context.Context, shortName string) (schema.GroupVersionKind, bool) {
	r, err := tree.New(s.cfg, tree.Options{})
	if err != nil {
		return schema.GroupVersionKind{}, false
	}
	ref, err := r.Find(ctx, shortName, "", "")
	if err != nil {
		return schema.GroupVersionKind{}, false
	}
	for _, c := range s.controllers {
		for _, gvk := range c.Owns {
			if gvk.Group == ref.Resource.Group && gvk.Kind == ref.Kind {
				return gvk, true
			}
		}
	}
	return schema.GroupVersionKind{}, false
}

// text formats the explanation for people.
func (d *explainDocument) text() string {
	var b strings.Builder
	if d.Object == nil {
		fmt.Fprintf(&b, "%s, as %s sees it\n", d.Owner, d.Operator)
		for _, c := range d.Components {
			c.writeText(&b, d.Owner.Namespace)
		}
		return b.String()
	}
	fmt.Fprintf(&b, "%s, component %s of %s\n", *d.Object, d.Component, d.Owner)
	if !d.Exists {
		b.WriteString("It is not in the cluster.\n")
	}
	if d.Unwanted != "" {
		b.WriteString("Not wanted: " + d.Unwanted + "\n")
	}
	for _, setting := range d.Settings {
		setting.writeText(&b)
	}
	if len(d.Fields) == 1 {
		d.Fields[0].writeText(&b)
		return b.String()
	}
	for _, f := range d.Fields {
		f.writeSummary(&b)
	}
	return b.String()
}

// onOff says in words whether something is enabled.
var onOff = map[bool]string{true: "on", false: "off"}

func (c componentExplanation) writeText(b *strings.Builder, ownerNamespace string) {
	fmt.Fprintf(b, "  %s (%s): %s\n", c.Name, c.Condition, c.State)
	if c.Message != "" {
		writeWrapped(b, "    ", c.Message)
	}
	for _, r := range c.Resources {
		name := r.reference
		if name.Namespace == ownerNamespace {
			name.Namespace = ""
		}
		fmt.Fprintf(b, "    %-8s %s", r.Mode, name)
		if !r.On {
			b.WriteString(" (off)")
		}
		if r.Auxiliary {
			b.WriteString(" (auxiliary)")
		}
		b.WriteString("\n")
		for _, m := range r.Mutations {
			fmt.Fprintf(b, "             mutation %s: %s\n", m.Name, onOff[m.On])
		}
	}
}

func (f fieldExplanation) writeText(b *strings.Builder) {
	fmt.Fprintf(b, "%s\n", f.Path)
	if f.Desired != nil {
		b.WriteString(truncateLine("  desired    "+formatValue(f.Desired)) + "\n")
	}
	if f.Live != nil && (f.State != fieldSet || f.Desired == nil) {
		b.WriteString(truncateLine("  live       "+formatValue(f.Live)) + "\n")
	}
	if f.Origin != "" {
		writeWrapped(b, "  set by     ", f.Origin)
	}
	if items, _ := f.Desired.([]any); len(items) == len(f.ItemOrigins) {
		for i, item := range items {
			b.WriteString(truncateLine(fmt.Sprintf("    [%d] by %s: %s", i, f.ItemOrigins[i], formatValue(item))) + "\n")
		}
	}
	if len(f.Writers) > 0 {
		fmt.Fprintf(b, "  written by %s\n", strings.Join(f.Writers, ", "))
	}
	if f.Why != "" {
		writeWrapped(b, fmt.Sprintf("  %-10s ", f.State), f.Why)
	}
}

// writeSummary writes one field among many.
func (f fieldExplanation) writeSummary(b *strings.Builder) {
	value := f.Desired
	if value == nil {
		value = f.Live
	}
	writeNamedValue(b, "", f.Path, value)
	if f.Origin != "" {
		writeWrapped(b, "    set by ", f.Origin)
	}
	if f.State == fieldSet {
		return
	}
	if f.Desired != nil && f.Live != nil {
		b.WriteString(truncateLine("    live "+formatValue(f.Live)) + "\n")
	}
	writeWrapped(b, "    "+f.State+": ", f.Why)
}
