package raw

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/engine"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/schema"
)

var (
	digestProperty    = property.String("the SHA-256 digest of the download, as sha256:…; with it the build verifies and caches the download")
	intervalProperty  = property.String("how often Flux reconciles it; " + engine.Interval + " by default")
	namespaceProperty = property.String("the namespace that the engine installs it into")

	digestPattern = regexp.MustCompile(`^sha256:[0-9a-f]{64}$`)
	tagPattern    = regexp.MustCompile(`^\w[\w.+-]{0,127}$`)
)

// textOf returns a string field; empty if it is not set.
func textOf(fields map[string]any, name string) string {
	text, _ := fields[name].(string)
	return text
}

func refuse(code schema.Code, message, hint string, at ...string) schema.Problems {
	return schema.Problems{{Code: code, Path: schema.At(at...), Message: message, Hint: hint}}
}

// refuseFields reports those of the named properties that are set.
func refuseFields(in compose.Input, when string, names ...string) schema.Problems {
	var problems schema.Problems
	for _, name := range names {
		if in.Properties[name] != nil {
			problems = append(problems, refuse(schema.FieldRefused, "this field has no effect "+when, "leave it out", name)...)
		}
	}
	return problems
}

// checkURL checks the form of a URL, and that the policy allows it. It never quotes credentials.
func checkURL(in compose.Input, address string, at schema.Path, schemes ...string) schema.Problems {
	switch u, err := url.Parse(address); {
	case err != nil || u.Host == "" || !slices.Contains(schemes, u.Scheme):
		return schema.Problems{{Code: schema.ValueFormat, Path: at, Message: "the component cannot read this URL", Hint: "begin it with " + strings.Join(schemes, ":// or ") + "://"}}
	case u.User != nil:
		return schema.Problems{{Code: schema.ValueFormat, Path: at, Message: "the URL contains credentials", Hint: "remove them; keep a private source beside the document, or let the engine read it"}}
	case u.Scheme == "oci" && strings.ContainsAny(u.Path, ":@"):
		return schema.Problems{{Code: schema.ValueFormat, Path: at, Message: "the URL contains a tag or a digest", Hint: "move it to the property version"}}
	}
	if err := in.CheckURL(address); err != nil {
		return schema.Problems{{Code: schema.PolicyRegistry, Path: at, Message: err.Error(), Hint: "use a source that the policy lists"}}
	}
	return nil
}

// checkOCIVersion checks that the property version is a tag or a digest.
func checkOCIVersion(in compose.Input) schema.Problems {
	if version := textOf(in.Properties, "version"); tagPattern.MatchString(version) || digestPattern.MatchString(version) {
		return nil
	}
	return refuse(schema.ValueFormat, "an OCI source needs a tag or a digest as its version", "write one such as 1.2.3, or sha256: and 64 hexadecimal digits", "version")
}

// checkEngineFields checks the properties that all resources of an engine take.
func checkEngineFields(in compose.Input) schema.Problems {
	problems := engine.CheckDurations(in.Properties)
	if name := textOf(in.Properties, "targetNamespace"); name != "" && len(validation.IsDNS1123Label(name)) > 0 {
		problems = append(problems, refuse(schema.ValueFormat, "no namespace can have this name", "use lower case letters, digits and -", "targetNamespace")...)
	}
	return problems
}

// loadObjects returns the objects of a source, which the property at a path names.
func loadObjects(in compose.Input, r compose.Request, at schema.Path) ([]*compose.Object, schema.Problems) {
	if r.Digest = textOf(in.Properties, "digest"); r.Digest != "" && !digestPattern.MatchString(r.Digest) {
		return nil, refuse(schema.ValueFormat, "this is no digest", "write sha256: and 64 hexadecimal digits; a build without the field prints them", "digest")
	}
	content, err := in.Load(r)
	switch {
	case errors.Is(err, schema.ChartInvalid):
		return nil, schema.Problems{{Code: schema.ChartInvalid, Path: at, Message: err.Error(), Hint: "correct the values or the chart; helm template --debug shows more"}}
	case err != nil:
		return nil, schema.Problems{{Code: schema.SourceUnavailable, Path: at, Message: err.Error(), Hint: "check the source, and its version and digest"}}
	}
	objects, problems := draftObjects(in, content.Files, at)
	if r.Digest == "" && content.Digest != "" {
		problems = append(problems, schema.Problem{
			Code: schema.SourceUnpinned, Severity: schema.SeverityWarning, Path: at,
			Message: "the download may change between builds", Hint: "add the property digest: " + content.Digest,
		})
	}
	return objects, problems
}

// nameResource names a resource in the engine's namespace, which all applications share.
func nameResource(in compose.Input, suffix string) string {
	return object.Name(engine.MaxName, in.Namespace, in.Component.Name, suffix)
}

// newFluxSource returns a source whose name depends on its spec, so that the components of an
// application share it in whatever order they come.
func newFluxSource(in compose.Input, kind string, spec map[string]any) *compose.Object {
	hash := fmt.Sprintf("%.4x", sha256.Sum256(fmt.Append(nil, spec)))
	source := engine.New(in.GitOps, kind, object.Name(engine.MaxName, in.Namespace, in.Component.Origin.Application, hash), spec)
	source.Shared = true
	return source
}
