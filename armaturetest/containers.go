package armaturetest

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// envInside is set in the process that [RunWithContainers] starts.
const envInside = "ARMATURE_TEST_INSIDE"

// RunWithContainers runs the body of a top-level test against a plane of its own whose pods are real
// containers. The images are values of plane's flag --image. The body runs in a second process within
// the network of the pods, so that it, and an operator that it starts, reach them by their names.
// The test is skipped without plane, root or an OCI runtime.
func RunWithContainers(t *testing.T, images []string, body func(*Cluster)) {
	t.Helper()
	if os.Getenv(envInside) == t.Name() {
		body(Server(t))
		return
	}
	plane, err := findPlane()
	if err != nil {
		t.Skip(err)
	}
	_, noCrun := exec.LookPath("crun")
	if _, noRunc := exec.LookPath("runc"); os.Geteuid() != 0 || noCrun != nil && noRunc != nil {
		t.Skip("needs root, and crun or runc")
	}
	args := []string{"run", "--containers", "--audit", "--nodes=1"}
	for _, image := range images {
		args = append(args, "--image="+image)
	}
	cmd := exec.Command(plane, append(args, "--", os.Args[0], "-test.v", "-test.run=^"+regexp.QuoteMeta(t.Name())+"$")...)
	cmd.Env = append(os.Environ(), envInside+"="+t.Name(), fmt.Sprintf("PLANE_PARENT=%d", os.Getpid()))
	var out strings.Builder
	cmd.Stdout = io.MultiWriter(&out, t.Output())
	cmd.Stderr = cmd.Stdout
	if err := cmd.Run(); err != nil || !strings.Contains(out.String(), "--- PASS: "+t.Name()) {
		t.Fatalf("the test did not pass within the plane: %v", err)
	}
}
