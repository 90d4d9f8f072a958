package policy

import (
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/schema"
)

// Kind is the kind of the documents that say a policy.
const Kind = "EnvironmentPolicy"

// Policy is what an environment allows and defaults. The zero value, and nil, limit and
// default nothing, and allow nothing that breaks out of a pod. It is safe for concurrent
// use as long as nobody changes it.
type Policy struct {
	Name     string
	Limits   Limits
	Defaults Defaults
	Security Security
	Traits   Traits

	spec      map[string]any // the spec as it is written, which overrides are laid over
	overrides []override
}

// Limits hold for the value that is in effect, whoever set it. Nil and empty limit
// nothing.
type Limits struct {
	Replicas             *int64
	CPU, Memory, Storage *resource.Quantity
	Registries           []string // hosts, each with the beginning of a path if need be
}

// Defaults are set where the author wrote nothing. Nil and empty set nothing. Quantities
// are as they were written, because that is how they are emitted.
type Defaults struct {
	Replicas                             *int64
	CPURequest, MemoryRequest            string
	CPULimit, MemoryLimit                string
	StorageSize                          string
	ScalerMinReplicas, ScalerMaxReplicas *int64
}

// Security allows what is refused otherwise.
type Security struct {
	HostNetwork, HostPID, HostIPC, HostPathVolumes bool
	Privileged, HostProcess, HostPorts             bool
	UnmaskedProcMount                              bool
	LinuxCapabilities                              []string // beyond those that every container may add
	UnsafeSysctls                                  []string // beyond those that every pod may set
}

// Traits are the types of traits that documents may, may not and have to use. An empty
// list of those that are allowed allows all.
type Traits struct{ Allowed, Forbidden, Required []string }

func stringSchema(description string) schema.Property {
	return schema.Property{Type: schema.String, Description: description}
}

func countSchema(description string) schema.Property {
	return schema.Property{Type: schema.Integer, Description: description}
}

func quantitySchema(description string) schema.Property {
	return schema.Property{Description: description + ", as a quantity"}
}

func booleanSchema(description string) schema.Property {
	return schema.Property{Type: schema.Boolean, Description: description}
}

func stringListSchema(description string) schema.Property {
	item := stringSchema("one of them")
	return schema.Property{Type: schema.Array, Description: description, Items: &item}
}

func objectSchema(description string, properties map[string]schema.Property) schema.Property {
	return schema.Property{Type: schema.Object, Description: description, Properties: properties}
}

// Schema returns the schema of the document, without apiVersion and kind, which the caller has
// checked.
func Schema() schema.Property {
	name := stringSchema("the name of the policy")
	name.Required = true
	metadata := objectSchema("who the policy is", map[string]schema.Property{"name": name})
	metadata.Required = true
	item := objectSchema("what is otherwise for some objects", settings())
	item.Properties["namespaces"] = stringListSchema("only for objects in these; empty is any")
	item.Properties["kinds"] = stringListSchema("only for objects of these kinds, such as Cluster or Cluster.postgresql.cnpg.io; empty is any")
	spec := settings()
	spec["overrides"] = schema.Property{Type: schema.Array, Description: "what is otherwise for some objects; a later one has the last word", Items: &item}
	return objectSchema("what an environment allows and defaults", map[string]schema.Property{
		"apiVersion": stringSchema("the version of the document"),
		"kind":       stringSchema("the kind of the document"),
		"metadata":   metadata,
		"spec": objectSchema("what the policy says", mergeSchemas(spec, map[string]schema.Property{
			"traits": objectSchema("types of traits", map[string]schema.Property{
				"allowed":   stringListSchema("the only ones; empty allows all"),
				"forbidden": stringListSchema("none of these"),
				"required":  stringListSchema("each of these, at least once in a document"),
			}),
		})),
	})
}

// settings returns the schema of what a policy can set for all objects, and override for some.
func settings() map[string]schema.Property {
	return map[string]schema.Property{
		"limits": objectSchema("what holds for every value, whoever set it", map[string]schema.Property{
			"replicas":   countSchema("most instances of anything"),
			"cpu":        quantitySchema("most CPU of a request or limit"),
			"memory":     quantitySchema("most memory of a request or limit"),
			"storage":    quantitySchema("most storage of a claim"),
			"registries": stringListSchema("hosts that images may come from, each with the beginning of a path if need be; empty allows all"),
		}),
		"defaults": objectSchema("what is set where the author wrote nothing", map[string]schema.Property{
			"replicas":          countSchema("instances"),
			"cpuRequest":        quantitySchema("request of CPU"),
			"memoryRequest":     quantitySchema("request of memory"),
			"cpuLimit":          quantitySchema("limit of CPU"),
			"memoryLimit":       quantitySchema("limit of memory"),
			"storageSize":       quantitySchema("size of a claim"),
			"scalerMinReplicas": countSchema("fewest replicas of a scaler"),
			"scalerMaxReplicas": countSchema("most replicas of a scaler"),
		}),
		"security": objectSchema("what is refused unless it is allowed here", map[string]schema.Property{
			"allowHostNetwork":         booleanSchema("pods may use the network of their host"),
			"allowHostPID":             booleanSchema("pods may see the processes of their host"),
			"allowHostIPC":             booleanSchema("pods may use the IPC of their host"),
			"allowHostPathVolumes":     booleanSchema("pods may mount directories of their host"),
			"allowPrivileged":          booleanSchema("containers may be privileged"),
			"allowHostProcess":         booleanSchema("Windows containers may be processes of the host"),
			"allowHostPorts":           booleanSchema("containers may take ports of their host"),
			"allowUnmaskedProcMount":   booleanSchema("containers may see all of /proc"),
			"allowedLinuxCapabilities": stringListSchema("Linux capabilities that containers may add beyond the baseline of the Pod Security Standards"),
			"allowedUnsafeSysctls":     stringListSchema("kernel parameters that pods may set beyond the baseline of the Pod Security Standards"),
		}),
	}
}

// Read reads the policy of a document. The problems have their place; with an error
// among them the policy is not to be used.
func Read(doc *schema.Document) (*Policy, schema.Problems) {
	value, problems := Schema().Decode(doc.Value, nil)
	r := reader{at: schema.At("spec")}
	root, _ := value.(map[string]any)
	spec := objectField(root, "spec")
	p := r.readPolicy(spec)
	p.spec = spec
	p.Name = r.readName(objectField(root, "metadata")["name"])
	traits := objectField(spec, "traits")
	p.Traits = Traits{Allowed: stringList(traits["allowed"]), Forbidden: stringList(traits["forbidden"]), Required: stringList(traits["required"])}
	items, _ := spec["overrides"].([]any)
	for i, item := range items {
		m, _ := item.(map[string]any)
		p.overrides = append(p.overrides, r.readOverride(m, schema.At("spec", "overrides").Item(i)))
	}
	return p, doc.LocateProblems(slices.Concat(problems, r.problems, ignoredNulls(doc.Value)))
}

// readPolicy reads the settings for all objects, or for some.
func (r *reader) readPolicy(spec map[string]any) *Policy {
	limits, defaults, security := objectField(spec, "limits"), objectField(spec, "defaults"), objectField(spec, "security")
	return &Policy{
		Limits: Limits{
			Replicas: r.readCount(limits, "limits", "replicas"), CPU: r.readLimit(limits, "cpu"), Memory: r.readLimit(limits, "memory"), Storage: r.readLimit(limits, "storage"),
			Registries: r.readRegistries(limits),
		},
		Defaults: Defaults{
			Replicas:   r.readCount(defaults, "defaults", "replicas"),
			CPURequest: r.readQuantity(defaults, "cpuRequest"), MemoryRequest: r.readQuantity(defaults, "memoryRequest"),
			CPULimit: r.readQuantity(defaults, "cpuLimit"), MemoryLimit: r.readQuantity(defaults, "memoryLimit"),
			StorageSize:       r.readQuantity(defaults, "storageSize"),
			ScalerMinReplicas: r.readCount(defaults, "defaults", "scalerMinReplicas"), ScalerMaxReplicas: r.readCount(defaults, "defaults", "scalerMaxReplicas"),
		},
		Security: Security{
			HostNetwork: security["allowHostNetwork"] == true, HostPID: security["allowHostPID"] == true, HostIPC: security["allowHostIPC"] == true,
			HostPathVolumes: security["allowHostPathVolumes"] == true, Privileged: security["allowPrivileged"] == true,
			HostProcess: security["allowHostProcess"] == true, HostPorts: security["allowHostPorts"] == true,
			UnmaskedProcMount: security["allowUnmaskedProcMount"] == true,
			LinuxCapabilities: stringList(security["allowedLinuxCapabilities"]), UnsafeSysctls: stringList(security["allowedUnsafeSysctls"]),
		},
	}
}

// reader collects problems with the values of a policy.
type reader struct {
	at       schema.Path // of the value that it reads
	problems schema.Problems
}

func (r *reader) readName(value any) string {
	name, ok := value.(string)
	if !ok {
		return "" // has been reported
	}
	if faults := validation.IsDNS1123Subdomain(name); len(faults) > 0 {
		r.problems = append(r.problems, schema.Problem{
			Code: schema.ObjectMetadata, Path: schema.At("metadata", "name"),
			Message: fmt.Sprintf("%q is no name that an object can have", name), Hint: "use lower case letters, digits, - and .",
		})
	}
	return name
}

// readRegistries reads the list of allowed registries.
func (r *reader) readRegistries(limits map[string]any) []string {
	entries := stringList(limits["registries"])
	for i, entry := range entries {
		if !registryPattern.MatchString(entry) {
			r.problems = append(r.problems, schema.Problem{
				Code: schema.PolicyInvalid, Path: slices.Concat(r.at, schema.At("limits", "registries").Item(i)),
				Message: fmt.Sprintf("%q is no registry", entry), Hint: "write its host, and the beginning of a path if need be, such as ghcr.io/team",
			})
		}
	}
	return entries
}

func (r *reader) readCount(m map[string]any, group, name string) *int64 {
	n, ok := m[name].(int64)
	switch {
	case !ok:
		return nil
	case n < 0:
		r.problems = append(r.problems, schema.Problem{
			Code: schema.PolicyInvalid, Path: slices.Concat(r.at, schema.At(group, name)),
			Message: fmt.Sprintf("%d is less than nothing", n),
		})
	}
	return &n
}

// readLimit reads a quantity to compare others with.
func (r *reader) readLimit(m map[string]any, name string) *resource.Quantity {
	value, ok := m[name]
	if !ok {
		return nil
	}
	q, err := parseQuantity(value)
	if err != nil {
		r.reportInvalid("limits", name, value)
		return nil
	}
	return &q
}

// readQuantity reads a quantity that the policy sets as it is written.
func (r *reader) readQuantity(m map[string]any, name string) string {
	value, ok := m[name]
	if !ok {
		return ""
	}
	if _, err := parseQuantity(value); err != nil {
		r.reportInvalid("defaults", name, value)
	}
	return fmt.Sprint(value)
}

func (r *reader) reportInvalid(group, name string, value any) {
	r.problems = append(r.problems, schema.Problem{
		Code: schema.PolicyInvalid, Path: slices.Concat(r.at, schema.At(group, name)),
		Message: fmt.Sprintf("%v is no quantity", value), Hint: schema.QuantityHint(value),
	})
}

// parseQuantity reads a quantity, which may be a string or a number.
func parseQuantity(value any) (resource.Quantity, error) {
	return resource.ParseQuantity(fmt.Sprint(value))
}

// objectField returns an object in an object; nil if there is none.
func objectField(m map[string]any, name string) map[string]any {
	inner, _ := m[name].(map[string]any)
	return inner
}

// stringList returns a list of strings.
func stringList(value any) []string {
	items, _ := value.([]any)
	var all []string
	for _, item := range items {
		if text, ok := item.(string); ok {
			all = append(all, text)
		}
	}
	return all
}

func sortedKeys[V any](m map[string]V) []string {
	keys := slices.AppendSeq(make([]string, 0, len(m)), maps.Keys(m))
	slices.Sort(keys)
	return keys
}
