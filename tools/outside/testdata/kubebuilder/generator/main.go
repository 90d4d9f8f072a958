// Command generator is kubebuilder if it has arguments. Without any, it writes the projects of two
// tutorials with the code that generates them for kubebuilder's book.
package main

import (
	"os"

	cronjob "sigs.k8s.io/kubebuilder/v4/hack/docs/internal/cronjob-tutorial"
	memcached "sigs.k8s.io/kubebuilder/v4/hack/docs/internal/getting-started"
	"sigs.k8s.io/kubebuilder/v4/internal/cli/cmd"
)

func main() {
	if len(os.Args) > 1 {
		cmd.Run()
		return
	}
	first := memcached.NewSample(os.Args[0], "memcached/project")
	first.GenerateSampleProject()
	first.UpdateTutorial()
	second := cronjob.NewSample(os.Args[0], "cronjob/project")
	second.GenerateSampleProject()
	second.UpdateTutorial()
}
