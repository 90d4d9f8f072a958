package acceptance

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/armature-go/armature/plane/internal/disk"
)

var allCases = flag.Bool("all-cases", false, "run all cases of TestContainers with runc, on cgroup v2 and without root, too")

// chooseCases returns the few cases, or with -all-cases all but the impossible ones.
func chooseCases(few []string, impossible ...string) []string {
	if !*allCases {
		return few
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(containerTests)), func(name string) bool { return slices.Contains(impossible, name) })
}

// writeScript returns a program that runs the shell command with its arguments appended.
func writeScript(t *testing.T, command string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "plane")
	// Another process writes it: a child that we fork meanwhile would keep it open, and so from running.
	if err := exec.Command("sh", "-c", `printf '#!/bin/sh -e\n%s "$@"\n' "$1" >"$0" && chmod +x "$0"`, path, command).Run(); err != nil {
		t.Fatal(err)
	}
	return path
}

// launchBy starts a plane with containers by a shell command, and runs the cases on it after the test.
func launchBy(t *testing.T, command, dir string, cases []string) user {
	t.Helper()
	flags, app := containerFlags(t)
	if slices.Contains(cases, "images") {
		flags = append(flags, localImages(t, app)...)
	}
	p, err := launch(writeScript(t, command), dir, flags...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.stop)
	p.runContainerTests(t, app, cases)
	return p.user(t, app)
}

// makeRuncPath returns a PATH that has runc, and no crun.
func makeRuncPath(t *testing.T) string {
	t.Helper()
	runc, err := exec.LookPath("runc")
	if err != nil {
		t.Skip("needs the Debian package runc")
	}
	path := t.TempDir()
	if err := os.Symlink(runc, filepath.Join(path, "runc")); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestContainersWithRunc(t *testing.T) {
	t.Parallel()
	u := launchBy(t, fmt.Sprintf("PATH=%q exec %q", makeRuncPath(t), binary(t)), tempDir(t), chooseCases([]string{"security", "streams", "oom"}))
	u.prints("runc://", "get", "nodes", "-o", "wide")
}

// The plane sees a new cgroup of the machine's unused v2 hierarchy as the root. That has no controllers.
// It runs runc, because crun 1.8 needs CAP_SYS_RESOURCE there, which root may lack.
func TestContainersOnCgroupV2(t *testing.T) {
	requireContainers(t)
	cgroup, err := os.MkdirTemp("/sys/fs/cgroup/unified", "plane-test-") //nolint:usetesting // a cgroup
	if err != nil {
		t.Skipf("needs cgroup v2 beside v1: %v", err)
	}
	t.Cleanup(func() {
		eventually(t, "an empty cgroup", func() error { return os.Remove(cgroup) })
	})
	t.Parallel()
	command := fmt.Sprintf(`echo $$ >%s/cgroup.procs
		exec unshare --cgroup --mount sh -ec 'umount -nl /sys/fs/cgroup; mount -nt cgroup2 none /sys/fs/cgroup; exec "$0" "$@"' env PATH=%q %q`, cgroup, makeRuncPath(t), binary(t))
	u := launchBy(t, command, tempDir(t), chooseCases(nil, "security", "oom"))
	u.pod("a", "containers: [{name: c, image: app, command: [app, serve], resources: {limits: {memory: 64Mi}}}]")
	u.shell("a", "stat -fc %T /sys/fs/cgroup; grep -x 1 /sys/fs/cgroup/cgroup.procs", "cgroup2fs\n1\n")
	u.status("a", "lacks a cgroup controller; not enforced: spec.containers[0].resources.limits.memory")
}

func TestContainersWithoutRoot(t *testing.T) {
	const id = 54321
	requireContainers(t)
	asUser := fmt.Sprintf("setpriv --reuid=%d --regid=%[1]d --clear-groups", id)
	if out, err := exec.Command("sh", "-c", asUser+" unshare --map-root-user --mount which crun").CombinedOutput(); err != nil {
		t.Skipf("needs crun, and user namespaces for all users: %s", out)
	}
	t.Parallel()
	home := publicDir(t)
	bin, dir := filepath.Join(home, "plane"), filepath.Join(home, "data")
	if err := errors.Join(os.Chown(home, id, id), exec.Command("install", binary(t), bin).Run()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if disk.Has(dir + "/containers/layers") {
			t.Error("the plane has left layers, which rm cannot remove without root")
		}
	})
	prefix := fmt.Sprintf("cd %q; exec env HOME=%[1]q %s ", home, asUser)

	// A process without an ID in its user namespace may not make another.
	refusal, _ := exec.Command(writeScript(t, prefix+"unshare --user "+bin), "up", "--foreground", "--containers", "--dir", dir).CombinedOutput()
	contains(t, "the refusal", string(refusal), "allow user namespaces, or run plane with sudo")

	u := launchBy(t, prefix+bin, dir, chooseCases([]string{"configuration", "images"}, "security", "oom"))
	u.pod("a", `
securityContext: {runAsUser: 4321, runAsGroup: 4322, fsGroup: 4323, supplementalGroups: [5], seccompProfile: {type: RuntimeDefault}}
volumes: [{name: data, ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}}}]
containers:
- name: main
  image: app
  securityContext: {readOnlyRootFilesystem: true, capabilities: {drop: [ALL], add: [IPC_LOCK]}}
  resources: {limits: {memory: 64Mi, cpu: 100m}}
  volumeMounts: [{name: data, mountPath: /usr/share/app/data}]
  args: ['id >/usr/share/app/data/id; exec app serve']
  readinessProbe: {tcpSocket: {port: 8080}}`)
	u.kubectl("expose", "pod", "a", "--port=8080")
	u.status("a", readyCondition)
	u.status("a", "not enforced: spec.containers[0].resources.limits.cpu, spec.containers[0].resources.limits.memory, "+
		`spec.containers[0].securityContext.capabilities.add, spec.securityContext.fsGroup, spec.securityContext.supplementalGroups","reason":"Rootless"`)
	u.shell("a", "cat /usr/share/app/data/id", "uid=4321(user4321) gid=4322")
	u.shell("a", "touch /etc/file", "Read-only file system")
	u.shell("a", "app get http://a."+u.ns+":8080", "a\n")
	script := fmt.Sprintf("id -u; %s get http://a.%s:8080; %s kubectl -n %[2]s get pods -o name", u.app, u.ns, bin)
	contains(t, "plane enter", u.plane("enter", "--dir", dir, "--", "sh", "-ec", script), fmt.Sprint(id, "\na\npod/a\n"))
}
