package cluster

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/cluster/configfile"
	"github.com/armature-go/armature/cluster/platform"
	"github.com/armature-go/armature/cluster/pod"
	"github.com/armature-go/armature/cluster/sidecar"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/merge"
	"github.com/armature-go/armature/object"
)

// groupBuilder builds the component of one role group.
type groupBuilder[T component.Owner, C Config] struct {
	*componentBuilder[T, C]

	role      *Role[C]
	overrides []overrideLayer // of the role, and of the group
	group     *Group[C]       // the product's, which may change it

	// What the stages have found so far.
	config         v1alpha1.Config
	affinity       *corev1.Affinity
	image          Image
	derived        Derived
	files          []string                  // paths
	sources        []corev1.VolumeProjection // of the config volume
	reloadable     []string                  // keys whose changes restart no pods
	configTrace    merge.Trace
	containerTrace merge.Trace       // of the environment and the arguments
	warnings       map[string]string // about the workload, by reason

	shipsLogs    bool // the pods have Vector and the log volume
	logFiles     []configfile.File
	sidecars     []sidecar.Sidecar
	volumes      platformVolumes
	deferredWait error
}

// buildGroup takes a role group through its stages. If one fails, nothing of the group is applied.
func (b *builder[T, C]) buildGroup(role *Role[C], id groupID) (*componentBuilder[T, C], *Group[C]) {
	spec := b.spec.Roles[id.role]
	g := &groupBuilder[T, C]{
		componentBuilder: b.newComponent(id, id.componentName(), id.conditionType(readySuffix)), role: role, group: b.newGroup(id), warnings: map[string]string{},
		overrides: []overrideLayer{{spec.Overrides, b.fieldPath(groupID{role: id.role})}, {spec.RoleGroups[id.name].Overrides, b.fieldPath(id)}},
	}
	g.Suspend = b.isStopped(id.role)
	g.addHooks(BeforeGroup, g.group)
	for _, stage := range []func() error{
		g.foldConfig, g.setImage, g.resolveLogs, g.derive, g.resolveVolumes, g.collectSidecars,
		g.addFiles, g.addServices, g.addNetworkPolicy, g.addExtras, g.addWorkload, g.addMetricsService,
	} {
		if g.Err = stage(); g.Err != nil {
			return g.componentBuilder, nil
		}
	}
	if g.Err = g.deferredWait; g.Err != nil {
		return g.componentBuilder, nil
	}
	g.addHooks(AfterGroup, g.group)
	return g.componentBuilder, g.group
}

func (g *groupBuilder[T, C]) setImage() (err error) {
	g.image, err = g.resolveImage(g.role.Image, ptr.Deref(g.spec.Image, v1alpha1.Image{}))
	g.group.Image, g.identity = g.image, g.identityLabels(g.id, g.image.Version)
	return err
}

func (g *groupBuilder[T, C]) derive() (err error) {
	if g.product.Derive != nil {
		g.derived, err = g.product.Derive(g.cluster, g.group, g.facts)
	}
	if err == nil {
		maps.Copy(g.warnings, g.derived.Warnings)
		return nil
	}
	// A product that needs a fact always waits at admission, which must not hide a misspelling.
	_, _, patchErr := pod.Base{Main: g.mainName()}.Patch(collectPodOverrides(g.overrides)...)
	return cmp.Or(toInvalidError(patchErr), err)
}

func (g *groupBuilder[T, C]) addExtras() error {
	return g.addObjects("Derived.Objects", g.derived.Objects)
}

// addFiles adds the ConfigMap and, for sensitive files, a Secret. An override of a file that the
// product does not have adds that file.
func (g *groupBuilder[T, C]) addFiles() error {
	overrides, err := collectFileOverrides(g.overrides, g.role.JVMArgumentsFile)
	if err != nil {
		return err
	}
	files, derived := map[string]*configfile.File{}, slices.Concat(g.derived.Files, g.logFiles)
	for i, f := range derived {
		if _, twice := files[f.Path]; twice {
			return errors.New("the product derives two files named " + f.Path)
		}
		files[f.Path] = &derived[i]
	}
	for path := range overrides {
		if files[path] == nil {
			files[path] = &configfile.File{Path: path}
		}
	}
	g.files = slices.Sorted(maps.Keys(files))
	texts := map[string]string{}
	for _, path := range g.files {
		text, fileErr := configfile.RenderText(*files[path], overrides[path]...)
		texts[path], err = text, errors.Join(err, toInvalidError(fileErr))
	}
	if err != nil {
		return err
	}
	data, items, err := configfile.Pack(texts)
	if refusal, ok := errors.AsType[*configfile.Error](err); ok && len(overrides[refusal.File]) > 0 {
		refusal.Layer = overrides[refusal.File][len(overrides[refusal.File])-1].Layer
	}
	if err != nil {
		return toInvalidError(err)
	}
	return g.addFileObjects(files, data, items, func() (all merge.Trace) {
		for _, path := range g.files {
			_, trace, _ := configfile.Render(*files[path], overrides[path]...) // it has succeeded above
			all = append(all, prefixTrace(path, trace)...)
		}
		return all
	})
}

func (g *groupBuilder[T, C]) addFileObjects(files map[string]*configfile.File, data map[string]string, items []corev1.KeyToPath, trace func() merge.Trace) error {
	name := corev1.LocalObjectReference{Name: g.objectName(g.id)}
	secretData := map[string][]byte{}
	var plain, sensitive []corev1.KeyToPath
	for _, item := range items {
		if files[item.Path].Reloadable {
			g.reloadable = append(g.reloadable, item.Key)
		}
		if !files[item.Path].Sensitive {
			plain = append(plain, item)
			continue
		}
		sensitive, secretData[item.Key] = append(sensitive, item), []byte(data[item.Key])
		delete(data, item.Key)
	}
	objects := []object.Object{&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: name.Name}, Data: data}}
	g.sources = []corev1.VolumeProjection{{ConfigMap: &corev1.ConfigMapProjection{LocalObjectReference: name, Items: omitPlainItems(plain)}}}
	if len(sensitive) > 0 {
		objects = append(objects, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: name.Name}, Data: secretData})
		g.sources = append(g.sources, corev1.VolumeProjection{Secret: &corev1.SecretProjection{LocalObjectReference: name, Items: omitPlainItems(sensitive)}})
	}
	for _, obj := range objects {
		prepared, err := g.prepare(obj, nil)
		if err != nil {
			return err
		}
		g.manage(prepared, trace)
	}
	return nil
}

// omitPlainItems returns none if each key is its own path, so that a new file does not change the pod template.
func omitPlainItems(items []corev1.KeyToPath) []corev1.KeyToPath {
	if slices.ContainsFunc(items, func(item corev1.KeyToPath) bool { return item.Key != item.Path }) {
		return items
	}
	return nil
}

func (g *groupBuilder[T, C]) addServices() error {
	annotations := ptr.Deref(g.config.ServiceAnnotations, v1alpha1.ServiceAnnotations{})
	headless := g.buildService(headlessSuffix, g.role.findPorts(g.role.ServicePorts...), annotations.Headless)
	headless.Spec.ClusterIP, headless.Spec.PublishNotReadyAddresses = corev1.ClusterIPNone, g.role.PublishNotReadyAddresses
	if _, err := g.add(headless); err != nil || len(g.role.ServicePorts) == 0 {
		return err
	}
	client := g.buildService("", g.clientPorts(), annotations.Client)
	client.Labels = labels.Set{serviceSlotLabel: "client"}
	class := cmp.Or(ptr.Deref(g.config.ListenerClass, ""), g.derived.ListenerClass)
	if err := g.deferWait(platform.ExposeService(g.facts, client, g.findConfigField("listenerClass"), class)); err != nil {
		return err
	}
	_, err := g.add(client)
	return err
}

func (g *groupBuilder[T, C]) addMetricsService() error {
	if g.role.MetricsPort == "" {
		return nil
	}
	annotations := labels.Set{"prometheus.io/scrape": "true", "prometheus.io/scheme": cmp.Or(g.role.MetricsScheme, "http"), "prometheus.io/port": strconv.Itoa(int(g.role.findPort(g.role.MetricsPort).ContainerPort))}
	if g.role.MetricsPath != "" {
		annotations["prometheus.io/path"] = g.role.MetricsPath
	}
	maps.Copy(annotations, ptr.Deref(g.config.ServiceAnnotations, v1alpha1.ServiceAnnotations{}).Metrics)
	service := g.buildService(metricsSuffix, g.role.findPorts(g.role.MetricsPort), annotations)
	service.Labels = labels.Set{platform.MetricsServiceLabel: "true", "prometheus.io/scrape": "true"}
	service.Spec.ClusterIP, service.Spec.Ports[0].Name = corev1.ClusterIPNone, "metrics"
	_, err := g.add(service)
	return err
}

func (g *groupBuilder[T, C]) buildService(suffix string, ports []corev1.ContainerPort, annotations map[string]string) *corev1.Service {
	service := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Name: g.objectName(g.id) + suffix, Annotations: annotations}, Spec: corev1.ServiceSpec{Selector: g.selector(g.id)}}
	for _, port := range ports {
		service.Spec.Ports = append(service.Spec.Ports, corev1.ServicePort{Name: port.Name, Protocol: port.Protocol, Port: port.ContainerPort, TargetPort: intstr.FromInt32(port.ContainerPort)})
	}
	return service
}
