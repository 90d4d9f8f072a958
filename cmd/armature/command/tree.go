package command

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/internal/tree"
)

func treeCommand() *cobra.Command {
	var output string
	ask := tree.ShowOptions{Agent: "armature-tree"}
	cmd := &cobra.Command{
		Use:   "tree <kind>/<name>",
		Short: "Show what a custom resource is made of and waits for",
		Long:  tree.Help,
		Example: `  armature tree webapp/shop
  armature tree webapps.examples.armature.dev/shop -n team-a --watch`,
		Args: func(cmd *cobra.Command, args []string) error {
			if kind, name, ok := strings.Cut(strings.Join(args, " "), "/"); len(args) != 1 || !ok || kind == "" || name == "" || strings.Contains(name, "/") {
				return cli.Usagef("%s takes one argument, <kind>/<name>, such as webapp/shop", cmd.CommandPath())
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if output != "text" && output != "json" || output == "json" && ask.Watch {
				return cli.Usagef("--output is text or json, and json is not for --watch; see %s --help", cmd.CommandPath())
			}
			ask.Kind, ask.Name, _ = strings.Cut(args[0], "/")
			ask.JSON = output == "json"
			return tree.Show(cmd.Context(), ask, cmd.OutOrStdout(), func(text string) { cmd.PrintErrln(text) })
		},
	}
	cli.DescribeExit(cmd, cli.Done, "the tree was shown, whether or not the resource is ready")
	cmd.ValidArgsFunction = completeObjects
	flags := cmd.Flags()
	flags.StringVar(&ask.Kubeconfig, "kubeconfig", "", "kubeconfig file; empty means $KUBECONFIG, ~/.kube/config or the cluster that the program runs in")
	flags.StringVarP(&ask.Namespace, "namespace", "n", "", "namespace of the resource; empty means that of the kubeconfig")
	flags.BoolVarP(&ask.Watch, "watch", "w", false, "show it again whenever it changes, until interrupted")
	flags.StringVarP(&output, "output", "o", "text", "text or json")
	return cmd
}

// completeObjects completes <kind>/<name> from the cluster that the flags name. For explain, whose
// argument may be a kind alone, it only completes names.
func completeObjects(cmd *cobra.Command, args []string, begun string) ([]cobra.Completion, cobra.ShellCompDirective) {
	named := strings.Contains(begun, "/")
	if len(args) > 0 && cmd.Name() != "plan" || !named && cmd.Name() == "explain" {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	where := tree.ShowOptions{Kubeconfig: cmd.Flag("kubeconfig").Value.String(), Namespace: cmd.Flag("namespace").Value.String(), Agent: "armature"}
	offers := where.Complete(cmd.Context(), begun)
	if named {
		return offers, cobra.ShellCompDirectiveNoFileComp
	}
	return offers, cobra.ShellCompDirectiveNoSpace | cobra.ShellCompDirectiveNoFileComp
}
