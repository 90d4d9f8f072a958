package command

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/internal/tree"
)

// operatorCommand is a command that only the operator's program can run. This program finds out
// which one that is, and calls it.
type operatorCommand struct {
	program    string
	kubeconfig string
	namespace  string
}

func (d *operatorCommand) flags(flags *pflag.FlagSet) {
	flags.StringVar(&d.program, "operator", os.Getenv("ARMATURE_OPERATOR"), "program of the operator, by name or path; empty means $ARMATURE_OPERATOR, or the one that manages what is asked about")
	flags.StringVar(&d.kubeconfig, "kubeconfig", "", "kubeconfig file; empty means $KUBECONFIG, ~/.kube/config or the cluster that the program runs in")
	flags.StringVarP(&d.namespace, "namespace", "n", "", "namespace of what names none; empty means that of the kubeconfig")
}

// run runs a command of the operator's program, with the flags that were set.
func (d *operatorCommand) run(cmd *cobra.Command, command, about string, args []string) error {
	program := d.program
	if program == "" {
		if about == "" {
			return cli.Usagef("%s needs --operator, the program of the operator that is to answer; see %[1]s --help", cmd.CommandPath())
		}
		var err error
		if program, err = d.findOperator(cmd.Context(), about); err != nil {
			return err
		}
	}
	path, err := exec.LookPath(program)
	if err != nil {
		return fmt.Errorf("%s answers this, and is no program on the PATH; put it there, or name its file with --operator", program)
	}
	line := append([]string{command}, args...)
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if f.Name == "operator" || f.Name == "api-version" || strings.HasPrefix(f.Name, "crds") {
			return
		}
		if list, ok := f.Value.(pflag.SliceValue); ok {
			for _, value := range list.GetSlice() {
				line = append(line, "--"+f.Name+"="+value)
			}
			return
		}
		line = append(line, "--"+f.Name+"="+f.Value.String())
	})
	run := exec.CommandContext(cmd.Context(), path, line...)
	run.Stdin, run.Stdout, run.Stderr = cmd.InOrStdin(), cmd.OutOrStdout(), cmd.ErrOrStderr()
	err = run.Run()
	if ended, ok := errors.AsType[*exec.ExitError](err); ok && ended.ExitCode() >= 0 {
		return cli.StatusError(ended.ExitCode())
	}
	return err
}

// findOperator finds the operator that manages an object.
func (d *operatorCommand) findOperator(ctx context.Context, about string) (string, error) {
	kind, name, ok := strings.Cut(about, "/")
	if !ok || kind == "" || name == "" {
		return "", cli.Usagef("%q is not of the form <kind>/<name>, such as webapp/shop", about)
	}
	cfg, namespace, err := tree.Connect(d.kubeconfig, d.namespace)
	if err != nil {
		return "", err
	}
	cfg.UserAgent = "armature"
	r, err := tree.New(cfg, tree.Options{})
	if err != nil {
		return "", err
	}
	ref, err := r.Find(ctx, kind, namespace, name)
	if err != nil {
		return "", err
	}
	return r.Manager(ctx, ref)
}

func planCommand() *cobra.Command {
	var d operatorCommand
	cmd := &cobra.Command{
		Use:   "plan (-f FILE | --all | <kind>/<name>...)",
		Short: "Ask an operator what it would change, without changing anything",
		Long: `Ask the program of an operator what it would change. For a custom resource in
the cluster the program is the one that manages it, which has to be on the PATH;
for files and for --all, --operator names it.`,
		Example: `  armature plan webapp/shop
  armature plan -f shop.yaml --operator webapp-operator`,
		RunE: func(cmd *cobra.Command, args []string) error {
			about := ""
			if len(args) > 0 {
				about = args[0]
			}
			return d.run(cmd, "plan", about, args)
		},
	}
	cli.DescribePlanExits(cmd)
	cmd.ValidArgsFunction = completeObjects
	flags := cmd.Flags()
	d.flags(flags)
	flags.StringArrayP("filename", "f", nil, "file with custom resources, - for standard input; may be repeated")
	flags.Bool("all", false, "all custom resources of the operator, or with -n those of one namespace")
	flags.StringSlice("namespaces", nil, "the namespaces that the operator watches: nothing is looked for elsewhere")
	flags.StringP("output", "o", "text", "text or json")
	return cmd
}
