package command

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/armature-go/armature/cmd/armature/deploy"
	"github.com/armature-go/armature/compose/gitops"
	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/internal/tree"
)

func diffCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "diff <file>…",
		Short: "Show what apply would change in a cluster",
		Long: `Show what apply would change in a cluster.

It builds the documents as build does, and asks the API server by dry runs which
objects apply would create or delete, and which fields it would change. It
writes nothing and prints no values of Secrets.`,
		Example: `  armature diff shop.yaml --profile prod.yaml
  armature diff shop/ --set replicas=3`,
	}
	cli.DescribeExit(cmd, cli.Done, "nothing would change")
	cli.DescribeExit(cmd, cli.Changes, "something would change")
	return withPlan(cmd, func(plan *deploy.Plan) error {
		if _, err := fmt.Fprint(cmd.OutOrStdout(), plan.Text()); err != nil || !plan.HasChanges() {
			return err
		}
		return cli.StatusError(cli.Changes)
	})
}

func applyCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "apply <file>…",
		Short: "Apply Application documents to a cluster",
		Long: `Apply Application documents to a cluster.

It checks all objects as diff does, and writes nothing if one has a problem.
Then it applies them in order, without waiting for pods, and deletes the objects
that an application no longer has. It keeps namespaces, definitions, volumes,
claims, PostgreSQL clusters and objects with prune-protection. The ConfigMap
armature-<application> lists an application's objects; nothing runs in the
cluster.`,
		Example: `  armature apply shop.yaml --profile prod.yaml
  armature apply shop/ --values staging.yaml --namespace staging`,
	}
	return withPlan(cmd, func(plan *deploy.Plan) error { return plan.Apply(cmd.Context(), cmd.OutOrStdout()) })
}

// withPlan completes a command that builds its arguments and compares them with a cluster.
func withPlan(cmd *cobra.Command, use func(*deploy.Plan) error) *cobra.Command {
	var b builder
	cmd.Flags().StringVar(&b.from.kubeconfig, "kubeconfig", "", "kubeconfig file; empty means $KUBECONFIG or ~/.kube/config")
	b.addFlags(cmd)
	cmd.Args = b.checkArguments
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		r, err := b.build(cmd, args)
		if err != nil {
			return err
		}
		cfg, _, err := tree.Connect(b.from.kubeconfig, "")
		if err != nil {
			return err
		}
		plan, err := deploy.NewPlan(cmd.Context(), cfg, r)
		if err != nil {
			return err
		}
		if err := printProblems(cmd, b.format, slices.Concat(r.Problems, gitops.WarnOfFluxTraits(r.Results), plan.Problems)); err != nil {
			return err
		}
		return use(plan)
	}
	return cmd
}
