package command

import (
	"context"
	"io"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/armature-go/armature/cmd/armature/scaffold"
	"github.com/armature-go/armature/internal/cli"
)

func execute(ctx context.Context, name string, args []string, stdout, stderr io.Writer) int {
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	root := &cobra.Command{
		Use:         "armature",
		Short:       "Checks custom resources, and shows what operators built on the library do",
		Annotations: map[string]string{cobra.CommandDisplayNameAnnotation: name},
	}
	root.AddCommand(
		buildCommand(), demoCommand(), downloadCommand(), explainCommand(), guardCommand(), planCommand(), schemaCommand(), treeCommand(), typesCommand(), validateCommand(), versionCommand(),
	)
	root.AddCommand(applyCommand(), diffCommand())
	root.AddCommand(scaffold.Command(version, buildInfo()))
	return cli.Execute(ctx, root, args, stdout, stderr)
}
