// Command terdut-server runs the demo server of the terdut operator. It is not a product.
package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/signal"
	"syscall"

	"github.com/armature-go/armature/operators/terdut/server"
)

func main() {
	if len(os.Args) > 1 {
		fmt.Fprintln(os.Stderr, "terdut-server takes no arguments; set TERDUT_DATABASE_URL and the other variables in operators/terdut/server/README.md")
		os.Exit(2)
	}
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run() error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	config, err := server.ReadConfig(os.Getenv)
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", config.ListenAddr)
	if err != nil {
		return fmt.Errorf("%w; check TERDUT_LISTEN_ADDR", err)
	}
	s, err := server.New(config)
	if err != nil {
		return err
	}
	return errors.Join(s.Serve(ctx, listener), s.Close())
}
