package source

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"

	"github.com/Masterminds/semver/v3"
	"oras.land/oras-go/v2/registry"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/compose"
)

// indexEntry is one version of a chart in the index of a Helm repository.
type indexEntry struct {
	Version string   `json:"version"`
	URLs    []string `json:"urls"`
}

// downloadChart returns the archive of a chart in a Helm repository.
func (l *Loader) downloadChart(ctx context.Context, r compose.Request) ([]byte, error) {
	base, err := url.Parse(r.URL)
	if err != nil {
		return nil, err
	}
	base = base.JoinPath("index.yaml")
	index, err := l.get(ctx, r, base.String(), maxIndex)
	if err != nil {
		return nil, err
	}
	entry, err := findVersion(index, r.Chart.Name, cmp.Or(r.Chart.Version, "*"))
	if err != nil {
		return nil, err
	}
	archive, err := base.Parse(entry.URLs[0])
	if err != nil {
		return nil, err
	}
	if isOCI(archive.String()) {
		archive.Path, _, _ = strings.Cut(archive.Path, ":")
		return l.pullChart(ctx, r, archive.String(), entry.Version)
	}
	return l.get(ctx, r, archive.String(), maxChart)
}

// findVersion returns the newest version of a chart within a range. It has at least one URL.
func findVersion(text []byte, name, versions string) (indexEntry, error) {
	var index struct {
		Entries map[string][]indexEntry `json:"entries"`
	}
	if yaml.Unmarshal(text, &index) != nil {
		return indexEntry{}, errors.New("the URL does not serve the index.yaml of a Helm repository")
	}
	constraint, err := semver.NewConstraint(versions)
	if err != nil {
		return indexEntry{}, fmt.Errorf("%q is neither a version nor a range", versions)
	}
	var found indexEntry
	var newest *semver.Version
	for _, entry := range index.Entries[name] {
		switch version, err := semver.NewVersion(entry.Version); {
		case err != nil || len(entry.URLs) == 0:
		case entry.Version == versions: // ranges ignore build metadata
			return entry, nil
		case constraint.Check(version) && (newest == nil || version.GreaterThan(newest)):
			found, newest = entry, version
		}
	}
	if newest == nil {
		return indexEntry{}, fmt.Errorf("the repository has no chart %s of version %s", name, versions)
	}
	return found, nil
}

func isOCI(address string) bool { return strings.HasPrefix(address, "oci://") }

// pullChart returns the archive of a chart in an OCI repository.
func (l *Loader) pullChart(ctx context.Context, r compose.Request, address, version string) ([]byte, error) {
	repository, err := url.Parse(address)
	if err = cmp.Or(err, checkHop(r.CheckURL, address)); err != nil {
		return nil, err
	}
	r.CheckURL = nil // as with images, an allowed registry chooses its token service and its storage
	api := findRegistry(repository).JoinPath(repository.Path)
	text, err := l.getReference(ctx, r, api.JoinPath("manifests"), strings.ReplaceAll(version, "+", "_"))
	if err != nil {
		return nil, err
	}
	var manifest struct {
		Layers []struct {
			MediaType string `json:"mediaType"`
			Digest    string `json:"digest"`
		} `json:"layers"`
	}
	if err := json.Unmarshal(text, &manifest); err != nil {
		return nil, fmt.Errorf("reading the manifest of %s: %w", address, err)
	}
	for _, layer := range manifest.Layers {
		if layer.MediaType == "application/vnd.cncf.helm.chart.content.v1.tar+gzip" && strings.HasPrefix(layer.Digest, "sha256:") {
			return l.getReference(ctx, r, api.JoinPath("blobs"), layer.Digest)
		}
	}
	return nil, fmt.Errorf("%s is no Helm chart", address)
}

// getReference returns a manifest or a blob, and verifies it if the reference is a digest.
func (l *Loader) getReference(ctx context.Context, r compose.Request, dir *url.URL, reference string) ([]byte, error) {
	data, err := l.get(ctx, r, dir.JoinPath(reference).String(), maxChart)
	if err == nil && strings.HasPrefix(reference, "sha256:") {
		err = verifyDigest(data, reference)
	}
	return data, err
}

// findRegistry returns the API of a repository's registry. One on this machine speaks plain HTTP.
func findRegistry(repository *url.URL) *url.URL {
	api := &url.URL{Scheme: "https", Host: registry.Reference{Registry: repository.Host}.Host(), Path: "/v2"}
	if host := repository.Hostname(); host == "localhost" || net.ParseIP(host).IsLoopback() {
		api.Scheme = "http"
	}
	return api
}
