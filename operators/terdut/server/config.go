package server

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/armature-go/armature/operators/terdut/server/rest"
)

// Config configures a [Server]. Start from the result of [ReadConfig], which fills in the defaults.
type Config struct {
	DatabaseURL   string
	ListenAddr    string
	PublicURL     string
	OperatorKey   string // empty leaves the service account as it is
	StaleAfter    time.Duration
	ArchiveAfter  time.Duration
	NtfyURL       string // empty turns notifications off
	NtfyToken     string
	FallbackTopic string
	RepeatEvery   time.Duration // 0 turns reminders off
	OIDCEnabled   bool          // only logs a warning: this server has no OIDC

	Now    func() time.Time // nil means the system clock
	Logger *slog.Logger     // nil means the default logger
}

var operatorKeyPattern = regexp.MustCompile(`^(tdsa_[0-9a-f]{48})?$`)

// ReadConfig reads the environment that the operator sets. Its error names every invalid variable
// and quotes no value. The database driver reads PGUSER and PGPASSWORD from the process itself.
func ReadConfig(getenv func(string) string) (Config, error) {
	var errs []error
	read := func(name, requirement string, isValid func(string) bool) string {
		if !isValid(getenv(name)) {
			errs = append(errs, fmt.Errorf("%s must be %s", name, requirement))
		}
		return getenv(name)
	}
	readDuration := func(name, fallback string, shortest time.Duration) time.Duration {
		d, err := time.ParseDuration(cmp.Or(getenv(name), fallback))
		if err != nil || d < shortest {
			errs = append(errs, fmt.Errorf("%s must be a positive duration such as %s", name, fallback))
		}
		return d
	}
	config := Config{
		DatabaseURL:   read("TERDUT_DATABASE_URL", "a postgres:// URL", isPostgresURL),
		ListenAddr:    cmp.Or(getenv("TERDUT_LISTEN_ADDR"), ":8080"),
		PublicURL:     strings.TrimRight(read("TERDUT_PUBLIC_URL", "an http or https URL", isOptionalHTTPURL), "/"),
		OperatorKey:   read("TERDUT_OPERATOR_KEY", "tdsa_ and 48 lower-case hexadecimal digits", operatorKeyPattern.MatchString),
		StaleAfter:    readDuration("TERDUT_SWEEPER_STALE_AFTER", "6h", time.Nanosecond),
		ArchiveAfter:  readDuration("TERDUT_SWEEPER_ARCHIVE_AFTER", "168h", time.Nanosecond),
		NtfyURL:       strings.TrimRight(read("TERDUT_NTFY_URL", "an http or https URL", isOptionalHTTPURL), "/"),
		NtfyToken:     strings.TrimSpace(getenv("TERDUT_NTFY_TOKEN")),
		FallbackTopic: getenv("TERDUT_NTFY_FALLBACK_TOPIC"),
		RepeatEvery:   readDuration("TERDUT_NTFY_REPEAT_EVERY", "15m", 0),
		OIDCEnabled:   getenv("TERDUT_OIDC_ENABLED") == "true",
	}
	errs = append(errs, rest.CheckTopic("TERDUT_NTFY_FALLBACK_TOPIC", config.FallbackTopic))
	return config, errors.Join(errs...)
}

func isPostgresURL(text string) bool {
	_, err := url.Parse(text)
	return err == nil && (strings.HasPrefix(text, "postgres://") || strings.HasPrefix(text, "postgresql://"))
}

func isOptionalHTTPURL(text string) bool {
	u, err := url.Parse(text)
	return text == "" || err == nil && u.Host != "" && (u.Scheme == "http" || u.Scheme == "https")
}
