package command

import (
	"encoding/json"

	"github.com/spf13/cobra"

	"github.com/armature-go/armature/cmd/armature/application"
	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/parameter"
	"github.com/armature-go/armature/internal/cli"
)

func schemaCommand() *cobra.Command {
	var placeholders bool
	cmd := &cobra.Command{
		Use:   "schema [<kind of document>]",
		Short: "Print the JSON Schema of a kind of documents, for editors",
		Long: `Print the JSON Schema of a kind of documents, for editors.

The kinds are Application, which it is without an argument, ClusterProfile,
EnvironmentPolicy, CapabilityDefinition and Package.`,
		Example: `  armature schema > application.schema.json
  # and in the first line of a document:
  # yaml-language-server: $schema=application.schema.json`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 1 {
				return cli.Usagef("%s takes one kind of document", cmd.CommandPath())
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			kind := compose.KindApplication
			if len(args) == 1 {
				kind = args[0]
			}
			s, problem := application.Registry().JSONSchema(kind)
			if kind == parameter.Kind {
				s = parameter.Schema().JSONSchema()
			} else if problem != nil {
				return cli.Usagef("%s; %s, %s", problem.Message, problem.Hint, parameter.Kind)
			}
			if placeholders {
				parameter.AllowPlaceholders(s)
			}
			out := json.NewEncoder(cmd.OutOrStdout())
			out.SetIndent("", "  ")
			out.SetEscapeHTML(false)
			return out.Encode(s)
		},
	}
	cmd.Flags().BoolVar(&placeholders, "placeholders", false, "accept ${name} in place of any value, for the app.yaml of a package")
	return cmd
}
