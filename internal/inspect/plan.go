package inspect

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/build"
	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/internal/connect"
	"github.com/armature-go/armature/internal/spec"
	"github.com/armature-go/armature/internal/tree"
	"github.com/armature-go/armature/object"
)

// Operations of a plan, as printed.
const (
	opCreate   = "create"
	opChange   = "change"
	opDelete   = "delete"
	opRecreate = "replace" // delete, then create
	opRelease  = "release" // leave to others
	opUnknown  = "unknown" // known only after another change
)

// planDocument is the answer of plan; docs/output.md describes it.
type planDocument struct {
	Operator  string         `json:"operator"`
	Version   string         `json:"version"`
	Resources []resourcePlan `json:"resources"`
}

// resourcePlan is the plan for one custom resource.
type resourcePlan struct {
	reference

	New        bool           `json:"new,omitempty"`        // it is not in the cluster
	Unverified string         `json:"unverified,omitempty"` // why the server could not check it
	Changes    []objectChange `json:"changes"`              // in the order in which the operator makes them
	Remarks    []string       `json:"remarks,omitempty"`    // what the operator cannot honour
	Problems   []planProblem  `json:"problems,omitempty"`   // why the plan may be incomplete
}

// objectChange is a write to one object.
type objectChange struct {
	Component string `json:"component,omitempty"` // empty if it belongs to none
	Operation string `json:"operation"`
	reference
	Cause      string        `json:"cause,omitempty"`
	After      []string      `json:"after,omitempty"`    // what must happen first
	Restarts   bool          `json:"restarts,omitempty"` // its pods will be replaced
	Unverified string        `json:"unverified,omitempty"`
	Fields     []fieldChange `json:"fields,omitempty"`
}

// fieldChange is a change of one field.
type fieldChange struct {
	Path   string `json:"path"`
	Old    any    `json:"old,omitempty"`
	New    any    `json:"new,omitempty"`
	Reason string `json:"reason,omitempty"`
	Origin string `json:"origin,omitempty"` // what in the operator sets it
}

// planProblem says why a component, or all of them, could not be planned.
type planProblem struct {
	Component string `json:"component,omitempty"`
	Reason    string `json:"reason"`
	Message   string `json:"message"`
	Waits     bool   `json:"waits,omitempty"` // the component waits; nothing is wrong
}

// countProblems returns how many components, or whole custom resources, are not planned.
func (d planDocument) countProblems() int {
	n := 0
	for i := range d.Resources {
		n += len(d.Resources[i].Problems)
	}
	return n
}

// planOwner plans one custom resource, whether or not it exists in the cluster.
func (s *session) planOwner(ctx context.Context, c *controller, owner component.Owner, planner *apply.Planner) resourcePlan {
	p := resourcePlan{reference: ownerReference(c.GVK, owner), Changes: []objectChange{}}
	s.planComponents(ctx, c, owner, planner, &p)
	for i := range p.Problems {
		p.Problems[i].Message = s.secretValues.Text(p.Problems[i].Message)
	}
	return p
}

// planComponents adds what a pass would do.
func (s *session) planComponents(ctx context.Context, c *controller, owner component.Owner, planner *apply.Planner, p *resourcePlan) {
	if by := c.PausedBy(owner); by != "" {
		p.addProblem("", condition.Paused, fmt.Errorf("it is paused by %s, so that nothing is done", by))
		return
	}
	components, err := c.builder.Components(ctx, owner, ownedReader{s, planner, c.owns}, s.secretValues)
	if err != nil {
		p.addProblem("", "", err)
		return
	}
	components = build.ReplaceUnserved(s.Scheme, c.unserved, c.Optional, components)
	env := s.env(c)
	if owner.GetDeletionTimestamp() != nil {
		env.Applier = planner
		changes, err := component.Teardown(ctx, env, owner, components)
		p.Changes = append(p.Changes, s.describeChanges("", changes)...)
		if err == nil {
			err = &condition.WaitError{Message: "it is being deleted with its objects; the plan shows only those that the operator drains first"}
		}
		p.addProblem("", "", err)
		return
	}
	res := component.Plan(ctx, env, owner, components, planner)
	for i, rep := range res.Reports {
		p.Changes = append(p.Changes, s.describeChanges(rep.Name, rep.Changes)...)
		for n, note := range rep.Notes {
			text := note.String()
			if last := n+1 == len(rep.Notes) || rep.Notes[n+1].Key != note.Key; last && note.Path != "" {
				text += recreateHint
			}
			p.Remarks = append(p.Remarks, text)
		}
		if err := componentProblem(components[i], rep); err != nil {
			p.addProblem(rep.Name, condition.Reason(rep.Condition.Reason), err)
		} else {
			p.addProblem(rep.Name, condition.Blocked, componentWait(rep))
		}
	}
	p.Changes = append(p.Changes, s.describeChanges("", res.Changes)...)
	if len(res.Reports) == 0 {
		p.addProblem("", condition.Reason(res.Ready.Reason), errors.New(res.Ready.Message))
	} else if len(p.Problems) == 0 {
		p.addProblem("", "", res.Err) // about objects that are no longer rendered
	}
	p.Changes = append(p.Changes, s.planFinalizerRemoval(c, owner, components, planner, res)...)
}

// recreateHint says what to do about a field that cannot be changed.
const recreateHint = "; it takes a new object: delete this one if it can be spared, or have the operator do so by Recreate() in its code"

// componentProblem returns why a component could not be planned completely; nil if it was.
func componentProblem(c component.Component, rep component.Report) error {
	switch {
	case rep.Err != nil:
		return rep.Err
	case c.Err != nil:
		return c.Err
	case rep.Condition.Reason == string(condition.Invalid): // which does not count as an error of the pass
		return errors.New(rep.Condition.Message)
	default:
		return nil
	}
}

// componentWait returns what a component waits for where its changes do not show that; else nil.
func componentWait(rep component.Report) error {
	var waits []string
	for _, state := range rep.States {
		if name := state.Key.Short() + ": "; state.Reason == condition.Blocked {
			waits = append(waits, name+strings.TrimPrefix(state.Message, name))
		}
	}
	if len(waits) == 0 {
		return nil
	}
	return &condition.WaitError{Message: strings.Join(waits, "; ")}
}

// addProblem adds a problem; nil is none.
func (p *resourcePlan) addProblem(name string, reason condition.Reason, err error) {
	if err == nil {
		return
	}
	_, waits := errors.AsType[*condition.WaitError](err)
	if reason == "" {
		reason = condition.Error
		if known, ok := errors.AsType[interface {
			error
			ConditionReason() condition.Reason
		}](err); ok {
			reason = known.ConditionReason()
		}
	}
	p.Problems = append(p.Problems, planProblem{Component: name, Reason: string(reason), Message: err.Error(), Waits: waits || reason == condition.Paused})
}

// planFinalizerRemoval returns the change that removes the finalizer from an owner that no
// longer needs it, once all deleted objects are gone.
func (s *session) planFinalizerRemoval(c *controller, owner component.Owner, components []component.Component, planner *apply.Planner, res component.Result) []objectChange {
	if res.Err != nil || !c.applier.HasFinalizer(owner) || build.MayTrack(components) {
		return nil
	}
	change, err := planner.PlanFinalizerRemoval(owner)
	if err != nil || change.Plan == nil {
		return nil
	}
	var after []string
	for _, c := range slices.Concat(changesOf(res.Reports), res.Changes) {
		if c.Op == object.OpDeleted {
			after = append(after, c.Key.Short()+" is gone")
		}
	}
	return s.describeChanges("", []component.Change{{Key: change.Plan.Key, Op: change.Op, Plan: change.Plan, AppliedAfter: after}})
}

func changesOf(reports []component.Report) []component.Change {
	var all []component.Change
	for _, rep := range reports {
		all = append(all, rep.Changes...)
	}
	return all
}

// operations names what happens to an object.
var operations = map[object.Op]string{
	object.OpCreated: opCreate, object.OpUpdated: opChange, object.OpDeleted: opDelete, object.OpReleased: opRelease, "": opUnknown,
}

// describeChanges converts changes to their printed form.
func (s *session) describeChanges(name string, changes []component.Change) []objectChange {
	var all []objectChange
	for _, c := range changes {
		out := objectChange{
			Component: name, Operation: operations[c.Op], reference: referenceTo(c.Key), Cause: c.Cause, Restarts: c.Restarts, After: c.AppliedAfter,
		}
		if plan := c.Plan; plan != nil {
			if out.Unverified = plan.Unverified; plan.Recreate {
				out.Operation, out.Cause, out.Unverified = opRecreate, out.Unverified, ""
			}
			for _, f := range plan.Changes {
				out.Fields = append(out.Fields, fieldChange{Path: f.Path, Old: f.Old, New: f.New, Reason: f.Reason, Origin: f.Origin})
			}
		}
		all = append(all, out)
	}
	return all
}

// clusterFlags are the flags of commands that read from a cluster.
type clusterFlags struct {
	kubeconfig string
	namespace  string
	output     string
}

func (f *clusterFlags) addTo(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.kubeconfig, "kubeconfig", "", "kubeconfig file; empty means $KUBECONFIG, ~/.kube/config or the cluster that the program runs in")
	flags.StringVarP(&f.namespace, "namespace", "n", "", "namespace of objects that name none; empty means that of the kubeconfig")
	outputFlag(cmd, &f.output)
}

func outputFlag(cmd *cobra.Command, output *string) {
	cmd.Flags().StringVarP(output, "output", "o", "text", "text or json")
}

// checkOutput refuses an unknown output format.
func checkOutput(cmd *cobra.Command, output string) error {
	if output != "text" && output != "json" {
		return cli.Usagef("there is no output %q, only text and json; see %s --help", output, cmd.CommandPath())
	}
	return nil
}

// connect opens a session with the cluster.
func (f *clusterFlags) connect(load loader, namespaces, adoptableKinds []string) (*session, error) {
	in, err := load.input()
	if err != nil {
		return nil, err
	}
	cfg, contextNamespace, err := connect.Load(f.kubeconfig, "")
	if err != nil {
		return nil, err
	}
	f.namespace = cmp.Or(f.namespace, contextNamespace)
	cfg.UserAgent = in.Name + "/" + in.Version
	cfg.Wrap(apply.Decoding(in.Scheme))
	return newSession(in, cfg, namespaces, adoptableKinds)
}

// print writes the answer of a command as JSON or text.
func (f *clusterFlags) print(w io.Writer, answer any, text string) error {
	if f.output != "json" {
		_, err := io.WriteString(w, text)
		return err
	}
	enc := json.NewEncoder(w)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	return enc.Encode(answer)
}

func planCommand(name string, load loader) *cobra.Command {
	var flags clusterFlags
	var namespaces, adoptableKinds []string
	var files []string
	var all bool
	cmd := &cobra.Command{
		Use:   "plan (-f FILE | --all | <kind>/<name>...)",
		Short: "Show what a pass would change, and change nothing",
		Long: `Show what the operator would change for custom resources, and change nothing:
it asks the API server with dry runs. With -f it plans them as the files have
them, whether or not they exist; else as they are in the cluster, by this
version of the operator. A terminal shows colours, unless NO_COLOR is set.`,
		Example: fmt.Sprintf("  %[1]s plan -f shop.yaml\n  %[1]s plan --all\n  %[1]s plan --all -n team-a", name),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := requireOneOf(cmd, len(files) > 0, all, len(args) > 0); err != nil {
				return err
			}
			if err := checkOutput(cmd, flags.output); err != nil {
				return err
			}
			onlyNamespace := flags.namespace
			s, err := flags.connect(load, namespaces, adoptableKinds)
			if err != nil {
				return err
			}
			if err := s.checkDefinitions(); err != nil {
				return err
			}
			doc := planDocument{Operator: s.Name, Version: s.Version, Resources: []resourcePlan{}}
			switch {
			case all:
				err = s.planAll(cmd.Context(), onlyNamespace, &doc)
			case len(files) > 0:
				err = s.planFiles(cmd.Context(), files, cmd.InOrStdin(), flags.namespace, &doc)
			default:
				err = s.planNamed(cmd.Context(), args, flags.namespace, &doc)
			}
			if err != nil {
				return s.secretValues.Error(err)
			}
			out := cmd.OutOrStdout()
			if err := flags.print(out, doc, colourPlan(doc.text(), tree.NewScreen(out).Colour())); err != nil {
				return err
			}
			return doc.exitError()
		},
	}
	cli.DescribePlanExits(cmd)
	flags.addTo(cmd)
	cmd.ValidArgsFunction = flags.complete(load, (*spec.Operator).OwnerKinds)
	cmd.Flags().StringArrayVarP(&files, "filename", "f", nil, "file with custom resources, - for standard input; may be repeated")
	cmd.Flags().BoolVar(&all, "all", false, "all custom resources of the operator, or with -n those of one namespace")
	cmd.Flags().StringSliceVar(&namespaces, "namespaces", nil, "the watched namespaces, as for run; the plan ignores others")
	cli.AdoptableKindsFlag(cmd, &adoptableKinds)
	return cmd
}

// requireOneOf makes sure that a user selects resources in exactly one way.
func requireOneOf(cmd *cobra.Command, ways ...bool) error {
	n := 0
	for _, given := range ways {
		if given {
			n++
		}
	}
	if n != 1 {
		return cli.Usagef("%s takes one of -f FILE, --all and <kind>/<name>; see %[1]s --help", cmd.CommandPath())
	}
	return nil
}

// exitError returns the error with which plan ends; nil if nothing changes.
func (d planDocument) exitError() error {
	switch {
	case d.countProblems() > 0:
		return errors.New("not everything could be planned; what stands in the way is above")
	case slices.ContainsFunc(d.Resources, func(p resourcePlan) bool { return len(p.Changes) > 0 }):
		return cli.StatusError(cli.Changes)
	default:
		return nil
	}
}

// planAll plans the custom resources of one namespace, or of all watched namespaces.
func (s *session) planAll(ctx context.Context, onlyNamespace string, doc *planDocument) error {
	scoped := *s
	if onlyNamespace != "" {
		scoped.namespaces = []string{onlyNamespace}
	}
	for _, c := range s.controllers {
		owners, err := scoped.listOwners(ctx, c)
		if apierrors.IsForbidden(err) && len(scoped.namespaces) == 0 {
			return fmt.Errorf("%w; with -n only one namespace is planned", err)
		}
		if err != nil {
			return err
		}
		planner := s.plannerFor(c, owners...)
		for _, owner := range owners {
			doc.Resources = append(doc.Resources, s.planOwner(ctx, c, owner, planner))
		}
	}
	return nil
}

// plannerFor returns a planner for the owners. It looks only into their namespace if they share
// one and track nothing, since the user may lack permissions elsewhere.
func (s *session) plannerFor(c *controller, owners ...component.Owner) *apply.Planner {
	if len(s.namespaces) > 0 || len(owners) == 0 {
		return c.applier.Planner(s.namespaces...)
	}
	namespace := owners[0].GetNamespace()
	if namespace == "" || slices.ContainsFunc(owners, func(o component.Owner) bool { return o.GetNamespace() != namespace || c.applier.HasFinalizer(o) }) {
		return c.applier.Planner()
	}
	return c.applier.Planner(namespace)
}

func (s *session) planNamed(ctx context.Context, args []string, namespace string, doc *planDocument) error {
	for _, arg := range args {
		index, name, err := s.parseOwnerArgument(arg)
		if err != nil {
			return err
		}
		c := s.controllers[index]
		owner, err := s.findOwner(ctx, c, namespace, name)
		if err != nil {
			return err
		}
		doc.Resources = append(doc.Resources, s.planOwner(ctx, c, owner, s.plannerFor(c, owner)))
	}
	return nil
}

// parseOwnerArgument parses <kind>/<name>, and finds the controller of the kind.
func (in *input) parseOwnerArgument(arg string) (controller int, name string, err error) {
	kind, name, ok := strings.Cut(arg, "/")
	if !ok || kind == "" || name == "" || strings.Contains(name, "/") {
		return 0, "", cli.Usagef("%q is not of the form <kind>/<name>, such as %s/shop", arg, in.exampleKind())
	}
	index := slices.IndexFunc(in.Controllers, func(c *spec.Controller) bool { return matchesKind(kind, c.GVK) })
	if index >= 0 {
		return index, name, nil
	}
	kinds := make([]string, len(in.Controllers))
	for i, c := range in.Controllers {
		kinds[i] = strings.ToLower(c.GVK.Kind)
	}
	hint := ""
	if nearest := object.Nearest(strings.ToLower(kind), kinds); nearest != "" {
		hint = fmt.Sprintf("; did you mean %s/%s?", nearest, name)
	}
	return 0, "", cli.Usagef("%s runs no kind %q, only %s%s", in.Name, kind, strings.Join(kinds, ", "), hint)
}

func (in *input) exampleKind() string {
	if len(in.Controllers) == 0 {
		return "kind"
	}
	return strings.ToLower(in.Controllers[0].GVK.Kind)
}

// matchesKind reports whether a user means the kind: by its name in any case, singular or
// plural, with or without its group.
func matchesKind(kindName string, gvk schema.GroupVersionKind) bool {
	kindName, group, grouped := strings.Cut(strings.ToLower(kindName), ".")
	if grouped && group != gvk.Group && group != gvk.Version+"."+gvk.Group {
		return false
	}
	kind := strings.ToLower(gvk.Kind)
	return slices.Contains([]string{kind, kind + "s", kind + "es", strings.TrimSuffix(kind, "y") + "ies"}, kindName)
}

func (s *session) planFiles(ctx context.Context, files []string, stdin io.Reader, namespace string, doc *planDocument) error {
	all, err := s.readOwners(ctx, files, stdin, namespace)
	if err != nil {
		return err
	}
	for _, g := range all {
		c := s.controllers[g.controller]
		namespaced, err := s.isNamespaced(c.GVK)
		if err != nil {
			return err
		}
		if !namespaced {
			g.owner.SetNamespace("")
		}
		found, err := s.admitOwner(ctx, c, g)
		if err != nil {
			return fmt.Errorf("%s: %w", g.file, err)
		}
		owner, ok := found.Owner.(component.Owner)
		if !ok {
			return fmt.Errorf("%T has no conditions", found.Owner)
		}
		p := s.planOwner(ctx, c, owner, s.plannerFor(c, owner))
		p.New, p.Unverified = found.New, found.Unverified
		doc.Resources = append(doc.Resources, p)
	}
	return nil
}
