package configfile

import (
	"cmp"
	"strings"
)

// Format writes a document as text.
type Format interface {
	// Encode gets a tree of map[string]any, []any, string, bool, json.Number and nil, and must not
	// change it. It refuses what the format cannot hold with an [*Error] that has Key and Problem.
	Encode(values map[string]any) (string, error)
}

// Parser is a format that also reads text, so that overrides can edit keys in it.
type Parser interface {
	Format
	// Parse returns the document. For valid text that no document represents, its error wraps
	// [errors.ErrUnsupported]. Errors must not quote the text.
	Parse(text string) (map[string]any, error)
}

// nestedFormat is a format whose documents have levels.
type nestedFormat interface {
	// parseScalar returns what a value in Override.Keys stands for.
	parseScalar(text string) any
}

// Suffixes maps the ends of paths to formats, ignoring case. A suffix may be a whole file name.
type Suffixes map[string]Format

// DefaultSuffixes returns a new copy of the built-in table, which a product may extend.
func DefaultSuffixes() Suffixes {
	return Suffixes{
		".env":        Env{},
		".ini":        INI{},
		".json":       JSON{},
		".properties": Properties{},
		".toml":       TOML{},
		".xml":        XML{},
		".yaml":       YAML{},
		".yml":        YAML{},
		"jvm.config":  Lines{},
	}
}

var defaultSuffixes = DefaultSuffixes()

// FindFormat returns the format in which to render the file: the one that [File.Format] describes,
// with this table's longest matching suffix. If no suffix matches, it returns [Properties].
func (s Suffixes) FindFormat(file File) Format {
	if file.Format != nil {
		return file.Format
	}
	if file.Lines != nil || strings.HasPrefix(file.Text, "#!") {
		return Lines{}
	}
	lower, best := strings.ToLower(file.Path), ""
	for suffix := range s {
		if strings.HasSuffix(lower, strings.ToLower(suffix)) && cmp.Or(len(suffix)-len(best), cmp.Compare(suffix, best)) > 0 {
			best = suffix
		}
	}
	if format := s[best]; format != nil {
		return format
	}
	return Properties{}
}
