package merge_test

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/armature-go/armature/merge"
)

func ExampleFold() {
	value, trace, err := merge.Fold(merge.Rules{},
		merge.Layer{Name: "defaults", Value: map[string]any{"port": 80, "debug": true}},
		merge.Layer{Name: "user", Value: map[string]any{"port": 8080, "debug": nil}},
	)
	fmt.Println(value, err)
	for _, origin := range trace {
		fmt.Println(merge.FormatPath(origin.Path), origin.Settings)
	}
	// Output:
	// map[port:8080] <nil>
	// debug [{defaults true} {user <nil>}]
	// port [{defaults 80} {user 8080}]
}

func ExampleTyped() {
	type Config struct {
		Threads *int32            `json:"threads,omitempty"`
		Loggers map[string]string `json:"loggers,omitempty" merge:"deep"`
	}
	typed, err := merge.NewTyped[Config]()
	if err != nil {
		panic(err)
	}
	folded, _, err := typed.Fold(
		merge.TypedLayer[Config]{Name: "role", Value: &Config{Threads: new(int32(4)), Loggers: map[string]string{"io.trino": "DEBUG"}}},
		merge.TypedLayer[Config]{Name: "group", Value: &Config{Loggers: map[string]string{"ROOT": "WARN"}}, Reset: []string{"loggers.io.trino"}},
	)
	fmt.Println(*folded.Threads, folded.Loggers, err)
	// Output: 4 map[ROOT:WARN] <nil>
}

func ExamplePatch() {
	base := &corev1.PodSpec{Containers: []corev1.Container{{Name: "app", Image: "app:1"}}}
	patched, _, err := merge.Patch(base, merge.RawLayer{Name: "role", JSON: []byte(`{"containers": [{"name": "app", "image": "app:2"}]}`)})
	fmt.Println(patched.Containers[0].Image, err)

	_, _, err = merge.Patch(base, merge.RawLayer{Name: "group", JSON: []byte(`{"containers": [{"name": "app", "imgae": "app:2"}]}`)})
	fmt.Println(err)
	// Output:
	// app:2 <nil>
	// group: containers[name=app].imgae: unknown field; did you mean "image"?
}
