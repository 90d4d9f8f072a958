package outside

import (
	"cmp"
	"errors"
	"net"
	"os"
	"path/filepath"
	"testing"
)

// Kubebuilder's memcached and cronjob tutorials run first as they are, and then as one operator on
// Armature. Their code comes from kubebuilder's module.
func TestGuideFromKubebuilder(t *testing.T) {
	if testing.Short() {
		t.Skip("builds kubebuilder and two operators; make outside runs it")
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	checkout, err := filepath.Abs(root)
	before, beforeErr := os.ReadFile("testdata/kubebuilder/before.sh")
	after, afterErr := os.ReadFile("testdata/kubebuilder/after.sh")
	if err := errors.Join(err, beforeErr, afterErr, listener.Close()); err != nil {
		t.Fatal(err)
	}
	plane := cmp.Or(os.Getenv("ARMATURE_PLANE"), checkout+"/bin/plane")
	p := newPlace(t, "CHECKOUT="+checkout, "ARMATURE_PLANE="+plane, "METRICS="+listener.Addr().String())
	p.follow(t, string(before), readSteps(t, "kubebuilder.md"), string(after))
}
