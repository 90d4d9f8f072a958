// Package manifest prints an operator's manifests: roles, definitions, webhooks, a chart, alerts and dashboards.
package manifest

import (
	"io/fs"

	"github.com/spf13/cobra"

	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/internal/crds"
	"github.com/armature-go/armature/internal/spec"
	"github.com/armature-go/armature/internal/webhook"
	"github.com/armature-go/armature/object"
)

// Program is the operator whose manifests the commands print.
type Program struct {
	Name     string
	Load     func() (*spec.Operator, error) // called when a command runs
	Webhooks []webhook.Hook
	Chart    fs.FS // the operator's own files for its chart; nil means none
}

func (p Program) resolve(settings webhook.Settings) (*spec.Operator, *webhook.Set, error) {
	op, err := p.Load()
	if err != nil {
		return nil, nil, err
	}
	set, err := ResolveWebhooks(op, p.Webhooks, settings)
	return op, set, err
}

// Commands returns the commands of an operator that print manifests.
func Commands(p Program) []*cobra.Command {
	all := []*cobra.Command{chartCommand(p), crdsCommand(p), observabilityCommand(p.Name), rbacCommand(p)}
	if len(p.Webhooks) > 0 {
		all = append(all, webhooksCommand(p))
	}
	return all
}

// LeaseFlag is the flag for the namespace of the lease. The command run has it as well.
const LeaseFlag = "lease-namespace"

// crdsCommand prints the CustomResourceDefinitions of the operator.
func crdsCommand(p Program) *cobra.Command {
	var webhooks webhook.Settings
	cmd := &cobra.Command{
		Use:     "crds",
		Short:   "Print the CustomResourceDefinitions of the operator",
		Example: "  " + p.Name + " crds | kubectl apply --server-side -f -",
		Args:    cli.NoArguments,
	}
	AddWebhookFlags(cmd, p.Webhooks, &webhooks)
	output := formatFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		op, set, err := p.resolve(webhooks)
		if err != nil {
			return err
		}
		found, err := crds.Read(op.CRDs)
		if err != nil {
			return err
		}
		if len(found) == 0 {
			return printRemarks(cmd, []string{p.Name + " has no CustomResourceDefinitions; its authors can add them with operator.Options.CRDs"})
		}
		var remarks []string
		all := make([]document, len(found))
		for i, d := range found {
			all[i] = document{object: d.Tree, text: d.Text}
			if converted := addConversion(d, set, webhooks); converted != nil && webhooks.IsEnabled() {
				all[i] = document{object: converted}
			} else if converted != nil {
				remarks = append(remarks, "the API server will not convert between the versions of "+d.Spec.Names.Kind+"; add --webhook-namespace")
			}
		}
		if err := writeDocuments(cmd.OutOrStdout(), *output, all); err != nil {
			return err
		}
		return printRemarks(cmd, remarks)
	}
	return cmd
}

// addConversion returns the definition with its conversion webhook; nil if it has none.
func addConversion(d crds.Definition, set *webhook.Set, settings webhook.Settings) map[string]any {
	patch := set.ConversionPatches(settings)[d.Spec.Names.Plural+"."+d.Spec.Group]
	if patch == nil {
		return nil
	}
	return object.Overlay(patch, d.Tree)
}
