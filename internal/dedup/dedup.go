// Package dedup lets the objects of a cache share the memory of their equal parts.
//
// An operator makes much the same objects for each owner: the same probes, ports, label keys and managed
// fields. Nobody changes an object in a cache, so one copy of each such part is enough.
package dedup

import (
	"hash/maphash"
	"reflect"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/internal/fieldset"
	"github.com/armature-go/armature/object"
)

// maxShapes limits how many objects a [Pool] keeps.
const maxShapes = 256

// Pool keeps the latest object of each shape. The zero value is ready, and safe for concurrent use.
type Pool struct {
	mu     sync.Mutex
	latest map[shape]object.Object
}

// shape is the same for objects that probably have much in common.
type shape struct {
	goType reflect.Type
	fields uint64 // hash of the managed fields
}

var seed = maphash.MakeSeed()

// Transform returns a copy of an object that shares all it can with the last one of its shape. Nobody may
// change the copy. It equals the object, except that the UID of its controller is dropped from that owner's
// managed fields: see [fieldset.DropOwner]. What has no managed fields, or is about to be replaced,
// is returned as it is.
func (p *Pool) Transform(in any) (any, error) {
	obj, ok := in.(object.Object)
	if !ok || len(obj.GetManagedFields()) == 0 || hasStaleStatus(obj) {
		return in, nil
	}
	// An informer may transform an object twice, when others already read the parts that it shares.
	obj, ok = obj.DeepCopyObject().(object.Object)
	if !ok || reflect.TypeOf(obj) != reflect.TypeOf(in) {
		return in, nil
	}
	key := shape{goType: reflect.TypeOf(obj)}
	entries, owner := obj.GetManagedFields(), metav1.GetControllerOfNoCopy(obj)
	for i := range entries {
		if owner != nil && strings.HasSuffix(entries[i].Manager, string(owner.UID)) {
			if err := fieldset.DropOwner(&entries[i], owner.UID); err != nil {
				return nil, err
			}
		}
		key.fields += maphash.String(seed, fieldset.Raw(&entries[i]))
	}
	obj.SetManagedFields(entries)

	p.mu.Lock()
	defer p.mu.Unlock()
	if like := p.latest[key]; like != nil {
		share(reflect.ValueOf(obj).Elem(), reflect.ValueOf(like).Elem())
	} else if p.latest == nil || len(p.latest) == maxShapes {
		p.latest = map[shape]object.Object{}
	}
	p.latest[key] = obj
	return obj, nil
}

// hasStaleStatus reports whether the status of a typed object has an observedGeneration that is behind. Its
// controller is about to write it, so the cache keeps this version only for a moment.
func hasStaleStatus(obj object.Object) bool {
	if obj.GetGeneration() == 0 {
		return false
	}
	observed := fieldByName(fieldByName(reflect.ValueOf(obj), "Status"), "ObservedGeneration")
	return observed.CanInt() && observed.Int() < obj.GetGeneration()
}

// fieldByName returns a field of a struct, or of a pointer to one; the zero value if there is none.
func fieldByName(v reflect.Value, name string) reflect.Value {
	if v = reflect.Indirect(v); v.Kind() != reflect.Struct {
		return reflect.Value{}
	}
	f, ok := v.Type().FieldByName(name)
	if !ok {
		return reflect.Value{}
	}
	field, _ := v.FieldByIndexErr(f.Index) // it is the zero value behind an embedded pointer that is nil
	return field
}
