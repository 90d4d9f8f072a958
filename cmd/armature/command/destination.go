package command

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/armature-go/armature/cmd/armature/application"
	"github.com/armature-go/armature/compose/emit"
	"github.com/armature-go/armature/compose/gitops"
	"github.com/armature-go/armature/internal/cli"
)

// The layouts of a directory.
const (
	flatLayout   = "flat"
	gitOpsLayout = "gitops"
)

// destination says where and how build writes its objects.
type destination struct {
	dir, layout     string
	prune, deletion bool
	inputs          []string // files that the build has read
}

func (d *destination) addFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&d.dir, "out", "", "the directory for the objects; without it, standard output")
	flags.StringVar(&d.layout, "layout", flatLayout, "the layout of --out: flat has a file for each application, gitops a tree for the profile's gitopsEngine, Flux or Argo CD, which looks for it at the profile's gitops.path")
	flags.BoolVar(&d.prune, "prune", false, "list and then remove the files in --out that only earlier builds wrote; the layout gitops always does")
	flags.BoolVar(&d.deletion, "deletion-order", false, "write what refers to others before those, for kubectl delete")
}

func (d *destination) checkFlags() error {
	switch {
	case d.deletion && d.dir != "":
		return cli.Usagef("--deletion-order is that of one stream; leave --out out")
	case d.layout != flatLayout && d.layout != gitOpsLayout:
		return cli.Usagef("there is no layout %q; use flat or gitops, and choose fluxcd or argocd with gitopsEngine in the profile", d.layout)
	case d.dir == "" && (d.prune || d.layout == gitOpsLayout):
		return cli.Usagef("--layout and --prune need a directory; name it with --out")
	}
	return nil
}

// write prints the warnings of a build in a format, and writes its objects.
func (d *destination) write(cmd *cobra.Command, format string, r application.Result) error {
	if d.layout == gitOpsLayout {
		return d.writeGitOps(cmd, format, r)
	}
	switch err := printProblems(cmd, format, append(r.Problems, gitops.WarnOfFluxTraits(r.Results)...)); {
	case err != nil:
		return err
	case d.deletion:
		return emit.Objects(cmd.OutOrStdout(), r.DeletionOrder())
	case d.dir == "":
		return emit.Stream(cmd.OutOrStdout(), r.Results)
	}
	files, err := emit.Files(r.Results)
	if err != nil {
		return err
	}
	update, err := emit.PlanUpdate(d.dir, files)
	if err != nil {
		return err
	}
	if file := update.FindReplaced(d.inputs); file != "" {
		return fmt.Errorf("the output would replace %s, which is an input\nname another directory, such as --out %s", file, filepath.Join(d.dir, "manifests"))
	}
	if d.prune {
		return d.writeAndPrune(cmd, r, update)
	}
	if len(update.Stale) > 0 && format == "text" {
		cmd.PrintErrf("%s keeps %s of earlier builds; --prune removes such files\n", d.dir, countText(len(update.Stale), "file"))
	}
	return update.Write()
}

func (d *destination) writeGitOps(cmd *cobra.Command, format string, r application.Result) error {
	files, problems := gitops.Files(r.Results, r.Profile)
	update, err := emit.PlanUpdate(d.dir, files)
	if err != nil {
		return err
	}
	if err := printProblems(cmd, format, slices.Concat(r.Problems, problems, gitops.WarnOfMoves(update.Stale, files))); err != nil {
		return err
	}
	if file := update.FindForeign(); file != "" { // an engine would prune what our kustomization.yaml leaves out
		return fmt.Errorf("the layout would hide or replace %s, which no build wrote\nname a directory of its own, such as --out %s", file, filepath.Join(d.dir, "apps"))
	}
	return d.writeAndPrune(cmd, r, update)
}

func (d *destination) writeAndPrune(cmd *cobra.Command, r application.Result, update *emit.Update) error {
	if len(r.Results) == 0 && len(update.Stale) > 0 { // such as after a broken pipe
		return fmt.Errorf("an empty build would remove all applications from %s; check the input, or remove the directory yourself", d.dir)
	}
	for _, name := range update.Stale {
		fmt.Fprintln(cmd.OutOrStdout(), "removing", filepath.Join(d.dir, name))
	}
	if err := update.Write(); err != nil {
		return err
	}
	return update.Prune()
}
