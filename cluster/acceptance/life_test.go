package acceptance_test

import (
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/cluster/configfile"
	"github.com/armature-go/armature/cluster/sidecar"
	"github.com/armature-go/armature/cluster/workload"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/resource"
)

const (
	set      = "StatefulSet/c-db-a"
	web      = "web: {roleGroups: {a: {}}}"
	heldPods = "podOverrides: {metadata: {annotations: {plane.armature.dev/hold: 'true'}}}"
	misspelt = "podOverrides: {spec: {nodeSelektor: {a: b}}}"
	stopped  = "clusterOperation: {stopped: true}"
)

func TestAllKindsRunStopAndGo(t *testing.T) {
	f := start(t, db("replicas: 2")+", "+web+", agent: {roleGroups: {a: {}}}, task: {roleGroups: {a: {"+heldPods+"}, b: {}}}")
	f.expectConditions("db.a/Ready True", "web.a/Ready True", "agent.a/Ready True", "task.a/Ready False TaskRunning", "task.b/Ready True", "Degraded False")
	f.expect("Store/c", `{.status.groups[?(@.role=="db")]['desired','ready','updated','image','revision','configHash']}`,
		f.get(set, `2 2 2 example.com/team/store:1 {.status.updateRevision} {.spec.template.metadata.annotations.`+strings.ReplaceAll(component.ConfigHashAnnotation, ".", `\.`)+`}`))
	sameClaims, sameJob := f.keep(claims, uids), f.keep("Job/c-task-b", "{.metadata.uid}")

	f.setSpec(stopped + ", roles: {db: {configOverrides: {main.properties: {cache: large}}}}")
	f.expectConditions("Available False Stopped", "Progressing False Stopped", "Degraded False Stopped", "ReconcileComplete True")
	f.expect("Pod", "{.items[*].status.phase}", "Succeeded")
	f.expect("ConfigMap/c-db-a", `{.data.main\.properties}`, "cache=large\n")

	f.setSpec("clusterOperation: null, roles: {task: {roleConfig: {stopped: true}}}")
	f.expectReady()
	sameJob()
	f.server.AssertQuiet(t, f.ns, f.ns)

	f.setRoles("task: {roleConfig: null}")
	f.expectConditions("task.a/Ready False TaskRunning")
	f.setSpec("roles: null")
	f.expectConditions("OrphanCleanupPending False OrphanCleanupComplete", "Available False Creating")
	for _, kind := range []string{"StatefulSet", "Deployment", "DaemonSet", "Job", "Pod", "Service", "PodDisruptionBudget"} {
		f.expect(kind, names, "")
	}
	f.expect("Store/c", "{.metadata.finalizers}{.status.roleGroups}{.status.groups}{.status.pods}", "0/0")
	sameClaims()
}

func TestAllKindsWithSidecarsPassPodSecurity(t *testing.T) {
	f := prepare(t)
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: f.ns}}
	f.must(f.client.Patch(t.Context(), namespace, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"labels":{"pod-security.kubernetes.io/enforce":"restricted"}}}`))))
	f.create("ConfigMap/jmx-exporter-config", "data: {config.yaml: '{}'}")
	f.restart(withCatalog(func(c *catalog, _ map[string]string) {
		for i := range c.Roles {
			c.Roles[i].Sidecars = []sidecar.Sidecar{sidecar.JMXExporter{}.Sidecar(), {Container: corev1.Container{Name: "prepare"}, RunsOnce: true}}
		}
	}))
	f.create("Store/c", "spec: {roles: {"+db("")+", "+web+", agent: {roleGroups: {a: {}}}, task: {roleGroups: {a: {}}}}}")
	f.expectReady()
}

func TestPause(t *testing.T) {
	f := prepare(t)
	f.create("Store/c", "spec: {clusterOperation: {reconciliationPaused: true}, roles: {"+db("")+", "+web+"}}")
	f.restart(withHooks(hook{Name: "ping", Stage: cluster.HealthCheck, Run: returning(nil)}))
	f.expectConditions("Paused True ReconciliationPaused", "Degraded False ReconciliationPaused", "ReconcileComplete False ReconciliationPaused", "Available False Creating")
	assertEqual(t, "writes", len(f.listWrites("patch")), 0)
	f.setSpec("clusterOperation: null")
	f.expectReady()
	writes := len(f.listWrites("patch"))
	f.setSpec("clusterOperation: {reconciliationPaused: true, stopped: true}, roles: {web: null}")
	f.expectConditions("Paused True", "Available True", "ServiceHealthy Unknown ReconciliationPaused")
	f.patch("Pod/c-db-a-0", "metadata: {annotations: {plane.armature.dev/crash-loop: 'true'}}")
	f.expectConditions("Available False PodsNotReady: db/a", "Degraded False")
	assertEqual(t, "writes", len(f.listWrites("patch"))+len(f.listWrites("delete")), writes)
	f.setSpec("clusterOperation: null")
	f.expectConditions("Degraded True PodFailure: c-db-a-0")
}

func TestForeignMetadataSurvives(t *testing.T) {
	f := start(t, db("config: {serviceAnnotations: {client: {ours: x}}}"))
	f.expectReady()
	samePods := f.keep("Pod", uids)
	ids := []string{set, "Service/c-db-a", "ConfigMap/c-db-a", "ServiceAccount/store-c", "PodDisruptionBudget/c-db"}
	for _, id := range ids {
		f.patch(id, "metadata: {labels: {theirs: l}, annotations: {theirs: a}}")
	}
	f.patch("Store/c", "metadata: {labels: {team: t, metrics.kubedoop.dev/service: 'true', pdb.kubedoop.dev/role: x, pdb.kubedoop.dev/role-group: x, service.armature.dev/slot: x, app.kubernetes.io/component: x, app.kubernetes.io/role-group: x, armature.dev/component: x.x}}")
	f.setRoles(db("config: null"))
	f.expectReady()
	samePods()
	f.patch(set, "spec: {template: {metadata: {labels: {theirs: l}, annotations: {theirs: a}}}}")
	f.setRoles(db("replicas: 0"))
	f.runPasses(10)
	for _, id := range ids {
		f.expect(id, "{.metadata.labels['theirs','team']} {.metadata.annotations['theirs','ours']}", "l t a")
	}
	f.expect(set, "{.spec.replicas} {.spec.template.metadata['labels','annotations'].theirs}", "0 l a")
	assertEqual(t, "deletions", len(f.listWrites("delete")), 0)
}

func TestConfigChangesRollOnce(t *testing.T) {
	f := start(t, db(""))
	change := func(content string, revisions int) {
		t.Helper()
		f.setRoles(db(content))
		f.expectReady()
		assertEqual(t, "revisions after "+content, len(strings.Fields(f.get("ControllerRevision", names))), revisions)
	}
	change("", 1)
	change("configOverrides: {log.properties: {level: debug}}", 1)
	f.expect("ConfigMap/c-db-a", `{.data.log\.properties}`, "level=debug\n")
	change("configOverrides: {main.properties: {cache: a}}", 2)
	change("config: {restartOnConfigChange: false}, configOverrides: {main.properties: {cache: b}}", 2)
	f.patch("Store/c", "metadata: {labels: {restarter.kubedoop.dev/enable: 'true'}}")
	change("config: null, configOverrides: {main.properties: {cache: c}}", 2)
	f.patch(set, "spec: {template: {metadata: {annotations: {configmap.restarter.kubedoop.dev/c-db-a: stamp}}}}")
	change("replicas: 2", 3)
}

func TestReplicasAreLeftToAnAutoscaler(t *testing.T) {
	f := start(t, db("replicas: 2"))
	f.expectReady()
	f.setRoles(db("replicas: null"))
	f.expectReady()
	f.expect("Store/c", "{.spec.roles.db.roleGroups.a} {.status.pods}", "{} 2/2")
	f.patch(set, "spec: {replicas: 3}")
	f.setRoles(db("config: {revisionHistoryLimit: 4}"))
	f.expectReady()
	f.expect("Store/c", "{.status.pods}", "3/3")
}

func TestDataVolumesOfALiveGroupStay(t *testing.T) {
	t.Parallel()
	withVolumes := func(volumes string) option {
		return withCatalog(func(c *catalog, _ map[string]string) {
			c.Roles[0].DataVolumes = nil
			for name := range strings.FieldsSeq(volumes) {
				c.Roles[0].DataVolumes = append(c.Roles[0].DataVolumes, cluster.DataVolume{Name: name, MountPath: "/" + name[:4]})
			}
		})
	}
	for name, volumes := range map[string]string{"added": "data more", "removed": "", "renamed": "data2"} {
		t.Run(name, func(t *testing.T) {
			f := start(t, db(""))
			f.expectReady()
			f.restart(withVolumes(volumes))
			f.expectConditions("db.a/Ready True: spec.volumeClaimTemplates")
			f.runPasses(10)
			f.expect("Pod/c-db-a-0", `{.spec.containers[0].volumeMounts[?(@.mountPath=="/data")].name}`, "data")
			f.expect("Event", `{.items[?(@.reason=="ImmutableFieldIgnored")]['type','series']}`, "Warning")
			f.restart()
			f.expectConditions("db.a/Ready True: Component is healthy.")
		})
	}
}

func TestStorageGrows(t *testing.T) {
	t.Parallel()
	for _, replicas := range []string{"2", "null"} {
		t.Run("replicas "+replicas, func(t *testing.T) {
			f := start(t, db("replicas: 2, "+deleteWhenScaled))
			f.expectReady()
			samePods, sameClaims := f.keep("Pod", uids), f.keep(claims, uids)
			f.setRoles(db("replicas: " + replicas + ", config: {resources: {storage: {capacity: 20Gi}}}"))
			f.expectConditions("db.a/Ready True: cannot be changed")
			f.expect(claims, "{..requests.storage}", "10Gi 10Gi")
			f.setRoles(db("config: {growStorage: true}"))
			f.expect(claims, "{..capacity.storage}", "20Gi 20Gi")
			if f.runPasses(5); replicas == "2" {
				f.expect(set, "{..requests.storage}", "20Gi")
			}
			f.expectReady()
			samePods()
			sameClaims()
		})
	}
}

func TestFeaturesLeaveNothingWhenOff(t *testing.T) {
	f := start(t, "db: {config: {listenerClass: external-unstable}, roleGroups: {a: {replicas: 0}}}", withPodRules, withCatalog(func(c *catalog, a map[string]string) {
		r := &c.Roles[0]
		if port := a["port"]; port == "" {
			r.ServicePorts, r.DisruptionBudget.Enabled, c.Discovery = nil, new(false), nil
		} else {
			r.Container.Ports[0].Name, r.ServicePorts, r.MetricsPort, r.OwnServiceAccount = port, []string{port}, port, true
		}
	}))
	f.expectReady()
	before := map[string]string{}
	for _, kind := range []string{"Service", "ServiceAccount/store-c.db", "ConfigMap/c", "PodDisruptionBudget", "Role", "RoleBinding"} {
		before[kind] = f.get(kind, names)
	}
	f.annotate("port: sql, reads: services")
	for kind, off := range before {
		f.await(kind+" is on", func() bool { return f.get(kind, names) != off })
	}
	f.expect("Service", names, "c-db-a c-db-a-headless c-db-a-metrics")
	renamed := f.get("Service/c-db-a", "wire {.spec.ports[0].nodePort}")
	f.annotate("port: wire")
	f.expect("Service/c-db-a", "{.spec.ports[*]['name','nodePort']}", renamed)
	f.annotate("port: null, reads: null")
	for kind, off := range before {
		f.expect(kind, names, off)
	}
	f.create("Service/c-db-a", "spec: {clusterIP: None}")
	f.setRoles("db: {roleGroups: {a-metrics: {replicas: 0}}}")
	f.expectReady()
	f.expect("Service", names, "c-db-a c-db-a-headless c-db-a-metrics-headless")
}

func TestLoadBalancerClassCanBeDropped(t *testing.T) {
	f := prepare(t)
	f.create("Store/c", "spec: {objectOverrides: [{kind: Service, metadata: {name: c-db-a}, spec: {loadBalancerClass: example.com/lb}}], roles: {"+db("replicas: 0, config: {listenerClass: external-stable}")+"}}")
	f.restart()
	f.expect("Service/c-db-a", "{.spec.loadBalancerClass}", "example.com/lb")
	f.setSpec("objectOverrides: null")
	f.expectConditions("ReconcileComplete True")
	f.setRoles(db("config: null"))
	f.expect("Service/c-db-a", "{.spec.type}{.spec.loadBalancerClass}", "ClusterIP")
}

func TestAnotherKindTakesOverWhenReady(t *testing.T) {
	f := start(t, web, withCatalog(func(c *catalog, a map[string]string) {
		if a["kind"] != "" {
			c.Roles[1].Workload = workload.DaemonSet
		}
	}))
	f.expectReady()
	sameDeployment := f.keep("Deployment", uids)
	f.patch("Store/c", "metadata: {annotations: {kind: x}}, spec: {roles: {web: {"+heldPods+"}}}")
	f.expect("DaemonSet/c-web-a", "{.status.observedGeneration}", "1")
	f.runPasses(2)
	sameDeployment()
	f.setRoles("web: {podOverrides: null}")
	f.expect("Deployment", names, "")
	f.expectReady()
}

func (f *fixture) formatOwnerReference() string {
	return "ownerReferences: [{apiVersion: acceptance.armature.dev/v1, kind: Store, name: c, controller: true, uid: '" + f.get("Store/c", "{.metadata.uid}") + "'}]"
}

func TestTakeover(t *testing.T) {
	f := prepare(t)
	f.create("Store/c", "spec: {roles: {"+db("replicas: 1")+", "+web+"}}")
	const selector = "{app.kubernetes.io/instance: c, app.kubernetes.io/component: db, app.kubernetes.io/managed-by: operator-go, c-a: 'true'}"
	f.create(set, "metadata: {labels: "+selector+", "+f.formatOwnerReference()+"}, spec: {serviceName: c-db-a-headless, podManagementPolicy: Parallel, selector: {matchLabels: "+selector+"}, "+
		"template: {metadata: {labels: "+selector+"}, spec: {containers: [{name: old, image: old}]}}, "+
		"volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}}]}", client.FieldOwner("operator-go"))
	f.create("ConfigMap/c-web-a", "data: {theirs: x}")
	f.expect(set, "{.status.readyReplicas}", "1")
	sameSet, sameClaims, untouched := f.keep(set, "{.metadata.uid}{.spec.selector}"), f.keep(claims, uids), f.keep("ConfigMap/c-web-a", "{.metadata.resourceVersion}")
	f.restart()
	f.expectConditions("db.a/Ready True", "web.a/Ready False Conflict: ConfigMap", "Stalled True")
	untouched()
	f.patch("ConfigMap/c-web-a", "metadata: {annotations: {armature.dev/adopt-by: Store/c}}")
	f.advance(0)
	f.expectReady()
	f.expect(set, `{.metadata.generation} {.spec.template.spec.containers[*].name}{.metadata.managedFields[?(@.manager=="operator-go")].manager}`, "2 store")
	f.setRoles(db("config: {growStorage: true, resources: {storage: {capacity: 20Gi}}}"))
	f.expect(claims, "{..capacity.storage}", "20Gi")
	f.expectConditions("db.a/Ready True: the set is not recreated")
	f.expect(set, "{.metadata.generation}", "2")
	sameSet()
	sameClaims()
}

func TestPodPermissions(t *testing.T) {
	f := start(t, "", withPodRules, withCatalog(func(c *catalog, a map[string]string) {
		if a["wait"] != "" {
			c.Hooks = []hook{{Name: "wait", Stage: cluster.BeforeCluster, Run: returning(errWait)}}
		}
	}))
	f.create("RoleBinding/store-c", "roleRef: {kind: Role, name: theirs}")
	untouched := f.keep("RoleBinding/store-c", "{.roleRef}{.subjects}")
	f.create("Role/theirs", "rules: [{apiGroups: [''], resources: [secrets], verbs: [get]}]")
	f.annotate("reads: services")
	f.expectConditions("SetupComplete False Conflict: RoleBinding")
	f.patch("RoleBinding/store-c", "metadata: {annotations: {armature.dev/adopt-by: Store/c}}")
	f.runPasses(5)
	untouched() // even with consent, the pods must not get the other role
	f.delete("RoleBinding/store-c")
	f.advance(0)
	f.expect("RoleBinding/store-c", "{.roleRef.name} {.subjects[*].name}", "store-c store-c")
	f.annotate("reads: limitranges")
	f.expectConditions("SetupComplete False: limitranges", "Degraded True")
	f.network.Fail(http.StatusInternalServerError, "get rolebindings.rbac.authorization.k8s.io")
	f.annotate("reads: null, wait: x")
	f.expectConditions("SetupComplete False Error: a fault of the test")
	f.network.Fail(0)
	f.expect("RoleBinding", names, "")
	f.expect("Role", names, "theirs")
}

func TestSecrets(t *testing.T) {
	generate := func(key string) resource.Generator {
		return resource.NewGenerator("data."+key, func(io.Reader) ([]byte, error) { return []byte(rand.Text()), nil })
	}
	f := start(t, db(""), withCatalog(func(c *catalog, a map[string]string) {
		values := []resource.Generator{generate("a"), generate("b")}
		c.Secrets = []cluster.GeneratedSecret{{Name: "plain", Values: values}, {Name: "kept", Values: values, Immutable: true, Retain: true}}
		if a["password"] != "" {
			c.Hooks = []hook{{Name: "login", Stage: cluster.AfterCluster, Run: returning(errors.New("wrong password " + a["password"]))}}
		}
	}), withDerived(func(d *cluster.Derived, _ *view, g *group, facts *resource.Facts) error {
		secret, exists := resource.Fact[*corev1.Secret](facts, client.ObjectKey{Namespace: g.Namespace, Name: "plain"})
		if !exists {
			return errWait
		}
		d.Files = append(d.Files, configfile.File{Path: "password", Text: string(secret.Data["a"]), Sensitive: true})
		return nil
	}))
	f.expectReady()
	encoded, sameKept := f.get("Secret/plain", "{.data.a}"), f.keep("Secret/kept", "{.metadata.uid}{.data}")
	f.patch("Secret/plain", "data: {b: null}")
	f.await("the key is back", func() bool { return f.get("Secret/plain", "{.data.b}") != "" })
	f.expect("Secret/plain", "{.data.a}", encoded)
	f.expect("Secret/c-db-a", "{.data.password}", encoded)
	password, _ := base64.StdEncoding.DecodeString(encoded)
	f.annotate("password: " + string(password))
	f.expectConditions("Degraded True: wrong password")
	f.await("an event has the error", func() bool { return strings.Contains(f.get("Event", "{..message}"), "wrong password") })
	shown := f.get("Store/c", "{.status}") + f.get("Event", "{.items}") + f.get("ConfigMap", "{.items}") + f.get(set, "{.spec}")
	assertEqual(t, "the password is shown", strings.Contains(shown, string(password)), false)

	f.expect("Secret/kept", "{.immutable}{.metadata.ownerReferences}", "true")
	f.delete("Store/c")
	f.expect("Secret", names, "kept")
	f.create("Store/c", "spec: {}")
	f.expectConditions("SetupComplete True")
	sameKept()
}

func TestUpgradeWaitsForConsent(t *testing.T) {
	f := start(t, db(""))
	f.expectReady()
	samePods := f.keep("Pod", uids)
	f.restart(func(p *product) { p.BehaviorVersion = 2 }, withDerived(func(d *cluster.Derived, v *view, _ *group, _ *resource.Facts) error {
		if v.BehaviorVersion >= 2 {
			d.Env = map[string]string{"NEW": "x"}
		}
		return nil
	}))
	f.expectConditions("UpgradeAvailable True NewerBehaviorVersion", "Progressing False")
	samePods()
	f.setSpec("behaviorVersion: 2")
	f.expectReady()
	f.expect(set, "{.metadata.generation} {..env[*].name}", "2 NEW")
	f.expect("Store/c", `{.status.conditions[?(@.type=="UpgradeAvailable")]}`, "")
}

func TestAdmission(t *testing.T) {
	f := prepare(t)
	f.server.ServeWebhooks(t, f.ns, newOperator().Options().Webhooks, addToScheme)
	for spec, want := range map[string]string{
		"image: {custom: a, repo: b}":                                      "custom is the whole reference",
		"image: {productVersion: N/A}, roles: {" + db("") + "}":            "spec.image.productVersion",
		"roles: {bd: {}}":                                                  "store has no such role",
		"roles: {" + db(misspelt) + "}":                                    "spec.roles[db].roleGroups[a].podOverrides.spec.nodeSelektor",
		"roles: {" + db("config: {affinity: {nodeAfinity: {}}}") + "}":     "nodeAfinity",
		"roles: {" + db("config: {gracefulShutdownTimeout: 0s}") + "}":     "gracefulShutdownTimeout",
		"roles: {db: {roleGroups: {a: {}, a-headless: {}}}}":               "give it another name",
		"roles: {db: {roleGroups: {" + strings.Repeat("a", 64) + ": {}}}}": "at most 63",
	} {
		assertContains(t, fmt.Sprint(f.client.Create(t.Context(), f.newObject("Store/c", "spec: {"+spec+"}"), client.DryRunAll)), want)
	}
	var warnings strings.Builder
	cfg := f.server.Config()
	cfg.WarningHandler = rest.NewWarningWriter(&warnings, rest.WarningWriterOptions{})
	var err error
	f.client, err = client.New(cfg, client.Options{})
	f.must(err)
	f.create("Store/c", "spec: {roles: {"+db("")+"}}")
	f.setRoles(db("config: {resources: {storage: {storageClass: fast}}}"))
	assertContains(t, warnings.String(), "StatefulSet c-db-a keeps its volumes")
}

func TestCommands(t *testing.T) {
	f := start(t, "db: {configOverrides: {main.properties: {cache: medium}}, roleGroups: {a: {configOverrides: {main.properties: {cache: large}}}}}")
	f.expectReady()
	assertContains(t, strings.ReplaceAll(f.command("explain", "-n", f.ns, "configmap/c-db-a", "main.properties:cache"), `"`, ""),
		"set by    spec.roles[db].roleGroups[a].configOverrides: large\n  overrides spec.roles[db].configOverrides: medium\n  overrides product: small")
	untouched := f.keep(set, "{.metadata.generation}{.metadata.annotations}")
	plan := func(annotations string) string {
		file := filepath.Join(t.TempDir(), "store.json")
		raw, err := f.newObject("Store/c", "metadata: {annotations: {"+annotations+"}}, spec: {roles: {db: {roleGroups: {b: {}}}}}").MarshalJSON()
		f.must(errors.Join(err, os.WriteFile(file, raw, 0o600)))
		return f.command("plan", "-f", file)
	}
	assertContains(t, plan(deleteClaims), "delete   PersistentVolumeClaim data-c-db-a-0", "delete   StatefulSet c-db-a", "4 to create, 2 to change, 5 to delete")
	assertEqual(t, "the plan names the claim", strings.Contains(plan(""), "data-c-db-a-0"), false)
	untouched()
}
