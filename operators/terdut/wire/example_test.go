package wire_test

import (
	"fmt"

	"github.com/armature-go/armature/operators/terdut/wire"
)

func ExampleRoute() {
	fmt.Println(wire.PutSwitch.Method(), wire.PutSwitch.Path(42, 7))
	// Output: PUT /api/teams/42/deadman-switches/7
}
