package command

import (
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/armature-go/armature/cmd/armature/bound"
	"github.com/armature-go/armature/cmd/armature/demo"
	"github.com/armature-go/armature/internal/cli"
)

func demoCommand() *cobra.Command {
	var opts demo.Options
	var keep, yes bool
	cmd := &cobra.Command{
		Use:   "demo",
		Short: "Watch an operator at work on a real Kubernetes API",
		Long: `Watch an operator at work on a real Kubernetes API that comes and goes with the
demo.

It runs in a checkout of the repository, needs nothing but Go, and builds what
is missing: a plane once, which takes about ten minutes on two cores, and the
operator. Meanwhile it shows a simulation of that operator.

With --kubeconfig it builds no plane and runs on your cluster, in a namespace of
its own. It asks first, and deletes what it has created. That takes kubectl, a
default storage class, and the permission to create a namespace and a CRD.`,
		Args: cli.NoArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Flags().Changed("kubeconfig") && (opts.Kubeconfig == "" || keep) {
				return cli.Usagef("--kubeconfig takes a file, and does not go with --keep; see %s --help", cmd.CommandPath())
			}
			if opts.In = cmd.InOrStdin(); yes {
				opts.In = strings.NewReader("yes")
			}
			if keep {
				opts.After = demo.Keep
			}
			opts.Out, opts.Err = cmd.OutOrStdout(), cmd.ErrOrStderr()
			return demo.Run(cmd.Context(), opts)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&opts.Kubeconfig, "kubeconfig", "", "run on the current context of this file; the demo ignores $KUBECONFIG")
	flags.BoolVarP(&yes, "yes", "y", false, "with --kubeconfig: answer the question with yes")
	flags.BoolVar(&keep, "keep", false, "use a plane that stays up afterwards")
	flags.StringVar(&opts.Operator, "operator", "", "program to run in place of bin/webapp-operator")
	flags.DurationVar(&opts.Patience, "patience", 0, "how long one step may take before it counts as failed (default 1m, with --kubeconfig 5m)")
	cli.DescribeExit(cmd, cli.Invalid, "a step failed, or you declined or interrupted the demo")
	return cmd
}

// guardCommand returns the command with which the demo calls this program.
func guardCommand() *cobra.Command {
	return &cobra.Command{
		Use:                bound.GuardCommand,
		Hidden:             true,
		DisableFlagParsing: true,
		Args:               cobra.MinimumNArgs(1),
		Run:                func(_ *cobra.Command, args []string) { os.Exit(bound.Guard(args)) },
	}
}
