package cli

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"
)

// exitMeanings says what each exit status means, unless a command describes it better.
var exitMeanings = [...]string{
	Done:      "done",
	Invalid:   "an input is invalid, or the command failed",
	Usage:     "the command line is wrong",
	NoCluster: "no cluster answers",
	Changes:   "plan found changes",
}

// DescribeExit sets what the help of a command says about one of the exit statuses of this package.
func DescribeExit(cmd *cobra.Command, status int, meaning string) {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[exitAnnotation(status)] = meaning
}

// DescribePlanExits describes the exit statuses of a command that prints a plan.
func DescribePlanExits(cmd *cobra.Command) {
	DescribeExit(cmd, Done, "nothing would change")
	DescribeExit(cmd, Invalid, "an input is invalid, or the plan is incomplete")
	DescribeExit(cmd, Changes, "the plan has changes")
}

func exitAnnotation(status int) string { return "exit-status-" + strconv.Itoa(status) }

// canExitWith reports whether a command, or one below it, can end with a status.
func canExitWith(cmd *cobra.Command, status int) bool {
	for _, sub := range cmd.Commands() {
		if canExitWith(sub, status) {
			return true
		}
	}
	return status <= Usage || status == NoCluster && cmd.Flag("kubeconfig") != nil || cmd.Annotations[exitAnnotation(status)] != ""
}

// formatHelp makes the help of all commands fit [Columns] and end with their exit statuses.
func formatHelp(root *cobra.Command) {
	root.SetUsageTemplate(strings.ReplaceAll(root.UsageTemplate(), "FlagUsages", fmt.Sprintf("FlagUsagesWrapped %d", Columns)))
	writeHelp := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		out := cmd.OutOrStdout()
		var help strings.Builder
		cmd.SetOut(&help)
		writeHelp(cmd, args)
		cmd.SetOut(out)
		help.WriteString("\nExit status:\n")
		for status, meaning := range exitMeanings {
			if canExitWith(cmd, status) {
				fmt.Fprintf(&help, "  %d  %s\n", status, cmp.Or(cmd.Annotations[exitAnnotation(status)], meaning))
			}
		}
		for line := range strings.Lines(strings.ReplaceAll(help.String(), "\t", "  ")) {
			fmt.Fprint(out, wrapHelpLine(line, root.Name()))
		}
	})
}

// firstColumn matches the start of a row in a list of commands or exit statuses.
var firstColumn = regexp.MustCompile(`^  \S+ +|^ *`)

// wrapHelpLine wraps a line that is too long, as happens with long names of programs and in cobra's
// own texts. A command line stays one that a shell accepts.
func wrapHelpLine(line, program string) string {
	if utf8.RuneCountInString(strings.TrimSuffix(line, "\n")) <= Columns {
		return line
	}
	if strings.HasPrefix(line, "  "+program+" ") {
		const continuation = ` \`
		return strings.ReplaceAll(Wrap(line, "  ", "    ", Columns-len(continuation)), "\n ", continuation+"\n ")
	}
	first := firstColumn.FindString(line)
	return Wrap(line[len(first):], first, strings.Repeat(" ", len(first)), Columns)
}
