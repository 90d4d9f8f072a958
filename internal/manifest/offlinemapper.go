package manifest

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clientscheme "k8s.io/client-go/kubernetes/scheme"

	"github.com/armature-go/armature/api/crd"
	"github.com/armature-go/armature/internal/crds"
	"github.com/armature-go/armature/internal/spec"
	"github.com/armature-go/armature/kind"
)

// otherClusterScopedKinds are the cluster-scoped built-in kinds that the table of kinds lacks,
// because operators read them and do not make them.
var otherClusterScopedKinds = []schema.GroupKind{
	{Group: "", Kind: "Node"},
	{Group: "certificates.k8s.io", Kind: "CertificateSigningRequest"},
	{Group: "certificates.k8s.io", Kind: "ClusterTrustBundle"},
	{Group: "flowcontrol.apiserver.k8s.io", Kind: "FlowSchema"},
	{Group: "flowcontrol.apiserver.k8s.io", Kind: "PriorityLevelConfiguration"},
	{Group: "internal.apiserver.k8s.io", Kind: "StorageVersion"},
	{Group: "networking.k8s.io", Kind: "IPAddress"},
	{Group: "networking.k8s.io", Kind: "ServiceCIDR"},
	{Group: "resource.k8s.io", Kind: "DeviceClass"},
	{Group: "resource.k8s.io", Kind: "DeviceTaintRule"},
	{Group: "resource.k8s.io", Kind: "ResourceSlice"},
	{Group: "storage.k8s.io", Kind: "CSINode"},
	{Group: "storage.k8s.io", Kind: "VolumeAttachment"},
	{Group: "storage.k8s.io", Kind: "VolumeAttributesClass"},
	{Group: "storagemigration.k8s.io", Kind: "StorageVersionMigration"},
}

// offlineMapper maps kinds to resources without a cluster.
type offlineMapper struct {
	definitions []crds.Definition
	kinds       *kind.Table
	guessed     []schema.GroupVersionKind // kinds whose plural and scope are guesses
}

func newOfflineMapper(op *spec.Operator) (*offlineMapper, error) {
	all, err := crds.Read(op.CRDs)
	platform, platformErr := crds.Read([]fs.FS{crd.FS}) // products read these kinds, and do not install them
	return &offlineMapper{definitions: append(all, platform...), kinds: op.KindTable()}, errors.Join(err, platformErr)
}

// mapping returns what discovery would say about the kind. It uses the definition of a custom
// resource if the operator has one; the plurals of built-in kinds follow the rules of English.
func (m *offlineMapper) mapping(gvk schema.GroupVersionKind) *meta.RESTMapping {
	plural, _ := meta.UnsafeGuessKindToResource(gvk)
	mapping := &meta.RESTMapping{Resource: plural, GroupVersionKind: gvk, Scope: meta.RESTScopeNamespace}
	row, known := m.kinds.Lookup(gvk)
	d := crds.Find(m.definitions, gvk.GroupKind())
	clusterScoped := row.Scope == kind.Cluster || slices.Contains(otherClusterScopedKinds, gvk.GroupKind())
	if d != nil {
		mapping.Resource.Resource, clusterScoped = d.Spec.Names.Plural, d.Spec.Scope == "Cluster"
	}
	if clusterScoped {
		mapping.Scope = meta.RESTScopeRoot
	}
	if d == nil && !known && !isBuiltInGroup(gvk.Group) && !slices.Contains(m.guessed, gvk) {
		m.guessed = append(m.guessed, gvk)
	}
	return mapping
}

// isBuiltInGroup reports whether a group belongs to Kubernetes itself.
func isBuiltInGroup(group string) bool { return clientscheme.Scheme.IsGroupRegistered(group) }

// guesses says which mappings are guesses.
func (m *offlineMapper) guesses() []string {
	var all []string
	for _, gvk := range m.guessed {
		found := m.mapping(gvk)
		all = append(all, fmt.Sprintf("%s is taken to be %s, in namespaces: its definition is not among the operator's own", crds.KindName(gvk), found.Resource.GroupResource()))
	}
	return all
}
