package command

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/cmd/armature/application"
	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/schema"
)

func buildCommand() *cobra.Command {
	var b builder
	var out destination
	var digests string
	cmd := &cobra.Command{
		Use:   "build <file>…",
		Short: "Make the objects that Application documents mean",
		Long: `Make the objects that Application documents mean.

The objects go to standard output as one stream of YAML, or with --out into a
file for each application. Everything that is wrong is reported with file, line,
column and path, and with an error nothing is written. A directory stands for
its app.yaml, and - for standard input. Without --profile the platform says
nothing about traits; without --policy there are no limits and no defaults, and
nothing may break out of its pod. Definitions of capabilities are also read from
the directory definitions next to a document. A kurel.yaml next to it declares
parameters, which --values and --set fill in.`,
		Example: `  armature build shop.yaml
  armature build shop.yaml --policy prod.yaml --out manifests
  armature build shop/ --set replicas=3 --layout gitops --out prod/apps
  armature build shop.yaml --deletion-order | kubectl delete -f -`,
		Args: func(cmd *cobra.Command, args []string) error {
			return cmp.Or(b.checkArguments(cmd, args), out.checkFlags())
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if digests != "" {
				b.options.Digests = &application.Digests{}
			}
			r, err := b.build(cmd, args)
			if err != nil {
				return err
			}
			out.inputs = b.options.Inputs()
			if err := out.write(cmd, b.format, r); err != nil || digests == "" {
				return err
			}
			return os.WriteFile(digests, []byte(b.options.Digests.Text()), 0o644)
		},
	}
	b.addFlags(cmd)
	out.addFlags(cmd)
	cmd.Flags().StringVar(&digests, "digests", "", "a `file` for the digests of the inputs, except definitions and flags, as sha256sum writes them")
	return cmd
}

// builder is the part that build, diff and apply share.
type builder struct {
	options application.Options
	from    definitions
	format  string // of problems
}

func (b *builder) addFlags(cmd *cobra.Command) {
	b.from.flags(cmd)
	buildFlags(cmd, &b.options)
	cmd.Flags().StringVarP(&b.format, "output", "o", "text", "the format of problems, on standard error: text, json or sarif")
}

func (b *builder) checkArguments(cmd *cobra.Command, args []string) error {
	switch _, known := reportFormats[b.format]; {
	case len(args) == 0:
		return cli.Usagef("%s needs the files to build, or - for standard input; see %[1]s --help", cmd.CommandPath())
	case known || b.format == "text":
		return checkNamespace(b.options.Build)
	case cmd.Flags().Lookup("out") != nil:
		return cli.Usagef("there is no output %q; it is text, json or sarif, and the directory for the objects is --out", b.format)
	}
	return cli.Usagef("there is no output %q; it is text, json or sarif", b.format)
}

// build builds the files. If that fails, it prints the problems and returns an error.
func (b *builder) build(cmd *cobra.Command, files []string) (application.Result, error) {
	sources, err := b.from.sources(cmd.Context())
	if err != nil {
		return application.Result{}, err
	}
	b.options.Files, b.options.In, b.options.Definitions = files, cmd.InOrStdin(), sources
	r := application.Run(cmd.Context(), b.options)
	if err := cmd.Context().Err(); err != nil || !r.Problems.Failed() {
		return r, err
	}
	return r, printProblems(cmd, b.format, r.Problems)
}

// parameterFlags adds the flags for the values of packages.
func parameterFlags(cmd *cobra.Command, p *application.Parameters) {
	cmd.Flags().StringArrayVar(&p.Files, "values", nil, "a `file` with values for the parameters of a package; repeat it, and later files win")
	cmd.Flags().Func("set", "one parameter as `name=value`, which wins over --values; repeat it for others", func(text string) error {
		if name, _, ok := strings.Cut(text, "="); !ok || name == "" {
			return errors.New("write name=value")
		}
		p.Assignments = append(p.Assignments, text)
		return nil
	})
}

// buildFlags adds the flags of all commands that build documents.
func buildFlags(cmd *cobra.Command, o *application.Options) {
	flags := cmd.Flags()
	platformFlags(cmd, &o.PlatformFiles, &o.Build)
	parameterFlags(cmd, &o.Parameters)
	flags.BoolVar(&o.Build.Strict, "strict", false, "refuse references to objects that are not in the build, and what an operator is known to refuse, instead of a warning")
	flags.BoolVar(&o.Build.RequireDefinitions, "require-crds", false, "refuse objects whose kind is not defined, instead of a warning")
}

// platformFlags adds the flags for the profile, the policy and the capabilities.
func platformFlags(cmd *cobra.Command, files *application.PlatformFiles, o *compose.Options) {
	flags := cmd.Flags()
	flags.StringVar(&files.Profile, "profile", "", "the file with the ClusterProfile; without it, the platform says nothing about traits")
	flags.StringArrayVar(&files.Overlays, "profile-overlay", nil, "a `file` with a ClusterProfile to lay over --profile, in which null erases; repeat it, and later files win")
	flags.StringVar(&files.Policy, "policy", "", "the file with the EnvironmentPolicy; without it, nothing is limited and nothing may break out of its pod")
	flags.StringSliceVar(&files.Capabilities, "capability-def", nil, "files with CapabilityDefinitions, besides those in the directory definitions next to a document")
	flags.StringVarP(&o.Namespace, "namespace", "n", "", "the namespace of all objects of Application documents that say no other; without it, that of their document")
	flags.BoolVar(&o.ShowDefaults, "show-defaults", false, "tell also the values that nobody wrote, and who set them")
	flags.BoolVar(&o.ShowDefinitions, "show-crds", false, "tell also which definitions the objects are checked with")
	flags.BoolVar(&o.StrictCapabilities, "strict-capabilities", false, "refuse a profile that says something of traits that are neither known nor defined, instead of passing over it")
}

// checkNamespace refuses an invalid namespace.
func checkNamespace(o compose.Options) error {
	if o.Namespace != "" && len(validation.IsDNS1123Label(o.Namespace)) > 0 {
		return cli.Usagef("no namespace can be called %q; its name has small letters, digits and -, 63 at most", o.Namespace)
	}
	return nil
}

// printProblems writes problems to standard error, and returns an error if one of them is one.
func printProblems(cmd *cobra.Command, output string, problems schema.Problems) error {
	if view, ok := reportFormats[output]; ok {
		report, err := view(problems)
		if err != nil {
			return err
		}
		cmd.PrintErr(string(report))
	} else {
		cmd.PrintErr(problems.Text())
	}
	if problems.Failed() {
		return errors.New(countText(problems.Errors(), "problem") + ", nothing written")
	}
	return nil
}

func typesCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "types",
		Short: "List the types that components, traits and policies can have",
		Args:  cli.NoArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			registry := application.Registry()
			sections := []struct {
				title string
				types []compose.About
			}{{"Components", registry.Components()}, {"Traits", registry.Traits()}, {"Policy entries", registry.Entries()}}
			width := 0
			for _, section := range sections {
				for _, about := range section.types {
					width = max(width, len(about.Type))
				}
			}
			var b strings.Builder
			for i, section := range sections {
				if i > 0 {
					b.WriteString("\n")
				}
				fmt.Fprintf(&b, "%s:\n", section.title)
				for _, about := range section.types {
					fmt.Fprintf(&b, "  %-*s  %s\n", width, about.Type, about.Summary)
				}
			}
			_, err := fmt.Fprint(cmd.OutOrStdout(), b.String())
			return err
		},
	}
}
