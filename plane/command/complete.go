package command

import (
	"errors"
	"flag"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/armature-go/armature/plane/supervise"
)

var shells = []string{"bash", "fish", "zsh"}

// printCompletion prints the script with which a shell asks plane for completions.
func printCompletion(e *env, fs *flag.FlagSet, args []string) error {
	if err := parse(fs, args); err != nil {
		return err
	}
	if fs.NArg() != 1 || !slices.Contains(shells, fs.Arg(0)) {
		return &usageError{"name one of the shells " + strings.Join(shells, ", "), "for example: source <(plane completion bash)"}
	}
	return e.runCobra([]string{"completion", fs.Arg(0)})
}

// completeLine answers the request of a shell. kubectl completes its own arguments.
func (e *env) completeLine(request string, words []string) error {
	if len(words) > 1 && words[0] == "kubectl" {
		return e.runKubectl([]string{request}, words[1:])
	}
	return e.runCobra(append([]string{request}, words...))
}

// runCobra describes the commands to cobra, which knows the shells, and runs one of its own.
func (e *env) runCobra(args []string) error {
	root := &cobra.Command{Use: "plane", SilenceErrors: true, SilenceUsage: true}
	for _, v := range verbs() {
		if v.name != "completion" { // cobra adds it
			root.AddCommand(e.describeVerb(v))
		}
	}
	root.SetArgs(args)
	root.SetOut(e.Out)
	root.SetErr(e.Err)
	return root.Execute()
}

// describeVerb describes a command with its flags and operands.
func (e *env) describeVerb(v verb) *cobra.Command {
	cmd, help := newCompletion(v.name), []string{"--help"}
	cmd.Short = v.summary
	switch v.name {
	case "kubectl":
		return cmd
	case "run": // which leaves its flags to a child process
		v.run = throwAway
	case "fault":
		proxy := newCompletion("proxy", "clear")
		_, err := parseRule(help, new(string))
		addFlagsFromHelp(proxy, err)
		cmd.AddCommand(proxy, newCompletion("apiserver", supervise.Actions...),
			newCompletion("kill", supervise.Etcd, supervise.APIServer, supervise.ControllerManager, supervise.KubeScheduler, supervise.Agent))
	}
	addFlagsFromHelp(cmd, v.run(e, newFlags(v.name), help))
	return cmd
}

func newCompletion(name string, operands ...string) *cobra.Command {
	return &cobra.Command{Use: name, ValidArgs: operands, Run: func(*cobra.Command, []string) {}}
}

// addFlagsFromHelp adds the flags with which a command has answered --help.
func addFlagsFromHelp(cmd *cobra.Command, answer error) {
	if help, ok := errors.AsType[*helpError](answer); ok {
		cmd.PersistentFlags().AddGoFlagSet(help.fs)
	}
}
