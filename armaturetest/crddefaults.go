package armaturetest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/yaml"
)

// groupNameRule is the CEL rule for the keys of roleGroups.
const groupNameRule = "self.all(k, size(k) <= 63 && k.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'))"

// CheckRoleSchemas checks the roles in the CRDs of a product: the objects in the spec that have a
// field roleGroups. The error names every default under the config of a role or role group, because
// the API server would fill it in and so hide the inherited value, and every roleGroups without
// maxProperties or the rule for its keys. It reads all YAML files in and below dir, and fails if
// they have no role.
func CheckRoleSchemas(dir fs.FS) error {
	roles := map[string]apiextensionsv1.JSONSchemaProps{}
	err := fs.WalkDir(dir, ".", func(file string, _ fs.DirEntry, err error) error {
		if err != nil || !slices.Contains([]string{".yaml", ".yml"}, path.Ext(file)) {
			return err
		}
		crds, err := readCRDs(dir, file)
		if err != nil {
			return fmt.Errorf("reading %s: %w", file, err)
		}
		for _, crd := range crds {
			collectRoles(roles, file, crd)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if len(roles) == 0 {
		return errors.New("found no CRD with roleGroups in its spec; pass the directory of the product's CRDs")
	}
	var problems []string
	for field, role := range roles {
		problems = append(problems, findRoleProblems(field, role)...)
	}
	if len(problems) == 0 {
		return nil
	}
	slices.Sort(problems)
	return errors.New(strings.Join(problems, "\n"))
}

// readCRDs skips documents of other kinds.
func readCRDs(dir fs.FS, file string) ([]*apiextensionsv1.CustomResourceDefinition, error) {
	text, err := fs.ReadFile(dir, file)
	if err != nil {
		return nil, err
	}
	var crds []*apiextensionsv1.CustomResourceDefinition
	for documents := yaml.NewYAMLToJSONDecoder(bytes.NewReader(text)); ; {
		var doc runtime.RawExtension
		if err := documents.Decode(&doc); errors.Is(err, io.EOF) {
			return crds, nil
		} else if err != nil {
			return nil, err
		}
		var header metav1.TypeMeta
		if json.Unmarshal(doc.Raw, &header) != nil || header.Kind != "CustomResourceDefinition" {
			continue
		}
		crd := &apiextensionsv1.CustomResourceDefinition{}
		if err := json.Unmarshal(doc.Raw, crd); err != nil {
			return nil, err
		}
		crds = append(crds, crd)
	}
}

// collectRoles adds the roles of all versions, by their place.
func collectRoles(roles map[string]apiextensionsv1.JSONSchemaProps, file string, crd *apiextensionsv1.CustomResourceDefinition) {
	for _, version := range crd.Spec.Versions {
		if version.Schema == nil || version.Schema.OpenAPIV3Schema == nil {
			continue
		}
		walkSchema(file+": "+crd.Name+"/"+version.Name+": spec", version.Schema.OpenAPIV3Schema.Properties["spec"], func(field string, s apiextensionsv1.JSONSchemaProps) {
			if _, isRole := s.Properties["roleGroups"]; isRole {
				roles[field] = s
			}
		})
	}
}

func findRoleProblems(field string, role apiextensionsv1.JSONSchemaProps) []string {
	var problems []string
	reportDefault := func(field string, s apiextensionsv1.JSONSchemaProps) {
		if s.Default != nil {
			problems = append(problems, fmt.Sprintf("%s has the default %s; move it to the Defaults of the role", field, s.Default.Raw))
		}
	}
	walkSchema(field+".config", role.Properties["config"], reportDefault)
	groups := role.Properties["roleGroups"]
	if group := elementSchema(groups); group != nil {
		walkSchema(field+".roleGroups[*].config", group.Properties["config"], reportDefault)
	}
	if groups.MaxProperties == nil {
		problems = append(problems, field+".roleGroups has no bound; add +kubebuilder:validation:MaxProperties=256")
	}
	if !slices.ContainsFunc(groups.XValidations, func(v apiextensionsv1.ValidationRule) bool { return v.Rule == groupNameRule }) {
		problems = append(problems, fmt.Sprintf("%s.roleGroups lacks the rule for its keys; add +kubebuilder:validation:XValidation:rule=%q", field, groupNameRule))
	}
	return problems
}

func walkSchema(field string, s apiextensionsv1.JSONSchemaProps, visit func(string, apiextensionsv1.JSONSchemaProps)) {
	visit(field, s)
	for name, property := range s.Properties {
		walkSchema(field+"."+name, property, visit)
	}
	if element := elementSchema(s); element != nil {
		walkSchema(field+"[*]", *element, visit)
	}
}

// elementSchema returns the schema of the values of a map or the items of a list; otherwise nil.
func elementSchema(s apiextensionsv1.JSONSchemaProps) *apiextensionsv1.JSONSchemaProps {
	switch {
	case s.AdditionalProperties != nil:
		return s.AdditionalProperties.Schema
	case s.Items != nil:
		return s.Items.Schema
	default:
		return nil
	}
}
