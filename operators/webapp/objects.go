package webapp

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	kresource "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/edit"
	"github.com/armature-go/armature/operators/webapp/v1alpha1"
)

const (
	registry    = "registry.example.com/webapp/"
	backendPort = 5432
	webPort     = 8080
	metricsPort = 9113
)

func backendService(app *v1alpha1.WebApp) *corev1.Service {
	return &corev1.Service{
		ObjectMeta: objectMeta(app, objectName(app, "backend"), "backend"),
		Spec: corev1.ServiceSpec{
			ClusterIP: corev1.ClusterIPNone,
			Selector:  labels(app, "backend"),
			Ports:     []corev1.ServicePort{servicePort("data", backendPort)},
		},
	}
}

func backendStatefulSet(app *v1alpha1.WebApp) *appsv1.StatefulSet {
	return &appsv1.StatefulSet{
		ObjectMeta: objectMeta(app, objectName(app, "backend"), "backend"),
		Spec: appsv1.StatefulSetSpec{
			ServiceName: objectName(app, "backend"),
			Replicas:    &app.Spec.Backend.Replicas,
			Selector:    &metav1.LabelSelector{MatchLabels: labels(app, "backend")},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels(app, "backend")},
				Spec: corev1.PodSpec{Containers: []corev1.Container{{
					Name:         "backend",
					Image:        image(app, "backend"),
					Ports:        []corev1.ContainerPort{{Name: "data", ContainerPort: backendPort, Protocol: corev1.ProtocolTCP}},
					VolumeMounts: []corev1.VolumeMount{{Name: "data", MountPath: "/var/lib/webapp"}},
				}}},
			},
			VolumeClaimTemplates: []corev1.PersistentVolumeClaim{{
				ObjectMeta: metav1.ObjectMeta{Name: "data"},
				Spec: corev1.PersistentVolumeClaimSpec{
					AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
					Resources: corev1.VolumeResourceRequirements{
						Requests: corev1.ResourceList{corev1.ResourceStorage: app.Spec.Backend.Storage},
					},
				},
			}},
			PersistentVolumeClaimRetentionPolicy: &appsv1.StatefulSetPersistentVolumeClaimRetentionPolicy{
				WhenDeleted: appsv1.DeletePersistentVolumeClaimRetentionPolicyType, // the data goes with the WebApp
				WhenScaled:  appsv1.RetainPersistentVolumeClaimRetentionPolicyType, // and stays while it is suspended
			},
		},
	}
}

func frontendService(app *v1alpha1.WebApp) *corev1.Service {
	serviceName := app.Spec.ServiceName
	if serviceName == "" {
		serviceName = objectName(app, "")
	}
	return &corev1.Service{
		ObjectMeta: objectMeta(app, serviceName, "frontend"),
		Spec: corev1.ServiceSpec{
			Selector: labels(app, "frontend"),
			Ports:    []corev1.ServicePort{servicePort("web", webPort)},
		},
	}
}

func frontendDeployment(app *v1alpha1.WebApp) *appsv1.Deployment {
	return deployment(app, "frontend", app.Spec.Replicas, corev1.Container{
		Name:  "frontend",
		Image: image(app, "frontend"),
		Env:   []corev1.EnvVar{{Name: "BACKEND", Value: fmt.Sprintf("%s:%d", objectName(app, "backend"), backendPort)}},
		Ports: []corev1.ContainerPort{{Name: "web", ContainerPort: webPort, Protocol: corev1.ProtocolTCP}},
	})
}

func exporterDeployment(app *v1alpha1.WebApp) *appsv1.Deployment {
	return deployment(app, "exporter", 1, corev1.Container{
		Name:  "exporter",
		Image: image(app, "exporter"),
		Ports: []corev1.ContainerPort{{Name: "metrics", ContainerPort: metricsPort, Protocol: corev1.ProtocolTCP}},
		Resources: corev1.ResourceRequirements{
			Requests: corev1.ResourceList{corev1.ResourceCPU: kresource.MustParse("10m")},
		},
	})
}

func deployment(app *v1alpha1.WebApp, part string, replicas int32, container corev1.Container) *appsv1.Deployment {
	return &appsv1.Deployment{
		ObjectMeta: objectMeta(app, objectName(app, part), part),
		Spec: appsv1.DeploymentSpec{
			Replicas: &replicas,
			Selector: &metav1.LabelSelector{MatchLabels: labels(app, part)},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels(app, part)},
				Spec:       corev1.PodSpec{Containers: []corev1.Container{container}},
			},
		},
	}
}

// keepSessionsInCookies is what version 1 needs: it has no session store of its own.
func keepSessionsInCookies(d *appsv1.Deployment) error {
	return edit.Containers(&d.Spec.Template.Spec, edit.Named("frontend"), func(c *corev1.Container) error {
		edit.Ensure(&c.Env, corev1.EnvVar{Name: "SESSION_STORE", Value: "cookie"})
		return nil
	})
}

// serveTLS mounts the certificate, and lets the pods roll when it is renewed.
func serveTLS(cert *corev1.Secret) func(*appsv1.Deployment) error {
	return func(d *appsv1.Deployment) error {
		sum := sha256.Sum256(cert.Data[corev1.TLSCertKey])
		edit.Put(&d.Spec.Template.Annotations, "examples.armature.dev/certificate", hex.EncodeToString(sum[:8]))
		pod := &d.Spec.Template.Spec
		edit.Ensure(&pod.Volumes, corev1.Volume{
			Name:         "tls",
			VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: cert.Name}},
		})
		return edit.Containers(pod, edit.Named("frontend"), func(c *corev1.Container) error {
			edit.Ensure(&c.VolumeMounts, corev1.VolumeMount{Name: "tls", MountPath: "/etc/webapp/tls", ReadOnly: true})
			return nil
		})
	}
}

// image returns the image of a part. The application is made up, so real nodes need the annotation,
// which names one image for all parts.
func image(app *v1alpha1.WebApp, part string) string {
	return cmp.Or(app.Annotations["examples.armature.dev/image"], registry+part+":"+app.Spec.Version)
}

func servicePort(portName string, number int32) corev1.ServicePort {
	return corev1.ServicePort{Name: portName, Port: number, TargetPort: intstr.FromString(portName), Protocol: corev1.ProtocolTCP}
}

// waitFor says what the WebApp waits for.
func waitFor(format string, args ...any) error {
	return &condition.WaitError{Message: "waiting for " + fmt.Sprintf(format, args...)}
}
