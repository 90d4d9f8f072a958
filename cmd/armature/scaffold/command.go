// Package scaffold is the command new, which writes an operator or adds a kind to one.
package scaffold

import (
	"cmp"
	"fmt"
	"path/filepath"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/armature-go/armature/internal/cli"
)

// Command returns the command new. New operators require the version of Armature that stamp names,
// or else the one that info records.
func Command(stamp string, info *debug.BuildInfo) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "new",
		Short: "Create an operator, or add a kind to one",
		Args:  cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return cli.Usagef("%s takes operator NAME or kind KIND; see %[1]s --help", cmd.CommandPath())
		},
	}
	cmd.AddCommand(operatorCommand(stamp, info), kindCommand())
	return cmd
}

func operatorCommand(stamp string, info *debug.BuildInfo) *cobra.Command {
	var p project
	cmd := &cobra.Command{
		Use:   "operator NAME --kind KIND",
		Short: "Create a Go module with an operator that runs",
		Long: `Create a Go module with an operator for one kind: types, components, a golden
and a cluster test, a Dockerfile, a Helm chart, a CI workflow and a README.

The module requires the version of Armature that this program has, or points to
the checkout that built it. The command needs Go. If it fails or is
interrupted, it removes what it wrote.`,
		Example:           "  armature new operator cache-operator --kind Cache --group shop.example.com",
		Args:              requireArgument("NAME, such as cache-operator"),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if p.Kind == "" {
				return cli.Usagef("name the kind of the custom resource, such as --kind Cache")
			}
			p.Name = args[0]
			p.dir, p.Module = filepath.Clean(cmp.Or(p.dir, p.Name)), cmp.Or(p.Module, "example.com/"+p.Name)
			if err := cmp.Or(checkName(p.Name), checkKind(p.Kind), checkGroup(p.Group), checkModule(p.Module), checkEmpty(p.dir)); err != nil {
				return err
			}
			if p.Library, err = findLibrary(stamp, info.Main, findCheckout()); err != nil {
				return err
			}
			if err := p.createOperator(cmd.Context(), cmd.ErrOrStderr()); err != nil {
				return err
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "Created %s; its README.md says how to run it.\n%s\n", p.dir, p.Library.describe())
			return err
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&p.Kind, "kind", "", "kind of the custom resource, such as Cache; required")
	flags.StringVar(&p.Group, "group", "example.com", "API group, a domain that you own")
	flags.StringVar(&p.Module, "module", "", "path of the Go module (default example.com/NAME)")
	flags.StringVar(&p.dir, "dir", "", "new or empty directory to write to (default NAME)")
	return cmd
}

func kindCommand() *cobra.Command {
	var p project
	cmd := &cobra.Command{
		Use:   "kind KIND",
		Short: "Add a kind to an operator",
		Long: `Add a kind to a module from new operator: types, components, a golden test and
a sample. The command lists the controller in main.go and runs go generate. If
it fails or is interrupted, it restores the files.`,
		Example:           "  armature new kind Backup",
		Args:              requireArgument("KIND, such as Backup"),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			p.Kind = args[0]
			if err := cmp.Or(checkKind(p.Kind), p.readModuleAndGroup()); err != nil {
				return err
			}
			if err := p.addKind(cmd.Context(), cmd.ErrOrStderr()); err != nil {
				return err
			}
			_, err := fmt.Fprintf(cmd.OutOrStdout(), "Added %s; edit %s/%s_types.go and %[3]s_components.go.\n", p.Kind, apiDir, p.Singular())
			return err
		},
	}
	cmd.Flags().StringVar(&p.dir, "dir", ".", "directory of the operator")
	return cmd
}

func requireArgument(what string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) != 1 {
			return cli.Usagef("%s takes one %s; see %[1]s --help", cmd.CommandPath(), what)
		}
		return nil
	}
}
