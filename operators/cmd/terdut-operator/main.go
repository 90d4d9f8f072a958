// Command terdut-operator manages terdut servers, their teams and their alert sources.
package main

import (
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/operators/terdut"
)

func main() { operator.Main(terdut.Options(terdut.Config{})) }
