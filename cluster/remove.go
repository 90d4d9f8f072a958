package cluster

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/armature-go/armature/cluster/retire"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// Annotations of the custom resource.
const (
	// HoldAnnotation keeps removed role groups: those in a list such as workers/a,workers/b, or all
	// with any other value but "false".
	HoldAnnotation = "armature.dev/hold-cleanup"

	// DeleteClaimsAnnotation with the value "true" deletes the claims of removed role groups.
	DeleteClaimsAnnotation = "armature.dev/delete-pvcs"

	formerDeleteClaimsAnnotation = "operator.zncdata.dev/delete-pvcs"
)

// buildRemovals returns a component for each role group and role that has objects and is not in the
// spec. While a name in the spec is wrong, nothing is removed: it may be a misspelling of theirs.
func (b *builder[T, C]) buildRemovals(namesErr error) []*componentBuilder[T, C] {
	var all []*componentBuilder[T, C]
	annotations := b.owner.GetAnnotations()
	for _, id := range b.existingIDs() {
		if !b.isRemoved(id) {
			continue
		}
		c := b.newComponent(id, id.componentName(), id.conditionType(removedSuffix))
		group := retire.Group{
			Options: b.product.Retire, Objects: b.objectsInGroup(id), Workload: b.findWorkload(id), Decommission: c.newHookRunner(Decommission, b.newGroup(id)),
			DeleteClaims: cmp.Or(annotations[DeleteClaimsAnnotation], annotations[formerDeleteClaimsAnnotation]) == "true",
		}
		switch {
		case id.name == "" && b.hasGroups(id.role):
			group.Hold = "its budget stays until its role groups are gone"
		case isHeld(annotations, id):
			group.Hold = "the annotation " + HoldAnnotation + " keeps it"
		case namesErr != nil:
			group.Hold = "it stays until the names of all roles and role groups are valid"
		}
		for key := range group.Objects {
			b.declared[key] = c.Name
		}
		c.Optional, c.Resources = true, group.Resources()
		all = append(all, c)
	}
	return all
}

// hasGroups reports whether a role group of the role has objects.
func (inv *inventory[T, C]) hasGroups(role string) bool {
	return slices.ContainsFunc(inv.existingIDs(), func(id groupID) bool { return id.role == role && id.name != "" })
}

func isHeld(annotations map[string]string, id groupID) bool {
	value, annotated := annotations[HoldAnnotation]
	if strings.Contains(value, "/") {
		return slices.Contains(strings.Fields(strings.ReplaceAll(value, ",", " ")), id.String())
	}
	return annotated && value != "false"
}

// buildShutdown returns what has to happen before the garbage collector takes a deleted cluster: the
// last role of the catalog that still has workloads is stopped.
func (b *builder[T, C]) buildShutdown(catalogErr error) []component.Component {
	if b.product.ShutdownTimeout <= 0 {
		return nil
	}
	rank := func(id groupID) int {
		return slices.IndexFunc(b.catalog.Roles, func(r Role[C]) bool { return r.Name == id.role })
	}
	running := slices.DeleteFunc(b.existingIDs(), func(id groupID) bool { return b.findWorkload(id) == nil })
	slices.SortStableFunc(running, func(x, y groupID) int { return cmp.Compare(rank(y), rank(x)) })
	blocker := catalogErr
	if len(running) > 0 {
		blocker = &condition.WaitError{Message: "stopping role " + running[0].role}
	}
	c := component.Component{Name: setupComponent, Resources: []component.Resource{b.newShutdown(blocker)}}
	deadline := b.owner.GetDeletionTimestamp().Add(b.product.ShutdownTimeout)
	for _, id := range running {
		if id.role != running[0].role {
			break
		}
		c.Resources = append(c.Resources, resource.Remove(b.findWorkload(id)).Drain(func(live object.Object, now time.Time) error {
			if !now.Before(deadline) {
				return nil
			}
			return b.product.Retire.StopPods(live, now)
		}))
	}
	return []component.Component{c}
}

// shutdown keeps a deleted cluster until its roles have stopped and its Cleanup hooks have
// succeeded, or the time is up.
type shutdown struct {
	timeout time.Duration
	blocker error             // why the hooks cannot run yet
	cleanup *component.Driven // nil without hooks
}

func (b *builder[T, C]) newShutdown(blocker error) *component.Driven {
	driver := shutdown{b.product.ShutdownTimeout, blocker, b.newComponent(groupID{}, "", "").newHookRunner(Cleanup)}
	return &component.Driven{Kind: "Shutdown", Name: b.owner.GetName(), Driver: driver, Finalize: true, Timeout: driver.timeout}
}

// Converge implements [component.Driver].
func (shutdown) Converge(context.Context, component.DriverEnv) (component.Outcome, error) {
	return component.Outcome{}, nil
}

// Remove implements [component.Driver].
func (s shutdown) Remove(ctx context.Context, env component.DriverEnv) (component.Outcome, error) {
	left, err := env.Owner.GetDeletionTimestamp().Add(s.timeout).Sub(env.Now()), s.blocker
	if left > 0 && err == nil && s.cleanup != nil {
		bounded, cancel := context.WithTimeout(ctx, left)
		defer cancel()
		_, err = s.cleanup.Driver.Converge(bounded, env)
	}
	if left <= 0 || err == nil {
		return component.Outcome{}, nil
	}
	return component.Outcome{}, condition.NewWait(err.Error(), min(left, defaultHookRetry)) // back-off could pass the deadline
}
