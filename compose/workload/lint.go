package workload

import (
	"math"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/manifest"
	"github.com/armature-go/armature/compose/lint"
)

type value = lint.Value

// volumeLints check the properties. All other lints check the object.
var volumeLints = []compose.Lint{
	manifest.NameLint("volumes.*.name"),
	lint.Unique("volumes", "*.name", "another volume has this name", nil),
	lint.Rule("volumes.*", "a volume needs exactly one source", "write one of claim, configMap, secret, emptyDir, or another source of Kubernetes",
		func(v value) bool { return len(sourcesOf(v)) != 1 }),
	lint.Rule("volumes.*.subPath|readOnly", "this has no effect without mountPath", "add mountPath", func(v value) bool { return !v.Sibling("mountPath").IsSet() }),
	lint.Required("volumes.*.configMap.name"),
	lint.Required("volumes.*.secret.secretName"),
	lint.Required("volumes.*.hostPath.path"),
	lint.Required("volumes.*.persistentVolumeClaim.claimName"),
}

func strategyLints(strategy, other string) []compose.Lint {
	return []compose.Lint{
		lint.Enum(strategy+".type", "RollingUpdate", other),
		lint.Rule(strategy+".rollingUpdate", "the strategy "+other+" does not roll", "remove rollingUpdate", func(v value) bool { return v.Sibling("type").Is(other) }),
		lint.Rule(strategy+".rollingUpdate.*", "this is neither a number of pods nor a percentage", "write a value such as 1 or 25%", lint.Not(lint.Matches(`^\d+%?$`))),
	}
}

// templateLints returns the lints for an object with a pod template at the path.
func templateLints(template string) []compose.Lint {
	const counts = ".replicas|minReadySeconds|backoffLimit|completions|parallelism|activeDeadlineSeconds|ttlSecondsAfterFinished"
	pod := template + ".spec"
	container := pod + ".containers|initContainers.*"
	return slices.Concat(containerLints(container), probeLints(container), resourceLints(container), manifest.ClaimLints("spec.volumeClaimTemplates.*.spec"), []compose.Lint{
		lint.Range(strings.TrimSuffix(template, ".template")+counts, 0, math.MaxInt32),
		lint.Range("spec.startingDeadlineSeconds|successfulJobsHistoryLimit|failedJobsHistoryLimit", 0, math.MaxInt32),
		manifest.LabelsLint(template + ".metadata.labels"),
		manifest.LabelsLint(pod + ".nodeSelector"),
		manifest.ReferenceLint(pod + ".serviceAccountName|priorityClassName"),
		lint.Enum(pod+".tolerations.*.operator", "Equal", "Exists", "Lt", "Gt"),
		lint.Enum(pod+".tolerations.*.effect", "NoSchedule", "PreferNoSchedule", "NoExecute"),
		lint.Rule(pod+".tolerations.*", "a toleration has either the operator Exists and no value, or a key", "add key, or write operator: Exists without value", func(v value) bool {
			exists := v.Get("operator").Is("Exists")
			return exists && v.Has("value") || !exists && !v.Has("key")
		}),
		lint.Unique(pod, "containers|initContainers.*.name", "another container has this name", nil),
		lint.Rule(container+".volumeMounts.*.name", "the pod has no volume of this name", "add it to volumes", func(v value) bool {
			return !v.Root().Contains(pod+".volumes.*.name", v.Text()) && !v.Root().Contains("spec.volumeClaimTemplates.*.metadata.name", v.Text())
		}),
	})
}

func containerLints(container string) []compose.Lint {
	return []compose.Lint{
		lint.Required(container + ".name|image"),
		manifest.NameLint(container + ".name"),
		manifest.PortLint(container + ".ports.*.containerPort?"),
		manifest.PortLint(container + ".ports.*.name"),
		lint.Enum(container+".ports.*.protocol", "TCP", "UDP", "SCTP"),
		lint.Unique(container, "ports.*.name", "another port has this name", nil),
		lint.Rule(container+".env.*.name?", "this is not the name of an environment variable", "use printable ASCII characters other than =", lint.Fails(validation.IsRelaxedEnvVarName)),
		lint.Unique(container, "env.*.name", "another variable has this name", nil),
		lint.Rule(container+".env.*.valueFrom", "the variable already has a value", "keep value or valueFrom", func(v value) bool { return v.Sibling("value").IsSet() }),
		lint.ExactlyOne(container+".env.*.valueFrom", "secretKeyRef", "configMapKeyRef", "fieldRef", "resourceFieldRef", "fileKeyRef"),
		lint.Required(container + ".env.*.valueFrom.secretKeyRef|configMapKeyRef.name|key"),
		lint.ExactlyOne(container+".envFrom.*", "secretRef", "configMapRef"),
		lint.Required(container + ".envFrom.*.secretRef|configMapRef.name"),
		manifest.ReferenceLint(container + ".envFrom.*.*.name"),
		manifest.ReferenceLint(container + ".env.*.valueFrom.*.name"),
		lint.Rule(container+".env.*.valueFrom.secretKeyRef|configMapKeyRef.key", "no Secret or ConfigMap can have this key", "use letters, digits, -, _ and .", lint.Fails(validation.IsConfigMapKey)),
		lint.Required(container + ".volumeMounts.*.name|mountPath"),
		lint.Unique(container, "volumeMounts.*.mountPath", "another volume is mounted at this path", path.Clean),
		lint.ExactlyOne(container+".lifecycle.postStart|preStop", "exec", "httpGet", "sleep"),
	}
}

func probeLints(container string) []compose.Lint {
	probe := container + ".livenessProbe|readinessProbe|startupProbe"
	return []compose.Lint{
		lint.ExactlyOne(probe, "httpGet", "tcpSocket", "grpc", "exec"),
		lint.Required(probe + ".exec.command"),
		lint.Range(probe+".*", 0, math.MaxInt32),
		lint.Enum(container+".livenessProbe|startupProbe.successThreshold", "1"),
		manifest.PortLint(probe + ".httpGet|tcpSocket|grpc.port?"),
		lint.Rule(probe+".httpGet|tcpSocket.port", "the container has no port of this name", "write a number, a name from ports, or http for the property port", func(v value) bool {
			name, named := v.Raw().(string)
			return named && !v.Root().At(v.Path()[:len(v.Path())-3]).Contains("ports.*.name", name)
		}),
	}
}

func resourceLints(container string) []compose.Lint {
	amount := container + ".resources.requests|limits.*"
	return []compose.Lint{
		lint.Rule(amount, "containers have no resource of this name", "write cpu, memory, ephemeral-storage, hugepages-<size>, or a name with a vendor's domain",
			func(v value) bool { _, known := resourceUnit(v.Key()); return !known }),
		lint.Rule(amount, "the amount is negative", "write zero or more", func(v value) bool { return v.Quantity().Sign() < 0 }),
		lint.Rule(amount, "this resource comes in whole units", "write an integer, or a multiple of the page size", func(v value) bool {
			unit, known := resourceUnit(v.Key())
			return known && v.Quantity().MilliValue()%unit != 0
		}),
	}
}

// resourceUnit returns the smallest amount of a resource, in thousandths.
func resourceUnit(name string) (unit int64, known bool) {
	if size, ok := strings.CutPrefix(name, "hugepages-"); ok {
		page, err := resource.ParseQuantity(size)
		return page.MilliValue(), err == nil && page.MilliValue() > 0
	}
	if !strings.Contains(name, "/") {
		return 1, slices.Contains([]string{"cpu", "memory", "ephemeral-storage"}, name)
	}
	return 1000, len(validation.IsQualifiedName(name)) == 0 && !strings.Contains(name, "kubernetes.io/") && !strings.HasPrefix(name, "requests.")
}
