// Package logging turns the log settings of a role group into the configuration of a logging library.
//
// A role declares a [Producer] for each log. [Producer.Resolve] lays the user's settings over the
// defaults, and [Settings.Render] writes them for log4j, Log4j 2, Logback, Python or Airlift.
package logging

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/armature-go/armature/cluster/platform"
	"github.com/armature-go/armature/internal/valid"
)

// VolumeName is the name of the volume with the log files. It has a directory for each producer.
const VolumeName = "log"

// Producer declares one log of a container.
type Producer struct {
	Container  string
	Framework  Framework // empty if the product writes the configuration itself, from [Settings]
	ConfigFile string    // path among the generated files; empty means the usual name of the framework
	Pattern    string    // of the console, unless the user has one; empty means a default

	// LogFile is the name of the log file, by default the container's with the framework's suffix.
	// The suffix selects Vector's parser: .log4j.xml, .log4j2.xml, .py.json, .airlift.json,
	// .stdout.log or .stderr.log.
	LogFile string

	// LogDir is the directory in [platform.LogDir], and the field container of Vector's events. Empty means the
	// name of the container.
	LogDir string
}

// Path returns the path of the log file.
func (p Producer) Path() string { return path.Join(platform.LogDir, p.dir(), p.file()) }

func (p Producer) dir() string { return strings.ToLower(cmp.Or(p.LogDir, p.Container)) }

func (p Producer) file() string { return cmp.Or(p.LogFile, p.Container+frameworks[p.Framework].suffix) }

// Mount returns the producer's directory of the log volume. The kubelet creates it, which log4j and
// Python would not.
func (p Producer) Mount() corev1.VolumeMount {
	return corev1.VolumeMount{Name: VolumeName, MountPath: path.Join(platform.LogDir, p.dir()), SubPath: p.dir()}
}

// Volume returns the log volume, with three times the size of all files at full rotation. Libraries
// rotate late, and the kubelet evicts a pod that exceeds the size.
func Volume(logs []Settings) corev1.Volume {
	var size int64
	for _, s := range logs {
		size += 3 * max(s.totalBytes(), 10<<20)
	}
	return corev1.Volume{Name: VolumeName, VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{SizeLimit: resource.NewQuantity(size, resource.BinarySI)}}}
}

var logFileSyntax = regexp.MustCompile(`^\w[\w.-]*\.(log4j2?\.xml|py\.json|airlift\.json|std(out|err)\.log)$`)

// Validate returns all mistakes in the producers of one role.
func Validate(producers []Producer) error {
	var errs []error
	for i, p := range producers {
		if problem := p.findProblem(producers[:i]); problem != "" {
			errs = append(errs, fmt.Errorf("the log of container %q: %s", p.Container, problem))
		}
	}
	return errors.Join(errs...)
}

func (p Producer) findProblem(earlier []Producer) string {
	f, known := frameworks[p.Framework]
	switch {
	case p.Framework != "" && !known:
		return fmt.Sprintf("there is no framework %q", p.Framework)
	case p.Container == "" || !valid.DNSLabel(p.dir()):
		return "Container and LogDir must be DNS labels"
	case !logFileSyntax.MatchString(p.file()) || !strings.HasSuffix(p.file(), f.suffix):
		return "LogFile must be a plain name that ends in " + cmp.Or(f.suffix, "a suffix that Vector reads, such as .stdout.log")
	case slices.ContainsFunc(earlier, func(other Producer) bool { return other.Path() == p.Path() }):
		return "another producer writes " + p.Path()
	}
	return ""
}
