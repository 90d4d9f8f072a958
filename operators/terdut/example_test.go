package terdut_test

import (
	"fmt"

	"github.com/armature-go/armature/operators/terdut"
)

// A program passes the options to operator.Main.
func ExampleOptions() {
	opts := terdut.Options(terdut.Config{})
	fmt.Println(opts.Name, "has", len(opts.Controllers), "controllers")
	// Output: terdut-operator has 3 controllers
}
