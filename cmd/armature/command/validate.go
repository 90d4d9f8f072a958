package command

import (
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/armature-go/armature/cmd/armature/application"
	"github.com/armature-go/armature/cmd/armature/source"
	"github.com/armature-go/armature/cmd/armature/validate"
	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/schema"
)

// reportFormats are the formats in which validate writes a report to standard output. In any other
// format it writes problems to standard error.
var reportFormats = map[string]func(schema.Problems) ([]byte, error){
	"json":  schema.Problems.JSON,
	"sarif": func(ps schema.Problems) ([]byte, error) { return ps.SARIF(own(version, buildInfo())) },
}

func validateCommand() *cobra.Command {
	o := validate.Options{Unknown: schema.SeverityWarning}
	var from definitions
	var platformFiles application.PlatformFiles
	var output string
	var require bool
	cmd := &cobra.Command{
		Use:   "validate <file>…",
		Short: "Tell what the API server would say to files, without one",
		Long: `Tell what the API server would say to custom resources, without one.

Application documents are built, and nothing is written: what is said is what
armature build would say.

All objects in all files are checked against the definitions of their kinds, and
everything that is wrong is reported with file, line, column and path. What the
files themselves define is checked, and wins over other definitions. In a
directory all *.yaml, *.yml and *.json are read; - is standard input, of which
the first 32 MiB are looked through for definitions. What the codes of problems
mean is told in docs/problems.md.

What an operator is known to refuse is a warning, and an error with --strict.`,
		Example: `  armature validate --crds crds shop.yaml
  kubectl get webapp shop -o yaml | armature validate --crds crds -o json -`,
		Args: func(cmd *cobra.Command, args []string) error {
			_, known := reportFormats[output]
			switch {
			case len(args) == 0:
				return cli.Usagef("%s needs the files to check, or - for standard input; see %[1]s --help", cmd.CommandPath())
			case !known && output != "text":
				return cli.Usagef("there is no output %q; it is text, json or sarif", output)
			}
			return checkNamespace(o.Build)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			sources, err := from.sources(cmd.Context())
			if err != nil {
				return err
			}
			platform, problems := platformFiles.Read(application.Registry(), args)
			o.Definitions, o.Files, o.In = sources, args, cmd.InOrStdin()
			o.Registry, o.Build.Profile, o.Build.Policy = platform.Registry, platform.Profile, platform.Policy
			o.Extensions, o.Build.Load = application.Extensions(), source.NewLoader().Load
			if require {
				o.Unknown = schema.SeverityError
			}
			result := validate.Run(cmd.Context(), o)
			result.Problems = append(result.Problems, problems...)
			return printReport(cmd, output, result)
		},
	}
	flags := cmd.Flags()
	from.flags(cmd)
	platformFlags(cmd, &platformFiles, &o.Build)
	parameterFlags(cmd, &o.Parameters)
	flags.BoolVar(&o.Build.Strict, "strict", false, "refuse references of Application documents to objects that are not among theirs, and what an operator is known to refuse, instead of a warning")
	flags.BoolVar(&require, "require-crds", false, "refuse objects whose kind is not defined there, instead of a warning")
	flags.StringVarP(&output, "output", "o", "text", "text, json or sarif")
	cli.DescribeExit(cmd, cli.Done, "no errors; there may be warnings")
	cli.DescribeExit(cmd, cli.Invalid, "there are errors, or nothing could be checked")
	return cmd
}

// printReport writes the result. In a report format that is always an answer; as text, only the
// message that nothing is wrong is.
func printReport(cmd *cobra.Command, output string, r validate.Result) error {
	if err := cmd.Context().Err(); err != nil {
		return err
	}
	if view, ok := reportFormats[output]; ok {
		report, err := view(r.Problems)
		if err != nil {
			return err
		}
		if _, err := cmd.OutOrStdout().Write(report); err != nil {
			return err
		}
	} else {
		cmd.PrintErr(r.Problems.Text())
	}
	if r.Problems.Failed() {
		return errors.New(countText(r.Problems.Errors(), "problem"))
	}
	if output != "text" {
		return nil
	}
	what := countText(r.Objects, "object")
	if r.Documents > 0 {
		what = countText(r.Documents, "document") + " and " + what
	}
	verdict := "nothing is wrong"
	if warnings := slices.DeleteFunc(slices.Clone(r.Problems), func(p schema.Problem) bool { return p.Severity != schema.SeverityWarning }); len(warnings) > 0 {
		verdict = "no errors, " + countText(len(warnings), "warning")
	}
	_, err := fmt.Fprintf(cmd.OutOrStdout(), "%s in %s: %s\n", what, countText(r.Files, "file"), verdict)
	return err
}

// countText returns a number with its noun.
func countText(n int, thing string) string {
	if n == 1 {
		return "1 " + thing
	}
	return fmt.Sprintf("%d %ss", n, thing)
}
