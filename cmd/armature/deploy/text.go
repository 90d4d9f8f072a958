package deploy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/internal/inspect"
)

var pastTense = map[action]string{create: "created", change: "changed", remove: "deleted", keep: "kept"}

// HasChanges reports whether Apply would create, change or delete an object.
func (p *Plan) HasChanges() bool {
	count := p.countActions()
	return count[create]+count[change]+count[remove] > 0
}

// Text formats the plan for people, without the values of Secrets.
func (p *Plan) Text() string {
	var b strings.Builder
	for _, i := range p.inventories {
		steps := i.listActions()
		if len(steps) > 0 {
			fmt.Fprintf(&b, "Application %s/%s\n", i.result.Namespace, i.result.Application.Name)
		}
		for _, s := range steps {
			b.WriteString(p.formatStep(s, "  ", string(s.action)))
			for _, f := range s.fields {
				before, after := p.secrets.Change(f.Old, f.New)
				b.WriteString(inspect.FormatField("    ", p.secrets.Text(f.Path), before, after))
			}
		}
	}
	fmt.Fprintf(&b, "Plan: %s.\n", p.summarize(func(a action) string { return "to " + string(a) }))
	return b.String()
}

func (p *Plan) formatStep(s *step, indent, verb string) string {
	text := fmt.Sprintf("%s%-8s %s\n", indent, verb, s.id)
	if s.note != "" {
		text += cli.Wrap(p.secrets.Text(s.note), indent+"  ", indent+"  ", cli.Columns)
	}
	return text
}

// listActions returns the steps that have an action.
func (i *inventory) listActions() []*step {
	return slices.DeleteFunc(slices.Concat(i.current, i.removed), func(s *step) bool { return s.action == "" })
}

func (p *Plan) countActions() map[action]int {
	count := map[action]int{}
	for _, i := range p.inventories {
		for _, s := range i.listActions() {
			count[s.action]++
		}
	}
	return count
}

func (p *Plan) summarize(verb func(action) string) string {
	var parts []string
	count := p.countActions()
	for _, a := range []action{create, change, remove} {
		if count[a] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", count[a], verb(a)))
		}
	}
	return cmp.Or(strings.Join(parts, ", "), "nothing to do")
}
