// Package barman tells where a cluster of CloudNativePG archives, and whether its image has to do it.
package barman

import (
	"cmp"
	"strings"

	"github.com/armature-go/armature/compose/lint"
)

// The problem of a cluster whose source and archive have the same [Location].
const (
	SameArchive     = "the cluster archives WAL into the path that it recovers from, and the operator stops a recovery whose new archive is not empty"
	SameArchiveHint = "give the new archive another serverName, which defaults to the name of the cluster"
)

// InCore reports whether the spec of a cluster uses the Barman tools in its own image.
func InCore(spec lint.Value) bool {
	return spec.Has("backup.barmanObjectStore") || spec.Count("externalClusters.*.barmanObjectStore") > 0
}

// Location identifies the archive that an object store, or the parameters of the plugin, point to.
func Location(store lint.Value, defaultServer string) [4]string {
	return [4]string{
		store.Get("barmanObjectName").Text(),
		strings.TrimRight(store.Get("endpointURL").Text(), "/"),
		strings.TrimRight(store.Get("destinationPath").Text(), "/"),
		cmp.Or(store.Get("serverName").Text(), defaultServer),
	}
}
