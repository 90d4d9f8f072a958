package acceptance

import (
	"bufio"
	"encoding/base64"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"k8s.io/client-go/util/cert"
)

var containerTests = map[string]func(user){
	"configuration": testConfiguration, "security": testSecurity, "order": testOrder, "failures": testFailures,
	"termination": testTermination, "services": testServices, "streams": testStreams, "webhook": testWebhook,
	"nodes": testNodes, "images": testImages, "oom": testOOM,
}

func TestContainers(t *testing.T) {
	flags, app := containerFlags(t)
	own(t, append(flags, localImages(t, app)...)...).runContainerTests(t, app, slices.Sorted(maps.Keys(containerTests)))
}

func (p *instance) runContainerTests(t *testing.T, app string, names []string) {
	t.Helper()
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			containerTests[name](p.user(t, app))
		})
	}
}

// A pod waits for its ConfigMap and its Secret, starts with their values, and sees changes.
func testConfiguration(u user) {
	u.pod("a", `
volumes:
- {name: settings, configMap: {name: settings}}
- {name: about, downwardAPI: {items: [{path: labels, fieldRef: {fieldPath: "metadata.labels['app']"}}]}}
- {name: memory, emptyDir: {medium: Memory}}
containers:
- name: main
  image: app:1
  workingDir: /made/up
  args: ['echo $(BOTH) $X_colour $FROM_IMAGE $MEMORY $PWD; cat /settings/colour /etc/colour /about/labels; stat -fc " %T" /memory; exec app serve']
  resources: {limits: {memory: 100Mi}}
  envFrom: [{prefix: X_, configMapRef: {name: settings}}, {secretRef: {name: absent, optional: true}}]
  env:
  - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  - {name: PASSWORD, valueFrom: {secretKeyRef: {name: login, key: password}}}
  - {name: MEMORY, valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: 1Mi}}}
  - {name: BOTH, value: $(POD)/$(PASSWORD)}
  volumeMounts:
  - {name: settings, mountPath: /settings}
  - {name: settings, mountPath: /etc/colour, subPath: colour}
  - {name: about, mountPath: /about}
  - {name: memory, mountPath: /memory}`)
	u.prints(`MountVolume.SetUp failed for volume "settings" : configmap "settings" not found`, "get", "events")
	u.kubectl("create", "configmap", "settings", "--from-literal=colour=red")
	u.status("a", `secret \"login\" not found","reason":"CreateContainerConfigError"`)
	u.kubectl("create", "secret", "generic", "login", "--from-literal=password=sesame")
	u.prints("a/sesame red yes 100 /made/up\nredreda tmpfs\n", "logs", "a")
	u.kubectl("patch", "configmap", "settings", "-p", `{"data":{"colour":"blue"}}`)
	u.shell("a", "cat /settings/colour /etc/colour", "bluered")
	u.shell("a", "touch /settings/new", "Read-only file system")
	u.shell("a", `cd /var/run/secrets/kubernetes.io/serviceaccount
		TOKEN=$(cat token) SSL_CERT_FILE=ca.crt app get https://$KUBERNETES_SERVICE_HOST:$KUBERNETES_SERVICE_PORT/api/v1/nodes`, "system:serviceaccount:"+u.ns+":default")
	u.shell("a", "touch /etc/"+u.ns+" /usr/local/bin/new && echo $(find /root /home /tmp) end", "/root /home /tmp end")
	for _, written := range []string{"/etc/" + u.ns, filepath.Join(filepath.Dir(u.app), "new")} {
		if _, err := os.Stat(written); err == nil {
			u.Errorf("the container has written %s on this machine", written)
		}
	}
}

func testSecurity(u user) {
	u.pod("a", `
restartPolicy: Never
securityContext: {runAsUser: 4321, runAsGroup: 4322, fsGroup: 4323, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
volumes: [{name: data, emptyDir: {}}]
containers:
- name: main
  image: app
  securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL], add: [CHOWN]}}
  resources: {requests: {cpu: 10m}, limits: {memory: 64Mi, cpu: 1500m}}
  volumeMounts: [{name: data, mountPath: /usr/local/bin/data}]
  workingDir: /usr/local/bin
  args:
  - |
    id; grep -E 'CapBnd|NoNewPrivs|Seccomp:' /proc/self/status
    touch data/file /dev/shm/file; stat -c 'group %g' data/file >/dev/stdout; ! touch /tmp/file file
    cd /sys/fs/cgroup; cat memory.max cpu.max || cat memory/memory.limit_in_bytes cpu/cpu.cfs_quota_us`)
	u.status("a", `"phase":"Succeeded"`)
	contains(u.T, "the log", u.kubectl("logs", "a"), "uid=4321(user4321) gid=4322 groups=4322,4323", "CapBnd:\t0000000000000001", "NoNewPrivs:\t1", "Seccomp:\t2",
		"group 4323", "'/tmp/file': Read-only", "'file': Read-only", "67108864\n150000")
}

// Init containers run in order, and a sidecar from before the next one until after the last container.
func testOrder(u user) {
	u.pod("a", strings.ReplaceAll(`
restartPolicy: OnFailure
volumes: [{name: v, emptyDir: {}}]
initContainers:
- {name: first, COMMON, args: ['echo first >>order; test -e again || { touch again; exit 1; }']}
- name: sidecar
  <<: {COMMON}
  restartPolicy: Always
  startupProbe: {exec: {command: [grep, sidecar, order]}, periodSeconds: 1, timeoutSeconds: 30, failureThreshold: 60}
  args: ['trap "xargs <order >/dev/termination-log; exit" TERM; sleep 0.3; echo sidecar >>order; sleep 600 & wait']
- {name: second, COMMON, args: ['echo second >>order']}
containers:
- name: main
  <<: {COMMON}
  lifecycle: {postStart: {exec: {command: [sh, -c, 'echo hook >>order']}}}
  args: ['until grep hook order; do sleep 0.1; done; echo main >>order']`, "COMMON", "image: app, workingDir: /v, volumeMounts: [{name: v, mountPath: /v}]"))
	u.status("a", `"phase":"Succeeded"`)
	u.status("a", `"message":"first first sidecar second hook main\n"`)
}

func testFailures(u user) {
	cases := map[string][]string{ // a spec, and what its status says
		"crash":    {"containers: [{name: c, image: app, args: ['echo last words; exit 3']}]", `"reason":"CrashLoopBackOff"`, `"exitCode":3`},
		"command":  {"containers: [{name: c, image: app, command: [no-such-program]}]", `"reason":"StartError"`, "no-such-program"},
		"root":     {"containers: [{name: c, image: app, args: [id], securityContext: {runAsNonRoot: true}}]", "image will run as root"},
		"csi":      {"{hostNetwork: true, volumes: [{name: v, csi: {driver: example.com}}], containers: [{name: c, image: app}]}", "plane does not support spec.hostNetwork, spec.volumes[0].csi"},
		"deadline": {"{activeDeadlineSeconds: 1, terminationGracePeriodSeconds: 1, containers: [{name: c, image: app, args: [sleep 600]}]}", `"reason":"DeadlineExceeded"`},
		"port": {
			"containers: [&a {name: a, image: app, args: [app serve], terminationMessagePolicy: FallbackToLogsOnError}, {<<: *a, name: b}]",
			"address already in use",
		},
		"init": {
			"{restartPolicy: Never, initContainers: [{name: i, image: app, args: ['echo why; false'], terminationMessagePolicy: FallbackToLogsOnError}], containers: [{name: c, image: app}]}",
			`"phase":"Failed"`, `"message":"why\n"`, `"reason":"PodInitializing"`,
		},
	}
	for name, c := range cases {
		u.pod(name, c[0])
	}
	for name, c := range cases {
		for _, want := range c[1:] {
			u.status(name, want)
		}
	}
	u.prints("last words", "logs", "crash", "--previous")
}

func testOOM(u user) {
	u.pod("a", "containers: [{name: c, image: app, command: [dd, if=/dev/zero, of=/dev/null, bs=200M, count=1], resources: {limits: {memory: 32Mi}}}]")
	u.status("a", `"reason":"OOMKilled"`)
	u.status("a", `"exitCode":137`)
}

// The hook runs before the signal. A container that ignores the signal keeps its pod until it is killed.
func testTermination(u user) {
	u.pod("a", `
terminationGracePeriodSeconds: 600
containers:
- name: main
  image: app
  lifecycle: {preStop: {exec: {command: [sh, -c, 'echo hook >/proc/1/fd/1']}}}
  args: ['trap "echo signal" TERM; echo up; while true; do sleep 0.1; done']`)
	u.prints("up", "logs", "a")
	u.kubectl("delete", "pod", "a", "--wait=false")
	u.prints("up\nhook\nsignal\n", "logs", "a")
	u.kubectl("delete", "pod", "a", "--grace-period=1", "--timeout=1m")
}

func testServices(u user) {
	u.apply(`
{apiVersion: v1, kind: List, items: [
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {type: NodePort, selector: {app: web}, ports: [
  {name: http, port: 80, targetPort: http, nodePort: 30080}, {name: udp, port: 81, targetPort: 8080, protocol: UDP}]}},
{apiVersion: v1, kind: Service, metadata: {name: peers}, spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: web}, ports: [{name: http, port: 8080}]}},
{apiVersion: v1, kind: Service, metadata: {name: alias}, spec: {type: ExternalName, externalName: web.` + u.ns + `.svc.cluster.local}},
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {
  hostname: the-server, subdomain: peers, containers: [{name: web, image: app, command: [app, serve], ports: [{name: http, containerPort: 8080}],
    startupProbe: {grpc: {port: 9090}, periodSeconds: 1, failureThreshold: 60},
    readinessProbe: {httpGet: {path: /unready, port: http}, periodSeconds: 1, timeoutSeconds: 30, failureThreshold: 1},
    livenessProbe: {httpGet: {path: /dead, port: http}, periodSeconds: 1, timeoutSeconds: 30, failureThreshold: 2}}]}}}}]}`)
	u.pod("client", "containers: [{name: c, image: app, command: [app, serve], readinessProbe: {tcpSocket: {port: 8080}}, env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}]}]")
	u.status("client", readyCondition)
	for _, script := range []string{"app get http://web", "app get http://alias", "app get http://$NODE:30080", "app get http://peers:8080", "app udp web:81"} {
		u.shell("client", script, "the-server\n")
	}
	u.shell("client", "app srv _http._tcp.peers", "the-server.peers."+u.ns+".svc.cluster.local. 8080")
	u.shell("client", "getent ahostsv4 the-server.peers", "10.245.")
	u.shell("deployment/web", "app get http://web", "the-server\n")
	contains(u.T, "the answer on this machine", u.plane("enter", "--dir", u.dir, "--", u.app, "get", "http://web."+u.ns), "the-server")

	u.kubectl("exec", "deployment/web", "--", "touch", "/tmp/unready")
	u.prints("Readiness probe failed: HTTP probe failed with statuscode: 500", "get", "events")
	u.shell("client", "app get http://web || echo no endpoint", "no endpoint")
	u.shell("client", "app get http://the-server.peers:8080", "the-server\n")
	u.kubectl("exec", "deployment/web", "--", "touch", "/tmp/dead")
	u.shell("client", "app get http://web", "the-server\n") // the new container has neither file
	u.prints(`"restartCount": 1`, "get", "pods", "-l", "app=web", "-o", "json")
}

// lines starts kubectl, and returns a function that reads its next line.
func (u user) lines(args ...string) func() string {
	u.Helper()
	cmd := u.command(args...)
	out, err := cmd.StdoutPipe()
	if err != nil {
		u.Fatal(err)
	}
	spawn(u.T, cmd)
	lines := bufio.NewScanner(out)
	return func() string {
		lines.Scan()
		return lines.Text()
	}
}

func testStreams(u user) {
	u.pod("a", "containers: [{name: c, image: app, args: ['echo one; echo two; exec app serve'], readinessProbe: {tcpSocket: {port: 8080}}}]")
	u.status("a", readyCondition)
	log := u.lines("logs", "-f", "--tail=1", "a")
	contains(u.T, "the first line", log(), "two")
	out, err := u.try("three\n", "exec", "-i", "a", "--", "sh", "-c", "cat >/proc/1/fd/1; echo complaint >&2; exit 7")
	contains(u.T, "exec", fmt.Sprint(out, err), "complaint", "exit status 7")
	contains(u.T, "the next line", log(), "three")
	u.prints("no-such-program", "exec", "a", "--", "no-such-program")

	address := strings.Fields(u.lines("port-forward", "--address=127.0.0.1", "a", ":8080")())[2] // Forwarding from ADDRESS -> 8080
	if page, err := exec.Command(u.app, "get", "http://"+address).CombinedOutput(); string(page) != "a\n" {
		u.Errorf("through port-forward: %q, %v", page, err)
	}
	u.kubectl("set", "image", "pod/a", "c=app:2")
	u.status("a", `"restartCount":1`)
}

func testWebhook(u user) {
	certificate, key, err := cert.GenerateSelfSignedCertKey("hook."+u.ns+".svc", nil, nil)
	if err != nil {
		u.Fatal(err)
	}
	u.pod("hook", "{volumes: [{name: tls, secret: {secretName: tls}}], containers: [{name: c, image: app, command: [app, webhook, /tls], volumeMounts: [{name: tls, mountPath: /tls}]}]}")
	u.apply(fmt.Sprintf(`
{apiVersion: v1, kind: List, items: [
{apiVersion: v1, kind: Secret, metadata: {name: tls}, data: {tls.crt: %[1]s, tls.key: %[2]s}},
{apiVersion: v1, kind: Service, metadata: {name: hook}, spec: {selector: {app: hook}, ports: [{port: 443, targetPort: 8443}]}},
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: %[3]s}, webhooks: [{
  name: hook.example.com, sideEffects: None, admissionReviewVersions: [v1], clientConfig: {caBundle: %[1]s, service: {namespace: %[3]s, name: hook}},
  rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [resourcequotas]}]}]}]}`,
		base64.StdEncoding.EncodeToString(certificate), base64.StdEncoding.EncodeToString(key), u.ns))
	u.prints("a pod says no", "create", "quota", "q", "--dry-run=server")
}

// What does not fit the machine stays Pending. A Node that somebody adds is simulated, and its pods can be steered.
func testNodes(u user) {
	u.pod("huge", fmt.Sprintf("containers: [{name: c, image: app, resources: {requests: {cpu: %d}}}]", runtime.NumCPU()))
	u.status("huge", "Insufficient cpu")
	u.apply("{apiVersion: v1, kind: Node, metadata: {name: simulated}, spec: {taints: [{key: simulated, effect: NoSchedule}]}}")
	u.pod("a", "{nodeName: simulated, containers: [{name: c, image: app}]}")
	u.prints("is simulated on simulated", "logs", "a")
	u.kubectl("annotate", "pod", "a", "plane.armature.dev/crash-loop=true")
	u.status("a", "CrashLoopBackOff")
}
