// Package source downloads the manifests and renders the Helm charts that documents name.
//
// It is the only part of a build that uses the network, and the only package that links Helm. It
// sends no credentials. It verifies and caches downloads that have a digest, so that later builds
// work offline.
package source

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"

	"github.com/armature-go/armature/compose"
)

// Loader loads the sources of one build. It is safe for concurrent use.
type Loader struct {
	mu        sync.Mutex
	downloads map[string]func() (response, error) // by URL
}

// NewLoader returns a loader that downloads each URL at most once.
func NewLoader() *Loader { return &Loader{downloads: map[string]func() (response, error){}} }

// Load answers a request; see [compose.Options].
func (l *Loader) Load(ctx context.Context, r compose.Request) (compose.Content, error) {
	if r.Path != "" {
		files, err := renderPath(r.Path, r.Chart)
		return compose.Content{Files: files}, err
	}
	data, err := l.fetchVerified(ctx, r)
	if err != nil {
		return compose.Content{}, err
	}
	content := compose.Content{Digest: computeDigest(data)}
	if r.Chart == nil {
		content.Files = map[string]string{path.Base(trimQuery(r.URL)): string(data)}
	} else {
		content.Files, err = renderArchive(data, r.Chart)
	}
	return content, err
}

func (l *Loader) fetchVerified(ctx context.Context, r compose.Request) ([]byte, error) {
	if r.Digest == "" {
		return l.fetch(ctx, r)
	}
	file := findCacheFile(r)
	if data, err := os.ReadFile(file); err == nil && computeDigest(data) == r.Digest {
		return data, nil
	}
	data, err := l.fetch(ctx, r)
	if err != nil {
		return nil, err
	}
	if err := verifyDigest(data, r.Digest); err != nil {
		return nil, err
	}
	if file != "" && os.MkdirAll(filepath.Dir(file), 0o700) == nil {
		_ = os.WriteFile(file, data, 0o600) // the cache is optional, and readers verify it
	}
	return data, nil
}

func (l *Loader) fetch(ctx context.Context, r compose.Request) ([]byte, error) {
	switch {
	case r.Chart == nil:
		return l.get(ctx, r, r.URL, maxManifests)
	case isOCI(r.URL):
		return l.pullChart(ctx, r, r.URL, r.Chart.Version)
	default:
		return l.downloadChart(ctx, r)
	}
}

// findCacheFile returns the file for a download; empty if the user has no cache. The name covers
// URL and version, or a new version beside an old digest would silently give the old content.
func findCacheFile(r compose.Request) string {
	dir, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	key := []string{r.Digest, r.URL}
	if r.Chart != nil {
		key = append(key, r.Chart.Name, r.Chart.Version)
	}
	return filepath.Join(dir, "armature", "sources", fmt.Sprintf("%x", sha256.Sum256([]byte(strings.Join(key, "\n")))))
}

func computeDigest(data []byte) string { return fmt.Sprintf("sha256:%x", sha256.Sum256(data)) }

func verifyDigest(data []byte, want string) error {
	if got := computeDigest(data); got != want {
		return fmt.Errorf("the download has the digest %s instead of %s", got, want)
	}
	return nil
}
