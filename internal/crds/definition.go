// Package crds reads the CustomResourceDefinitions of an operator, and compares them with the cluster.
package crds

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/condition"
)

// Definition is a CustomResourceDefinition that comes with the operator.
type Definition struct {
	Text []byte         // the YAML document as written
	Tree map[string]any // the same, decoded

	Kind string `json:"kind"`
	Spec struct {
		Group string `json:"group"`
		Scope string `json:"scope"`
		Names struct {
			Kind   string `json:"kind"`
			Plural string `json:"plural"`
		} `json:"names"`
		Conversion struct {
			Strategy string `json:"strategy"`
		} `json:"conversion"`
		Versions []struct {
			Name    string `json:"name"`
			Storage bool   `json:"storage"`
			Schema  struct {
				OpenAPIV3Schema map[string]any `json:"openAPIV3Schema"`
			} `json:"schema"`
		} `json:"versions"`
	} `json:"spec"`
}

// StorageVersion returns the version in which the API server stores objects.
func (d *Definition) StorageVersion() string {
	for _, v := range d.Spec.Versions {
		if v.Storage {
			return v.Name
		}
	}
	return ""
}

// Read reads the definitions of the operator, in the order of their files.
func Read(sources []fs.FS) ([]Definition, error) {
	var all []Definition
	for _, files := range sources {
		err := fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() || !slices.Contains([]string{".yaml", ".yml", ".json"}, path.Ext(name)) {
				return err
			}
			text, err := fs.ReadFile(files, name)
			if err != nil {
				return err
			}
			found, err := parse(name, text)
			all = append(all, found...)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

// parse reads the definitions in one file.
func parse(file string, text []byte) ([]Definition, error) {
	var all []Definition
	reader := utilyaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(text)))
	for {
		doc, err := reader.Read()
		if errors.Is(err, io.EOF) {
			return all, nil
		}
		d := Definition{Text: bytes.TrimPrefix(bytes.TrimSpace(doc), []byte("---\n"))}
		if err == nil {
			err = yaml.Unmarshal(doc, &d.Tree)
		}
		if err == nil {
			err = yaml.Unmarshal(doc, &d)
		}
		switch {
		case err != nil:
			return nil, invalidFileError(file, err.Error())
		case d.Tree == nil: // only comments
			continue
		case d.Kind != "CustomResourceDefinition" || d.Spec.Names.Kind == "" || d.Spec.Names.Plural == "":
			return nil, invalidFileError(file, fmt.Sprintf("a document of kind %q is no CustomResourceDefinition with names", d.Kind))
		}
		all = append(all, d)
	}
}

func invalidFileError(file, problem string) error {
	return &condition.InvalidError{Field: "operator.Options.CRDs: " + file, Problem: problem, Fix: "generate the file again with controller-gen"}
}

// Find returns the definition of a kind; nil if the operator has none.
func Find(all []Definition, kind schema.GroupKind) *Definition {
	for i, d := range all {
		if d.Spec.Group == kind.Group && d.Spec.Names.Kind == kind.Kind {
			return &all[i]
		}
	}
	return nil
}

// KindName names a kind in messages.
func KindName(gvk schema.GroupVersionKind) string {
	return fmt.Sprintf("%s (%s)", gvk.Kind, gvk.GroupVersion())
}

// NotServedError says that the cluster does not serve a kind.
func NotServedError(kind, group string) error {
	return &condition.InvalidError{
		Field: kind, Problem: fmt.Sprintf("the cluster does not serve it (%s)", group), Fix: "install its CustomResourceDefinition first",
	}
}
