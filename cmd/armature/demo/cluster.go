package demo

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/armature-go/armature/internal/connect"
	"github.com/armature-go/armature/internal/tree"
)

const (
	connectTimeout = 15 * time.Second

	webappCRD = "crd/webapps.examples.armature.dev"

	// pauseImage replaces the sample's images, which only simulated nodes can run.
	pauseImage = "registry.k8s.io/pause:3.10"
)

const question = `On %s (context %q) the demo will
  - create the namespace %s, and in it a volume of 1Gi from the
    default storage class and a few pods of %s
  - create %s, unless it exists
  - run the operator on this machine, for that namespace only
  - delete what it has created, also if you interrupt it
Go on? [y/N] `

// joinCluster connects to the user's cluster and asks for consent. It changes nothing there.
func (s *stage) joinCluster(ctx context.Context) error {
	cfg, _, err := tree.Connect(s.opts.Kubeconfig, "")
	if err != nil {
		return err
	}
	contextName, err := s.pinContext()
	if err != nil {
		return err
	}
	if err := checkReachable(*cfg); err != nil {
		return err
	}
	kubectl, err := exec.LookPath("kubectl")
	if err != nil {
		return errors.New("the demo changes your cluster with kubectl, which is not on the PATH; install it, or leave --kubeconfig out")
	}
	s.namespace = "armature-demo-" + rand.String(5)
	s.kubectlCommand = []string{kubectl, "--namespace", s.namespace}
	fmt.Fprintf(s.out, question, cfg.Host, contextName, s.namespace, pauseImage, webappCRD)
	if !s.readConsent(ctx) {
		return errors.New("the demo has changed nothing; answer y, or pass --yes, to run it")
	}
	return s.newClients(cfg)
}

// checkReachable returns a [*connect.NoClusterError] unless the API server answers soon.
func checkReachable(cfg rest.Config) error {
	cfg.Timeout = connectTimeout
	client, err := rest.HTTPClientFor(&cfg)
	if err == nil {
		_, err = connect.ServerMinor(&cfg, client)
	}
	return err
}

// pinContext keeps kubectl and the operator in the current context, even if the user switches
// to another cluster meanwhile. It copies no credentials, and returns the context's name.
func (s *stage) pinContext() (string, error) {
	file, err := clientcmd.LoadFromFile(s.opts.Kubeconfig)
	if err != nil {
		return "", err
	}
	if file.CurrentContext == "" {
		return "", fmt.Errorf("%s has no current context; choose one with kubectl config use-context", s.opts.Kubeconfig)
	}
	pin := s.scratch.path("context")
	s.kubeconfig = pin + string(os.PathListSeparator) + absolute(s.opts.Kubeconfig)
	return file.CurrentContext, clientcmd.WriteToFile(clientcmdapi.Config{CurrentContext: file.CurrentContext}, pin)
}

// readConsent reports whether the user answers yes.
func (s *stage) readConsent(ctx context.Context) bool {
	defer fmt.Fprintln(s.out)
	answer := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(s.opts.In).ReadString('\n') // the end of the input means no
		answer <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case <-ctx.Done():
		return false
	case text := <-answer:
		return text == "y" || text == "yes"
	}
}

// prepareCluster creates the namespace, the CRD and the sample on the user's cluster.
func (s *stage) prepareCluster(ctx context.Context) error {
	uninterrupted := context.WithoutCancel(ctx) // or the demo would not know what it has created
	if err := s.kubectl(uninterrupted, "create namespace "+s.namespace); err != nil {
		return err
	}
	s.createdNamespace = true
	_, err := s.dynamic.Resource(webapps).Namespace(s.namespace).List(ctx, metav1.ListOptions{})
	if apierrors.IsNotFound(err) {
		err = s.kubectl(uninterrupted, "create -f operators/webapp/crd")
		s.createdCRD = err == nil
	}
	if err != nil {
		return err
	}
	return s.kubectl(ctx, waitForCRD, applySample, "annotate webapp shop examples.armature.dev/image="+pauseImage)
}

// cleanCluster deletes what prepareCluster has created, even if the context has ended. The CRD
// stays if others use it by now.
func (s *stage) cleanCluster(ctx context.Context) error {
	if !s.createdNamespace {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), s.opts.Patience)
	defer cancel()
	fmt.Fprintln(s.out)
	left := "namespace/" + s.namespace
	err := s.kubectl(ctx, "delete --ignore-not-found "+left)
	if s.createdCRD {
		left += " " + webappCRD
		if err == nil {
			err = s.deleteUnusedCRD(ctx)
		}
	}
	if err != nil {
		return fmt.Errorf("cleaning up: %w; run kubectl delete --ignore-not-found %s", err, left)
	}
	return nil
}

func (s *stage) deleteUnusedCRD(ctx context.Context) error {
	others, err := s.dynamic.Resource(webapps).List(ctx, metav1.ListOptions{Limit: 1})
	if err != nil {
		return err
	}
	if len(others.Items) > 0 {
		s.tell("%s stays: namespace %s has a WebApp", webappCRD, others.Items[0].GetNamespace())
		return nil
	}
	return s.kubectl(ctx, "delete "+webappCRD)
}
