package cluster

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/armature-go/armature/cluster/logging"
	"github.com/armature-go/armature/cluster/platform"
	"github.com/armature-go/armature/cluster/workload"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/internal/valid"
	"github.com/armature-go/armature/object"
)

// Cluster is one custom resource, as the functions of a product see it. It is a copy: changing it
// changes nothing that the library builds.
type Cluster[T component.Owner, C Config] struct {
	Owner           T
	ServiceAccount  string
	BehaviorVersion int32                  // see [Product].BehaviorVersion
	Groups          map[string][]*Group[C] // by role, sorted by name; without Config, Image and Logs
}

// Group is one role group.
type Group[C Config] struct {
	Role, Name string
	Namespace  string
	ObjectName string // of its workload, ConfigMap and client Service
	Replicas   int32  // as in the spec, also while it is stopped; if that has none, as in the workload, or 1
	Stopped    bool

	Config C // folded from the defaults, the role and the group
	Image  Image
	Logs   []logging.Settings // one for each of [Role].Logs
}

// String returns role/name.
func (g *Group[C]) String() string { return g.Role + "/" + g.Name }

// Host returns the DNS name of the client Service.
func (g *Group[C]) Host() string { return g.ObjectName + "." + g.Namespace + ".svc" }

// HeadlessHost returns the DNS name that has the addresses of the pods.
func (g *Group[C]) HeadlessHost() string {
	return g.ObjectName + headlessSuffix + "." + g.Namespace + ".svc"
}

// PodHosts returns the DNS names of the pods of a StatefulSet, by ordinal.
func (g *Group[C]) PodHosts() []string {
	var hosts []string
	for i := range min(g.Replicas, maxReplicas) {
		hosts = append(hosts, fmt.Sprintf("%s-%d.%s", g.ObjectName, i, g.HeadlessHost()))
	}
	return hosts
}

// HeapMiB returns a share of the memory limit, rounded down, and false if there is no limit.
func (g *Group[C]) HeapMiB(share float64) (int64, bool) {
	r := g.Config.Common().Resources
	if r == nil || r.Memory == nil || r.Memory.Limit == nil {
		return 0, false
	}
	return int64(float64(r.Memory.Limit.Value()>>20) * share), true
}

const (
	headlessSuffix = "-headless"
	metricsSuffix  = "-metrics"

	// maxReplicas is the bound of the CRD. Whoever scales a workload directly can exceed it.
	maxReplicas = 10000

	// maxObjectName leaves a StatefulSet room for the 11 characters that make the label of its revision.
	maxObjectName = 52
)

// boundName joins the parts, and ends a name that is too long with a hash. Operators built on
// operator-go cut names the same way.
func boundName(limit int, parts ...string) string {
	name := strings.Join(parts, "-")
	if len(name) <= limit {
		return name
	}
	sum := sha256.Sum256([]byte(name))
	return fmt.Sprintf("%s-%x", strings.TrimRight(name[:limit-9], "-"), sum[:4])
}

// groupID identifies a role group, or a role if the name is empty.
type groupID struct{ role, name string }

func readGroupID(obj object.Object) groupID {
	return groupID{obj.GetLabels()[roleLabel], obj.GetLabels()[groupLabel]}
}

func (id groupID) String() string { return strings.TrimSuffix(id.role+"/"+id.name, "/") }

// componentName cannot be that of another role, group or fixed component: their names have no dots
// or underscores.
func (id groupID) componentName() string {
	if id.name == "" {
		return object.Name(object.MaxName, id.role+"_role")
	}
	return object.Name(object.MaxName, id.role+"."+id.name)
}

// conditionType returns a type such as workers.default/Ready.
func (id groupID) conditionType(suffix string) string {
	return strings.TrimSuffix(id.role+"."+id.name, ".") + suffix
}

const (
	readySuffix   = "/Ready"
	removedSuffix = "/Removed"
)

func compareIDs(a, b groupID) int {
	return cmp.Or(strings.Compare(a.role, b.role), strings.Compare(a.name, b.name))
}

// Labels of all objects.
const (
	nameLabel      = "app.kubernetes.io/name"
	instanceLabel  = "app.kubernetes.io/instance"
	roleLabel      = "app.kubernetes.io/component"
	groupLabel     = "app.kubernetes.io/role-group"
	versionLabel   = "app.kubernetes.io/version"
	managedByLabel = "app.kubernetes.io/managed-by"
)

// serviceSlotLabel marks the client Service.
const serviceSlotLabel = "service.armature.dev/slot"

// withheldLabels are those that objects never inherit from the custom resource. With the last one,
// kubectl apply --prune would delete them.
var withheldLabels = []string{
	platform.MetricsServiceLabel, platform.RoleBudgetLabel, platform.GroupBudgetLabel, serviceSlotLabel, roleLabel, groupLabel, versionLabel, "applyset.kubernetes.io/part-of",
}

// inventory is what a pass knows about a cluster before it asks the product.
type inventory[T component.Owner, C Config] struct {
	*Operator[T, C]

	owner   T
	spec    Spec[C]
	wanted  []groupID // sorted
	owned   map[object.Key]object.Object
	byGroup map[groupID][]object.Object // owned objects of role groups and roles
}

func (o *Operator[T, C]) newInventory(owner T, owned map[object.Key]object.Object) *inventory[T, C] {
	inv := &inventory[T, C]{Operator: o, owner: owner, spec: o.product.Spec(owner), owned: owned, byGroup: map[groupID][]object.Object{}}
	for role, spec := range inv.spec.Roles {
		if spec == nil {
			delete(inv.spec.Roles, role)
			continue
		}
		for name := range spec.RoleGroups {
			inv.wanted = append(inv.wanted, groupID{role, name})
		}
	}
	slices.SortFunc(inv.wanted, compareIDs)
	ids := map[string]groupID{} // by component
	var unplaced []object.Object
	for _, obj := range owned {
		name := component.NameOf(obj)
		id, known := ids[name]
		if !known {
			if id = readGroupID(obj); name != id.componentName() {
				unplaced = append(unplaced, obj)
				continue
			}
			ids[name] = id
		}
		inv.byGroup[id] = append(inv.byGroup[id], obj)
	}
	for _, obj := range unplaced {
		id, known := ids[component.NameOf(obj)] // one edited label must not take an object out of its group
		if !known && readGroupID(obj).name != "" {
			id, known = ids[readGroupID(obj).componentName()]
		}
		if known {
			inv.byGroup[id] = append(inv.byGroup[id], obj)
		}
	}
	return inv
}

// objectsInGroup returns the owned objects of a role group or role.
func (inv *inventory[T, C]) objectsInGroup(id groupID) map[object.Key]object.Object {
	objects := map[object.Key]object.Object{}
	for key, obj := range inv.owned {
		if slices.Contains(inv.byGroup[id], obj) {
			objects[key] = obj
		}
	}
	return objects
}

func (inv *inventory[T, C]) objectName(id groupID) string {
	return boundName(maxObjectName, inv.owner.GetName(), id.role, id.name)
}

// existingIDs returns the role groups and roles that have objects, sorted.
func (inv *inventory[T, C]) existingIDs() []groupID {
	return slices.SortedFunc(maps.Keys(inv.byGroup), compareIDs)
}

// isRemoved reports whether the spec does not have a role group or role.
func (inv *inventory[T, C]) isRemoved(id groupID) bool {
	role := inv.spec.Roles[id.role]
	if role == nil {
		return true
	}
	_, wanted := role.RoleGroups[id.name]
	return id.name != "" && !wanted
}

func (inv *inventory[T, C]) isStopped(role string) bool {
	op, spec := inv.spec.ClusterOperation, inv.spec.Roles[role]
	return op != nil && op.Stopped || spec != nil && spec.RoleConfig != nil && spec.RoleConfig.Stopped
}

// findWorkload returns the live workload of a role group, the newer one while its kind changes; nil
// if it has none.
func (inv *inventory[T, C]) findWorkload(id groupID) object.Object {
	var found object.Object
	name := inv.objectName(id)
	for _, k := range workload.Kinds() {
		for _, obj := range inv.byGroup[id] {
			if k.Matches(obj) && obj.GetName() == name && (found == nil || obj.GetCreationTimestamp().After(found.GetCreationTimestamp().Time)) {
				found = obj
			}
		}
	}
	return found
}

func (inv *inventory[T, C]) newGroup(id groupID) *Group[C] {
	g := &Group[C]{Role: id.role, Name: id.name, Namespace: inv.owner.GetNamespace(), ObjectName: inv.objectName(id), Replicas: 1, Stopped: inv.isStopped(id.role)}
	if role := inv.spec.Roles[id.role]; role != nil && role.RoleGroups[id.name].Replicas != nil {
		g.Replicas = *role.RoleGroups[id.name].Replicas
	} else if live := workload.ViewOf(inv.findWorkload(id)); live != nil {
		g.Replicas = live.Desired
	}
	return g
}

// fieldPath returns the field of a role or role group in the custom resource.
func (inv *inventory[T, C]) fieldPath(id groupID) string {
	path := cmp.Or(inv.spec.RolePaths[id.role], "spec."+id.role)
	if id.name != "" {
		path += ".roleGroups[" + id.name + "]"
	}
	return path
}

// selector returns the labels that select the pods of a role group, a role or, for the zero ID, the cluster.
func (inv *inventory[T, C]) selector(id groupID) labels.Set {
	set := labels.Set{nameLabel: inv.product.Name, instanceLabel: inv.owner.GetName()}
	if id.role != "" {
		set[roleLabel] = id.role
	}
	if id.name != "" {
		set[groupLabel] = id.name
	}
	return set
}

// identityLabels returns the labels that the library sets on objects and pods.
func (inv *inventory[T, C]) identityLabels(id groupID, version string) labels.Set {
	set := inv.selector(id)
	set[managedByLabel] = "armature"
	if version != "" && valid.LabelValue(version) {
		set[versionLabel] = version
	}
	return set
}

// inheritedLabels returns the labels of the custom resource that its objects get. Pods do not get
// them, so that editing one restarts nothing.
func (inv *inventory[T, C]) inheritedLabels() labels.Set {
	set := maps.Clone(inv.owner.GetLabels())
	maps.DeleteFunc(set, func(key, _ string) bool {
		return slices.Contains(withheldLabels, key) || strings.HasPrefix(key, "armature.dev/")
	})
	return set
}
