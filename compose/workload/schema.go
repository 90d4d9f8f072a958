package workload

import (
	"maps"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/manifest"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/schema"
)

// sharedFields are the properties of all types: fields of the main container, fields of the pod,
// and those that have another name or shape in the object.
type sharedFields struct{ container, pod, other property.Fields }

func newSharedFields() sharedFields {
	volume := schema.OfType[corev1.Volume]().Properties
	maps.Copy(volume, property.Fields{
		"name":      property.Required(property.String("the name of the volume")),
		"mountPath": property.String("where the main container mounts it"),
		"subPath":   property.String("the part of the volume to mount"),
		"readOnly":  property.Boolean("whether the mount is read-only"),
		"claim":     property.Object("a PersistentVolumeClaim to create, instead of another source", manifest.ClaimFields()),
	})
	return sharedFields{
		container: property.Fields{
			"image":           property.Required(property.String("the image, with a tag other than latest or with a digest")),
			"imagePullPolicy": property.String("when nodes pull the image", "Always", "IfNotPresent", "Never"),
			"command":         property.Strings("replaces the entrypoint of the image"),
			"args":            property.Strings("arguments of the command"),
			"workingDir":      property.String("the working directory"),
			"env":             property.Of[[]corev1.EnvVar]("environment variables"),
			"envFrom":         property.Of[[]corev1.EnvFromSource]("ConfigMaps and Secrets whose keys become environment variables"),
			"resources":       property.Of[corev1.ResourceRequirements]("requests and limits; default to those of the policy, then to 100m and 128Mi"),
			"lifecycle":       property.Of[corev1.Lifecycle]("hooks of the container"),
			"securityContext": property.Of[corev1.SecurityContext]("the security context of the main container"),
		},
		pod: property.Fields{
			"initContainers":                property.Of[[]corev1.Container]("containers that run first"),
			"affinity":                      property.Of[corev1.Affinity]("scheduling constraints"),
			"nodeSelector":                  property.Of[map[string]string]("labels of the nodes to run on"),
			"tolerations":                   property.Of[[]corev1.Toleration]("taints that the pods tolerate"),
			"topologySpreadConstraints":     property.Of[[]corev1.TopologySpreadConstraint]("how the pods spread"),
			"imagePullSecrets":              property.Of[[]corev1.LocalObjectReference]("Secrets to pull images with"),
			"priorityClassName":             property.String("the PriorityClass"),
			"serviceAccountName":            property.String("an existing ServiceAccount; by default the component gets its own"),
			"terminationGracePeriodSeconds": property.Integer("how long a pod may take to stop"),
			"hostNetwork":                   property.Boolean("uses the network of the node, if the policy allows it"),
			"hostPID":                       property.Boolean("sees the processes of the node, if the policy allows it"),
			"hostIPC":                       property.Boolean("uses the IPC of the node, if the policy allows it"),
		},
		other: property.Fields{
			"ports":              property.Of[[]corev1.ContainerPort]("named ports of the main container"),
			"sidecars":           property.Of[[]corev1.Container]("containers that run beside the main one"),
			"volumes":            property.Objects("volumes of the pod, each with any source of Kubernetes or with claim", volume),
			"podLabels":          property.Of[map[string]string]("more labels of the pods"),
			"podAnnotations":     property.Of[map[string]string]("annotations of the pods"),
			"podSecurityContext": property.Of[corev1.PodSecurityContext]("the security context of the pod"),
			"probes": property.Object("probes of the main container", property.Fields{
				"liveness":  property.Of[corev1.Probe]("restarts the container when it fails"),
				"readiness": property.Of[corev1.Probe]("takes the pod out of its Service while it fails"),
				"startup":   property.Of[corev1.Probe]("delays the other probes until it succeeds"),
			}),
		},
	}
}

var (
	replicasField = property.Integer("the number of pods; defaults to that of the policy, then to 1")
	minReadyField = property.Integer("how long a pod has to be ready to count as available")
)

func deploymentFields() property.Fields {
	return property.Fields{
		"replicas": replicasField, "minReadySeconds": minReadyField,
		"strategy": property.Of[appsv1.DeploymentStrategy]("how new pods replace old ones"),
	}
}

func statefulSetFields() property.Fields {
	return property.Fields{
		"replicas": replicasField, "minReadySeconds": minReadyField,
		"updateStrategy":      property.Of[appsv1.StatefulSetUpdateStrategy]("how new pods replace old ones"),
		"podManagementPolicy": property.String("whether pods start one after the other", "OrderedReady", "Parallel"),
	}
}

func daemonSetFields() property.Fields {
	return property.Fields{
		"minReadySeconds": minReadyField,
		"updateStrategy":  property.Of[appsv1.DaemonSetUpdateStrategy]("how new pods replace old ones"),
	}
}

func jobSections(spec schema.Path) []section {
	return []section{
		{spec, property.Fields{
			"backoffLimit":            property.Integer("retries before the Job fails"),
			"completions":             property.Integer("how many pods have to succeed"),
			"parallelism":             property.Integer("how many pods run at once"),
			"activeDeadlineSeconds":   property.Integer("how long the Job may run"),
			"ttlSecondsAfterFinished": property.Integer("how long a finished Job stays"),
		}},
		{spec.Field("template").Field("spec"), property.Fields{
			"restartPolicy": property.Default("OnFailure", property.String("whether a failed container restarts in its pod", "OnFailure", "Never")),
		}},
	}
}

func cronJobFields() property.Fields {
	return property.Fields{
		"schedule":                   property.Required(property.String("when it runs, in cron format")),
		"timeZone":                   property.String("the time zone of the schedule"),
		"concurrencyPolicy":          property.String("what happens while the last Job still runs", "Allow", "Forbid", "Replace"),
		"suspend":                    property.Boolean("starts no Jobs"),
		"startingDeadlineSeconds":    property.Integer("how late a Job may start"),
		"successfulJobsHistoryLimit": property.Integer("how many successful Jobs stay"),
		"failedJobsHistoryLimit":     property.Integer("how many failed Jobs stay"),
	}
}

func (h *handler) describe(other property.Fields) compose.About {
	fields := maps.Clone(other)
	for _, s := range h.sections {
		maps.Copy(fields, s.fields)
	}
	if h.serves {
		fields["port"] = property.Integer("the main TCP port, named http; 80 for a webservice without ports")
	}
	about := property.About(h.name, h.summary, fields)
	about.Tier = h.tier
	return about
}
