package main

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/bench/measure"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/operators/trino"
	"github.com/armature-go/armature/operators/trino/v1alpha1"
)

//go:embed sample.yaml
var sample []byte

const (
	phaseCreate  = "creation"
	phaseFull    = "full pass"
	phaseRestart = "restart"
	phaseRest    = "at rest"
)

// bench takes one operator after the other through the phases.
type bench struct {
	options

	client client.Client
	audit  *measure.AuditLog
	log    io.Writer
	rows   []row

	// Of the operator that runs.
	order   order
	child   *measure.Child
	counted int64 // requests that are in a row already
}

func compareOperators(ctx context.Context, o options, plane *measure.Plane, log io.Writer) (report, error) {
	cfg, err := measure.Load(plane.Kubeconfig, "bench-cluster")
	scheme, schemeErr := newScheme()
	if err := errors.Join(err, schemeErr); err != nil {
		return report{}, err
	}
	b := &bench{options: o, log: log}
	if b.client, err = client.New(cfg, client.Options{Scheme: scheme}); err != nil {
		return report{}, err
	}
	server, err := discovery.NewDiscoveryClientForConfigOrDie(cfg).ServerVersion()
	if err := errors.Join(err, b.installCRD(ctx)); err != nil {
		return report{}, err
	}
	if b.audit, err = measure.OpenAudit(plane.Audit, plane.Kubeconfig); err != nil {
		return report{}, err
	}
	err = b.measureOperator(ctx, order{Operator: armature, Kubeconfig: plane.Kubeconfig})
	if err == nil && o.profile == "" {
		err = b.measureOperator(ctx, order{Operator: reference, Kubeconfig: plane.Kubeconfig})
	}
	return report{Date: time.Now().UTC(), Machine: measure.ThisMachine(server.GitVersion), Phases: b.rows}, errors.Join(err, b.audit.Close())
}

func (b *bench) installCRD(ctx context.Context) error {
	crd := &unstructured.Unstructured{}
	text, err := fs.ReadFile(trino.Product().CRDs, "crd/trino.kubedoop.dev_trinoclusters.yaml")
	if err := errors.Join(err, yaml.Unmarshal(text, crd)); err != nil {
		return err
	}
	if err := b.client.Create(ctx, crd); err != nil {
		return err
	}
	return wait.PollUntilContextTimeout(ctx, 50*time.Millisecond, measure.Patience, true, func(ctx context.Context) (bool, error) {
		return b.client.List(ctx, &v1alpha1.TrinoClusterList{}) == nil, nil
	})
}

func (b *bench) measureOperator(ctx context.Context, o order) error {
	if err := b.client.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: o.Operator}}); err != nil {
		return err
	}
	if err := b.runChild(ctx, o, b.record(phaseCreate, b.createClusters), b.record(phaseFull, b.annotateClusters)); err != nil {
		return err
	}
	o.Resync = time.Second // the least that informers accept
	return b.runChild(ctx, o, b.record(phaseRestart, b.awaitRestart), b.record(phaseRest, b.awaitPasses(b.rounds*b.clusters)))
}

type step func(context.Context) error

// runChild runs an operator for the time of the steps.
func (b *bench) runChild(ctx context.Context, o order, steps ...step) (err error) {
	b.order, b.counted = o, 0
	if b.child, err = measure.StartChild(ctx, o, childArgument); err != nil {
		return err
	}
	for _, do := range steps {
		if err = do(ctx); err != nil {
			break
		}
	}
	return errors.Join(err, b.child.Stop())
}

// record adds a row with what the operator uses during a step, and all its requests since the last row.
func (b *bench) record(phase string, do step) step {
	return func(ctx context.Context) error {
		fmt.Fprintf(b.log, "%s: %s\n", b.order.Operator, phase)
		var passes, before, after usage // the CPU is read after the first count of passes, and before the second
		if err := errors.Join(b.child.Ask(question{Passes: true, Hold: true}, &passes), b.child.Ask(question{}, &before), do(ctx), b.child.Ask(question{Passes: true, Hold: true}, &after)); err != nil {
			return fmt.Errorf("%s, %s: %w", b.order.Operator, phase, err)
		}
		used := usage{
			Passes: after.Passes - passes.Passes, Time: after.Time - passes.Time, Builds: after.Builds - before.Builds,
			Sent: after.Sent - b.counted, CPU: after.CPU - before.CPU, Allocations: after.Allocations - before.Allocations,
		}
		if phase == phaseFull { // a few passes find that nothing has changed, and must not lower the mean
			used.Passes = min(used.Passes, int(used.Builds))
		}
		requests, err := b.audit.Take(ctx, b.order.userAgent(), used.Sent)
		b.rows, b.counted = append(b.rows, row{Operator: b.order.Operator, Phase: phase, usage: used, Requests: requests}), after.Sent
		return err
	}
}

func (b *bench) clusterMeta(i int) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: b.order.Operator, Name: fmt.Sprintf("trino-%03d", i)}
}

// createClusters returns when all are ready, and the operator is calm.
func (b *bench) createClusters(ctx context.Context) error {
	for i := range b.clusters {
		owner := &v1alpha1.TrinoCluster{ObjectMeta: b.clusterMeta(i)}
		if err := yaml.UnmarshalStrict(sample, owner); err != nil {
			return err
		}
		if err := b.client.Create(ctx, owner); err != nil {
			return err
		}
	}
	sent, since := int64(0), time.Now()
	return b.poll(ctx, question{}, 250*time.Millisecond, func(u usage) bool {
		if u.Sent != sent {
			sent, since = u.Sent, time.Now()
		}
		list := &v1alpha1.TrinoClusterList{}
		if time.Since(since) < b.calm || b.client.List(ctx, list, client.InNamespace(b.order.Operator)) != nil {
			return false
		}
		return !slices.ContainsFunc(list.Items, func(c v1alpha1.TrinoCluster) bool {
			return !meta.IsStatusConditionTrue(c.Status.Conditions, component.Ready)
		})
	})
}

// annotateClusters causes full passes that find nothing to do, by annotating the discovery ConfigMaps.
func (b *bench) annotateClusters(ctx context.Context) error {
	var first usage
	if err := b.child.Ask(question{Profile: b.profile}, &first); err != nil {
		return err
	}
	for round := 1; round <= b.rounds; round++ {
		patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata":{"annotations":{"example.com/round":"%d"}}}`, round))
		for i := range b.clusters {
			if err := b.client.Patch(ctx, &corev1.ConfigMap{ObjectMeta: b.clusterMeta(i)}, patch); err != nil {
				return err
			}
		}
		if err := b.awaitBuilds(ctx, first.Builds+int64(round*b.clusters)); err != nil {
			return err
		}
	}
	return nil
}

// awaitRestart waits for the first pass over each cluster, and for those that its new watches cause.
func (b *bench) awaitRestart(ctx context.Context) error {
	return errors.Join(b.awaitBuilds(ctx, int64(b.clusters)), b.awaitPasses(2*b.clusters)(ctx))
}

// awaitBuilds waits until the operator has begun so many builds since its start.
func (b *bench) awaitBuilds(ctx context.Context, total int64) error {
	return b.poll(ctx, question{}, 50*time.Millisecond, func(u usage) bool { return u.Builds >= total })
}

// awaitPasses waits for so many more passes.
func (b *bench) awaitPasses(more int) step {
	return func(ctx context.Context) error {
		var first usage
		if err := b.child.Ask(question{Passes: true}, &first); err != nil {
			return err
		}
		return b.poll(ctx, question{Passes: true}, time.Second, func(u usage) bool { return u.Passes >= first.Passes+more })
	}
}

func (b *bench) poll(ctx context.Context, q question, interval time.Duration, isDone func(usage) bool) error {
	return wait.PollUntilContextTimeout(ctx, interval, 10*measure.Patience, false, func(context.Context) (bool, error) {
		var u usage
		err := b.child.Ask(q, &u)
		return err == nil && isDone(u), err
	})
}
