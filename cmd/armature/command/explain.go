package command

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/armature-go/armature/cmd/armature/application"
	"github.com/armature-go/armature/cmd/armature/explain"
	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/schema"
	"github.com/armature-go/armature/schema/crd"
)

func explainCommand() *cobra.Command {
	var from definitions
	var apiVersion string
	var d operatorCommand
	cmd := &cobra.Command{
		Use:   "explain (<kind>[.group] | <component type>)[.path]",
		Short: "Tell what a field, or a property of a component, may be",
		Long: `Tell what a field of a kind, or a property of a component type, may be.

Of a kind that is what its definition says. Of a component type it is also who
sets a property if its author does not; armature types lists them. Of an object
in the cluster, <kind>/<name>, the operator that manages it says who set its
fields; its program has to be on the PATH. A kind goes by its name, its plural,
its singular and its short names, in any case. The group is only needed if
several groups have a kind of this name.`,
		Example: `  armature explain cluster --crds crds
  armature explain clusters.postgresql.cnpg.io.spec.storage --crds crds
  armature explain cnpg-cluster.storage.size --crds crds
  armature explain postgresql.pooler
  armature explain deployment/shop-frontend spec.replicas`,
		Args: explainArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if strings.Contains(args[0], "/") {
				return d.run(cmd, "explain", args[0], args)
			}
			from.kubeconfig = d.kubeconfig
			sources, err := from.sources(cmd.Context())
			if err != nil {
				return err
			}
			set, problems := crd.Load(sources...)
			cmd.PrintErr(problems.Text())
			if problems.Failed() {
				return errors.New(countText(problems.Errors(), "problem"))
			}
			text, known, err := explainComponent(cmd.Context(), set, apiVersion, args[0])
			if known && err == nil {
				_, err = fmt.Fprint(cmd.OutOrStdout(), text)
			}
			if known {
				return err
			}
			kind, path, err := explain.Find(set, apiVersion, args[0])
			if err != nil {
				return err
			}
			field, problem := set.Explain(cmd.Context(), kind, path)
			if problem != nil && problem.File != "" { // the definition is broken
				cmd.PrintErr(schema.Problems{*problem}.Text())
				return errors.New(countText(1, "problem"))
			}
			if problem != nil {
				return fmt.Errorf("%s; %s", problem.Message, problem.Hint)
			}
			_, err = fmt.Fprint(cmd.OutOrStdout(), explain.Text(kind, set.File(kind.GroupKind()), field))
			return err
		},
	}
	cmd.ValidArgsFunction = completeObjects
	flags := cmd.Flags()
	d.flags(flags)
	from.flags(cmd)
	flags.StringP("output", "o", "text", "of an object: text or json")
	flags.StringVar(&apiVersion, "api-version", "", "group/version of the kind; empty means the most stable, newest version")
	return cmd
}

// typesBeforeKinds win over a kind of the same name, as they did in the first release. Other types
// give way, so that a new one does not change what a command line means.
var typesBeforeKinds = []string{"manifests", "passthrough", "postgresql"}

// explainComponent returns a page about a type of components, traits or entries, and whether the
// argument names one.
func explainComponent(ctx context.Context, set *crd.Set, apiVersion, what string) (text string, known bool, err error) {
	path, err := schema.ParsePath(what)
	if err != nil || len(path) == 0 {
		return "", false, nil //nolint:nilerr // whoever looks for a kind says so
	}
	name, registry := path[0].Key, application.Registry()
	types := slices.Concat(registry.Components(), registry.Traits(), registry.Entries())
	i := slices.IndexFunc(types, func(about compose.About) bool { return about.Type == name })
	_, _, notFound := explain.Find(set, apiVersion, what)
	if isKind := notFound == nil; i < 0 || isKind && !slices.Contains(typesBeforeKinds, name) {
		return "", false, nil
	}
	text, problem := explain.Component(ctx, types[i], application.Kind(name), set, path[1:])
	if problem != nil {
		return "", true, fmt.Errorf("%s; %s", problem.Message, problem.Hint)
	}
	if i >= len(registry.Components()) {
		text = strings.TrimPrefix(text, "component ")
	}
	return text, true, nil
}

// explainArgs checks the arguments of explain.
func explainArgs(cmd *cobra.Command, args []string) error {
	if len(args) == 0 || len(args) > 1 && (len(args) > 2 || !strings.Contains(args[0], "/")) {
		return cli.Usagef("%s takes one argument, <kind>[.group][.path], such as cluster.spec.storage, or <kind>/<name> and a field", cmd.CommandPath())
	}
	return nil
}
