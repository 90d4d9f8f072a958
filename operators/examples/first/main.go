// Command website-operator serves websites.
package main

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/resource"
)

func main() {
	operator.Main(operator.Options{
		Name:        "website-operator",
		Scheme:      []func(*runtime.Scheme) error{addToScheme},
		Controllers: controllers(),
	})
}

func controllers() []operator.Controller {
	return []operator.Controller{operator.For(Components, operator.Kinds{
		Owns: []object.Object{&appsv1.Deployment{}, &corev1.ConfigMap{}},
	})}
}

// Components is the whole operator: what should exist for one Website.
func Components(site *Website, _ *resource.Facts) ([]component.Component, error) {
	return []component.Component{{
		Name:      "pages",
		Condition: "PagesReady",
		Grace:     time.Minute,
		Resources: []component.Resource{
			resource.Manage(text(site)),
			resource.Manage(server(site)),
		},
	}}, nil
}

func text(site *Website) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: site.Namespace, Name: site.Name},
		Data:       map[string]string{"index.html": site.Spec.Text},
	}
}

func server(site *Website) *appsv1.Deployment {
	labels := map[string]string{"app.kubernetes.io/name": "website", "app.kubernetes.io/instance": site.Name}
	return &appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Namespace: site.Namespace, Name: site.Name, Labels: labels},
		Spec: appsv1.DeploymentSpec{
			Replicas: &site.Spec.Replicas,
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels},
				Spec: corev1.PodSpec{
					Containers: []corev1.Container{{
						Name:         "server",
						Image:        "nginx:1.29",
						VolumeMounts: []corev1.VolumeMount{{Name: "text", MountPath: "/usr/share/nginx/html"}},
						ReadinessProbe: &corev1.Probe{PeriodSeconds: 2, ProbeHandler: corev1.ProbeHandler{
							HTTPGet: &corev1.HTTPGetAction{Port: intstr.FromInt(80)},
						}},
					}},
					Volumes: []corev1.Volume{{
						Name: "text",
						VolumeSource: corev1.VolumeSource{ConfigMap: &corev1.ConfigMapVolumeSource{
							LocalObjectReference: corev1.LocalObjectReference{Name: site.Name},
						}},
					}},
				},
			},
		},
	}
}
