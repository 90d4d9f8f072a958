package trait

import (
	"fmt"
	"maps"
	"math"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/manifest"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/schema"
)

func rbac() handler {
	return handler{
		about: describe("rbac", "a Role for the pods, with its binding and a mounted token", property.Fields{
			"name": nameField, "target": targetField,
			"clusterWide": property.Boolean("also grants the rules in all namespaces"),
			"rules": property.Required(property.Objects("what the pods may do", property.Fields{
				"apiGroups": property.Strings(`API groups; "" is the core group`), "resources": property.Strings("resources"),
				"resourceNames": property.Strings("only objects of these names"), "verbs": property.Strings("verbs"),
			})),
		}),
		lints: []compose.Lint{lint.Required("rules"), lint.Required("rules.*.apiGroups|resources|verbs")},
		apply: applyRBAC,
	}
}

func applyRBAC(c *call) {
	p, ok := c.findTemplate()
	if !ok {
		return
	}
	if p.Access.Container != "" {
		c.report(schema.TypeMisplaced, nil, fmt.Sprintf("the operator of kind %s chooses the ServiceAccount of its pods", p.Object.GVK().Kind), "write the Role and its binding as manifests")
		return
	}
	account := valueIn(p, p.Spec).Get("serviceAccountName").Text()
	if account == "" { // the default account is shared with other pods
		account = p.Object.Name()
		c.create("v1", "ServiceAccount", account, tree{})
		c.set(p.Object, p.Spec.Field("serviceAccountName"), account)
	}
	c.set(p.Object, p.Spec.Field("automountServiceAccountToken"), true)
	p.Object.Flows = append(p.Object.Flows, compose.Flow{To: compose.Peer{Name: compose.PeerAPIServer}, Role: compose.FlowOperation})
	for _, o := range c.newRole("Role", c.objectName(), account) {
		c.add(o)
	}
	if c.Get("clusterWide").Is("true") { // other namespaces may have a component of the same name
		c.created = append(c.created, c.newRole("ClusterRole", c.Namespace+":"+c.objectName(), account)...)
	}
}

// newRole returns a role and its binding.
func (c *call) newRole(kind, name, account string) []*compose.Object {
	version := rbacv1.SchemeGroupVersion.String()
	return []*compose.Object{
		manifest.New(version, kind, name, runtime.DeepCopyJSON(c.pick("rules"))),
		manifest.New(version, kind+"Binding", name, tree{
			"roleRef":  tree{"apiGroup": rbacv1.GroupName, "kind": kind, "name": name},
			"subjects": []any{tree{"kind": "ServiceAccount", "name": account, "namespace": c.Namespace}},
		}),
	}
}

// securityLevels are the security contexts for the levels of the Pod Security Standards.
var securityLevels = map[string]struct{ pod, container tree }{
	"restricted": {
		tree{"runAsNonRoot": true, "seccompProfile": tree{"type": "RuntimeDefault"}},
		tree{"allowPrivilegeEscalation": false, "readOnlyRootFilesystem": true, "capabilities": tree{"drop": []any{"ALL"}}},
	},
	"baseline":   {tree{"seccompProfile": tree{"type": "RuntimeDefault"}}, tree{"privileged": false}},
	"privileged": {tree{}, tree{}},
}

func securityContext() handler {
	forbid := func(fields, forbidden string) compose.Lint {
		return lint.Rule(fields, "the level restricted does not allow this value", "remove it, or set psaLevel: baseline",
			func(v value) bool { return v.Is(forbidden) && v.Sibling("psaLevel").Is("restricted") })
	}
	return handler{
		about: describe("security-context", "replaces the security contexts of the pod and of all its containers", property.Fields{
			"target":                   targetField,
			"psaLevel":                 property.Required(property.String("the level of the Pod Security Standards", "restricted", "baseline", "privileged")),
			"runAsUser":                property.Integer("the user of the processes"),
			"runAsGroup":               property.Integer("the group of the processes"),
			"fsGroup":                  property.Integer("the group that owns volumes"),
			"runAsNonRoot":             property.Boolean("refuses to run as root"),
			"readOnlyRootFilesystem":   property.Boolean("mounts the image read-only"),
			"allowPrivilegeEscalation": property.Boolean("lets processes gain privileges"),
		}),
		lints: []compose.Lint{
			forbid("allowPrivilegeEscalation", "true"), forbid("runAsNonRoot|readOnlyRootFilesystem", "false"), forbid("runAsUser", "0"),
			lint.Range("runAsUser|runAsGroup|fsGroup", 0, math.MaxInt32),
		},
		apply: func(c *call) {
			p, ok := c.findTemplate()
			if !ok {
				return
			}
			c.ensureMainContainer(p)
			level, pod := securityLevels[c.Get("psaLevel").Text()], valueIn(p, p.Spec)
			c.replaceContext(p, pod, level.pod, c.pick("runAsUser", "runAsGroup", "fsGroup", "runAsNonRoot"))
			for _, container := range pod.Select("containers|initContainers.*") {
				c.replaceContext(p, container, level.container, c.pick("readOnlyRootFilesystem", "allowPrivilegeEscalation"))
			}
		},
	}
}

// replaceContext replaces the security context of a pod or a container, and warns of lost fields.
func (c *call) replaceContext(p compose.Pods, owner value, level, overrides tree) {
	context := runtime.DeepCopyJSON(level)
	maps.Copy(context, overrides)
	old := owner.At(schema.At("securityContext"))
	if slices.ContainsFunc(old.Select("*"), func(v value) bool { return fmt.Sprint(v.Raw()) != fmt.Sprint(context[v.Key()]) }) {
		c.problems = append(c.problems, schema.Problem{
			Code: schema.ValueInvalid, Severity: schema.SeverityWarning,
			Message: "the trait replaces what the component sets in " + old.Path().String(), Hint: "move these settings into the trait",
		})
	}
	c.set(p.Object, old.Path(), context)
}
