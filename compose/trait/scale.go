package trait

import (
	"cmp"
	"fmt"
	"math"

	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/manifest"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/schema"
)

const scalerType = "scaler"

func scaler() handler {
	return handler{
		about: describe(scalerType, "a HorizontalPodAutoscaler", property.Fields{
			"name": nameField, "target": targetField,
			"minReplicas":       property.Integer("the fewest pods; defaults to that of the policy, then to 1"),
			"maxReplicas":       property.Integer("the most pods; defaults to that of the policy"),
			"cpuUtilization":    property.Integer("the target in percent of the CPU request; 80 if there is no target"),
			"memoryUtilization": property.Integer("the target in percent of the memory request"),
			"enablePDB":         property.Boolean("adds a PodDisruptionBudget that keeps half of the pods"),
		}),
		lints: []compose.Lint{lint.Range("cpuUtilization|memoryUtilization", 1, math.MaxInt32)},
		apply: applyScaler,
	}
}

// autoscalerLints check the object, which has the defaults of the policy.
var autoscalerLints = []compose.Lint{
	lint.Rule("spec.maxReplicas?", "a scaler needs a maximum", "write maxReplicas, or set defaults.scalerMaxReplicas in the policy", lint.Not(value.IsSet)),
	lint.Range("spec.minReplicas|maxReplicas", 1, math.MaxInt32),
	lint.Rule("spec.maxReplicas", "the maximum is below the minimum", "raise it, or lower minReplicas", func(v value) bool { return v.Int(0) < v.Sibling("minReplicas").Int(1) }),
}

func applyScaler(c *call) {
	p, ok := c.findTemplate()
	if !ok || !c.checkScalable(p) {
		return
	}
	if !c.Has("cpuUtilization") && !c.Has("memoryUtilization") {
		c.Properties["cpuUtilization"] = int64(80)
	}
	var metrics []any
	for _, name := range []string{"cpu", "memory"} {
		if percent := c.Properties[name+"Utilization"]; percent != nil {
			metrics = append(metrics, tree{"type": "Resource", "resource": tree{"name": name, "target": tree{"type": "Utilization", "averageUtilization": percent}}})
		}
	}
	kind, spec := runtimeschema.GroupKind{Group: "autoscaling", Kind: "HorizontalPodAutoscaler"}, c.pick("minReplicas", "maxReplicas")
	spec["metrics"] = metrics
	spec["scaleTargetRef"] = tree{"apiVersion": p.Object.Tree["apiVersion"], "kind": p.Object.Tree["kind"], "name": p.Object.Name()}
	autoscaler := c.create(kind.Group+"/v2", kind.Kind, c.objectName("hpa"), tree{"spec": spec})
	autoscaler.Lints, autoscaler.Unique = autoscalerLints, []string{"replica count of " + p.Object.GVK().Kind + " " + p.Object.Name()}
	if c.Get("enablePDB").Is("true") {
		if c.Get("minReplicas").Int(int(ptr.Deref(c.Defaults(kind).ScalerMinReplicas, 1))) < 2 {
			c.report(schema.ValueInvalid, schema.At("enablePDB"), "with one pod the budget would block every drain", "set minReplicas to 2 or more")
		}
		c.createBudget(p, tree{"minAvailable": "50%"})
	}
	if p.Object.Authored(p.Replicas) {
		c.problems = append(c.problems, schema.Problem{
			Code: schema.ValueInvalid, Severity: schema.SeverityWarning,
			Message: "the component sets its replica count, so each apply overrules the scaler", Hint: "remove " + p.Replicas[len(p.Replicas)-1].Key + " from the component",
		})
	}
}

func (c *call) checkScalable(p compose.Pods) bool {
	if !p.Scalable {
		c.report(schema.TypeMisplaced, nil, fmt.Sprintf("an autoscaler needs a scale subresource with a selector, and none is known for kind %s", p.Object.GVK().Kind),
			"remove the trait, or give a CustomResourceDefinition that has one with --crds")
		return false
	}
	for _, o := range c.objectsOf("PersistentVolumeClaim") {
		if manifest.IsExclusive(lint.Of(o.Tree).Get("spec")) && valueIn(p, p.Spec).Contains("volumes.*.persistentVolumeClaim.claimName", o.Name()) {
			c.report(schema.TypeMisplaced, nil, fmt.Sprintf("only one node can mount the claim %s, so the pods cannot scale", o.Name()), manifest.ExclusiveHint)
			return false
		}
	}
	return true
}

func disruptionBudget() handler {
	isPercentage := lint.Matches(`^(100|\d?\d)%$`)
	return handler{
		about: describe("disruption-budget", "a PodDisruptionBudget", property.Fields{
			"name": nameField, "target": targetField,
			"minAvailable":   property.Any("the number or percentage of pods that a drain leaves running"),
			"maxUnavailable": property.Any("the number or percentage of pods that a drain may stop; 1 if neither is set"),
		}),
		lints: []compose.Lint{
			lint.Rule("minAvailable", "maxUnavailable already sets the budget", "keep one of them", func(v value) bool { return v.Sibling("maxUnavailable").IsSet() }),
			lint.Rule("minAvailable|maxUnavailable", "this is neither a number of pods nor a percentage", "write a value such as 1 or 25%", func(v value) bool {
				n, isNumber := v.Raw().(int64)
				return !isPercentage(v) && (!isNumber || n < 0 || n > math.MaxInt32)
			}),
		},
		apply: func(c *call) {
			if !c.Has("minAvailable") {
				c.Properties["maxUnavailable"] = cmp.Or(c.Properties["maxUnavailable"], any(int64(1)))
			}
			if p, ok := c.findTemplate(); ok {
				c.createBudget(p, c.pick("minAvailable", "maxUnavailable"))
			}
		},
	}
}

func (c *call) createBudget(p compose.Pods, spec tree) {
	if _, absolute := spec["minAvailable"].(int64); !absolute && p.Replicas == nil {
		c.report(schema.TypeMisplaced, nil, fmt.Sprintf("this budget needs a replica count, and none is known for kind %s", p.Object.GVK().Kind), "set minAvailable to a number")
	}
	spec["selector"] = manifest.Selector(p.EnsureSelector())
	// The API server evicts no pod that has two budgets.
	c.create("policy/v1", "PodDisruptionBudget", c.objectName("pdb"), tree{"spec": spec}).Unique = []string{"disruption budget of " + p.Object.GVK().Kind + " " + p.Object.Name()}
}

// spreadRules are the constraints, each with the replica count from which it applies.
var spreadRules = []struct {
	replicas       int
	key, otherwise string
}{
	{2, "kubernetes.io/hostname", "DoNotSchedule"},
	{3, "topology.kubernetes.io/zone", "ScheduleAnyway"},
}

func topologySpread() handler {
	return handler{
		about: describe("topology-spread", "spreads two or more pods over nodes, and three or more over zones", property.Fields{"target": targetField}),
		apply: func(c *call) {
			p, ok := c.findTemplate()
			list := p.Spec.Field("topologySpreadConstraints")
			if !ok || valueIn(p, list).IsSet() {
				return
			}
			for _, rule := range spreadRules {
				if p.Replicas == nil || c.maxReplicas(p) >= rule.replicas { // an unknown count may be any
					c.ensureMainContainer(p)
					c.appendItem(p, list, tree{"maxSkew": int64(1), "topologyKey": rule.key, "whenUnsatisfiable": rule.otherwise, "labelSelector": manifest.Selector(p.EnsureSelector())})
				}
			}
		},
	}
}
