package component

import (
	"fmt"
	"slices"
	"strings"
)

// checkCycles finds components that wait for each other, for themselves, or for Ready, which waits
// for all: none of them would ever start. A component whose gate is off waits for nothing.
func (v *validator) checkCycles(components []Component) {
	if !slices.ContainsFunc(components, func(c Component) bool { return len(c.prerequisites()) > 0 }) {
		return
	}
	w := dependencyGraph{validator: v, indexes: map[string]int{}, components: components, dependsOn: map[string][]string{}, visited: map[string]bool{}}
	for i, c := range components {
		if on, err := c.Gate.Enabled(); err == nil && !on {
			continue
		}
		w.indexes[c.Condition] = i
		for n, pre := range c.prerequisites() {
			switch upon, ok := awaitedCondition(pre); {
			case ok && upon == Ready:
				v.addProblem(fmt.Sprintf("%s, prerequisite %d", componentLabel(i, c), n+1), "it waits for Ready, which waits for all components", "name the condition that it needs")
			case ok:
				w.dependsOn[c.Condition] = append(w.dependsOn[c.Condition], upon)
			}
		}
	}
	for _, c := range components {
		w.findCycle(nil, c.Condition)
	}
}

// dependencyGraph says which components wait for which others, by the types of their conditions.
type dependencyGraph struct {
	*validator

	components []Component
	indexes    map[string]int
	dependsOn  map[string][]string
	visited    map[string]bool
}

// findCycle follows the dependencies of a condition, and reports a path that leads back to where
// it has been.
func (w *dependencyGraph) findCycle(path []string, at string) {
	if begin := slices.Index(path, at); begin >= 0 {
		circle := append(slices.Clone(path[begin:]), at)
		w.addProblem(componentLabel(w.indexes[at], w.components[w.indexes[at]]), "it waits for itself: "+strings.Join(circle, " after "), "take one of the prerequisites away")
		return
	}
	if w.visited[at] {
		return
	}
	for _, upon := range w.dependsOn[at] {
		w.findCycle(append(slices.Clip(path), at), upon)
	}
	w.visited[at] = true
}

// awaitedCondition returns the condition type that a prerequisite waits for, if [DependsOn] made
// it.
func awaitedCondition(pre Prerequisite) (string, bool) {
	if always, ok := pre.(continuous); ok {
		pre = always.Prerequisite
	}
	upon, ok := pre.(dependsOn)
	return string(upon), ok
}
