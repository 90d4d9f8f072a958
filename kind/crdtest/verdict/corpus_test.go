package verdict

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/armature-go/armature/schema"
	"github.com/armature-go/armature/schema/crd"
)

// sample is one object of the corpus.
type sample struct {
	kind   *kind
	why    string
	aims   *rule // the rule that it should break, if it should
	object map[string]any
}

// corpus makes the samples of one kind. The verdict on them is the server's: what is
// checked here only helps to find objects that are wrong in one respect alone.
type corpus struct {
	*kind
	*maker
	set     *crd.Set
	places  []place
	known   map[string]map[string]any // what is sound, by the ids of places
	samples []sample
	rules   []rule // that creation can break
	update  []rule // that it cannot
}

// corpora are those that have been made, by what they were made of.
var corpora = map[string]*corpus{}

// corpusOf is the corpus of a kind. Another version with the same schema has the same one,
// in which no sound objects are known.
func corpusOf(ctx context.Context, k *kind, set *crd.Set) *corpus {
	if testing.Short() && slices.Contains(largeKinds, k.crd.Spec.Names.Kind) {
		return &corpus{kind: k, known: map[string]map[string]any{}}
	}
	of := k.crd.Name + encoded(k.schema)
	if corpora[of] == nil {
		corpora[of] = newCorpus(ctx, k, set, *seed)
	}
	if c := corpora[of]; c.kind.String() == k.String() {
		return c
	}
	return corpora[of].as(k)
}

func newCorpus(ctx context.Context, k *kind, set *crd.Set, seed uint64) *corpus {
	c := &corpus{kind: k, set: set, places: places(k.schema, nil), known: map[string]map[string]any{}}
	c.maker = &maker{rnd: rand.New(rand.NewPCG(seed, uint64(len(c.places)))), words: wordsOf(c.places)}
	for _, p := range c.places {
		if k.hasStatus() && len(p.path) > 0 && p.path[0].field == "status" {
			continue
		}
		c.about(ctx, p)
	}
	return c
}

// about makes the samples for one place: one that is as it should be, and one for each
// rule that is not.
func (c *corpus) about(ctx context.Context, p place) {
	rules := c.kind.rules(p)
	whole := c.sound(ctx, p)
	if len(rules) == 0 || len(rules) == 1 && rules[0].class == "type" && c.rnd.IntN(10) > 0 {
		return // of places that have nothing but a type, some are enough
	}
	c.add("sound", nil, whole)
	for i := range rules {
		r := &rules[i]
		if r.class == onUpdate {
			c.update = append(c.update, *r)
			continue
		}
		c.rules = append(c.rules, *r)
		switch r.class {
		case "cel":
			c.search(ctx, r, whole)
		case "required":
			object := c.ensureField(whole, p, r.field)
			if inner, _ := at(whole, p.path).(map[string]any); inner[r.field] == nil {
				c.add("present", nil, clone(object))
			}
			parent, _ := at(object, p.path).(map[string]any)
			delete(parent, r.field)
			c.add("absent", r, object)
		case "union":
			c.search(ctx, r, whole)
			c.vary(r, whole)
		default:
			c.vary(r, whole)
		}
	}
	if p.schema.Type == "object" && c.rnd.IntN(4) == 0 {
		c.disturb(whole, p)
	}
}

// ensureField copies an object and adds a field at a place.
func (c *corpus) ensureField(whole map[string]any, p place, name string) map[string]any {
	object, _ := c.ensure(clone(whole), c.schema, append(slices.Clip(p.path), step{field: name})).(map[string]any)
	return object
}

func (c *corpus) add(why string, aims *rule, object map[string]any) {
	c.samples = append(c.samples, sample{c.kind, why, aims, object})
}

// vary puts values that keep and values that break a rule where they belong.
func (c *corpus) vary(r *rule, whole map[string]any) {
	kind, value := classes[r.class], at(whole, r.place.path)
	if kind.kept != nil {
		for _, kept := range kind.kept(c.maker, r.place.schema, value) {
			object, _ := put(clone(whole), r.place.path, kept).(map[string]any)
			c.add("kept", nil, object)
		}
	}
	for _, broken := range kind.broken(c.maker, r.place.schema, value) {
		object, _ := put(clone(whole), r.place.path, broken).(map[string]any)
		if object != nil {
			c.add("broken", r, object)
		}
	}
}

// disturb makes samples that are wrong in ways which no single rule is about: unknown
// fields, nulls, and both beside a broken rule.
func (c *corpus) disturb(whole map[string]any, p place) {
	parent := func() (map[string]any, map[string]any) {
		object := clone(whole)
		inner, _ := at(object, p.path).(map[string]any)
		return object, inner
	}
	if object, inner := parent(); inner != nil {
		inner["unheardOf"] = map[string]any{"a": int64(1)}
		c.add("unknown field", nil, object)
	}
	if object, inner := parent(); inner != nil {
		for name := range inner {
			if len(p.path) > 0 || !strings.HasSuffix(name, "kind") && !strings.HasSuffix(name, "apiVersion") && name != "metadata" {
				inner[name] = nil
			}
		}
		c.add("nulls", nil, object)
	}
	if object, inner := parent(); inner != nil {
		for name := range p.schema.Properties {
			if len(p.path) > 0 {
				inner[name] = []any{nil, "?", map[string]any{"unheardOf": true}}
				inner[name+"X"] = nil
				break
			}
		}
		c.add("several", nil, object)
	}
}

// sound makes an object with something at a place that is as it should be, if it can: it
// takes the object of the place above, and changes what is around the way to the place
// for as long as that makes it no worse.
func (c *corpus) sound(ctx context.Context, p place) map[string]any {
	best := c.whole(c.maker, p)
	if len(p.path) > 0 {
		above := place{path: p.path[:len(p.path)-1]}
		if known := c.known[above.id()]; known != nil {
			best, _ = c.ensure(clone(known), c.schema, p.path).(map[string]any)
		}
	}
	least := errorsIn(c.set.Check(ctx, best).Problems)
	for try := 0; least > 0 && try < 90; try++ {
		object := clone(best)
		if try%30 == 29 {
			c.extra = 0.2
			object = c.whole(c.maker, p)
			c.extra = 0
		} else {
			c.touch(object, p)
		}
		if at(object, p.path) == nil {
			continue
		}
		if wrong := errorsIn(c.set.Check(ctx, object).Problems); wrong <= least {
			best, least = object, wrong
		}
	}
	c.known[p.id()] = best
	return best
}

// touch changes one field beside the way to a place, or of what is there.
func (c *corpus) touch(object map[string]any, p place) {
	depth := len(p.path) - c.rnd.IntN(min(len(p.path), 4)+1)
	s := c.schema
	for _, next := range p.path[:depth] {
		switch {
		case next.item:
			s = s.Items.Schema
		case next.entry:
			s = s.AdditionalProperties.Schema
		default:
			field := s.Properties[next.field]
			s = &field
		}
	}
	inner, ok := at(object, p.path[:depth]).(map[string]any)
	if !ok || len(s.Properties) == 0 {
		if depth == len(p.path) {
			put(object, p.path, c.value(s))
		}
		return
	}
	names := slices.Sorted(maps.Keys(s.Properties))
	name := names[c.rnd.IntN(len(names))]
	if depth == 0 && slices.Contains([]string{"apiVersion", "kind", "metadata"}, name) || depth < len(p.path) && p.path[depth].field == name {
		return
	}
	if _, there := inner[name]; there && !slices.Contains(s.Required, name) && c.rnd.IntN(2) == 0 {
		delete(inner, name)
		return
	}
	field := s.Properties[name]
	inner[name] = c.value(&field)
}

// errorsIn counts problems. That rules were not run hides some, so it counts as several.
func errorsIn(problems schema.Problems) int {
	n := 0
	for _, p := range problems {
		switch {
		case p.Severity == schema.SeverityError:
			n++
		case p.Code == schema.ValueRule:
			n += 3
		}
	}
	return n
}

// search looks for an object that breaks a rule and nothing else, or as little else as
// it can, among many that are made wild at the place of the rule.
func (c *corpus) search(ctx context.Context, r *rule, whole map[string]any) {
	var best map[string]any
	least := 1 << 30
	c.wild = true
	all, own := c.words, wordsOf([]place{{schema: &props{XValidations: apiextensionsv1.ValidationRules{r.cel}}}})
	for try := range 120 {
		c.words = own
		if try%3 == 0 {
			c.words = all
		}
		c.extra = []float64{0.1, 0.25, 0.5, 0.8}[try%4]
		object, _ := put(clone(whole), r.place.path, c.value(r.place.schema)).(map[string]any)
		if len(r.place.path) == 0 {
			object = c.whole(c.maker, r.place)
		}
		verdict := c.set.Check(ctx, object)
		if verdict.Status == nil || verdict.Status.Details == nil || !r.names(verdict.Status.Details.Causes) {
			continue
		}
		if wrong := errorsIn(verdict.Problems); wrong < least {
			best, least = object, wrong
		}
		if least == 1 || try > 60 {
			break
		}
	}
	c.extra, c.wild, c.words = 0, false, all
	if best != nil {
		c.add("searched", r, best)
	}
}

// as makes the corpus of another version with the same schema.
func (c *corpus) as(k *kind) *corpus {
	again := &corpus{kind: k}
	for _, r := range c.rules {
		r.kind = k
		again.rules = append(again.rules, r)
	}
	for _, r := range c.update {
		r.kind = k
		again.update = append(again.update, r)
	}
	for _, one := range c.samples {
		one.kind, one.object = k, maps.Clone(one.object)
		one.object["apiVersion"] = k.crd.Spec.Group + "/" + k.version.Name
		if one.aims != nil {
			aims := *one.aims
			aims.kind = k
			one.aims = &aims
		}
		again.samples = append(again.samples, one)
	}
	return again
}
