package deploy

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
)

// How often and how long Apply tries an object that has to wait, such as for its new definition.
const (
	retryInterval = 250 * time.Millisecond
	maxWait       = time.Minute
)

// Apply carries out a plan once, and prints each step after it. It stops at the first error, and
// deletes nothing before it has applied all objects.
func (p *Plan) Apply(ctx context.Context, out io.Writer) error {
	if err := p.Problems.Err(); err != nil {
		return err
	}
	if err := p.write(ctx, out); err != nil {
		return fmt.Errorf("%w\nthe apply is incomplete; run it again to finish it", p.secrets.Error(err))
	}
	return nil
}

func (p *Plan) write(ctx context.Context, out io.Writer) error {
	if err := p.createNamespaces(ctx); err != nil {
		return err
	}
	for _, i := range p.inventories {
		if err := p.storeInventory(ctx, i); err != nil {
			return err
		}
	}
	for _, s := range p.steps {
		if s.action == "" {
			continue
		}
		if err := p.applyStep(ctx, s); err != nil {
			return err
		}
		s.note = ""
		fmt.Fprint(out, p.formatStep(s, "", pastTense[s.action]))
	}
	for _, i := range p.inventories {
		if err := p.prune(ctx, i, out); err != nil {
			return err
		}
	}
	summary := p.summarize(func(a action) string { return pastTense[a] })
	for _, i := range p.inventories {
		i.shrink()
		if err := p.storeInventory(ctx, i); err != nil {
			return err
		}
	}
	fmt.Fprintf(out, "Applied: %s.\n", summary)
	return nil
}

// createNamespaces creates the new namespaces of the build, since inventories may need them. Each
// consents to its application, which adopts it later.
func (p *Plan) createNamespaces(ctx context.Context) error {
	for _, s := range p.steps {
		if s.id.kind != namespaceKind || s.action != create {
			continue
		}
		owner, namespace := s.inventory.owner, &corev1.Namespace{}
		namespace.Name = s.id.name
		namespace.Annotations = map[string]string{apply.AdoptByAnnotation: "ConfigMap/" + owner.Namespace + "/" + owner.Name}
		if err := p.applier.Store(ctx, namespace); err != nil {
			return err
		}
	}
	return nil
}

func (p *Plan) applyStep(ctx context.Context, s *step) error {
	deadline := time.After(maxWait)
	for {
		_, err := p.send(ctx, s, p.applier.Apply)
		_, isWait := errors.AsType[*condition.WaitError](err)
		definition := p.definitions[s.id.kind] // the server takes a moment to use a changed one
		if err == nil || !isWait && (definition == nil || definition.action != change) {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-deadline:
			return err
		case <-time.After(retryInterval):
		}
	}
}

// prune deletes the objects that an application no longer has, the last one first.
func (p *Plan) prune(ctx context.Context, i *inventory, out io.Writer) error {
	for _, s := range slices.Backward(i.removed) {
		if s.action == remove {
			if err := p.checkInventory(ctx, i); err != nil {
				return err
			}
			result, err := p.applier.Delete(ctx, i.owner, s.object)
			if err != nil {
				return err
			}
			if result.Op != object.OpDeleted {
				s.action = "" // somebody has deleted or taken it since the plan
			}
		}
		if s.action != "" {
			fmt.Fprint(out, p.formatStep(s, "", pastTense[s.action]))
		}
	}
	return nil
}
