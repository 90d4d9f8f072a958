package cli_test

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/armature-go/armature/internal/cli"
)

func TestHelpFitsAndEndsWithExitStatuses(t *testing.T) {
	const name = "an-operator-with-a-rather-long-name"
	for args, want := range map[string]string{
		"":                       "  3  no cluster answers\n  4  plan found changes\n",
		"plan --help":            "  3  no cluster answers\n  4  the plan has changes\n",
		"help plan":              " --namespace team-a \\\n    --output json\n",
		"--help":                 " and then\n              some\n",
		"completion bash --help": "  2  the command line is wrong\nEND",
		"completion zsh --help":  "  0  done\n",
	} {
		plan := &cobra.Command{
			Use: "plan", Short: strings.Repeat("long ", 11) + "and then some", Run: func(*cobra.Command, []string) {},
			Example: "  " + name + " plan -f shop.yaml --namespace team-a --output json",
		}
		plan.Flags().String("kubeconfig", "", "")
		cli.DescribePlanExits(plan)
		root := &cobra.Command{Use: name}
		root.AddCommand(plan)
		var out strings.Builder
		if exit := cli.Execute(t.Context(), root, strings.Fields(args), &out, &out); exit != cli.Done || !strings.Contains(out.String()+"END", want) {
			t.Errorf("%q: exit status %d, and no %q in\n%s", args, exit, want, &out)
		}
		for line := range strings.Lines(out.String()) {
			if len(line) > cli.Columns+1 {
				t.Errorf("%q: %d columns: %s", args, len(line)-1, line)
			}
		}
	}
}
