package deploy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/compose/gitops"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/schema"
)

var namespaceKind = runtimeschema.GroupKind{Kind: "Namespace"}

// keptKinds are never pruned, each for its reason.
var keptKinds = map[runtimeschema.GroupKind]string{
	namespaceKind:                   "deleting it would delete everything in it",
	{Kind: "PersistentVolumeClaim"}: "deleting it may delete its data",
	{Kind: "PersistentVolume"}:      "deleting it may delete its data",

	{Group: "postgresql.cnpg.io", Kind: "Cluster"}:                    "deleting it would delete its claims",
	{Group: "apiextensions.k8s.io", Kind: "CustomResourceDefinition"}: "deleting it would delete all objects of its kind",
}

var actions = map[object.Op]action{object.OpCreated: create, object.OpUpdated: change}

// compare decides on the action of every step.
func (p *Plan) compare(ctx context.Context) error {
	for _, s := range p.steps {
		if !p.checkNamespace(ctx, s, s.inventory.owner.Namespace) || !p.checkNamespace(ctx, s, s.id.namespace) {
			continue
		}
		err := p.compareCurrent(ctx, s)
		if _, unanswered := errors.AsType[*url.Error](err); unanswered {
			return err
		}
		if err != nil {
			p.report(s, err.Error(), "")
		}
	}
	for _, i := range p.inventories {
		i.removed = slices.DeleteFunc(i.removed, func(s *step) bool { return p.byIdentity[s.id] != nil })
		for _, s := range i.removed {
			if err := p.compareRemoved(ctx, s); err != nil {
				return err
			}
		}
	}
	return ctx.Err()
}

func (p *Plan) report(s *step, message, hint string) {
	p.Problems = append(p.Problems, s.origin.Locate(schema.Problem{Code: schema.ClusterRefuses, Message: p.secrets.Text(message), Hint: hint}))
}

// checkNamespace reports, once, a namespace that is neither in the cluster nor in the build. It
// accepts one that the user may not read.
func (p *Plan) checkNamespace(ctx context.Context, s *step, name string) bool {
	if name == "" || p.byIdentity[identity{kind: namespaceKind, name: name}] != nil {
		return true
	}
	if _, isKnown := p.namespaces[name]; !isKnown {
		p.namespaces[name] = !apierrors.IsNotFound(p.client.Get(ctx, client.ObjectKey{Name: name}, &corev1.Namespace{}))
		if !p.namespaces[name] {
			p.report(s, "the cluster has no namespace "+name, "run kubectl create namespace "+name+", or add the Namespace as a component")
		}
	}
	return p.namespaces[name]
}

// applyFunc is the method Apply of an applier, or of its planner.
type applyFunc func(context.Context, object.Object, string, object.Object, ...object.ApplyOptions) (apply.Result, error)

// send makes the one call that diff and apply share.
func (p *Plan) send(ctx context.Context, s *step, call applyFunc) (apply.Result, error) {
	component := cmp.Or(s.object.GetLabels()[apply.ComponentLabel], object.Name(0, cmp.Or(s.origin.Component, s.origin.Application)))
	options := object.ApplyOptions{Ownership: object.Tracked, Secrets: &p.secrets}
	if valuePaths[s.id.kind] != nil {
		options.Tree = s.object.DeepCopy().Object
	}
	return call(ctx, s.inventory.owner, component, s.object, options)
}

// compareCurrent asks the server what applying an object would do.
func (p *Plan) compareCurrent(ctx context.Context, s *step) error {
	gvk := s.object.GroupVersionKind()
	if _, err := p.client.RESTMapper().RESTMapping(s.id.kind, gvk.Version); meta.IsNoMatchError(err) && p.definitions[s.id.kind] == nil {
		p.report(s, fmt.Sprintf("the cluster does not serve %s (%s)", gvk.Kind, gvk.GroupVersion()), "install its CustomResourceDefinition, or add it as a component of type crd")
		return nil
	}
	result, err := p.send(ctx, s, p.applier.Planner().Apply)
	if err != nil {
		return p.deferRefusal(ctx, s, err)
	}
	for _, note := range result.Notes {
		if note.Path != "" {
			p.report(s, s.id.String()+": "+note.Message, "restore the value, or delete the object so that apply creates it again")
		}
	}
	if s.action = actions[result.Op]; s.action == change {
		s.fields = result.Plan.Changes
	}
	if result.Plan.Unverified != "" {
		s.note = "unverified: " + result.Plan.Unverified
	}
	return p.compareNulls(ctx, s)
}

// admissionKinds are the kinds that admission looks up, so that a dry run fails without them.
var admissionKinds = []string{"ServiceAccount", "ResourceQuota", "LimitRange", "PriorityClass", "RuntimeClass"}

// deferRefusal returns the error of a dry run, unless time or an earlier step may remove its cause.
// Then only the real request can tell.
func (p *Plan) deferRefusal(ctx context.Context, s *step, refusal error) error {
	_, isConflict := errors.AsType[*apply.ConflictError](refusal)
	_, isWait := errors.AsType[*condition.WaitError](refusal)
	denied, isDenied := errors.AsType[*apply.DeniedError](refusal)
	mayCure := func(earlier *step) bool {
		return earlier.action != "" && (earlier == p.definitions[s.id.kind] || isDenied && denied.Verb == "" && slices.Contains(admissionKinds, earlier.id.kind.Kind))
	}
	if isConflict || !isWait && !slices.ContainsFunc(p.steps, mayCure) {
		return refusal
	}
	live, err := p.readLive(ctx, s)
	if s.action, s.note = change, "unverified: "+refusal.Error(); live == nil || live.GetDeletionTimestamp() != nil {
		s.action = create
	}
	return err
}

func (p *Plan) readLive(ctx context.Context, s *step) (object.Object, error) {
	return p.applier.ReadLive(ctx, object.Key{GVK: s.object.GroupVersionKind(), Namespace: s.id.namespace, Name: s.id.name})
}

// compareRemoved decides on an object that only an inventory still lists.
func (p *Plan) compareRemoved(ctx context.Context, s *step) error {
	mapping, err := p.client.RESTMapper().RESTMapping(s.id.kind)
	if meta.IsNoMatchError(err) {
		return nil // it went with its definition
	}
	if err != nil {
		return err
	}
	s.object = &unstructured.Unstructured{}
	s.object.SetGroupVersionKind(mapping.GroupVersionKind)
	s.object.SetNamespace(s.id.namespace)
	s.object.SetName(s.id.name)
	switch result, err := p.applier.Planner().Delete(ctx, s.inventory.owner, s.object); {
	case err != nil || result.Op != object.OpDeleted:
		return err
	case keptKinds[s.id.kind] != "":
		s.action, s.note = keep, keptKinds[s.id.kind]
	case gitops.IsProtected(result.Live.GetAnnotations()) || !gitops.Prunes(s.inventory.result):
		s.action, s.note = keep, "it is protected from pruning"
	default:
		s.action = remove
	}
	return nil
}
