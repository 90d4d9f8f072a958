package command

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// With many files, the first application is built once more, ahead of the others.
func TestManyFilesBuildLikeOneStream(t *testing.T) {
	const document = "---\napiVersion: armature.dev/v1alpha1\nkind: Application\nmetadata: {name: a%d}\nspec: {components: [{name: c%[1]d, type: worker, properties: {image: 'a:1', replicas: %d}}]}\n"
	for _, replicas := range []int{1, -1} {
		dir, args := t.TempDir(), []string{"build"}
		var stream []byte
		for i := range 100 {
			text, file := fmt.Appendf(nil, document, i, replicas), filepath.Join(dir, fmt.Sprint(i, ".yaml"))
			if err := os.WriteFile(file, text, 0o600); err != nil {
				t.Fatal(err)
			}
			args, stream = append(args, file), append(stream, text...)
		}
		from(t, stream)
		wantCode, want, wantProblems := run(t, "build", "-")
		code, got, problems := run(t, args...)
		if code != wantCode || got != want || got+problems == "" || strings.Count(problems, "out of range") != strings.Count(wantProblems, "out of range") {
			t.Errorf("replicas %d: %s", replicas, transcript(code, got, problems))
		}
	}
}
