package operator

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strings"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/manager"
)

const (
	livenessPath  = "/healthz"
	readinessPath = "/readyz"
)

// serveHealth adds a server to the manager that answers /healthz and /readyz. If the program is
// not ready, /readyz says why.
func serveHealth(ctx context.Context, mgr manager.Manager, address string, problems func(context.Context) []string, extensions extensionStarters) error {
	if address == "" {
		return nil
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	if err != nil {
		return fmt.Errorf("serving health: %w", err)
	}
	mux := http.NewServeMux()
	mux.HandleFunc(livenessPath, func(w http.ResponseWriter, req *http.Request) {
		writeHealth(w, extensions.problems(req))
	})
	mux.HandleFunc(readinessPath, func(w http.ResponseWriter, req *http.Request) {
		ctx, cancel := context.WithTimeout(req.Context(), time.Second)
		defer cancel()
		writeHealth(w, append(problems(ctx), extensions.problems(req)...))
	})
	return mgr.Add(&manager.Server{
		Name: "health", Listener: listener, Server: &http.Server{Handler: mux, ReadHeaderTimeout: 10 * time.Second},
	})
}

func writeHealth(w http.ResponseWriter, problems []string) {
	text := "ok"
	if len(problems) > 0 {
		w.WriteHeader(http.StatusServiceUnavailable)
		text = strings.Join(problems, "\n")
	}
	_, _ = fmt.Fprintln(w, text) // the client may have gone
}
