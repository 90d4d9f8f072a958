package operator

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/internal/connect"
	"github.com/armature-go/armature/internal/inspect"
	"github.com/armature-go/armature/internal/manifest"
	"github.com/armature-go/armature/internal/permission"
	"github.com/armature-go/armature/internal/webhook"
)

// Main is the main function of an operator. It runs the command line and ends the process. The
// command run runs the operator; the other commands answer questions about it, see --help.
//
// It exits with 0 when done, 1 if an input is invalid, 2 if the command line is wrong, 3 if no
// cluster answers, 4 if plan found changes.
func Main(opts Options) {
	level := setUpLogging(os.Stderr)
	os.Exit(execute(ctrl.SetupSignalHandler(), opts, level, os.Args[1:], os.Stdout, os.Stderr))
}

// Execute runs one command line of the operator within this process, and returns the exit status
// that [Main] would end with. It leaves the global loggers alone.
func (o Options) Execute(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	return execute(ctx, o, new(slog.LevelVar), args, stdout, stderr)
}

// setUpLogging sends the logs of the process, including those of client-go, to w, and returns
// their level. Other goroutines read the global loggers without a lock, so this must happen
// once, before the first controller; later only the level changes.
func setUpLogging(w io.Writer) *slog.LevelVar {
	level := new(slog.LevelVar)
	handler := slog.NewTextHandler(w, &slog.HandlerOptions{Level: level})
	ctrl.SetLogger(logr.FromSlogHandler(handler))
	klog.SetSlogLogger(slog.New(handler))
	return level
}

func execute(ctx context.Context, opts Options, level *slog.LevelVar, args []string, stdout, stderr io.Writer) int {
	root := &cobra.Command{Use: opts.Name, Short: "Runs the custom resources of " + opts.Name}
	load := sync.OnceValues(opts.spec)
	root.AddCommand(inspect.Commands(opts.Name, load)...)
	root.AddCommand(manifest.Commands(manifest.Program{Name: opts.Name, Load: load, Webhooks: opts.Webhooks, Chart: opts.Chart})...)
	root.AddCommand(runCommand(opts, level, serviceAccountDir), versionCommand(opts))
	return cli.Execute(ctx, root, args, stdout, stderr)
}

// maxVerbosity is the highest log level. Above it client-go logs whole requests and responses,
// with the Secrets in them.
const maxVerbosity = 7

// runCommand runs the operator. accountDir is where a pod finds its service account.
func runCommand(opts Options, level *slog.LevelVar, accountDir string) *cobra.Command {
	var settings Settings
	var kubeconfig string
	var verbosity int
	cmd := &cobra.Command{
		Use:   "run",
		Short: "Run until interrupted",
		Args:  cli.NoArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			level.Set(slog.Level(-min(verbosity, maxVerbosity)))
			cfg, _, err := connect.Load(kubeconfig, "")
			if err != nil {
				return err
			}
			settings.Config = cfg
			if !cmd.Flags().Changed(manifest.LeaseFlag) {
				if settings, err = configureLeaseInPod(cmd.Context(), opts, settings, accountDir); err != nil {
					ctrl.Log.Info("there is no leader election, so other instances may work against this one", "because", err.Error(), "fix", "give it what rbac prints with --service-account, or say --"+manifest.LeaseFlag+"= if there is only one")
				}
			}
			return Run(cmd.Context(), opts, settings)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&kubeconfig, "kubeconfig", "", "kubeconfig file; empty means $KUBECONFIG, ~/.kube/config or the cluster that the program runs in")
	flags.StringSliceVar(&settings.Namespaces, "namespaces", nil, "watch only these namespaces, separated by commas; without it, all of them")
	flags.StringVar(&settings.LeaseIn, manifest.LeaseFlag, "", "namespace of the lease for leader election; empty means no election. Without it that is the pod's, if the program runs in a pod and may write leases there")
	flags.BoolVar(&settings.Sharded, "sharded", false, "split the custom resources among all replicas; needs the roles of rbac --sharded")
	flags.StringVar(&settings.Metrics, "metrics", "", "address to serve metrics on, such as :8080; empty means none")
	flags.StringVar(&settings.Health, "health", "", "address to serve /healthz and /readyz on, such as :8081; empty means none")
	flags.BoolVar(&settings.OwnOnly, "own-only", false, "cache only objects of this operator, not all objects of their kinds; for clusters where others have many")
	manifest.AddWebhookFlags(cmd, opts.Webhooks, (*webhook.Settings)(&settings.Webhooks))
	cli.AdoptableKindsFlag(cmd, &settings.AdoptableKinds)
	flags.DurationVar(&settings.Resync, "resync", 0, "how often to reconcile every custom resource although nothing has changed; 0 means every 10 hours")
	flags.IntVarP(&verbosity, "verbose", "v", 0, "1 also logs decisions that change nothing; 2 to 7 add the logs of the Kubernetes libraries")
	return cmd
}

func versionCommand(opts Options) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version",
		Args:  cli.NoArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			_, err := fmt.Fprintf(cmd.OutOrStdout(), "%s %s\n", opts.Name, version(opts))
			return err
		},
	}
}

// version returns the version in the options, or else the one that Go recorded in the build.
func version(opts Options) string {
	if opts.Version != "" {
		return opts.Version
	}
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" && info.Main.Version != "(devel)" {
		return info.Main.Version
	}
	return "devel"
}

// serviceAccountDir is where a pod finds its service account.
const serviceAccountDir = "/var/run/secrets/kubernetes.io/serviceaccount"

// configureLeaseInPod returns settings with a lease in the pod's namespace, for a program whose
// flags do not mention a lease. It returns the settings unchanged outside of a pod, and with an
// error if the service account may not write the lease.
func configureLeaseInPod(ctx context.Context, opts Options, settings Settings, accountDir string) (Settings, error) {
	namespace, err := os.ReadFile(filepath.Join(accountDir, "namespace"))
	if err != nil || settings.Config.BearerTokenFile != filepath.Join(accountDir, "token") {
		return settings, nil // not in a pod, or with the configuration of another cluster
	}
	elected := settings
	elected.LeaseIn, elected.Lease = strings.TrimSpace(string(namespace)), permission.LeaseName(opts.Name, settings.Namespaces)
	cfg, err := restConfig(opts, settings)
	if err != nil {
		return settings, err
	}
	c, err := client.New(cfg, client.Options{})
	if err != nil {
		return settings, err
	}
	for _, n := range permission.Lease(elected.LeaseIn, elected.Lease) {
		for verb := range strings.FieldsSeq(n.Verbs) {
			allowed, err := permission.IsAllowed(ctx, c, n, verb)
			if err != nil {
				return settings, fmt.Errorf("asking whether it may write the lease: %w", err)
			}
			if !allowed {
				n.Verbs = verb
				return settings, fmt.Errorf("it %s", n)
			}
		}
	}
	return elected, nil
}
