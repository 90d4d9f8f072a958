package inspect

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/edit"
	"github.com/armature-go/armature/internal/build"
	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/redact"
	"github.com/armature-go/armature/schema"
)

// renderDocument is the answer of render; docs/output.md describes it.
type renderDocument struct {
	Operator  string      `json:"operator"`
	Version   string      `json:"version"`
	Resources []rendering `json:"resources"`
}

// rendering is what the operator would apply for one custom resource, at one or more versions
// of the product.
type rendering struct {
	reference

	Versions []string         `json:"versions,omitempty"` // versions of the matrix that render the same
	Objects  []renderedObject `json:"objects"`            // in the order in which the operator applies them
	Remarks  []string         `json:"remarks,omitempty"`  // what was not rendered, and why
}

type renderedObject struct {
	Component string         `json:"component"`
	Object    map[string]any `json:"object"` // without the values of Secrets
}

// factFiles reads facts from files. What no file has does not exist.
type factFiles struct {
	*input

	objects      map[object.Key]object.Object
	secretValues *redact.Values // secrets to redact
	missing      []string       // requested facts that no file has
}

// readFacts reads the files with existing objects.
func (in *input) readFacts(files []string, stdin io.Reader, namespace string) (*factFiles, error) {
	f := &factFiles{input: in, objects: map[object.Key]object.Object{}, secretValues: &redact.Values{}}
	err := in.readObjects(files, stdin, func(_ *schema.Document, tree map[string]any) schema.Problems {
		u := &unstructured.Unstructured{Object: tree}
		if u.GetKind() == "" || u.GetAPIVersion() == "" || u.GetName() == "" {
			return schema.Problems{{Code: schema.ObjectKind, Message: "a fact needs apiVersion, kind and metadata.name"}}
		}
		if row, _ := in.kinds.Lookup(u.GroupVersionKind()); u.GetNamespace() == "" && row.Scope != kind.Cluster {
			u.SetNamespace(namespace)
		}
		obj, err := object.NewForKind(in.Scheme, u.GroupVersionKind())
		if err != nil {
			return schema.Problems{{Code: schema.ObjectKind, Message: singleLine(err)}}
		}
		if problems := decodeTyped(u.Object, obj); problems.Failed() {
			return problems
		}
		if secret, ok := obj.(*corev1.Secret); ok { // the server stores it so
			for name, text := range secret.StringData {
				edit.Put(&secret.Data, name, []byte(text))
			}
			secret.StringData = nil
		}
		obj.GetObjectKind().SetGroupVersionKind(u.GroupVersionKind())
		f.objects[object.Key{GVK: u.GroupVersionKind(), Namespace: u.GetNamespace(), Name: u.GetName()}] = obj
		f.secretValues.AddSecret(obj)
		return nil
	})
	return f, err
}

// Observe implements [component.Observer].
func (f *factFiles) Observe(_ context.Context, key object.Key) (object.Object, error) {
	obj := f.objects[key]
	if obj == nil && !slices.Contains(f.missing, key.Short()) {
		f.missing = append(f.missing, key.Short())
	}
	return obj, nil
}

// List implements [build.Reader].
func (f *factFiles) List(_ context.Context, q object.Query) ([]object.Object, error) {
	return build.Matching(f.objects, q)
}

// renderOwner renders one custom resource.
func (f *factFiles) renderOwner(ctx context.Context, g ownerInFile, render renderFunc) (out rendering, err error) {
	defer recoverRedacted(f.secretValues, &err)
	c := f.Controllers[g.controller]
	out = rendering{reference: ownerReference(c.GVK, g.owner), Objects: []renderedObject{}}
	if g.owner.GetUID() == "" {
		g.owner.SetUID(apply.PlaceholderUID)
	}
	components, err := f.Builder(c, nil).Components(ctx, g.owner, f, f.secretValues)
	if err == nil {
		err = component.Validate(component.Env{Scheme: f.Scheme, Kinds: f.kinds, Owns: c.Owns, Reads: c.Reads}, g.owner, components)
	}
	if err != nil {
		return rendering{}, fmt.Errorf("%s: %s %s: %w", g.file, c.GVK.Kind, g.owner.GetName(), err)
	}
	for _, part := range components {
		objects, err := f.preview(part, render)
		if !f.addRemarks(&out, part, err) {
			return rendering{}, fmt.Errorf("%s: %s %s: %w", g.file, c.GVK.Kind, g.owner.GetName(), err)
		}
		for _, obj := range objects {
			f.secretValues.AddSecret(obj)
			tree, err := object.Tree(f.Scheme, obj)
			if err != nil {
				return rendering{}, err
			}
			out.Objects = append(out.Objects, renderedObject{part.Name, tree})
		}
	}
	for i, o := range out.Objects {
		out.Objects[i].Object = f.secretValues.Object(o.Object)
	}
	for i, text := range out.Remarks {
		out.Remarks[i] = f.secretValues.Text(text)
	}
	return out, nil
}

// preview renders a component. It takes data from objects that are among the facts.
func (f *factFiles) preview(c component.Component, render renderFunc) ([]object.Object, error) {
	for _, res := range c.Resources {
		d := res.Declaration()
		key, err := object.KeyOf(f.Scheme, d.Object)
		if err != nil {
			return nil, err
		}
		if live := f.objects[key]; live != nil && d.Extract != nil {
			err := d.Extract(live)
			d.AddSecrets(f.secretValues)
			if err != nil {
				return nil, err
			}
		}
	}
	return render(c)
}

// renderRunning renders the objects of a component that is not suspended.
func (in *input) renderRunning(c component.Component) ([]object.Object, error) {
	return component.Preview(in.Scheme, c)
}

func (in *input) renderSuspended(c component.Component) ([]object.Object, error) {
	return component.PreviewSuspended(in.Scheme, in.kinds, c)
}

// renderFunc renders the objects of one component.
type renderFunc func(component.Component) ([]object.Object, error)

// addRemarks adds remarks about objects that only a cluster could complete. It reports whether
// that explains the whole error.
func (*factFiles) addRemarks(out *rendering, c component.Component, err error) bool {
	wait, waits := errors.AsType[*condition.WaitError](err)
	switch {
	case err == nil:
	case waits && c.Err != nil:
		out.Remarks = append(out.Remarks, fmt.Sprintf("component %s is not rendered: %s", c.Name, wait.Message))
	default:
		unknown := unknownDataErrors(err)
		for _, missing := range unknown {
			out.Remarks = append(out.Remarks, fmt.Sprintf("%s is not rendered: it needs data %s, which is known after %s is applied; a --facts file can have that", missing.Key.Short(), strings.Join(missing.Data, ", "), joinShort(missing.AppliedAfter)))
		}
		return len(unknown) > 0
	}
	return true
}

// unknownDataErrors returns the errors that a joined error consists of; nil if one of them is
// of another type.
func unknownDataErrors(err error) []*component.UnknownDataError {
	if all, ok := err.(interface{ Unwrap() []error }); ok {
		var found []*component.UnknownDataError
		for _, one := range all.Unwrap() {
			missing := unknownDataErrors(one)
			if missing == nil {
				return nil
			}
			found = append(found, missing...)
		}
		return found
	}
	if missing, ok := errors.AsType[*component.UnknownDataError](err); ok {
		return []*component.UnknownDataError{missing}
	}
	return nil
}

func joinShort(keys []object.Key) string {
	if len(keys) == 0 {
		return "something else"
	}
	texts := make([]string, len(keys))
	for i, key := range keys {
		texts[i] = key.Short()
	}
	return strings.Join(texts, ", ")
}

// versionMatrix says at which versions of the product to render.
type versionMatrix struct {
	field    object.Path // of the custom resource, with the version
	versions []string    // none: as written
}

// renderAll renders custom resources. It merges versions that render the same.
func (f *factFiles) renderAll(ctx context.Context, all []ownerInFile, render renderFunc, m versionMatrix) ([]rendering, error) {
	out := []rendering{}
	for _, g := range all {
		if len(m.versions) == 0 {
			r, err := f.renderOwner(ctx, g, render)
			if err != nil {
				return nil, err
			}
			out = append(out, r)
			continue
		}
		found, err := f.renderVersions(ctx, g, render, m)
		if err != nil {
			return nil, err
		}
		out = append(out, found...)
	}
	return out, nil
}

func (f *factFiles) renderVersions(ctx context.Context, g ownerInFile, render renderFunc, m versionMatrix) ([]rendering, error) {
	var all []rendering
	var texts []string
	for _, version := range m.versions {
		versioned, err := f.setVersion(ctx, g, m.field, version)
		if err != nil {
			return nil, err
		}
		r, err := f.renderOwner(ctx, versioned, render)
		if err != nil {
			return nil, fmt.Errorf("version %s: %w", version, err)
		}
		text, err := r.yaml()
		if err != nil {
			return nil, err
		}
		text += strings.Join(r.Remarks, "\n") // an incomplete rendering differs from a complete one
		if i := slices.Index(texts, text); i >= 0 {
			all[i].Versions = append(all[i].Versions, version)
			continue
		}
		r.Versions = []string{version}
		all, texts = append(all, r), append(texts, text)
	}
	return all, nil
}

// setVersion returns a custom resource with another version in its field.
func (f *factFiles) setVersion(ctx context.Context, g ownerInFile, field object.Path, version string) (ownerInFile, error) {
	tree := runtime.DeepCopyJSON(g.tree)
	names := make([]string, len(field))
	for i, step := range field {
		if step.List {
			return ownerInFile{}, cli.Usagef("--version-field %s leads into a list; name a field such as spec.version", field)
		}
		names[i] = step.Field
	}
	if err := unstructured.SetNestedField(tree, version, names...); err != nil {
		return ownerInFile{}, cli.Usagef("--version-field %s: %w", field, err)
	}
	versioned, problems := f.decodeOwner(ctx, tree, g.owner.GetNamespace())
	if problems.Failed() {
		return ownerInFile{}, fmt.Errorf("at version %s: %w", version, &validationError{problems})
	}
	versioned.file = g.file
	return *versioned, nil
}

// yaml formats the rendering as YAML documents, each with the name of its component.
func (r rendering) yaml() (string, error) {
	docs := make([]string, 0, len(r.Objects))
	for _, o := range r.Objects {
		raw, err := yaml.Marshal(o.Object)
		if err != nil {
			return "", err
		}
		docs = append(docs, "# component "+o.Component+"\n"+string(raw))
	}
	return strings.Join(docs, "---\n"), nil
}

func renderCommand(name string, load loader) *cobra.Command {
	var files, factFileNames, versions []string
	var namespace, output, field string
	var suspended bool
	cmd := &cobra.Command{
		Use:   "render -f FILE",
		Short: "Print the objects of a custom resource, without a cluster",
		Long: `Print the objects that the operator would apply for custom resources, as YAML,
in their order. The command asks no cluster: facts, such as a Secret that a
resource names, come from --facts files, and what is in none does not exist. It
does not print the values of Secrets. If an object or a component cannot be
rendered, standard error says why.`,
		Example: fmt.Sprintf("  %[1]s render -f shop.yaml --facts tls.yaml\n  %[1]s render -f shop.yaml --version-matrix 1.9.0,2.0.0", name),
		Args:    cli.NoArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if len(files) == 0 {
				return cli.Usagef("%s needs -f FILE with custom resources; see %[1]s --help", cmd.CommandPath())
			}
			if err := checkOutput(cmd, output); err != nil {
				return err
			}
			path, err := object.ParsePath(field)
			if err != nil {
				return cli.Usagef("--version-field: %w", err)
			}
			in, err := load.input()
			if err != nil {
				return err
			}
			f, err := in.readFacts(factFileNames, cmd.InOrStdin(), namespace)
			if err != nil {
				return err
			}
			all, err := in.readOwners(cmd.Context(), files, cmd.InOrStdin(), namespace)
			if err != nil {
				return err
			}
			render := f.renderRunning
			if suspended {
				render = f.renderSuspended
			}
			found, err := f.renderAll(cmd.Context(), all, render, versionMatrix{path, versions})
			if err != nil {
				return f.secretValues.Error(err)
			}
			return printRendering(cmd, f, renderDocument{Operator: in.Name, Version: in.Version, Resources: found}, output)
		},
	}
	flags := cmd.Flags()
	flags.StringArrayVarP(&files, "filename", "f", nil, "file with custom resources, - for standard input; may be repeated")
	flags.StringArrayVar(&factFileNames, "facts", nil, "file with objects that exist; may be repeated")
	flags.BoolVar(&suspended, "suspended", false, "render the objects as if every component were suspended")
	flags.StringSliceVar(&versions, "version-matrix", nil, "render at each of these versions, and print equal results once")
	flags.StringVar(&field, "version-field", "spec.version", "field of the custom resource that --version-matrix sets")
	flags.StringVarP(&namespace, "namespace", "n", "default", "namespace of objects that name none")
	outputFlag(cmd, &output)
	cli.DescribeExit(cmd, cli.Invalid, "an input is invalid, or the output is incomplete")
	return cmd
}

func printRendering(cmd *cobra.Command, f *factFiles, doc renderDocument, output string) error {
	for _, name := range f.missing {
		cmd.PrintErrf("%s is needed and in no --facts file: it counts as not existing\n", name)
	}
	notRendered := 0
	for _, r := range doc.Resources {
		notRendered += len(r.Remarks)
		for _, text := range r.Remarks {
			cmd.PrintErrf("%s %s: %s\n", r.Kind, r.Name, text)
		}
	}
	var docs []string
	for _, r := range doc.Resources {
		text, err := r.yaml()
		if err != nil {
			return err
		}
		if len(r.Versions) > 0 {
			text = fmt.Sprintf("# %s %s at version %s\n", r.Kind, r.Name, strings.Join(r.Versions, ", ")) + text
		}
		if text != "" {
			docs = append(docs, text)
		}
	}
	err := (&clusterFlags{output: output}).print(cmd.OutOrStdout(), doc, strings.Join(docs, "---\n"))
	if err == nil && notRendered > 0 {
		return fmt.Errorf("the output is incomplete: %d not rendered", notRendered)
	}
	return err
}
