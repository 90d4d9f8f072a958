package cluster

import (
	"maps"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/armature-go/armature/cluster/platform"
	"github.com/armature-go/armature/resource"
)

// requireConfigMap returns the data of a ConfigMap, or waits until it exists and has a value for each key.
func (g *groupBuilder[T, C]) requireConfigMap(field, name string, keys ...string) (map[string]string, error) {
	if err := platform.ValidateName(field, "ConfigMap", name); err != nil {
		return nil, err
	}
	configMap, exists := resource.Fact[*corev1.ConfigMap](g.facts, types.NamespacedName{Namespace: g.owner.GetNamespace(), Name: name})
	if !exists {
		return nil, platform.NewMissingError(field, "ConfigMap "+name+" does not exist", "create it in namespace "+g.owner.GetNamespace())
	}
	data := map[string]string{}
	for _, key := range keys {
		if data[key] = configMap.Data[key] + string(configMap.BinaryData[key]); data[key] == "" { // a key is in one of the two
			return nil, platform.NewMissingError(field, "ConfigMap "+name+" has no "+key, "give it a value for "+strings.Join(keys, ", "))
		}
	}
	maps.Copy(data, configMap.Data)
	return data, nil
}
