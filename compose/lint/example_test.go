package lint_test

import (
	"fmt"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/lint"
)

func Example() {
	lints := []compose.Lint{lint.Range("ports.*", 1, 65535), lint.Required("host")}
	for _, p := range lint.Check(map[string]any{"ports": []any{int64(80), int64(0)}}, lints) {
		fmt.Printf("%s: %s\n", p.Path, p.Message)
	}
	// Output:
	// ports[1]: the number is out of range
	// host: this field is required and cannot be empty
}
