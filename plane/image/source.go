// Package image finds the root file system and the configuration of a container image.
package image

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/armature-go/armature/plane/internal/disk"
)

// Source says where on this machine all tags of a repository are.
type Source struct {
	Repository string    // with its registry
	Path       string    // a directory, an OCI layout, or an archive
	At         string    // where a directory appears in the container; empty means at the root
	Config     v1.Config // of a directory
}

// Syntax is the form that [ParseSource] reads.
const Syntax = "REPOSITORY=PATH[:/IN/CONTAINER][,entrypoint=WORD][,env=NAME=VALUE][,user=UID[:GID]][,stop-signal=NAME]"

var options = map[string]func(*v1.Config, string){
	"entrypoint":  func(c *v1.Config, value string) { c.Entrypoint = append(c.Entrypoint, value) },
	"env":         func(c *v1.Config, value string) { c.Env = append(c.Env, value) },
	"user":        func(c *v1.Config, value string) { c.User = value },
	"stop-signal": func(c *v1.Config, value string) { c.StopSignal = value },
}

// ParseSource reads the value of a flag --image, and checks that its path exists.
func ParseSource(text string) (Source, error) {
	parts := strings.Split(text, ",")
	repository, place, _ := strings.Cut(parts[0], "=")
	path, at, _ := strings.Cut(place, ":")
	if path == "" || at != "" && !filepath.IsAbs(at) {
		return Source{}, errors.New("write " + Syntax)
	}
	repo, err := name.NewRepository(repository)
	if err != nil {
		return Source{}, fmt.Errorf("%q is no repository; write it without a tag, such as quay.io/team/app", repository)
	}
	s := Source{Repository: repo.Name(), At: strings.TrimRight(at, "/")}
	for _, option := range parts[1:] {
		key, value, _ := strings.Cut(option, "=")
		if options[key] == nil || value == "" {
			return Source{}, fmt.Errorf("%q is no option; write %s", option, Syntax)
		}
		options[key](&s.Config, value)
	}
	if s.Path, err = filepath.Abs(path); err != nil {
		return Source{}, err
	}
	if _, err := os.Stat(s.Path); err != nil {
		return Source{}, fmt.Errorf("%w; name a directory, an OCI layout or an archive", err)
	}
	if !s.isPlainDirectory() && (at != "" || len(parts) > 1) {
		return Source{}, fmt.Errorf("%s is an image with a configuration of its own; leave out what follows the path", path)
	}
	return s, nil
}

func (s Source) isPlainDirectory() bool {
	return disk.Has(s.Path+"/.") && !disk.Has(filepath.Join(s.Path, "oci-layout"))
}
