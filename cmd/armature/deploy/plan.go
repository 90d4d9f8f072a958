// Package deploy compares a build with a cluster, and applies it.
//
// Each application has an inventory: a ConfigMap that lists its objects, and that package apply
// treats as their owner. The inventory grows before any object is written and shrinks after the
// last deletion, so the next apply can finish an interrupted one. It only names candidates: a
// deletion also takes the application's marks and field manager on the object.
package deploy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/cmd/armature/application"
	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/internal/connect"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/redact"
	"github.com/armature-go/armature/schema"
)

// controller is part of the field manager of every object, so it must never change.
const controller = "armature-apply"

// Plan is the difference between a build and a cluster.
type Plan struct {
	Problems schema.Problems // objects that the cluster refuses, at their places in the documents

	client      client.Client
	applier     *apply.Applier
	secrets     redact.Values
	inventories []*inventory
	steps       []*step // of the build's objects, each after those that it needs
	byIdentity  map[identity]*step
	definitions map[runtimeschema.GroupKind]*step
	namespaces  map[string]bool // whether they exist
}

// action is what happens to an object; empty for nothing.
type action string

const (
	create action = "create"
	change action = "change"
	remove action = "delete"
	keep   action = "keep" // although the application no longer has it
)

// step is one object of a plan.
type step struct {
	id        identity
	inventory *inventory
	object    *unstructured.Unstructured
	origin    compose.Origin
	action    action
	fields    []apply.FieldChange
	note      string

	wasCurrent bool // of a removed object: the last apply still had it
}

// NewPlan compares a build without errors with a cluster. It writes nothing.
func NewPlan(ctx context.Context, cfg *rest.Config, built application.Result) (*Plan, error) {
	p := &Plan{byIdentity: map[identity]*step{}, definitions: map[runtimeschema.GroupKind]*step{}, namespaces: map[string]bool{}}
	if err := p.connect(cfg); err != nil {
		return nil, err
	}
	err := p.addSteps(ctx, built)
	if err == nil {
		err = p.compare(ctx)
	}
	if transport, ok := errors.AsType[*url.Error](err); ok && ctx.Err() == nil {
		return nil, &connect.NoClusterError{Host: cfg.Host, Cause: transport.Err}
	}
	if err != nil {
		return nil, p.secrets.Error(err)
	}
	return p, nil
}

func (p *Plan) connect(cfg *rest.Config) error {
	cfg = rest.CopyConfig(cfg)
	cfg.Timeout, cfg.UserAgent = cmp.Or(cfg.Timeout, time.Minute), controller
	httpClient, err := rest.HTTPClientFor(cfg)
	if err != nil {
		return err
	}
	minor, err := connect.ServerMinor(cfg, httpClient)
	if err != nil {
		return err
	}
	if p.client, err = client.New(cfg, client.Options{HTTPClient: httpClient}); err != nil {
		return err
	}
	rows := kind.Builtin().Kinds()
	for i := range rows {
		rows[i].Expires = "" // a Job may delete itself, as no loop creates it again
	}
	p.applier = apply.New(p.client, controller, apply.Options{Minor: minor, Kinds: kind.Builtin().With(rows...), NoFinalizer: true})
	return nil
}

// addSteps reads the inventories, and adds a step for each object.
func (p *Plan) addSteps(ctx context.Context, built application.Result) error {
	owners, isTaken := map[*compose.Object]*inventory{}, map[string]bool{}
	for _, r := range built.Results {
		i, err := p.readInventory(ctx, r)
		if err != nil {
			return err
		}
		if isTaken[i.String()] {
			return fmt.Errorf("two applications called %s go into namespace %s; rename one of them", r.Application.Name, r.Namespace)
		}
		p.inventories, isTaken[i.String()] = append(p.inventories, i), true
		for _, o := range r.Objects() {
			owners[o] = i
		}
	}
	for _, o := range slices.Backward(built.DeletionOrder()) {
		s := &step{id: identity{o.GVK().GroupKind(), o.Namespace(), o.Name()}, inventory: owners[o], object: &unstructured.Unstructured{Object: o.Tree}, origin: o.Origin}
		p.steps, s.inventory.current, p.byIdentity[s.id] = append(p.steps, s), append(s.inventory.current, s), s
		if defined, ok := o.DefinedKind(); ok {
			p.definitions[defined] = s
		}
		p.secrets.AddSecret(s.object)
	}
	return nil
}
