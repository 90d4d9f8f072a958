package examples_test

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operators/examples/hdfs"
	"github.com/armature-go/armature/operators/examples/hive"
)

// The CRD of a product has roleGroups in its status, whatever its spec looks like.
func TestRoleSchemasOfAllProducts(t *testing.T) {
	found := 0
	err := filepath.WalkDir("..", func(file string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(file) != ".yaml" {
			return err
		}
		text, err := os.ReadFile(file)
		if bytes.Contains(text, []byte("openAPIV3Schema:")) && bytes.Contains(text, []byte("roleGroups:")) {
			found++
			if err := armaturetest.CheckRoleSchemas(os.DirFS(filepath.Dir(file))); err != nil {
				t.Errorf("%s:\n%v", filepath.Dir(file), err)
			}
		}
		return err
	})
	if err != nil || found < 4 {
		t.Errorf("found %d product CRDs and the error %v, want at least 4", found, err)
	}
}

func TestHDFSSample(t *testing.T) { checkSample(t, hdfs.Product()) }

func TestHiveSample(t *testing.T) { checkSample(t, hive.Product()) }

// warningsFail makes the warnings of the API server fail a test.
type warningsFail struct{ *testing.T }

func (t warningsFail) HandleWarningHeaderWithContext(_ context.Context, _ int, _, text string) {
	t.Error(text)
}

// checkSample renders the sample as the API server has stored it, and creates its objects in a dry
// run, in which admission holds their pods against the Pod Security Standard "restricted".
func checkSample[T component.Owner, C cluster.Config](t *testing.T, product cluster.Product[T, C]) {
	t.Helper()
	t.Parallel()
	server := armaturetest.Server(t)
	server.InstallCRDs(t, os.DirFS(product.Name+"/crd"))
	c, owner := server.Client(t, product.AddToScheme), object.New[T]()
	text, err := os.ReadFile(product.Name + "/sample.yaml")
	owner.SetNamespace(server.Namespace(t))
	if err := errors.Join(err, yaml.UnmarshalStrict(text, owner), c.Create(t.Context(), owner, client.FieldValidation("Strict"))); err != nil {
		t.Fatal(err)
	}
	world := armaturetest.World{Scheme: c.Scheme()}
	components, err := cluster.MustNew(product).Components(owner, world.Facts(t))
	if err != nil {
		t.Fatal(err)
	}
	armaturetest.Golden(t, product.Name+"/testdata/sample.yaml", strings.ReplaceAll(world.Render(t, components...), owner.GetNamespace(), "default"))
	cfg := server.Config()
	cfg.WarningHandlerWithContext = warningsFail{t}
	strict, err := client.New(cfg, client.Options{Scheme: c.Scheme()})
	restrict := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"labels":{"pod-security.kubernetes.io/warn":"restricted"}}}`))
	if err := errors.Join(err, c.Patch(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: owner.GetNamespace()}}, restrict)); err != nil {
		t.Fatal(err)
	}
	for _, part := range components {
		objects, err := component.Preview(world.Scheme, part)
		for _, obj := range objects {
			err = errors.Join(err, strict.Create(t.Context(), obj, client.DryRunAll))
		}
		if err != nil {
			t.Errorf("%s: %v", part.Name, err)
		}
	}
}
