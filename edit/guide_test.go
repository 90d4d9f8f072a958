package edit_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/armature-go/armature/edit"
)

var row = regexp.MustCompile("(?m)^\\|[^|`]+\\| `(.+)` \\|$")

// The lines of Go in docs/guides/mutations.md are among the recipes below, so they compile.
func TestEveryLineOfTheGuideIsHere(t *testing.T) {
	page, err := os.ReadFile("../docs/guides/mutations.md")
	if err != nil {
		t.Fatal(err)
	}
	var written []string
	for _, found := range row.FindAllStringSubmatch(string(page), -1) {
		written = append(written, found[1])
	}
	source, err := os.ReadFile("guide_test.go")
	if err != nil {
		t.Fatal(err)
	}
	_, functions, _ := strings.Cut(string(source), "\n// Recipes, by kind.\n")
	var compiled []string
	for line := range strings.Lines(functions) {
		if code, indented := strings.CutPrefix(line, "\t"); indented {
			compiled = append(compiled, strings.TrimRight(code, "\n"))
		}
	}
	if len(written) == 0 {
		t.Fatal("the guide has no lines of Go")
	}
	for _, line := range written {
		if !slices.Contains(compiled, line) {
			t.Errorf("the guide has a line that is not among the recipes: %s", line)
		}
	}
}

// Objects that say nothing are where maps and lists are nil.
func TestEveryLineOfTheGuideRunsOnEmptyObjects(*testing.T) {
	guideLabelsAndAnnotations(&appsv1.Deployment{})
	guidePods(&corev1.PodSpec{}, func(*corev1.Container) error { return nil })
	guideContainers(&corev1.Container{})
	guideDeployments(&appsv1.Deployment{})
	guideStatefulsets(&appsv1.StatefulSet{})
	guideDaemonsetsAndReplicasets(&appsv1.DaemonSet{}, &appsv1.ReplicaSet{})
	guideJobsAndCronjobs(&batchv1.Job{}, &batchv1.CronJob{})
	guideServices(&corev1.Service{})
	guideIngresses(&networkingv1.Ingress{})
	guideAutoscalers(&autoscalingv2.HorizontalPodAutoscaler{}, autoscalingv2.MetricSpec{})
	guideVolumeClaimsAndVolumes(&corev1.PersistentVolumeClaim{}, &corev1.PersistentVolume{})
	guideDisruptionBudgets(&policyv1.PodDisruptionBudget{})
	guideNetworkPolicies(&networkingv1.NetworkPolicy{}, networkingv1.NetworkPolicyIngressRule{}, networkingv1.NetworkPolicyEgressRule{})
	guideRights(&rbacv1.Role{}, &rbacv1.ClusterRole{}, &rbacv1.RoleBinding{}, &corev1.ServiceAccount{}, rbacv1.PolicyRule{})
	guideConfigmapsAndSecrets(&corev1.ConfigMap{}, &corev1.Secret{}, &appsv1.Deployment{})
	guideObjectsWithoutGoTypes(&unstructured.Unstructured{Object: map[string]any{}})
}

// Recipes, by kind.

func guideLabelsAndAnnotations(d *appsv1.Deployment) {
	edit.Put(&d.Labels, "team", "shop")
	delete(d.Labels, "team")
	edit.Put(&d.Annotations, "example.com/owner", "shop")
	delete(d.Annotations, "example.com/owner")
	edit.Put(&d.Spec.Template.Labels, "team", "shop")
	edit.Put(&d.Spec.Template.Annotations, "example.com/owner", "shop")
}

func guidePods(pod *corev1.PodSpec, addTracer func(*corev1.Container) error) {
	edit.Ensure(&pod.Containers, corev1.Container{Name: "tracer", Image: "example.com/tracer:3"})
	edit.RemoveNamed(&pod.Containers, "tracer")
	edit.Containers(pod, edit.Named("web"), addTracer)
	edit.Containers(pod, edit.Named("web", "worker"), addTracer)
	edit.Containers(pod, edit.All(), addTracer)
	edit.Containers(pod, edit.NotNamed("tracer"), addTracer)
	edit.Containers(pod, edit.At(0), addTracer)
	edit.Containers(pod, edit.Where("with a port", func(_ int, c corev1.Container) bool { return len(c.Ports) > 0 }), addTracer)
	edit.Containers(pod, edit.Optional(edit.Named("web")), addTracer)
	edit.Ensure(&pod.InitContainers, corev1.Container{Name: "migrate", Image: "example.com/shop:2"})
	edit.RemoveNamed(&pod.InitContainers, "migrate")
	edit.InitContainers(pod, edit.Named("migrate"), addTracer)
	edit.Ensure(&pod.Volumes, corev1.Volume{Name: "tls", VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: "shop"}}})
	edit.RemoveNamed(&pod.Volumes, "tls")
	edit.Ensure(&pod.Tolerations, corev1.Toleration{Key: "gpu", Operator: corev1.TolerationOpExists})
	edit.Remove(&pod.Tolerations, corev1.Toleration{Key: "gpu", Operator: corev1.TolerationOpExists})
	pod.Tolerations = slices.DeleteFunc(pod.Tolerations, func(t corev1.Toleration) bool { return t.Key == "gpu" })
	edit.Put(&pod.NodeSelector, "disk", "ssd")
	delete(pod.NodeSelector, "disk")
	edit.Ensure(&pod.ImagePullSecrets, corev1.LocalObjectReference{Name: "registry"})
	edit.RemoveNamed(&pod.ImagePullSecrets, "registry")
	edit.Ensure(&pod.TopologySpreadConstraints, corev1.TopologySpreadConstraint{TopologyKey: corev1.LabelTopologyZone, WhenUnsatisfiable: corev1.ScheduleAnyway, MaxSkew: 1})
	pod.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{}}
	edit.Ensure(&pod.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution, corev1.PodAffinityTerm{TopologyKey: corev1.LabelHostname})
	pod.ServiceAccountName = "shop"
	pod.PriorityClassName = "high"
	pod.HostNetwork = true
	pod.HostPID = true
	pod.HostIPC = true
	pod.SecurityContext = &corev1.PodSecurityContext{RunAsNonRoot: new(true)}
}

func guideContainers(c *corev1.Container) {
	edit.Ensure(&c.Env, corev1.EnvVar{Name: "LOG", Value: "info"})
	edit.Ensure(&c.Env, corev1.EnvVar{Name: "LOG", Value: "info"}, corev1.EnvVar{Name: "TZ", Value: "UTC"})
	edit.RemoveNamed(&c.Env, "LOG", "TZ")
	edit.Ensure(&c.EnvFrom, corev1.EnvFromSource{ConfigMapRef: &corev1.ConfigMapEnvSource{LocalObjectReference: corev1.LocalObjectReference{Name: "shop"}}})
	edit.Ensure(&c.Args, "--verbose", "--json")
	edit.Remove(&c.Args, "--verbose", "--json")
	edit.Ensure(&c.Ports, corev1.ContainerPort{Name: "web", ContainerPort: 8080, Protocol: corev1.ProtocolTCP})
	edit.RemoveNamed(&c.Ports, "web")
	edit.Remove(&c.Ports, corev1.ContainerPort{ContainerPort: 8080})
	edit.Ensure(&c.VolumeMounts, corev1.VolumeMount{Name: "tls", MountPath: "/etc/tls", ReadOnly: true})
	edit.RemoveNamed(&c.VolumeMounts, "/etc/tls")
	edit.Ensure(&c.VolumeDevices, corev1.VolumeDevice{Name: "data", DevicePath: "/dev/xvda"})
	edit.PutQuantity(&c.Resources.Limits, corev1.ResourceMemory, resource.MustParse("1Gi"))
	edit.PutQuantity(&c.Resources.Requests, corev1.ResourceCPU, resource.MustParse("100m"))
	c.Resources = corev1.ResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m")}}
	c.ReadinessProbe = &corev1.Probe{PeriodSeconds: 5}
	c.Image = "example.com/shop:2"
}

func guideDeployments(d *appsv1.Deployment) {
	d.Spec.Replicas = new(int32(3))
	d.Spec.Paused = true
	d.Spec.MinReadySeconds = 10
	d.Spec.RevisionHistoryLimit = new(int32(3))
	d.Spec.ProgressDeadlineSeconds = new(int32(300))
}

func guideStatefulsets(s *appsv1.StatefulSet) {
	s.Spec.Replicas = new(int32(3))
	s.Spec.ServiceName = "db"
	s.Spec.PodManagementPolicy = appsv1.ParallelPodManagement
	s.Spec.UpdateStrategy.Type = appsv1.OnDeleteStatefulSetStrategyType
	s.Spec.RevisionHistoryLimit = new(int32(3))
	s.Spec.MinReadySeconds = 10
	s.Spec.PersistentVolumeClaimRetentionPolicy = &appsv1.StatefulSetPersistentVolumeClaimRetentionPolicy{WhenDeleted: appsv1.DeletePersistentVolumeClaimRetentionPolicyType}
	edit.Ensure(&s.Spec.VolumeClaimTemplates, corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: "data"}})
	edit.RemoveNamed(&s.Spec.VolumeClaimTemplates, "data")
}

func guideDaemonsetsAndReplicasets(ds *appsv1.DaemonSet, rs *appsv1.ReplicaSet) {
	ds.Spec.UpdateStrategy.Type = appsv1.OnDeleteDaemonSetStrategyType
	ds.Spec.MinReadySeconds = 10
	ds.Spec.RevisionHistoryLimit = new(int32(3))
	rs.Spec.Replicas = new(int32(3))
	rs.Spec.MinReadySeconds = 10
}

func guideJobsAndCronjobs(job *batchv1.Job, cron *batchv1.CronJob) {
	job.Spec.Completions = new(int32(3))
	job.Spec.Parallelism = new(int32(3))
	job.Spec.BackoffLimit = new(int32(3))
	job.Spec.ActiveDeadlineSeconds = new(int64(300))
	job.Spec.TTLSecondsAfterFinished = new(int32(300))
	job.Spec.CompletionMode = new(batchv1.IndexedCompletion)
	cron.Spec.Schedule = "0 3 * * *"
	cron.Spec.ConcurrencyPolicy = batchv1.ForbidConcurrent
	cron.Spec.StartingDeadlineSeconds = new(int64(300))
	cron.Spec.SuccessfulJobsHistoryLimit = new(int32(3))
	cron.Spec.FailedJobsHistoryLimit = new(int32(3))
	cron.Spec.TimeZone = new("Europe/Berlin")
}

func guideServices(svc *corev1.Service) {
	svc.Spec.Type = corev1.ServiceTypeNodePort
	edit.Ensure(&svc.Spec.Ports, corev1.ServicePort{Name: "web", Port: 80})
	edit.RemoveNamed(&svc.Spec.Ports, "web")
	svc.Spec.Selector = map[string]string{"app": "shop"}
	edit.Put(&svc.Spec.Selector, "tier", "web")
	delete(svc.Spec.Selector, "tier")
	svc.Spec.SessionAffinity = corev1.ServiceAffinityClientIP
	svc.Spec.SessionAffinityConfig = &corev1.SessionAffinityConfig{ClientIP: &corev1.ClientIPConfig{TimeoutSeconds: new(int32(60))}}
	svc.Spec.PublishNotReadyAddresses = true
	svc.Spec.ExternalTrafficPolicy = corev1.ServiceExternalTrafficPolicyLocal
	svc.Spec.InternalTrafficPolicy = new(corev1.ServiceInternalTrafficPolicyLocal)
	svc.Spec.LoadBalancerSourceRanges = []string{"192.0.2.0/24"}
	svc.Spec.ExternalName = "shop.example.com"
}

func guideIngresses(ing *networkingv1.Ingress) {
	ing.Spec.IngressClassName = new("nginx")
	ing.Spec.DefaultBackend = &networkingv1.IngressBackend{Service: &networkingv1.IngressServiceBackend{Name: "shop"}}
	edit.Ensure(&ing.Spec.Rules, networkingv1.IngressRule{Host: "shop.example.com"})
	edit.RemoveNamed(&ing.Spec.Rules, "shop.example.com")
	edit.Ensure(&ing.Spec.TLS, networkingv1.IngressTLS{Hosts: []string{"shop.example.com"}, SecretName: "shop"})
	edit.RemoveNamed(&ing.Spec.TLS, "shop.example.com")
}

func guideAutoscalers(hpa *autoscalingv2.HorizontalPodAutoscaler, cpu autoscalingv2.MetricSpec) {
	hpa.Spec.ScaleTargetRef = autoscalingv2.CrossVersionObjectReference{APIVersion: "apps/v1", Kind: "Deployment", Name: "shop"}
	hpa.Spec.MinReplicas = new(int32(2))
	hpa.Spec.MaxReplicas = 10
	edit.Ensure(&hpa.Spec.Metrics, cpu)
	edit.Remove(&hpa.Spec.Metrics, cpu)
	hpa.Spec.Metrics = slices.DeleteFunc(hpa.Spec.Metrics, func(m autoscalingv2.MetricSpec) bool { return m.ContainerResource != nil })
	hpa.Spec.Behavior = &autoscalingv2.HorizontalPodAutoscalerBehavior{}
}

func guideVolumeClaimsAndVolumes(pvc *corev1.PersistentVolumeClaim, pv *corev1.PersistentVolume) {
	edit.PutQuantity(&pvc.Spec.Resources.Requests, corev1.ResourceStorage, resource.MustParse("1Gi"))
	pvc.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	pvc.Spec.StorageClassName = new("fast")
	pvc.Spec.VolumeMode = new(corev1.PersistentVolumeBlock)
	pvc.Spec.VolumeName = "pv-1"
	edit.PutQuantity(&pv.Spec.Capacity, corev1.ResourceStorage, resource.MustParse("1Gi"))
	pv.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	pv.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimRetain
	pv.Spec.StorageClassName = "fast"
	pv.Spec.MountOptions = []string{"noatime"}
	pv.Spec.VolumeMode = new(corev1.PersistentVolumeBlock)
	pv.Spec.NodeAffinity = &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{}}
	edit.Ensure(&pv.Spec.NodeAffinity.Required.NodeSelectorTerms, corev1.NodeSelectorTerm{})
}

func guideDisruptionBudgets(pdb *policyv1.PodDisruptionBudget) {
	pdb.Spec.MinAvailable = new(intstr.FromInt32(1))
	pdb.Spec.MinAvailable = nil
	pdb.Spec.MaxUnavailable = new(intstr.FromString("25%"))
	pdb.Spec.MaxUnavailable = nil
	pdb.Spec.Selector = &metav1.LabelSelector{MatchLabels: map[string]string{"app": "shop"}}
	pdb.Spec.UnhealthyPodEvictionPolicy = new(policyv1.AlwaysAllow)
	pdb.Spec.UnhealthyPodEvictionPolicy = nil
}

func guideNetworkPolicies(np *networkingv1.NetworkPolicy, web networkingv1.NetworkPolicyIngressRule, dns networkingv1.NetworkPolicyEgressRule) {
	np.Spec.PodSelector = metav1.LabelSelector{MatchLabels: map[string]string{"app": "shop"}}
	edit.Ensure(&np.Spec.Ingress, web)
	edit.Remove(&np.Spec.Ingress, web)
	np.Spec.Ingress = nil
	edit.Ensure(&np.Spec.Egress, dns)
	np.Spec.Egress = nil
	np.Spec.PolicyTypes = []networkingv1.PolicyType{networkingv1.PolicyTypeIngress}
}

func guideRights(role *rbacv1.Role, all *rbacv1.ClusterRole, rb *rbacv1.RoleBinding, sa *corev1.ServiceAccount, read rbacv1.PolicyRule) {
	edit.Ensure(&role.Rules, read)
	edit.Remove(&role.Rules, read)
	role.Rules = slices.Delete(role.Rules, 0, min(1, len(role.Rules)))
	role.Rules = nil
	all.AggregationRule = &rbacv1.AggregationRule{ClusterRoleSelectors: []metav1.LabelSelector{{MatchLabels: map[string]string{"shop": "read"}}}}
	edit.Ensure(&rb.Subjects, rbacv1.Subject{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: "ann"})
	edit.Ensure(&rb.Subjects, rbacv1.Subject{Kind: rbacv1.ServiceAccountKind, Namespace: "shop", Name: "web"})
	edit.Remove(&rb.Subjects, rbacv1.Subject{Kind: rbacv1.UserKind, Name: "ann"})
	edit.Remove(&rb.Subjects, rbacv1.Subject{Kind: rbacv1.ServiceAccountKind, Namespace: "shop", Name: "web"})
	edit.Ensure(&sa.ImagePullSecrets, corev1.LocalObjectReference{Name: "registry"})
	edit.RemoveNamed(&sa.ImagePullSecrets, "registry")
	sa.AutomountServiceAccountToken = new(false)
}

func guideConfigmapsAndSecrets(cm *corev1.ConfigMap, secret *corev1.Secret, d *appsv1.Deployment) {
	edit.Put(&cm.Data, "log", "info")
	delete(cm.Data, "log")
	edit.Put(&cm.BinaryData, "logo", []byte{0x89})
	delete(cm.BinaryData, "logo")
	edit.MergeYAML(&cm.Data, "shop.yaml", "log: {level: debug}")
	edit.Put(&secret.Data, "key", []byte("…"))
	delete(secret.Data, "key")
	edit.Put(&secret.StringData, "password", "…")
	delete(secret.StringData, "password")
	edit.Put(&d.Spec.Template.Annotations, "example.com/settings", edit.ConfigMapHash(cm))
	edit.Put(&d.Spec.Template.Annotations, "example.com/credentials", edit.SecretHash(secret))
}

func guideObjectsWithoutGoTypes(u *unstructured.Unstructured) {
	edit.SetNested(u, "fast", "spec", "class")
	edit.SetNested(u, 3, "spec", "replicas")
	edit.SetNested(u, 0.5, "spec", "ratio")
	edit.SetNested(u, true, "spec", "paused")
	edit.SetNested(u, []any{"a", int64(1)}, "spec", "items")
	edit.SetNested(u, map[string]any{"a": int64(1)}, "spec", "sizes")
	edit.SetNested(u, map[string]string{"app": "shop"}, "spec", "selector")
	edit.SetNested(u, "web", "spec", "selector", "tier")
	unstructured.RemoveNestedField(u.Object, "spec", "selector", "tier")
	unstructured.RemoveNestedField(u.Object, "spec", "paused")
	edit.SetNested(u, "shop", "metadata", "labels", "team")
	u.Object["spec"] = map[string]any{}
}
