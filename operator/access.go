package operator

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/build"
	"github.com/armature-go/armature/internal/permission"
)

// access is what a controller may use in the cluster, as the last check found it. When it changes,
// all owners get a pass.
type access struct {
	blocked         blockedNamespaces                  // why owners of a namespace get no pass
	owns            []schema.GroupVersionKind          // kinds that the controller may make and watches
	unserved        []schema.GroupVersionKind          // declared kinds that the cluster does not serve, or may not
	discoveryErrors map[schema.GroupVersionKind]string // for those that it may not
	unservedOwns    []schema.GroupVersionKind          // those of unserved that the controller makes
	optionalMissing []permission.Permission
}

func (a *access) equal(b *access) bool {
	return maps.Equal(a.blocked, b.blocked) && slices.Equal(a.owns, b.owns) && slices.Equal(a.unserved, b.unserved) &&
		maps.Equal(a.discoveryErrors, b.discoveryErrors) && slices.Equal(a.optionalMissing, b.optionalMissing)
}

// Serves implements [build.Reader].
func (a *access) Serves(gvk schema.GroupVersionKind) (bool, error) {
	if text, failed := a.discoveryErrors[gvk]; failed {
		return false, &condition.WaitError{Message: text}
	}
	return !slices.Contains(a.unserved, gvk), nil
}

// requireServed returns a wait unless the cluster serves the kind.
func (a *access) requireServed(gvk schema.GroupVersionKind) error {
	if served, err := a.Serves(gvk); served || err != nil {
		return err
	}
	wait := build.NewNotServedError(gvk)
	wait.WaitError = &condition.WaitError{Message: wait.Message} // the starter looks again, so the owner need not
	return wait
}
