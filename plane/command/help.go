package command

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/pflag"
)

// columns is the width of help.
const columns = 80

const (
	localExits   = "  0  done\n  1  an input cannot be used, or the command failed\n  2  the command line is wrong\n"
	planeExits   = localExits + "  3  no plane is up, or it has died\n"
	commandExits = planeExits + "Once COMMAND runs, the status is that of COMMAND.\n"
)

// exitStatuses describes the commands that do not end with planeExits.
var exitStatuses = map[string]string{
	"run": commandExits, "enter": commandExits, "down": localExits, "version": localExits, "completion": localExits,
}

// helpError says that the user asked for the help of a command.
type helpError struct{ fs *flag.FlagSet }

func (e *helpError) Error() string { return "help for " + e.fs.Name() }

func writeHelp(w io.Writer) {
	fmt.Fprint(w, "plane is a Kubernetes control plane in one program.\n\n")
	for _, v := range verbs() {
		fmt.Fprintf(w, "  plane %-11s %s\n", v.name, v.summary)
	}
	fmt.Fprint(w, `
plane COMMAND --help shows the flags of a command. Called as etcd,
kube-apiserver, kube-controller-manager, kube-scheduler or kubectl, by the name
of the program or as first argument, it is that program.

Exit status:
`+planeExits)
}

// writeCommandHelp writes the help of the command that the flags belong to.
func writeCommandHelp(w io.Writer, fs *flag.FlagSet) {
	name, _, _ := strings.Cut(strings.TrimPrefix(fs.Name(), "plane "), " ")
	for _, v := range verbs() {
		if v.name == name {
			fmt.Fprintf(w, "%s\n\n%s.\n", strings.TrimSpace("plane "+name+" "+v.args), strings.ToUpper(v.summary[:1])+v.summary[1:])
		}
	}
	var flags pflag.FlagSet
	if flags.AddGoFlagSet(fs); flags.HasFlags() {
		fmt.Fprint(w, "\nFlags:\n", flags.FlagUsagesWrapped(columns))
	}
	fmt.Fprint(w, "\nExit status:\n", cmp.Or(exitStatuses[name], planeExits))
}
