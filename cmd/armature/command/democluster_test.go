package command

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/armature-go/armature/internal/cli"
)

// demoOnCluster runs three demos on one cluster: one without consent, a whole one during which
// the user switches contexts, and one that fails where the CRD exists already.
// $0 is armature, $1 the operator.
const demoOnCluster = `set -eux
inventory() { kubectl get namespaces,crds,services,deployments,secrets -A -o name; }
before=$(inventory)
if echo n | "$0" demo --kubeconfig "$KUBECONFIG" --operator "$1"; then exit 1; fi
test "$(inventory)" = "$before"

kubectl get pods -A --watch -o custom-columns=IMAGE:.spec.containers[0].image &
trap "kill $!" EXIT
cp "$KUBECONFIG" "$TMPDIR/config"
{
  for _ in $(seq 120); do test -e "$TMPDIR"/armature-demo-*/context && break; sleep 0.5; done
  kubectl --kubeconfig "$TMPDIR/config" config set current-context another >&2
  echo y
} | "$0" demo --kubeconfig "$TMPDIR/config" --operator "$1"
test "$(inventory)" = "$before"

kubectl create -f ../../../operators/webapp/crd
kubectl wait --for=condition=Established crds --all
before=$(inventory)
if "$0" demo --kubeconfig "$KUBECONFIG" --operator /bin/false --yes; then exit 1; fi
test "$(inventory)" = "$before"`

func TestDemoLeavesAClusterAsItWas(t *testing.T) {
	t.Parallel()
	p, dir := needPlane(t), t.TempDir()
	program, err := filepath.Abs(cmp.Or(os.Getenv("ARMATURE_PLANE"), "../../../bin/plane"))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(program, filepath.Join(dir, "kubectl")); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), program, "run", "--", "sh", "-c", demoOnCluster, p.armature, p.operator)
	cmd.Env = append(os.Environ(), "PATH="+dir+":"+os.Getenv("PATH"), "TMPDIR="+dir, "KUBECACHEDIR="+dir, "ARMATURE_PLANE=")
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]int{
		"the demo has changed nothing": 1, "$ kubectl create namespace": 2, "All steps came true": 1, "the operator has ended": 1,
		"IMAGE\n": 1, "registry.example.com": 0, "bin/plane is missing": 0,
	} {
		if got := strings.Count(string(out), text); got != want {
			t.Errorf("%q appears %d times, want %d", text, got, want)
		}
	}
}

func TestDemoRefusesWrongClusterFlags(t *testing.T) {
	for args, want := range map[string]int{
		"--kubeconfig=":                          cli.Usage,
		"--kubeconfig testdata/dead.yaml --keep": cli.Usage,
		"--kubeconfig nowhere.yaml":              cli.Invalid,
		"--kubeconfig testdata/dead.yaml":        cli.NoCluster,
	} {
		if code, _, stderr := run(t, strings.Fields("demo "+args)...); code != want || strings.Count(stderr, "\n") != 1 {
			t.Errorf("%s: exit status %d, want %d: %s", args, code, want, stderr)
		}
	}
}

// Without Go the build of a plane fails at once.
func TestDemoShowsThePreviewBeforeItBuilds(t *testing.T) {
	checkout := t.TempDir()
	if err := os.CopyFS(filepath.Join(checkout, "operators", "webapp"), os.DirFS("../../../operators/webapp")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(checkout)
	t.Setenv("PATH", checkout)
	t.Setenv("ARMATURE_PLANE", "")
	if _, stdout, stderr := run(t, "demo"); !strings.Contains(stdout, "created StatefulSet/shop-backend") || !strings.Contains(stderr, "install Go") {
		t.Errorf("the demo prints\n%s%s", stdout, stderr)
	}
}
