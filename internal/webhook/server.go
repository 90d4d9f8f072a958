package webhook

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/rest"
	ctrlwebhook "sigs.k8s.io/controller-runtime/pkg/webhook"

	"github.com/armature-go/armature/internal/certificate"
)

// Settings has the fields of operator.WebhookSettings.
type Settings struct{ Namespace, Address, URL, CertDir string }

// IsEnabled reports whether the settings ask for webhooks.
func (s Settings) IsEnabled() bool { return s != Settings{} }

// Validate refuses settings that no server can use. The zero value is valid.
func (s Settings) Validate() error {
	if s.IsEnabled() && len(validation.IsDNS1123Label(s.Namespace)) > 0 {
		return fmt.Errorf("--webhook-namespace %q is not a namespace; name the one that the operator runs in", s.Namespace)
	}
	if u := s.parseURL(); s.URL != "" && (u.Hostname() == "" || s.URL != "https://"+u.Host) {
		return fmt.Errorf("--webhook-url %q is not of the form https://host:port", s.URL)
	}
	if _, port := s.listenAddress(); len(validation.IsValidPortNum(port)) > 0 {
		return fmt.Errorf("%q has no valid port; set --webhook-address to host:port or :port", cmp.Or(s.Address, s.URL))
	}
	return nil
}

// parseURL returns an empty URL if there is no valid one.
func (s Settings) parseURL() *url.URL {
	u, _ := url.Parse(s.URL)
	return cmp.Or(u, &url.URL{})
}

// listenAddress returns port 0 if the address is not valid.
func (s Settings) listenAddress() (host string, port int) {
	host, text, _ := net.SplitHostPort(cmp.Or(s.Address, s.parseURL().Host, ":9443"))
	port, _ = strconv.Atoi(text)
	return host, port
}

// Server is a webhook server with its certificates. A manager starts it before the caches, which
// may need conversions, and whether or not it leads.
type Server struct {
	ctrlwebhook.Server

	rotator *certificate.Rotator // nil if the certificate comes from a directory
}

// NewServer returns a server for valid settings. A nil clock means that of the system.
func (s *Set) NewServer(cfg *rest.Config, settings Settings, now func() time.Time) (*Server, error) {
	server := &Server{}
	if settings.CertDir == "" {
		opts := s.CertificateOptions(settings)
		opts.Now = now
		var err error
		if server.rotator, err = certificate.NewRotator(cfg, opts); err != nil {
			return nil, err
		}
	}
	host, port := settings.listenAddress()
	server.Server = ctrlwebhook.NewServer(ctrlwebhook.Options{Host: host, Port: port, CertDir: settings.CertDir, TLSOpts: []func(*tls.Config){server.configureTLS}})
	for _, r := range s.routes {
		server.Register("/"+r.name(), r.handler)
	}
	return server, nil
}

func (s *Server) configureTLS(c *tls.Config) {
	c.NextProtos = []string{"http/1.1"} // with HTTP/2, any client could exhaust the server by resetting streams
	if s.rotator != nil {
		c.GetCertificate = s.rotator.GetCertificate
	}
}

// Start serves until the context ends.
func (s *Server) Start(ctx context.Context) error {
	var rotation sync.WaitGroup
	defer rotation.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if s.rotator != nil {
		rotation.Go(func() { s.rotator.Run(ctx) })
	}
	if err := s.Server.Start(ctx); err != nil {
		return fmt.Errorf("serving webhooks: %w", err)
	}
	return nil
}

// Problems returns why the server is not ready. A nil server has none.
func (s *Server) Problems() []string {
	if s == nil {
		return nil
	}
	if s.rotator != nil {
		if err := s.rotator.CheckReady(); err != nil {
			return []string{"webhooks: " + strings.ReplaceAll(err.Error(), "\n", "; ") + "; apply what crds, rbac and webhooks print with the same --webhook flags"}
		}
	}
	if err := s.StartedChecker()(nil); err != nil {
		return []string{"webhooks: " + err.Error()}
	}
	return nil
}
