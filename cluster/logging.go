package cluster

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/cluster/logging"
	"github.com/armature-go/armature/cluster/pod"
	"github.com/armature-go/armature/cluster/sidecar"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/merge"
)

const aggregatorField = "spec.clusterConfig.vectorAggregatorConfigMapName"

func (g *groupBuilder[T, C]) loggingConfig() v1alpha1.Logging {
	return ptr.Deref(g.config.Logging, v1alpha1.Logging{})
}

// resolveLogs runs before Derive, which may need to know where containers log to.
func (g *groupBuilder[T, C]) resolveLogs() error {
	g.shipsLogs = g.checkVectorGates()
	for _, p := range g.role.Logs {
		user := g.loggingConfig().Containers[p.Container]
		settings, problem := p.Resolve(user)
		if problem != nil {
			return g.refuseConfig(problem.Problem, append([]string{"logging", "containers", p.Container}, problem.Path...)...)
		}
		if g.shipsLogs {
			settings.Path = p.Path()
		}
		g.group.Logs = append(g.group.Logs, settings)
		if err := g.addLogFile(p.Container, settings, user.Custom); err != nil {
			return err
		}
	}
	if !g.shipsLogs {
		return nil
	}
	return g.addVector()
}

// refuseConfig returns an error about a field of config whose path may have keys with dots.
func (g *groupBuilder[T, C]) refuseConfig(problem string, path ...string) error {
	field := strings.Join(path, ".")
	return toInvalidError(&merge.Error{Layer: strings.TrimSuffix(g.findConfigField(field), "."+field), Path: path, Problem: problem})
}

// checkVectorGates reports whether the pods get Vector, and warns if the user asks for it in vain.
func (g *groupBuilder[T, C]) checkVectorGates() bool {
	if !ptr.Deref(g.loggingConfig().EnableVectorAgent, false) {
		return false
	}
	supported := len(g.role.Logs) > 0 && (g.catalog.VectorAggregator != nil || g.role.OwnsVectorConfig)
	if !supported {
		g.warnings["VectorSidecarSkipped"] = g.findConfigField("logging.enableVectorAgent") + " has no effect: the operator ships no logs of role " + g.id.role
	}
	return supported
}

// addLogFile adds the configuration of a logging library. A custom one is copied, so that overrides
// and restarts treat it like any other file.
func (g *groupBuilder[T, C]) addLogFile(container string, settings logging.Settings, custom *v1alpha1.CustomLogging) error {
	file, rendered := settings.Render()
	if !rendered {
		return nil
	}
	if custom != nil {
		data, err := g.requireConfigMap(g.findConfigField("logging.containers."+container+".custom")+".configMap", custom.ConfigMap, file.Path)
		if err := g.deferPodWait(err); err != nil {
			return err
		}
		if data != nil {
			file.Values, file.Text = nil, data[file.Path]
		}
	}
	g.logFiles = append(g.logFiles, file)
	return nil
}

func (g *groupBuilder[T, C]) addVector() error {
	vector := sidecar.Vector{ConfigMap: g.objectName(g.id), Logs: g.group.Logs, Namespace: g.owner.GetNamespace(), Cluster: g.owner.GetName(), Role: g.id.role, RoleGroup: g.id.name}
	if g.sidecars = append(g.sidecars, vector.Sidecar()); g.role.OwnsVectorConfig {
		return nil
	}
	name := *g.catalog.VectorAggregator
	if name == "" {
		return &condition.InvalidError{Field: aggregatorField, Problem: "it is missing, and " + g.id.String() + " enables the Vector agent", Fix: "name a ConfigMap with the key ADDRESS"}
	}
	data, err := g.requireConfigMap(aggregatorField, name, "ADDRESS")
	if err := g.deferPodWait(err); err != nil {
		return err
	}
	aggregator, err := sidecar.ParseAggregator(data)
	if err != nil && data != nil { // while the group waits, the file exists for overrides to be checked
		return &condition.InvalidError{Field: aggregatorField, Problem: fmt.Sprintf("%s cannot use ConfigMap %s: %v", g.id, name, err)}
	}
	g.logFiles = append(g.logFiles, vector.Render(aggregator))
	return nil
}

// mountLogs gives each producer its directory while Vector runs.
func (g *groupBuilder[T, C]) mountLogs(template *corev1.PodTemplateSpec) error {
	if g.shipsLogs && !slices.Contains(g.files, sidecar.VectorFile) {
		return errors.New("the product sets OwnsVectorConfig, but derives no " + sidecar.VectorFile)
	}
	for _, p := range g.role.Logs {
		c := pod.FindContainer(template, p.Container)
		if c == nil {
			return fmt.Errorf("the product declares a log of container %s, which the pod does not have", p.Container)
		}
		isMounted := func(m corev1.VolumeMount) bool {
			return m.Name == logging.VolumeName && m.MountPath == p.Mount().MountPath
		}
		if g.shipsLogs && !slices.ContainsFunc(c.VolumeMounts, isMounted) {
			c.VolumeMounts = append(c.VolumeMounts, p.Mount())
		}
	}
	return nil
}

// checkLogContainers refuses log settings for a container that the final pod does not have, and
// warns about those that nothing reads.
func (g *groupBuilder[T, C]) checkLogContainers(template *corev1.PodTemplateSpec) error {
	for _, name := range slices.Sorted(maps.Keys(g.loggingConfig().Containers)) {
		if pod.FindContainer(template, name) == nil {
			return g.refuseConfig("the pods of "+g.id.String()+" have no such container; the main one is "+g.mainName(), "logging", "containers", name)
		}
		user := g.loggingConfig().Containers[name]
		isCustom := user.Custom != nil
		if isCustom && len(user.Loggers) > 0 {
			g.warnings["LoggersIgnored"] = g.findConfigField("logging.containers."+name+".loggers") + " has no effect: the custom file replaces the generated one"
		}
		if !slices.ContainsFunc(g.role.Logs, func(p logging.Producer) bool { return p.Container == name && (p.Framework != "" || !isCustom) }) {
			g.warnings["LoggingIgnored"] = g.findConfigField("logging.containers."+name) + " has no effect: the operator does not configure the log of that container"
		}
	}
	return nil
}
