package compose

import (
	"cmp"
	"io/fs"
	"net/url"
	"path"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/schema"
)

// The engines that can deliver objects.
const (
	Flux   = "fluxcd"
	ArgoCD = "argocd"
)

// GitOps says which engine delivers the objects, and where it finds them.
type GitOps struct {
	Engine    string // [Flux] or [ArgoCD]
	Namespace string // of the engine's own resources
	URL       string // of the Git or OCI repository with the output
	Revision  string // a branch, or the tag or digest of an artifact
	Path      string // of the output in the repository
	Secret    string // with which Flux reads the repository
	Project   string // of Argo CD
}

var engineNamespaces = map[string]string{Flux: "flux-system", ArgoCD: "argocd"}

// Delivery returns the GitOps settings with their defaults, also for a nil profile.
func (p *Profile) Delivery() GitOps {
	var g GitOps
	if p != nil {
		g = p.GitOps
	}
	g.Engine = cmp.Or(g.Engine, Flux)
	g.Namespace = cmp.Or(g.Namespace, engineNamespaces[g.Engine])
	g.Revision, g.Project = cmp.Or(g.Revision, "main"), cmp.Or(g.Project, "default")
	return g
}

func gitOpsSchema() schema.Property {
	return objectSchema("where the engine runs, and where it finds the output", map[string]schema.Property{
		"namespace": stringSchema("the namespace of the engine's resources; flux-system or argocd by default"),
		"url":       stringSchema("the Git or OCI repository with the output; without it Flux uses its GitRepository flux-system"),
		"revision":  stringSchema("the branch, or the tag or digest of the artifact; main by default"),
		"path":      stringSchema("the output directory, from the root of the repository"),
		"secret":    stringSchema("the Secret with which Flux reads the url"),
		"project":   stringSchema("the project of Argo CD; default by default"),
	})
}

func readGitOps(spec map[string]any) GitOps {
	text := func(name string) string {
		value, _ := objectField(spec, "gitops")[name].(string)
		return value
	}
	g := GitOps{Namespace: text("namespace"), URL: text("url"), Revision: text("revision"), Path: text("path"), Secret: text("secret"), Project: text("project")}
	if engine, _ := spec["gitopsEngine"].(string); engineNamespaces[engine] != "" {
		g.Engine = engine
	}
	return g
}

// check reports settings that no engine can use.
func (g GitOps) check() schema.Problems {
	var problems schema.Problems
	for _, rule := range []struct {
		field         string
		isBroken      bool
		message, hint string
	}{
		{"namespace", g.Namespace != "" && len(validation.IsDNS1123Label(g.Namespace)) > 0, "no namespace can have this name", "use lower case letters, digits and -"},
		{"url", g.URL != "" && !isRepositoryURL(g.URL), "this is no URL of a repository", "begin it with https://, ssh:// or oci://, and leave credentials out"},
		{"url", g.URL == "" && g.Revision+g.Secret != "", "revision and secret have no effect without a url", "add the URL of the repository"},
		{"path", !fs.ValidPath(path.Clean(g.Path)), "the path leaves the repository", "write it from the root, such as clusters/prod"},
	} {
		if rule.isBroken {
			problems = append(problems, schema.Problem{Code: schema.ValueFormat, Path: schema.At("spec", "gitops", rule.field), Message: rule.message, Hint: rule.hint})
		}
	}
	return problems
}

func isRepositoryURL(text string) bool {
	u, err := url.Parse(text)
	if err != nil || u.Host == "" {
		return false
	}
	_, hasPassword := u.User.Password()
	return u.Scheme == "ssh" && !hasPassword || u.User == nil && slices.Contains([]string{"http", "https", "oci"}, u.Scheme)
}
