package cluster

import (
	"cmp"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/valid"
)

// Image is the resolved image of a role.
type Image struct {
	Reference  string // empty if the product resolves images itself
	Version    string // of the product; empty if it is not known
	PullPolicy corev1.PullPolicy
	PullSecret string
}

var (
	isRepo       = valid.Matching(`^[A-Za-z0-9\[][A-Za-z0-9._:\]-]*(/[a-z0-9]([a-z0-9._-]*[a-z0-9])?)*$`)
	isTag        = valid.Matching(`^\w[\w.-]*$`)
	isTagSuffix  = valid.Matching(`^[\w.-]*$`)
	isDigest     = valid.Matching(`^(sha256:[0-9a-f]{64}|sha512:[0-9a-f]{128})?$`)
	isPullPolicy = valid.Matching(`^(Always|Never|IfNotPresent)$`)
)

const maxTag = 128

// overlayImage lays one description of an image over another.
func overlayImage(below, above v1alpha1.Image) v1alpha1.Image {
	switch {
	case above.ProductVersion != "" || above.KubedoopVersion != "":
		below.Custom, below.Digest = "", "" // the digest would win over the new tag
	case above.Repo != "" || above.Digest != "":
		below.Custom = ""
	}
	return v1alpha1.Image{
		Custom: cmp.Or(above.Custom, below.Custom), Repo: cmp.Or(above.Repo, below.Repo), Digest: cmp.Or(above.Digest, below.Digest),
		ProductVersion: cmp.Or(above.ProductVersion, below.ProductVersion), KubedoopVersion: cmp.Or(above.KubedoopVersion, below.KubedoopVersion),
		PullPolicy: cmp.Or(above.PullPolicy, below.PullPolicy), PullSecretName: cmp.Or(above.PullSecretName, below.PullSecretName),
	}
}

// resolveImage folds the images of product, role and custom resource. It never falls back to another image.
func (o *Operator[T, C]) resolveImage(role, user v1alpha1.Image) (Image, error) {
	spec := overlayImage(overlayImage(o.product.Image, role), user)
	image := Image{PullPolicy: cmp.Or(corev1.PullPolicy(spec.PullPolicy), corev1.PullIfNotPresent), PullSecret: spec.PullSecretName}
	err := checkImageField("pullPolicy", string(image.PullPolicy), isPullPolicy, "Always, Never or IfNotPresent")
	switch {
	case o.product.ResolvesImages:
		image.Reference = user.Custom
		return image, err
	case spec.Custom != "":
		image.Reference, image.Version = spec.Custom, user.ProductVersion
		return image, err
	}
	tag := spec.ProductVersion
	if spec.KubedoopVersion != "" {
		tag += "-kubedoop" + spec.KubedoopVersion
	}
	if len(tag) > maxTag {
		err = errors.Join(err, &condition.InvalidError{Field: "spec.image.productVersion", Problem: fmt.Sprintf("the tag has %d characters", len(tag)), Fix: fmt.Sprintf("use at most %d", maxTag)})
	}
	if image.Reference, image.Version = spec.Repo+"/"+o.product.Name+":"+tag, spec.ProductVersion; spec.Digest != "" {
		image.Reference += "@" + spec.Digest
	}
	return image, errors.Join(err,
		checkImageField("repo", spec.Repo, isRepo, "a registry and a path, such as example.com/team"),
		checkImageField("productVersion", spec.ProductVersion, isTag, "a version of letters, digits, dots and hyphens"),
		checkImageField("kubedoopVersion", spec.KubedoopVersion, isTagSuffix, "a version of letters, digits, dots and hyphens"),
		checkImageField("digest", spec.Digest, isDigest, "sha256: and 64 hexadecimal digits"))
}

func checkImageField(name, value string, isValid func(string) bool, wanted string) error {
	if isValid(value) {
		return nil
	}
	problem := fmt.Sprintf("%q, from this field or the operator's defaults, is not valid", value)
	if value == "" {
		problem = "it is missing, and the operator has no default"
	}
	return &condition.InvalidError{Field: "spec.image." + name, Problem: problem, Fix: "set it to " + wanted}
}
