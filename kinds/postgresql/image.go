package postgresql

import (
	"cmp"
	"regexp"
	"strconv"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/kinds/internal/barman"
	"github.com/armature-go/armature/schema"
)

// repository is where the images of a version are.
const repository = "ghcr.io/cloudnative-pg/postgresql:"

// bullseye is the distribution behind the deprecated tags that name only a version. Another default
// would change the C library, and so the collations, of running databases.
const bullseye = "bullseye"

var plainVersion = regexp.MustCompile(`^(\d+)(?:\.(\d+))?$`)

// firstTypedMinor is the minor version since which a major version has tags for all image types
// and distributions.
var firstTypedMinor = map[int]int{13: 22, 14: 19, 15: 14, 16: 10, 17: 6}

// setImage sets the authored image, or the one of the version.
func (l *lowering) setImage(c *component) {
	in := lint.Of(l.in)
	version := cmp.Or(in.Get("version").Text(), "16")
	var from schema.Path
	if in.Has("version") {
		from = schema.At("version")
	}
	authored := in.Has("imageName") || in.Has("cluster.imageName") || in.Has("cluster.imageCatalogRef") && from == nil
	if in.Has("distribution") && (authored || !plainVersion.MatchString(version)) {
		l.report(schema.ValueUnion, schema.At("distribution"), "an imageName, a catalog or a version that is a whole tag already chooses the distribution", "keep one of the two")
	}
	if authored {
		c.set(schema.At("imageName"), l.in["imageName"], schema.At("imageName"))
		return
	}
	c.properties["imageName"] = repository + version + l.tagSuffix(version, from)
	c.sources = append(c.sources, compose.Source{At: schema.At("imageName"), From: from, Alone: true})
}

// tagSuffix returns the image type and distribution that follow a version in its tag.
func (l *lowering) tagSuffix(version string, from schema.Path) string {
	m := plainVersion.FindStringSubmatch(version)
	if m == nil {
		return "" // a whole tag
	}
	in := lint.Of(l.in)
	if !in.Has("distribution") {
		l.warn(schema.VersionDeprecated, from, "without distribution the image is based on Debian bullseye, for which CloudNativePG publishes no more updates",
			"set distribution: trixie for a new database; for an existing one, set bullseye until you have checked its collations")
	}
	distribution := cmp.Or(in.Get("distribution").Text(), bullseye)
	major, _ := strconv.Atoi(m[1])
	minor, _ := strconv.Atoi(m[2])
	switch {
	case major < 13 || m[2] != "" && minor < firstTypedMinor[major]:
		if distribution != bullseye {
			l.report(schema.ValueBound, from, "PostgreSQL "+version+" is older than the tags that distribution chooses from", "use a current version, or imageName")
		}
		return ""
	case distribution == bullseye || in.Has("backup.destinationPath") || barman.InCore(in) || barman.InCore(in.Get("cluster")):
		return "-system-" + distribution
	default:
		return "-standard-" + distribution
	}
}
