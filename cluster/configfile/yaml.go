package configfile

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// YAML is the format of one YAML mapping. A string stays a string for readers of YAML 1.1 and 1.2.
// Values from [Override.Keys] are written without quotes where the syntax allows it.
type YAML struct{}

// yamlTypedPattern matches the plain scalars that some reader may not take for a string.
var yamlTypedPattern = regexp.MustCompile(`^(?i:~|=|<<|null|true|false|y|n|yes|no|on|off|[-+]?\.(inf|nan)|[-+.\d][-+.:_ \da-fotxz]*)$`)

// Encode implements [Format].
func (YAML) Encode(values map[string]any) (string, error) {
	if len(values) == 0 {
		return "", nil
	}
	var out strings.Builder
	encoder := yaml.NewEncoder(&out)
	encoder.SetIndent(2)
	err := errors.Join(encoder.Encode(toYAML(values)), encoder.Close())
	return out.String(), err
}

func toYAML(value any) *yaml.Node {
	node := &yaml.Node{Kind: yaml.ScalarNode}
	switch v := value.(type) {
	case nil:
		node.Value = "null"
	case literal:
		node.Value = v.text
		if parsed, ok := v.native.(*yaml.Node); ok {
			return parsed
		}
	case string:
		node.Tag, node.Value = "!!str", v
		// The library's block scalars lose leading white space.
		if yamlTypedPattern.MatchString(v) || strings.ContainsAny(v, "\n\u0085\u2028\u2029") {
			node.Style = yaml.DoubleQuotedStyle
		}
	case []any:
		node.Kind = yaml.SequenceNode
		for _, item := range v {
			node.Content = append(node.Content, toYAML(item))
		}
	case map[string]any:
		node.Kind = yaml.MappingNode
		for _, key := range sortKeys(v) {
			node.Content = append(node.Content, toYAML(key), toYAML(v[key]))
		}
	default:
		node.Value = fmt.Sprint(v)
	}
	return node
}

// Parse implements [Parser]. It expands aliases. Tagged scalars, and those on which readers disagree,
// such as yes and 0755, become a [fmt.Stringer] that only YAML encodes.
func (YAML) Parse(text string) (map[string]any, error) {
	decoder := yaml.NewDecoder(strings.NewReader(text))
	reader := yamlReader{budget: 4 * maxBytes}
	var documents []any
	for {
		var node yaml.Node
		if err := decoder.Decode(&node); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			line := 0
			_, _ = fmt.Sscanf(err.Error(), "yaml: line %d:", &line) // the error has no field for it
			return nil, refuseSyntax("YAML", line)
		}
		value, err := reader.readNode(node.Content[0], 0)
		if err != nil {
			return nil, err
		}
		if value != nil {
			documents = append(documents, value)
		}
	}
	if len(documents) == 0 {
		return map[string]any{}, nil
	}
	values, ok := documents[0].(map[string]any)
	if !ok || len(documents) > 1 {
		return nil, refuseEdit("several documents or no map at the top level")
	}
	return values, nil
}

func (YAML) parseScalar(text string) any {
	value := inferType(text)
	// Readers of YAML 1.1 reject a plain = or << as a value.
	if value == text && text != "=" && text != "<<" && yamlTypedPattern.MatchString(text) {
		return literal{text: text}
	}
	return value
}

// yamlReader turns nodes into values, and limits how far aliases expand.
type yamlReader struct{ budget int }

func (r *yamlReader) readNode(node *yaml.Node, depth int) (_ any, err error) {
	r.budget -= 4 + len(node.Value)
	isTagged := node.Style&yaml.TaggedStyle != 0 && node.Tag != "!!str"
	switch {
	case depth > maxDepth:
		return nil, errors.New(tooDeep)
	case r.budget < 0:
		return nil, errors.New("the aliases expand to more than 1 MiB; use fewer")
	case node.Kind == yaml.AliasNode:
		return r.readNode(node.Alias, depth)
	case isTagged && node.Kind != yaml.ScalarNode:
		return nil, refuseEdit("a tag on a map or list")
	case isTagged:
		r.budget -= len(node.Tag)
		return literal{node.Value, &yaml.Node{Kind: node.Kind, Tag: node.Tag, Value: node.Value, Style: yaml.TaggedStyle | yaml.DoubleQuotedStyle}}, nil
	case node.Kind == yaml.MappingNode:
		return r.readMapping(node, depth)
	case node.Kind == yaml.SequenceNode:
		items := make([]any, len(node.Content))
		for i, item := range node.Content {
			if items[i], err = r.readNode(item, depth+1); err != nil {
				return nil, err
			}
		}
		return items, nil
	case node.Style != 0:
		return node.Value, nil
	case node.Tag == "!!null":
		return nil, nil
	}
	return YAML{}.parseScalar(node.Value), nil
}

func (r *yamlReader) readMapping(node *yaml.Node, depth int) (map[string]any, error) {
	own := map[string]any{}
	var bases []any
	for pair := range slices.Chunk(node.Content, 2) {
		key := pair[0]
		r.budget -= len(key.Value)
		value, err := r.readNode(pair[1], depth+1)
		_, isRepeated := own[key.Value]
		switch {
		case err != nil:
			return nil, err
		case key.Tag == "!!merge":
			bases = append(bases, toList(value)...)
		case key.Kind != yaml.ScalarNode || key.Tag != "!!str":
			return nil, refuseEdit(fmt.Sprintf("a key that is not a string (line %d)", key.Line))
		case isRepeated:
			return nil, fmt.Errorf("line %d repeats a key, which YAML forbids; remove one of the two", key.Line)
		default:
			own[key.Value] = value
		}
	}
	values := map[string]any{}
	for _, base := range slices.Backward(bases) {
		inherited, ok := base.(map[string]any)
		if !ok {
			return nil, refuseSyntax("YAML", node.Line)
		}
		maps.Copy(values, inherited)
	}
	maps.Copy(values, own)
	return values, nil
}
