// Package workload has the component types that run containers.
//
// They are webservice, worker, deployment, statefulset, daemonset, job and cronjob. Most properties
// are fields of the Kubernetes API and reach the output as written. The policy checks these pods as
// it checks any other.
package workload

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/manifest"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/schema"
)

// controller is a kind that runs pods.
type controller struct {
	gvk      runtimeschema.GroupVersionKind
	template string    // the path of the pod template
	sections []section // its own properties
	lints    []compose.Lint
	batch    bool // its pods run to completion
	stateful bool // each pod has its own claims and DNS name
}

// section is a group of properties that become fields of the same names at one place of the object.
type section struct {
	at     schema.Path
	fields property.Fields
}

// Extension returns the component types.
func Extension() compose.Extension {
	spec := schema.At("spec")
	deployment := controller{
		gvk: appsv1.SchemeGroupVersion.WithKind("Deployment"), template: "spec.template", sections: []section{{spec, deploymentFields()}},
		lints: append(strategyLints("spec.strategy", "Recreate"), lint.Decodes[appsv1.Deployment]()),
	}
	statefulSet := controller{
		gvk: appsv1.SchemeGroupVersion.WithKind("StatefulSet"), template: "spec.template", sections: []section{{spec, statefulSetFields()}}, stateful: true,
		lints: append(strategyLints("spec.updateStrategy", "OnDelete"), lint.Decodes[appsv1.StatefulSet]()),
	}
	daemonSet := controller{
		gvk: appsv1.SchemeGroupVersion.WithKind("DaemonSet"), template: "spec.template", sections: []section{{spec, daemonSetFields()}},
		lints: append(strategyLints("spec.updateStrategy", "OnDelete"), lint.Decodes[appsv1.DaemonSet]()),
	}
	job := controller{
		gvk: batchv1.SchemeGroupVersion.WithKind("Job"), template: "spec.template", sections: jobSections(spec), batch: true,
		lints: []compose.Lint{lint.Decodes[batchv1.Job]()},
	}
	cronJob := controller{
		gvk: batchv1.SchemeGroupVersion.WithKind("CronJob"), template: "spec.jobTemplate.spec.template", batch: true,
		sections: append(jobSections(schema.At("spec", "jobTemplate", "spec")), section{spec, cronJobFields()}),
		lints:    []compose.Lint{manifest.ScheduleLint("spec.schedule"), lint.Decodes[batchv1.CronJob]()},
	}
	var e compose.Extension
	shared := newSharedFields()
	for _, h := range []handler{
		{name: "webservice", summary: "a Deployment behind a Service", controller: deployment, serves: true, defaultPort: 80},
		{name: "worker", summary: "a Deployment without a Service", controller: deployment},
		{name: "deployment", summary: "a Deployment, with a Service if it has ports", controller: deployment, serves: true},
		{name: "statefulset", summary: "a StatefulSet with a headless Service, and claims for each pod", controller: statefulSet, serves: true},
		{name: "daemonset", summary: "a DaemonSet, with a Service if it has ports", controller: daemonSet, serves: true, tier: compose.TierInfra},
		{name: "job", summary: "a Job that runs once", controller: job},
		{name: "cronjob", summary: "a CronJob that runs on a schedule", controller: cronJob},
	} {
		h.pod = schema.At(strings.Split(h.template, ".")...).Field("spec")
		h.main = h.pod.Field("containers").Item(0)
		h.sections = slices.Concat(h.sections, []section{{h.pod, shared.pod}, {h.main, shared.container}})
		h.lints = slices.Concat(templateLints(h.template), h.lints)
		h.about = h.describe(shared.other)
		e.Components = append(e.Components, &h)
	}
	return e
}

// handler is one component type.
type handler struct {
	controller

	name, summary string
	tier          compose.Tier
	serves        bool  // its ports get a Service and are an endpoint
	defaultPort   int64 // if it has no other

	pod, main schema.Path // of the pod spec and the main container
	about     compose.About
}

func (h *handler) About() compose.About { return h.about }
