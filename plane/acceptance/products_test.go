package acceptance

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// A database keeps its data when its pod is deleted, and when the plane is stopped.
func TestPostgreSQLKeepsItsData(t *testing.T) {
	programs, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb")
	if len(programs) == 0 {
		t.Skip("needs the Debian package postgresql")
	}
	flags, app := containerFlags(t)
	t.Parallel()
	flags = append(flags, "--image=postgres=/,stop-signal=SIGINT,user=4321,env=PATH=/usr/bin:"+filepath.Dir(programs[0]))
	p := own(t, flags...)
	u := p.user(t, app)
	u.kubectl("apply", "-f", "testdata/postgresql.yaml")
	u.status("db-0", readyCondition)
	u.kubectl("exec", "db-0", "--", "psql", "-c", "create table t as select 'kept' || 42")
	u.kubectl("delete", "pod", "db-0")
	u.shell("db-0", "psql -c 'table t'", "kept42")

	p.stop()
	p, err := launch(binary(t), p.dir, flags...)
	if err != nil {
		t.Fatal(err)
	}
	defer p.stop()
	u.shell("db-0", "psql -c 'table t'", "kept42")
	u.status("db-0", `"restartCount":1`)
	u.kubectl("delete", "statefulset/db", "pvc/data-db-0")
	eventually(t, "the removal of the data", func() error { return noneOf(filepath.Glob(p.dir + "/containers/volumes/*")) })
}

// A client writes every 100 ms while the three servers restart one after the other.
func TestZooKeeperSurvivesARollingRestart(t *testing.T) {
	if _, err := os.Stat("/usr/share/java/zookeeper.jar"); err != nil {
		t.Skip("needs the Debian package zookeeper")
	}
	flags, app := containerFlags(t)
	u := own(t, flags...).user(t, app)
	u.kubectl("apply", "-f", "testdata/zookeeper.yaml")
	u.kubectl("rollout", "status", "statefulset/zk", "--timeout=3m")
	u.pod("client", "{restartPolicy: Never, containers: [{name: c, image: app, command: [app, zookeeper, 'zk:2181']}]}")
	u.prints("wrote", "logs", "client")
	// With parallel pod management, Kubernetes replaces all pods at once that are ready but not yet available.
	u.kubectl("wait", "statefulset/zk", "--for=jsonpath={.status.availableReplicas}=3", "--timeout=3m")
	u.kubectl("rollout", "restart", "statefulset/zk")
	u.kubectl("rollout", "status", "statefulset/zk", "--timeout=3m")
	u.prints("wrote", "logs", "client", "--since=1s")
	u.try("", "exec", "client", "--", "touch", "/tmp/stop") // the client may end before touch does
	u.status("client", `"phase":"Succeeded"`)

	var last time.Time
	var gap time.Duration
	log := u.kubectl("logs", "client", "--timestamps")
	for line := range strings.Lines(log) {
		stamp, _, wrote := strings.Cut(line, " wrote ")
		at, _ := time.Parse(time.RFC3339Nano, stamp)
		if wrote && !last.IsZero() {
			gap = max(gap, at.Sub(last))
		}
		last = at
	}
	t.Logf("%d writes, none lost; the longest gap was %s", strings.Count(log, "wrote"), gap)
	if gap == 0 || gap > 10*time.Second {
		t.Error("the servers were without a quorum")
	}
}

// The demo fails if a step does not come true. Its operator runs as a Deployment with the printed roles.
func TestContainersDemo(t *testing.T) {
	requireContainers(t)
	demo := exec.Command("../demo/containers.sh")
	demo.Env = append(os.Environ(), "ARMATURE_PLANE="+binary(t))
	t.Parallel()
	out, err := demo.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	contains(t, "the demo", string(out), "hello from shop-frontend-", "statuscode: 404", "CrashLoopBackOff", "second text", "0 processes, 0 cgroups")
}
