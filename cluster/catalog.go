package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/cluster/configfile"
	"github.com/armature-go/armature/cluster/logging"
	"github.com/armature-go/armature/cluster/platform"
	"github.com/armature-go/armature/cluster/pod"
	"github.com/armature-go/armature/cluster/sidecar"
	"github.com/armature-go/armature/cluster/workload"
	"github.com/armature-go/armature/internal/valid"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// DefaultConfigDir is where pods find their generated files, unless the role says otherwise.
const DefaultConfigDir = platform.ConfigMountDir + "/"

// Catalog is what a product declares for one cluster.
type Catalog[C Config] struct {
	Roles        []Role[C]       // in the order in which they are applied
	Dependencies []object.Object // objects of others, by name; all role groups wait for them
	Secrets      []GeneratedSecret
	Objects      []object.Object   // further objects of the cluster, applied before the role groups
	Discovery    map[string]string // data of a ConfigMap with the name of the cluster, for clients; nil for none
	Hooks        []Hook[C]

	// VectorAggregator is the value of spec.clusterConfig.vectorAggregatorConfigMapName; nil if the
	// product has no such field.
	VectorAggregator *string
}

// Role declares a role. Only Name is required.
type Role[C Config] struct {
	Name     string
	Optional bool           // a cluster without it gets no warning
	Workload *workload.Kind // nil means a StatefulSet
	Defaults *C
	Image    v1alpha1.Image // lies between the defaults of the product and spec.image

	// Container is the main container: command, named ports, environment, probes, lifecycle. Its
	// name is by default that of the product. Without a readiness probe, the first TCP port is probed;
	// there is no default liveness probe. Image, resources and arguments are the user's.
	Container corev1.Container

	Sidecars         []sidecar.Sidecar // ServicePorts and MetricsPort may name their ports
	Logs             []logging.Producer
	OwnsVectorConfig bool // Derive returns [sidecar.VectorFile]

	ServicePorts             []string // names of the ports of the client Service; none means no such Service
	MetricsPort, MetricsPath string   // name of the port of the metrics Service, and an optional path
	MetricsScheme            string   // empty means http
	Internal                 bool     // a NetworkPolicy admits no clients to its ServicePorts
	PublishNotReadyAddresses bool     // peers resolve each other before they are ready
	PodManagement            appsv1.PodManagementPolicyType

	ConfigDir        string // empty means [DefaultConfigDir]
	JVMArgumentsFile string // the list of lines that jvmArgumentOverrides change
	DataVolumes      []DataVolume

	// DisruptionBudget lies beneath that of the user. By default one pod may be unavailable, and
	// unready pods of a role without data volumes may always be evicted.
	DisruptionBudget v1alpha1.PodDisruptionBudget

	OwnServiceAccount bool // its pods do not share the ServiceAccount of the cluster
}

// DataVolume declares a claim that each pod of a StatefulSet has.
type DataVolume struct {
	Name                string // empty means data
	MountPath           string
	AccessMode          corev1.PersistentVolumeAccessMode // empty means ReadWriteOnce
	Labels, Annotations map[string]string
}

// GeneratedSecret declares a Secret whose values are generated once.
type GeneratedSecret struct {
	Name      string
	Type      corev1.SecretType
	Values    []resource.Generator // of paths such as data.password
	Immutable bool
	Retain    bool // the operator releases it once it exists, so that it outlives the cluster; values cannot be added later
}

// Derived is what a product derives for one role group. It lies beneath all overrides.
type Derived struct {
	Files         []configfile.File
	Env           map[string]string
	EditPod       func(template *corev1.PodTemplateSpec, main *corev1.Container) // adds volumes, mounts and containers
	ListenerClass string                                                         // used unless config has one
	Reloadable    []string                                                       // mounted objects whose changes restart no pods, as in Secret/tls
	Objects       []object.Object                                                // applied before the workload, and removed with the group

	// The main container mounts these volumes. The role group waits for their classes and Secrets, and
	// replaces its pods when such a Secret changes, and before an issued certificate expires.
	SecretVolumes   []platform.SecretVolume
	ListenerVolumes []platform.ListenerVolume

	// TLSSecrets names the Secrets that EditPod mounts, by the field in which the user has named each.
	// They need a tls.key, and a tls.crt that has not expired.
	TLSSecrets map[string]string

	Sidecars []sidecar.Sidecar // beside those of the role
	Warnings map[string]string // messages for the user, by the reason of their event
}

// Validate returns all mistakes in the declarations. A pass calls it, and so can a product's tests.
func (c Catalog[C]) Validate() error { return c.validate(affinities{}) }

func (c Catalog[C]) validate(known affinities) error {
	var errs []error
	if len(c.Roles) == 0 {
		errs = append(errs, errors.New("the product declares no role"))
	}
	for i, r := range c.Roles {
		problems := r.findProblems(known)
		if c.findRole(r.Name) != &c.Roles[i] {
			problems = append(problems, "it is declared twice")
		}
		for _, problem := range problems {
			errs = append(errs, fmt.Errorf("the product's role %q: %s", r.Name, problem))
		}
	}
	for i, h := range c.Hooks {
		first := slices.IndexFunc(c.Hooks, func(other Hook[C]) bool { return other.Name == h.Name })
		if h.Name == "" || first != i || h.Run == nil || !slices.Contains(stages, h.Stage) || h.Role != "" && c.findRole(h.Role) == nil {
			errs = append(errs, fmt.Errorf("the product's hook %q needs a unique Name, a Stage, Run, and a declared Role or none", h.Name))
		}
	}
	return errors.Join(errs...)
}

func (c Catalog[C]) findRole(name string) *Role[C] {
	if i := slices.IndexFunc(c.Roles, func(r Role[C]) bool { return r.Name == name }); i >= 0 {
		return &c.Roles[i]
	}
	return nil
}

func (r *Role[C]) findProblems(known affinities) []string {
	var problems []string
	require := func(ok bool, problem string) {
		if !ok {
			problems = append(problems, problem)
		}
	}
	requirePort := func(name string) {
		if r.findPort(name) == nil {
			require(false, fmt.Sprintf("its container has no port %q", name))
		}
	}
	require(valid.DNSLabel(r.Name), "its name is no DNS label")
	require(r.Container.Image == "" && r.Container.Args == nil && r.Container.Resources.Size() == 0, "its container sets image, arguments or resources; use Image, Command and Defaults")
	require(r.findPort("") == nil, "a port has no name")
	for _, name := range r.ServicePorts {
		requirePort(name)
	}
	if r.MetricsPort != "" {
		requirePort(r.MetricsPort)
	}
	require(len(r.DataVolumes) == 0 || r.kind() == workload.StatefulSet, "only a StatefulSet has data volumes")
	taken := []string{pod.TmpVolume}
	for _, v := range r.DataVolumes {
		require(valid.DNSLabel(v.name()), "the name of data volume "+v.name()+" is no DNS label")
		require(v.MountPath != "", "data volume "+v.name()+" has no mount path")
		require(!pod.IsReservedVolume(v.name()) && !slices.Contains(taken, v.name()), "the name of data volume "+v.name()+" is taken")
		taken = append(taken, v.name())
	}
	if err := logging.Validate(r.Logs); err != nil {
		problems = append(problems, err.Error())
	}
	if r.Defaults != nil {
		if _, err := known.decode(defaultsLayer, (*r.Defaults).Common().Affinity); err != nil {
			problems = append(problems, err.Error())
		}
	}
	return problems
}

func (r *Role[C]) findPort(name string) *corev1.ContainerPort {
	ports := slices.Clip(r.Container.Ports)
	for _, s := range r.Sidecars {
		ports = append(ports, s.Container.Ports...)
	}
	if i := slices.IndexFunc(ports, func(p corev1.ContainerPort) bool { return p.Name == name }); i >= 0 {
		return &ports[i]
	}
	return nil
}

// findPorts returns ports that the role is known to have.
func (r *Role[C]) findPorts(names ...string) []corev1.ContainerPort {
	ports := make([]corev1.ContainerPort, len(names))
	for i, name := range names {
		ports[i] = *r.findPort(name)
	}
	return ports
}

func (r *Role[C]) kind() *workload.Kind { return cmp.Or(r.Workload, workload.StatefulSet) }

func (v DataVolume) name() string { return cmp.Or(v.Name, "data") }

// AddPodEdit makes EditPod call a further function, after what it does so far.
func (d *Derived) AddPodEdit(edit func(template *corev1.PodTemplateSpec, main *corev1.Container)) {
	earlier := d.EditPod
	d.EditPod = func(template *corev1.PodTemplateSpec, main *corev1.Container) {
		if earlier != nil {
			earlier(template, main)
		}
		edit(template, main)
	}
}
