package emit_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/armature-go/armature/compose/emit"
)

func TestUpdateFindsTheFilesOfAnInterruptedOne(t *testing.T) {
	dir := t.TempDir()
	update, err := emit.PlanUpdate(dir, map[string][]byte{"a.yaml": nil, "b.yaml": nil})
	if err != nil {
		t.Fatal(err)
	}
	obstacle := filepath.Join(dir, "b.yaml")
	os.Mkdir(obstacle, 0o755)
	if update.Write() == nil {
		t.Fatal("the update is not interrupted")
	}
	os.Remove(obstacle)
	if update, err = emit.PlanUpdate(dir, nil); err != nil || !slices.Equal(update.Stale, []string{"a.yaml"}) {
		t.Errorf("%+v, %v", update, err)
	}
}

func TestUpdateFollowsNoLink(t *testing.T) {
	dir := t.TempDir()
	if err := os.Symlink(t.TempDir(), filepath.Join(dir, "shop")); err != nil {
		t.Fatal(err)
	}
	if _, err := emit.PlanUpdate(dir, map[string][]byte{"shop/a.yaml": nil}); err == nil {
		t.Error("the update would write outside of its directory")
	}
}
