// Package inspect answers questions about an operator: what it would change, who set a field, what it renders.
package inspect

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/internal/spec"
	"github.com/armature-go/armature/internal/tree"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
)

// Commands returns the commands of an operator that answer questions. They call load when they
// run.
func Commands(name string, load func() (*spec.Operator, error)) []*cobra.Command {
	return []*cobra.Command{explainCommand(name, load), planCommand(name, load), renderCommand(name, load), treeCommand(name, load)}
}

// loader loads the description of the operator.
type loader func() (*spec.Operator, error)

func (load loader) input() (*input, error) {
	op, err := load()
	if err != nil {
		return nil, err
	}
	return newInput(op)
}

func treeCommand(program string, load loader) *cobra.Command {
	var flags clusterFlags
	var watch bool
	cmd := &cobra.Command{
		Use:     "tree <kind>/<name>",
		Short:   "Show what a custom resource is made of and waits for",
		Long:    tree.Help,
		Example: fmt.Sprintf("  %[1]s tree webapp/shop\n  %[1]s tree webapp/shop -n team-a --watch", program),
		Args: func(_ *cobra.Command, args []string) error {
			in, err := load.input()
			if err != nil {
				return err
			}
			if len(args) != 1 {
				return cli.Usagef("%s tree takes one argument, <kind>/<name>, such as %s/shop", program, in.exampleKind())
			}
			_, _, err = in.parseOwnerArgument(args[0])
			return err
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkOutput(cmd, flags.output); err != nil {
				return err
			}
			if watch && flags.output == "json" {
				return cli.Usagef("json is not for --watch; see %s --help", cmd.CommandPath())
			}
			in, err := load.input()
			if err != nil {
				return err
			}
			kindName, name, _ := strings.Cut(args[0], "/")
			return tree.Show(cmd.Context(), tree.ShowOptions{
				Kubeconfig: flags.kubeconfig, Namespace: flags.namespace, Kind: kindName, Name: name,
				Agent: program + "-tree", Kinds: in.kindsForUnstructured(), Watch: watch, JSON: flags.output == "json",
			}, cmd.OutOrStdout(), func(text string) { cmd.PrintErrln(text) })
		},
	}
	flags.addTo(cmd)
	cli.DescribeExit(cmd, cli.Done, "the tree was shown, whether or not the resource is ready")
	cmd.ValidArgsFunction = flags.complete(load, (*spec.Operator).OwnerKinds)
	cmd.Flags().BoolVarP(&watch, "watch", "w", false, "show it again whenever it changes, until interrupted")
	return cmd
}

// kindsForUnstructured returns the table of kinds for unstructured objects: it converts them to
// their Go types for the health rules of the operator.
func (in *input) kindsForUnstructured() *kind.Table {
	rows := slices.Clone(in.Kinds)
	for i, row := range rows {
		if row.Health == nil || !in.Scheme.Recognizes(row.GVK) {
			continue
		}
		rows[i].Health = func(live object.Object, op object.Op) kind.State {
			typed, err := object.NewForKind(in.Scheme, row.GVK)
			if u, ok := live.(*unstructured.Unstructured); ok && err == nil {
				err = runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, typed)
			}
			if err != nil {
				return kind.State{Reason: condition.Error, Message: err.Error()}
			}
			return row.Health(typed, op)
		}
	}
	return kind.Builtin().With(rows...)
}

// complete completes <kind>/<name> in a shell: first the kinds, then the objects in the cluster.
// It suggests nothing if no cluster answers.
func (f *clusterFlags) complete(load loader, kinds func(*spec.Operator) []schema.GroupVersionKind) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, toComplete string) ([]cobra.Completion, cobra.ShellCompDirective) {
		op, err := load()
		if err != nil || len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		all := kinds(op)
		if kind, _, named := strings.Cut(toComplete, "/"); named {
			if !slices.ContainsFunc(all, func(gvk schema.GroupVersionKind) bool { return matchesKind(kind, gvk) }) {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			target := tree.ShowOptions{Kubeconfig: f.kubeconfig, Namespace: f.namespace, Agent: op.Name}
			return target.Complete(cmd.Context(), toComplete), cobra.ShellCompDirectiveNoFileComp
		}
		var suggestions []cobra.Completion
		for _, gvk := range all {
			if suggestion := strings.ToLower(gvk.Kind) + "/"; !slices.Contains(suggestions, suggestion) {
				suggestions = append(suggestions, suggestion)
			}
		}
		return suggestions, cobra.ShellCompDirectiveNoSpace | cobra.ShellCompDirectiveNoFileComp
	}
}
