package deploy

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/object"
)

// The label of an inventory, and its keys. Each holds identities, one on a line.
const (
	inventoryLabel = "armature.dev/inventory"
	currentKey     = "objects"
	removedKey     = "removed" // no longer in the application, and not deleted yet
)

// identity names an object in all versions of its kind.
type identity struct {
	kind            schema.GroupKind
	namespace, name string
}

func (id identity) String() string {
	return id.kind.Kind + " " + strings.TrimPrefix(id.namespace+"/"+id.name, "/")
}

func formatIdentities(steps []*step) string {
	var b strings.Builder
	for _, s := range steps {
		fmt.Fprintf(&b, "%s/%s/%s\n", s.id.kind, s.id.namespace, s.id.name)
	}
	return b.String()
}

func parseIdentities(text string) ([]identity, error) {
	var all []identity
	for line := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '\n' }) {
		parts := strings.Split(line, "/")
		if len(parts) != 3 || parts[0] == "" || parts[2] == "" {
			return nil, fmt.Errorf("the line %.80q is not Kind.group/namespace/name; correct or remove it", line)
		}
		all = append(all, identity{schema.ParseGroupKind(parts[0]), parts[1], parts[2]})
	}
	return all, nil
}

// inventory is one application in the cluster.
type inventory struct {
	result           compose.Result
	owner            *corev1.ConfigMap // without a resource version until it is stored
	current, removed []*step           // in the order of creation
}

func (i *inventory) String() string { return "ConfigMap " + i.owner.Namespace + "/" + i.owner.Name }

// readInventory returns the inventory of an application, with all that it lists as removed.
func (p *Plan) readInventory(ctx context.Context, r compose.Result) (*inventory, error) {
	i := &inventory{result: r, owner: &corev1.ConfigMap{}}
	key := client.ObjectKey{Namespace: r.Namespace, Name: object.Name(validation.DNS1123SubdomainMaxLength, "armature", r.Application.Name)}
	err := p.client.Get(ctx, key, i.owner)
	i.owner.Namespace, i.owner.Name = key.Namespace, key.Name
	switch {
	case apierrors.IsNotFound(err):
		i.owner.UID, i.owner.Labels = apply.PlaceholderUID, map[string]string{inventoryLabel: "true"}
	case err != nil:
		return nil, fmt.Errorf("reading %s: %w", i, err)
	case i.owner.Labels[inventoryLabel] == "":
		return nil, fmt.Errorf("%s exists and is no inventory; rename it or the application", i)
	}
	for _, field := range []string{removedKey, currentKey} {
		listed, err := parseIdentities(i.owner.Data[field])
		if err != nil {
			return nil, fmt.Errorf("reading %s: %w", i, err)
		}
		for _, id := range listed {
			i.removed = append(i.removed, &step{id: id, inventory: i, wasCurrent: field == currentKey})
		}
	}
	return i, nil
}

// storeInventory writes an inventory if it has changed, unless somebody else has written it since.
func (p *Plan) storeInventory(ctx context.Context, i *inventory) error {
	data := map[string]string{currentKey: formatIdentities(i.current), removedKey: formatIdentities(i.removed)}
	if maps.Equal(data, i.owner.Data) {
		return nil
	}
	if i.owner.Data = data; i.owner.ResourceVersion == "" {
		i.owner.UID = ""
	}
	err := p.applier.Store(ctx, i.owner)
	if apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) {
		return i.newConflictError()
	}
	return err
}

// checkInventory fails if another apply has written the inventory, and so may want what this one prunes.
func (p *Plan) checkInventory(ctx context.Context, i *inventory) error {
	var live corev1.ConfigMap
	if err := p.client.Get(ctx, client.ObjectKeyFromObject(i.owner), &live); err != nil {
		return fmt.Errorf("reading %s: %w", i, err)
	}
	if live.ResourceVersion != i.owner.ResourceVersion {
		return i.newConflictError()
	}
	return nil
}

func (i *inventory) newConflictError() error {
	return fmt.Errorf("another apply has changed %s meanwhile", i)
}

// shrink drops the removed objects that are gone. One that this apply did not find stays listed if
// it was still current: the apply that listed it may be about to create it.
func (i *inventory) shrink() {
	i.removed = slices.DeleteFunc(i.removed, func(s *step) bool { return s.action == remove || s.action == "" && !s.wasCurrent })
}
