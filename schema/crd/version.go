package crd

import (
	"context"
	"slices"
	"sync"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	celconfig "k8s.io/apiserver/pkg/apis/cel"

	"github.com/armature-go/armature/schema"
)

// version is one version of a kind. After prepare, the fields below once are set and never change.
type version struct {
	definition *definition
	index      int // in the definition
	spec       *apiextensionsv1.CustomResourceDefinitionVersion

	once     sync.Once
	problems schema.Problems // why the version cannot be used
	schema   *structuralschema.Structural
	shape    *validationNode // the same, for the validator of values
	rules    *cel.Validator
}

// prepare makes the version ready for use, once, and returns what is wrong with its
// definition.
func (v *version) prepare(ctx context.Context) schema.Problems {
	v.once.Do(func() {
		if errs := v.build(context.WithoutCancel(ctx)); len(errs) > 0 {
			v.problems = v.definitionProblems(errs)
		}
	})
	return v.problems
}

// build follows the API server's own steps from the text of a schema to its validators.
func (v *version) build(ctx context.Context) field.ErrorList {
	root := field.NewPath("spec", "versions").Index(v.index).Child("schema", "openAPIV3Schema")
	if errs := invalidPatterns(root, v.spec.Schema.OpenAPIV3Schema); len(errs) > 0 {
		return errs
	}
	internal := &apiextensions.CustomResourceValidation{}
	if err := apiextensionsv1.Convert_v1_CustomResourceValidation_To_apiextensions_CustomResourceValidation(v.spec.Schema, internal, nil); err != nil {
		return field.ErrorList{field.Invalid(root, "", err.Error())}
	}
	structural, err := structuralschema.NewStructural(internal.OpenAPIV3Schema)
	if err != nil {
		return field.ErrorList{field.Invalid(root, "", err.Error())}
	}
	if errs := structuralschema.ValidateStructural(root, structural); len(errs) > 0 {
		return errs
	}
	if errs := checkRules(root, structural); len(errs) > 0 {
		return errs
	}
	errs, err := defaulting.ValidateDefaults(ctx, root, structural, true, true)
	if err != nil {
		return field.ErrorList{field.InternalError(root, err)}
	}
	if len(errs) > 0 {
		return errs
	}
	structural = structural.DeepCopy()
	if err := defaulting.PruneDefaults(structural); err != nil {
		return field.ErrorList{field.InternalError(root, err)}
	}
	_, openapi, err := validation.NewSchemaValidator(internal.OpenAPIV3Schema)
	if err != nil {
		return field.ErrorList{field.InternalError(root, err)}
	}
	v.shape = newValidationNode(openapi)
	v.rules = cel.NewValidator(structural, true, celconfig.PerCallLimit)
	narrowSchemas(v.rules)
	v.schema = structural
	return nil
}

// definitionProblems turns the errors of the API server's code about a definition into problems.
func (v *version) definitionProblems(errs field.ErrorList) schema.Problems {
	problems := make(schema.Problems, len(errs))
	for i, err := range errs {
		p, _ := schema.ParsePath(err.Field) // what cannot be read has no place
		problems[i] = v.definition.newProblem(p, err.ErrorBody())
	}
	return problems
}

// kind returns the kind in this version.
func (v *version) kind() runtimeschema.GroupVersionKind {
	return runtimeschema.GroupVersionKind{Group: v.definition.crd.Spec.Group, Version: v.spec.Name, Kind: v.definition.crd.Spec.Names.Kind}
}

func (v *version) namespaced() bool {
	return v.definition.crd.Spec.Scope == apiextensionsv1.NamespaceScoped
}

// subresources returns the subresources of the version; never nil.
func (v *version) subresources() apiextensionsv1.CustomResourceSubresources {
	if v.spec.Subresources == nil {
		return apiextensionsv1.CustomResourceSubresources{}
	}
	return *v.spec.Subresources
}

// fieldNames returns the possible fields of the value at a path; none if that is unknown.
func (v *version) fieldNames(at schema.Path) []string {
	names := slices.Clone(typeMeta)
	if len(at) > 0 {
		names = nil
	}
	if s := schemaAt(v.schema, at); s != nil {
		for name := range s.Properties {
			names = append(names, name)
		}
		if s.XEmbeddedResource {
			names = append(names, typeMeta...)
		}
	}
	if len(at) > 0 && at[len(at)-1].Key == "metadata" {
		if s := schemaAt(v.schema, at[:len(at)-1]); len(at) == 1 || s != nil && s.XEmbeddedResource {
			names = append(names, objectMeta...)
		}
	}
	slices.Sort(names)
	return names
}

// typeMeta and objectMeta are fields that every object has, whatever its schema says.
// Of the metadata, those are listed that an author may set.
var (
	typeMeta   = []string{"apiVersion", "kind", "metadata"}
	objectMeta = []string{"annotations", "finalizers", "generateName", "labels", "name", "namespace", "ownerReferences"}
)
