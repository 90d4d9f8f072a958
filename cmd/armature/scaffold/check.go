package scaffold

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/mod/module"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/internal/cli"
)

const (
	maxName  = 53 // Helm's limit for a release
	maxKind  = validation.DNS1035LabelMaxLength - len("List")
	maxGroup = validation.DNS1123SubdomainMaxLength - validation.DNS1035LabelMaxLength - 1 // a CRD is named PLURAL.GROUP
)

var (
	kindPattern    = regexp.MustCompile(`^[A-Z][A-Za-z0-9]*$`)
	protectedGroup = regexp.MustCompile(`(^|\.)(k8s|kubernetes)\.io$`)
)

func checkName(name string) error {
	if len(name) > maxName || len(validation.IsDNS1035Label(name)) > 0 {
		return cli.Usagef("%q cannot name an operator; use up to %d lower-case letters, digits and inner hyphens, a letter first, such as cache-operator", name, maxName)
	}
	return nil
}

func checkKind(kind string) error {
	if len(kind) > maxKind || !kindPattern.MatchString(kind) {
		return cli.Usagef("the kind %q is not an exported Go name of up to %d ASCII letters and digits, such as Cache", kind, maxKind)
	}
	scheme, gv := runtime.NewScheme(), schema.GroupVersion{Version: "v1"}
	metav1.AddToGroupVersion(scheme, gv)
	if scheme.Recognizes(gv.WithKind(kind)) || slices.Contains([]string{"List", "GroupVersion", "AddToScheme"}, kind) {
		return cli.Usagef("every Kubernetes API uses the name %s already; choose another kind", kind)
	}
	return nil
}

func checkGroup(group string) error {
	switch {
	case len(group) > maxGroup || !strings.Contains(group, ".") || len(validation.IsDNS1123Subdomain(group)) > 0:
		return cli.Usagef("the group %q is not a lower-case domain of up to %d characters, such as shop.example.com", group, maxGroup)
	case protectedGroup.MatchString(group):
		return cli.Usagef("the group %q belongs to the Kubernetes project; use a domain that you own", group)
	}
	return nil
}

func checkModule(path string) error {
	if err := module.CheckImportPath(path); err != nil {
		return cli.Usagef("%w; give --module a path such as example.com/cache-operator", err)
	}
	return nil
}

func checkEmpty(dir string) error {
	entries, err := os.ReadDir(dir)
	switch {
	case len(entries) > 0:
		return fmt.Errorf("the directory %q is not empty; choose another name, or another directory with --dir", dir)
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%w; choose another directory with --dir", err)
	}
	return nil
}
