package fieldset

import (
	"runtime"
	"strings"
	"sync"
	"weak"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// ownerPlaceholder replaces the UID of the owner in the keys of items: the owner reference would make
// the fields of each owner different.
const ownerPlaceholder = "$owner"

// Cache shares parsed fields between objects with the same fields, whoever their owner is. It drops
// them when nobody uses them any more. It is safe for concurrent use.
//
// The cache must not refer to its users: what the cleanup function of a set refers to stays in memory,
// and the set would with it.
type Cache struct {
	mu   sync.Mutex
	sets map[string]weak.Pointer[set] // by their text
}

// Get returns the fields of an entry in an object of the owner, which is empty if no item refers to
// it. Without an entry there are none.
func (c *Cache) Get(entry *metav1.ManagedFieldsEntry, owner types.UID) (Fields, error) {
	raw := Raw(entry)
	if raw == "" || raw == "{}" {
		return Fields{}, nil
	}
	if owner != "" {
		raw = strings.ReplaceAll(raw, string(owner), ownerPlaceholder)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if known := c.sets[raw].Value(); known != nil {
		return Fields{known, string(owner)}, nil
	}
	parsed, err := parse(raw)
	if err != nil {
		return Fields{}, err
	}
	if parsed == leaf { // as above, in another spelling
		return Fields{}, nil
	}
	if c.sets == nil {
		c.sets = map[string]weak.Pointer[set]{}
	}
	c.sets[raw] = weak.Make(parsed)
	runtime.AddCleanup(parsed, c.evict, raw)
	return Fields{parsed, string(owner)}, nil
}

// evict removes the entry of a set that nobody uses any more.
func (c *Cache) evict(raw string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.sets[raw].Value() == nil {
		delete(c.sets, raw)
	}
}

// DropOwner replaces the UID of an owner in the fields of an entry, so that the entries of different owners
// become equal. [Cache.Get] returns the same for it as before. The entry must not be sent to the server.
func DropOwner(entry *metav1.ManagedFieldsEntry, owner types.UID) error {
	raw := Raw(entry)
	if raw == "" || owner == "" {
		return nil
	}
	entry.FieldsV1 = &metav1.FieldsV1{}
	return entry.FieldsV1.UnmarshalJSON([]byte(strings.ReplaceAll(raw, string(owner), ownerPlaceholder)))
}
