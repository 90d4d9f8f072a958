package manifest

import (
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/internal/certificate"
	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/internal/crds"
	"github.com/armature-go/armature/internal/permission"
	"github.com/armature-go/armature/internal/spec"
	"github.com/armature-go/armature/internal/webhook"
	"github.com/armature-go/armature/object"
)

// AddWebhookFlags adds the flags that run, crds, rbac and webhooks share, if there are hooks.
func AddWebhookFlags(cmd *cobra.Command, hooks []webhook.Hook, settings *webhook.Settings) {
	if len(hooks) == 0 {
		return
	}
	flags := cmd.Flags()
	flags.StringVar(&settings.Namespace, "webhook-namespace", "", "namespace of the webhooks' Service and certificates; without it, webhooks are off")
	flags.StringVar(&settings.Address, "webhook-address", "", "address to serve webhooks on; empty means that of --webhook-url, or else :9443")
	flags.StringVar(&settings.URL, "webhook-url", "", "https://host:port where the API server reaches an operator outside the cluster; empty means through the Service")
	flags.StringVar(&settings.CertDir, "webhook-cert-dir", "", "directory with tls.crt and tls.key from cert-manager; empty means that the operator makes and renews its own")
}

// ResolveWebhooks checks the settings, and the hooks against the operator's types and definitions.
func ResolveWebhooks(op *spec.Operator, hooks []webhook.Hook, settings webhook.Settings) (*webhook.Set, error) {
	if err := settings.Validate(); err != nil {
		return nil, &cli.UsageError{Err: err}
	}
	definitions, err := crds.Read(op.CRDs)
	if err != nil {
		return nil, err
	}
	set, err := webhook.NewSet(op.Name, op.Scheme, hooks, func(gk schema.GroupKind) (string, error) {
		if d := crds.Find(definitions, gk); d != nil {
			return d.Spec.Names.Plural, nil
		}
		return "", fmt.Errorf("%s is not a kind of this operator; add its definition to operator.Options.CRDs", gk)
	})
	if err != nil {
		return nil, fmt.Errorf("operator.Options.Webhooks: %w", err)
	}
	return set, nil
}

func webhooksCommand(p Program) *cobra.Command {
	var settings webhook.Settings
	cmd := &cobra.Command{
		Use:   "webhooks",
		Short: "Print the Services and configurations of the webhooks",
		Long: "Prints the Services and webhook configurations of the operator, and with\n" +
			"--webhook-cert-dir the objects for cert-manager. Give run, crds and rbac the\n" +
			"same --webhook flags.",
		Example: "  " + p.Name + " webhooks --webhook-namespace ops | kubectl apply -f -",
		Args:    cli.NoArguments,
	}
	AddWebhookFlags(cmd, p.Webhooks, &settings)
	namespaces := cmd.Flags().StringSlice("namespaces", nil, "intercept only these namespaces, separated by commas; without it, all of them")
	selector := cmd.Flags().StringToString("selector", podLabels(p.Name), "`labels` of the operator's pods")
	output := formatFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if !settings.IsEnabled() {
			return cli.Usagef("name the namespace that the operator runs in with --webhook-namespace")
		}
		if err := validateNamespaces(*namespaces); err != nil {
			return err
		}
		_, set, err := p.resolve(settings)
		if err != nil {
			return err
		}
		var all []document
		for _, obj := range set.Objects(settings, *namespaces, *selector) {
			all = append(all, document{object: obj})
		}
		return writeDocuments(cmd.OutOrStdout(), *output, all)
	}
	return cmd
}

func podLabels(operator string) map[string]string {
	return map[string]string{"app": object.Name(validation.DNS1123LabelMaxLength, operator)}
}

// webhookPermissions returns what an operator needs to make its own certificates, if it does.
func webhookPermissions(set *webhook.Set, settings webhook.Settings) []permission.Permission {
	if !settings.IsEnabled() || settings.CertDir != "" {
		return nil
	}
	opts := set.CertificateOptions(settings)
	all := []permission.Permission{{Resource: "secrets", Namespace: opts.Secret.Namespace, Name: opts.Secret.Name, Verbs: certificate.SecretVerbs}}
	for _, t := range opts.Targets {
		all = append(all, permission.Permission{Group: t.Resource.Group, Resource: t.Resource.Resource, Name: t.Name, ClusterScoped: true, Verbs: certificate.TargetVerbs})
	}
	return all
}
