package source

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/chart/common"
	valuesutil "helm.sh/helm/v4/pkg/chart/common/util"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
	"helm.sh/helm/v4/pkg/engine"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/schema"
)

// chartError says that a chart is there, and Helm cannot use it.
type chartError struct{ cause error }

func (e chartError) Error() string { return "the chart does not render: " + e.cause.Error() }

func (chartError) Unwrap() error { return schema.ChartInvalid }

func renderPath(name string, options *compose.Chart) (map[string]string, error) {
	if _, err := os.Stat(name); err != nil {
		return nil, err
	}
	loaded, err := loader.Load(name)
	if err != nil {
		return nil, chartError{err}
	}
	return render(loaded, options)
}

func renderArchive(data []byte, options *compose.Chart) (map[string]string, error) {
	loaded, err := loader.LoadArchive(bytes.NewReader(data))
	if err != nil {
		return nil, chartError{err}
	}
	return render(loaded, options)
}

// render returns the files that helm template --include-crds prints.
func render(c *chart.Chart, options *compose.Chart) (map[string]string, error) {
	values, err := prepareValues(c, options)
	if err != nil {
		return nil, chartError{err}
	}
	files, err := engine.Render(c, values)
	if err != nil {
		return nil, chartError{err}
	}
	maps.DeleteFunc(files, func(name, _ string) bool { return path.Base(name) == "NOTES.txt" })
	for _, definition := range c.CRDObjects() {
		files[definition.Filename] = string(definition.File.Data)
	}
	for name, text := range files {
		files[name] = strings.TrimRight(text, " \t\r\n") + "\n" // as Helm does, which matters to a final block of text
	}
	return files, nil
}

// prepareValues returns what the templates see, and drops the subcharts that the values turn off.
func prepareValues(c *chart.Chart, options *compose.Chart) (common.Values, error) {
	capabilities := common.DefaultCapabilities.Copy()
	capabilities.APIVersions = slices.Concat(capabilities.APIVersions, options.APIVersions)
	if options.KubeVersion != "" {
		version, err := common.ParseKubeVersion(options.KubeVersion)
		if err != nil {
			return nil, fmt.Errorf("reading kubeVersion: %w", err)
		}
		capabilities.KubeVersion = *version
	}
	if err := checkRequirements(c, capabilities.KubeVersion.String()); err != nil {
		return nil, err
	}
	text, err := yaml.Marshal(options.Values) // so that numbers have the types that a values file gives them
	if err != nil {
		return nil, err
	}
	values, err := common.ReadValues(text)
	if err != nil {
		return nil, err
	}
	if err := chartutil.ProcessDependencies(c, values); err != nil {
		return nil, err
	}
	return valuesutil.ToRenderValues(c, values, common.ReleaseOptions{Name: options.Release, Namespace: options.Namespace, Revision: 1, IsInstall: true}, capabilities)
}

func checkRequirements(c *chart.Chart, kubeVersion string) error {
	if want := c.Metadata.KubeVersion; want != "" && !chartutil.IsCompatibleRange(want, kubeVersion) {
		return fmt.Errorf("it needs Kubernetes %s, and kubeVersion is %s", want, kubeVersion)
	}
	for _, want := range c.Metadata.Dependencies {
		if !slices.ContainsFunc(c.Dependencies(), func(sub *chart.Chart) bool { return sub.Name() == want.Name }) {
			return fmt.Errorf("its dependency %s is missing; run helm dependency build", want.Name)
		}
	}
	return nil
}
