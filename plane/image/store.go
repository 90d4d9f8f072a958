package image

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/moby/go-archive"
	corev1 "k8s.io/api/core/v1"

	"github.com/armature-go/armature/plane/internal/disk"
	"github.com/armature-go/armature/plane/oci"
)

// Image is an image that is ready to run.
type Image struct {
	ID     string     `json:"id"`
	Config v1.Config  `json:"config"`
	Rootfs oci.Rootfs `json:"-"`
}

// Errors of [Store.Get] that a retry does not help with.
var (
	ErrInvalidName = errors.New("invalid reference format")
	ErrNeverPull   = errors.New("it is not present with pull policy of Never")
)

// Store unpacks images into a directory, and keeps them there. It is safe for concurrent use.
type Store struct {
	Dir     string
	Sources []Source

	unpacking sync.Mutex
	local     sync.Map // Image by the path of its layout or archive, which each process reads once
}

var platform = v1.Platform{OS: "linux", Architecture: runtime.GOARCH}

// Get returns an image from the sources, or else from the cache or its registry as the policy says.
// The Docker configurations may have credentials for the registry.
func (s *Store) Get(ctx context.Context, reference string, policy corev1.PullPolicy, dockerConfigs [][]byte) (Image, error) {
	ref, err := name.ParseReference(reference)
	if err != nil {
		return Image{}, ErrInvalidName
	}
	for _, source := range slices.Backward(s.Sources) {
		if source.Repository == ref.Context().Name() {
			return s.fromSource(source)
		}
	}
	var found Image
	record := filepath.Join(s.Dir, fmt.Sprintf("%x.json", sha256.Sum256([]byte(ref.Name()))))
	if data, err := os.ReadFile(record); policy != corev1.PullAlways && err == nil && json.Unmarshal(data, &found) == nil {
		found.Rootfs.Dir = filepath.Join(s.Dir, found.ID)
		return found, nil
	}
	if policy == corev1.PullNever {
		return Image{}, ErrNeverPull
	}
	img, err := remote.Image(ref, remote.WithContext(ctx), remote.WithPlatform(platform), remote.WithAuth(credentials(ref.Context().Registry, dockerConfigs)))
	if err != nil {
		return Image{}, fmt.Errorf("%w; to use a local one, start plane with --image %s=PATH", err, ref.Context())
	}
	if found, err = s.unpack(img); err != nil {
		return Image{}, err
	}
	data, err := json.Marshal(found)
	return found, errors.Join(err, os.WriteFile(record, data, 0o600))
}

func credentials(registry name.Registry, dockerConfigs [][]byte) authn.Authenticator {
	for _, data := range dockerConfigs {
		var config struct {
			Auths map[string]authn.AuthConfig `json:"auths"`
		}
		if json.Unmarshal(data, &config) != nil {
			continue
		}
		for _, form := range []string{"%s", "https://%s", "https://%s/v1/"} {
			if auth, ok := config.Auths[fmt.Sprintf(form, registry.Name())]; ok {
				return authn.FromConfig(auth)
			}
		}
	}
	return authn.Anonymous
}

func (s *Store) fromSource(source Source) (Image, error) {
	if source.isPlainDirectory() {
		found := Image{ID: "directory://" + source.Path, Config: source.Config, Rootfs: oci.Rootfs{OnHost: true}}
		if source.Path != "/" {
			found.Rootfs.Dir, found.Rootfs.At = source.Path, source.At
		}
		return found, nil
	}
	known, _ := s.local.Load(source.Path)
	if found, ok := known.(Image); ok {
		return found, nil
	}
	found, err := s.unpackLocal(source.Path)
	if err != nil {
		return Image{}, fmt.Errorf("reading %s: %w", source.Path, err)
	}
	s.local.Store(source.Path, found)
	return found, nil
}

// unpackLocal unpacks an OCI layout, an archive of one, or an archive of docker save.
func (s *Store) unpackLocal(path string) (Image, error) {
	if img, err := tarball.ImageFromPath(path, nil); err == nil {
		return s.unpack(img)
	}
	if !disk.Has(path + "/.") {
		dir, err := os.MkdirTemp(s.Dir, "layout")
		if err != nil {
			return Image{}, err
		}
		defer func() { _ = os.RemoveAll(dir) }()
		if err := extractArchive(path, dir); err != nil {
			return Image{}, err
		}
		path = dir
	}
	index, err := layout.ImageIndexFromPath(path)
	if err != nil {
		return Image{}, err
	}
	img, err := findImage(index)
	if err != nil {
		return Image{}, err
	}
	return s.unpack(img)
}

func extractArchive(path, dir string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(archive.Untar(file, dir, tarOptions()), file.Close())
}

// tarOptions leaves out the owners and devices that only root can create.
func tarOptions() *archive.TarOptions {
	rootless := oci.IsRootless()
	return &archive.TarOptions{NoLchown: rootless, InUserNS: rootless, BestEffortXattrs: rootless}
}

// findImage returns the first image in an index that runs on this machine.
func findImage(index v1.ImageIndex) (v1.Image, error) {
	manifest, err := index.IndexManifest()
	if err != nil {
		return nil, err
	}
	for _, m := range manifest.Manifests {
		switch {
		case m.Platform != nil && !m.Platform.Satisfies(platform):
		case m.MediaType.IsImage():
			return index.Image(m.Digest)
		case m.MediaType.IsIndex():
			inner, err := index.ImageIndex(m.Digest)
			if err != nil {
				return nil, err
			}
			return findImage(inner)
		}
	}
	return nil, fmt.Errorf("it has no image for %s", platform)
}

// unpack unpacks the layers of an image, unless the store has them. The directory gets its name when it is complete.
func (s *Store) unpack(img v1.Image) (Image, error) {
	id, idErr := img.ConfigName()
	config, configErr := img.ConfigFile()
	layers, layersErr := img.Layers()
	if err := errors.Join(idErr, configErr, layersErr); err != nil {
		return Image{}, err
	}
	found := Image{ID: id.String(), Config: config.Config, Rootfs: oci.Rootfs{Dir: filepath.Join(s.Dir, id.String())}}
	s.unpacking.Lock()
	defer s.unpacking.Unlock()
	if disk.Has(found.Rootfs.Dir) {
		return found, nil
	}
	partial := filepath.Join(s.Dir, "partial")
	if err := errors.Join(os.RemoveAll(partial), oci.MakeDir(partial, 0o755)); err != nil {
		return Image{}, err
	}
	for _, layer := range layers {
		content, err := layer.Uncompressed()
		if err != nil {
			return Image{}, err
		}
		if _, err = archive.UnpackLayer(partial, content, tarOptions()); err == nil {
			_, err = io.Copy(io.Discard, content) // the digest is checked at the end
		}
		if err := errors.Join(err, content.Close()); err != nil {
			return Image{}, fmt.Errorf("unpacking a layer: %w", err)
		}
	}
	return found, os.Rename(partial, found.Rootfs.Dir)
}
