package external_test

import (
	"fmt"

	"github.com/armature-go/armature/external"
)

func ExampleIgnoreNotFound() {
	fmt.Println(external.IgnoreNotFound(&external.Error{Class: external.NotFound, Message: "no such team"}))
	fmt.Println(external.IgnoreNotFound(&external.Error{Class: external.WrongServer, Message: "404 from a proxy"}))
	// Output:
	// <nil>
	// 404 from a proxy
}
