package external

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/object"
)

// Collection is a set of things that the server keeps unique by a stable key, such as a name. The
// key finds a thing again after a crash, so no ID has to be recorded.
type Collection[T any] struct {
	Kind   string // as in Switch; events have the reasons SwitchCreated, SwitchUpdated and SwitchDeleted
	Key    func(T) string
	Equal  func(desired, live T) bool
	Create func(desired T) error
	Update func(desired, live T) error
	Delete func(live T) error // nil keeps what is not desired, as a list that may be incomplete requires
}

// Sync creates and updates the desired things, and returns the first error. It deletes the others
// only if all of that has succeeded. If a key is listed twice, it uses the first and deletes nothing.
func (c Collection[T]) Sync(s *Session, desired, live []T) (err error) {
	byKey := map[string]T{}
	for _, item := range slices.Backward(live) {
		byKey[c.Key(item)] = item
	}
	if len(byKey) < len(live) {
		s.Warn("DuplicateNames", fmt.Sprintf("the server lists a %s twice, so the operator deletes none; remove the duplicate there", c.Kind))
		c.Delete = nil
	}
	for _, item := range desired {
		if failed := c.createOrUpdate(s, item, byKey); failed != nil {
			err = cmp.Or(err, fmt.Errorf("%s %q: %w", c.Kind, c.Key(item), failed))
		}
		if ClassOf(err) == Unavailable {
			return err
		}
		delete(byKey, c.Key(item))
	}
	for _, item := range live {
		if _, unwanted := byKey[c.Key(item)]; unwanted && err == nil && c.Delete != nil {
			err = s.Change(c.newAction(item, object.OpDeleted, "Deleted", "it is not in the spec"), func() error { return IgnoreNotFound(c.Delete(item)) })
		}
	}
	return err
}

func (c Collection[T]) createOrUpdate(s *Session, desired T, byKey map[string]T) error {
	if live, exists := byKey[c.Key(desired)]; exists {
		if c.Equal(desired, live) {
			return nil
		}
		err := s.Change(c.newAction(desired, object.OpUpdated, "Updated", "it differed from the spec"), func() error { return c.Update(desired, live) })
		if ClassOf(err) != NotFound {
			return err
		}
	}
	return s.Change(c.newAction(desired, object.OpCreated, "Created", "the server did not have it"), func() error { return c.Create(desired) })
}

func (c Collection[T]) newAction(item T, op object.Op, verb, message string) component.Action {
	return component.Action{Op: op, Kind: c.Kind, Name: c.Key(item), Reason: c.Kind + verb, Message: message}
}
