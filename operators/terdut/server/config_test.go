package server_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/armature-go/armature/operators/terdut/server"
)

func ExampleReadConfig() {
	env := map[string]string{"TERDUT_DATABASE_URL": "postgres://terdut@localhost/terdut"}
	config, err := server.ReadConfig(func(name string) string { return env[name] })
	fmt.Printf("%s %s %q %q %v\n", config.ListenAddr, config.RepeatEvery, config.NtfyURL, config.PublicURL, err)
	// Output: :8080 15m0s "" "" <nil>
}

func TestConfigErrorsNameVariablesButNoValues(t *testing.T) {
	env := map[string]string{
		"TERDUT_DATABASE_URL":          "postgres://user:%secret@localhost",
		"TERDUT_OPERATOR_KEY":          "tdsa_secret",
		"TERDUT_PUBLIC_URL":            "terdut.test",
		"TERDUT_NTFY_URL":              "ftp://secret@ntfy.test",
		"TERDUT_NTFY_FALLBACK_TOPIC":   "secret/topic",
		"TERDUT_NTFY_REPEAT_EVERY":     "-1m",
		"TERDUT_SWEEPER_STALE_AFTER":   "0s",
		"TERDUT_SWEEPER_ARCHIVE_AFTER": "7d",
	}
	_, err := server.ReadConfig(func(name string) string { return env[name] })
	for name := range env {
		if text := fmt.Sprint(err); !strings.Contains(text, name) || strings.Contains(text, "secret") {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
