// Package command is the command line of the programs armature and kubectl-armature.
package command

import (
	"context"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// Main runs the program as it was called, and returns its exit status. The version is empty if
// the linker was not told one.
func Main(ctx context.Context, stamped string) int {
	version = stamped
	// Go has no minimum heap size, and would collect a small heap dozens of times. Untouched pages cost no memory.
	ballast := make([]byte, 16<<20)
	defer runtime.KeepAlive(ballast)
	utilruntime.ErrorHandlers = nil //nolint:reassign // client-go logs what it also returns
	log.SetLogger(logr.Discard())   // or a client that starts late prints a stack trace
	name, args := programName(os.Args)
	return execute(ctx, name, args, os.Stdout, os.Stderr)
}

// programName returns the name with which a person has called this program, and the arguments. As
// kubectl-armature it is a plugin of kubectl, which calls kubectl_complete-armature to complete a
// line.
func programName(line []string) (name string, args []string) {
	switch base := filepath.Base(line[0]); {
	case strings.HasPrefix(base, "kubectl_complete-"):
		return "kubectl armature", append([]string{cobra.ShellCompRequestCmd}, line[1:]...)
	case strings.HasPrefix(base, "kubectl-"):
		return "kubectl armature", line[1:]
	default:
		return "armature", line[1:]
	}
}
