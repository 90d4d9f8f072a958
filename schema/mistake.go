package schema

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

const (
	// oddSpace matches characters that look like a space, or like nothing, and are text to YAML.
	oddSpace        = `[\x{a0}\x{2000}-\x{200b}\x{202f}\x{2060}\x{3000}\x{feff}]`
	oddSpaceMessage = "the line has a no-break space or another invisible character, which YAML reads as text"
	oddSpaceHint    = "replace each of them in the file with a plain space"

	variable     = `\$\{[^}\n]{1,60}\}`
	variableHint = "looks like a placeholder that Flux or envsubst fills in; substitute it first"
	templateHint = "this looks like a template; render it first"
	ellipsisHint = "remove it, or write the fields that it stands for"
	encodingHint = "save the file as UTF-8"
)

// syntaxMistakes are common causes of syntax errors. The first group of a pattern is the text
// before the mistake, and repair replaces the rest of the match.
var syntaxMistakes = []struct {
	pattern               *regexp.Regexp
	repair, message, hint string
}{
	{regexp.MustCompile("(?m)^( *)(```|~~~)"), "#", "the line is a Markdown code fence, not YAML", "remove the fences around the document"},
	{regexp.MustCompile(`(?m)(^[ \t]*|", +)(//|/\*)`), "#", "neither JSON nor YAML has comments with // or /*", "remove the comment"},
	{regexp.MustCompile(`(?m)^()<{7} `), "#", "the line marks a merge conflict", "resolve the conflict"},
	{regexp.MustCompile(`(?m)^()(\$ )?(cat|kubectl) .*<<`), "#", "the line is a shell command, not YAML", "remove it, and the line that ends its input, such as EOF"},
	{regexp.MustCompile(`(?m)^()\.\.\. *\r?$`), "#", "... ends the document, and more text follows", "remove it, or write --- to begin another document"},
	{regexp.MustCompile(`(?m)^( *)(\.\.\.|…|\[\.\.\.\]) *\r?$`), "#", "... stands for something that an example leaves out", ellipsisHint},
	{regexp.MustCompile(`()` + oddSpace), " ", oddSpaceMessage, oddSpaceHint},
	{regexp.MustCompile(`(?m)([:-] +|[\[,] *)\*(\B|$)`), "x", "the value begins with *, which YAML reads as an alias", "put it in quotes"},
	{regexp.MustCompile("([:-] +|[\\[,] *)[@%`]"), "x", "the value begins with a character that YAML reserves", "put it in quotes"},
	{regexp.MustCompile(`()` + variable), "x", "YAML reads the braces of ${...} as an object here", "this " + variableHint + ", or put it in quotes if it is a parameter of a package"},
}

// findMistake returns the common mistake that makes the parser refuse a text at an offset, or nil.
// A mistake is to blame only if the parser answers differently without it: in a comment or a
// string the same characters are harmless.
func findMistake(text []byte, at int, refusal string) *Problem {
	line, _, _ := bytes.Cut(text[at:], []byte("\n"))
	end := at + len(line)
	for _, m := range syntaxMistakes {
		found := m.pattern.FindAllSubmatchIndex(text[:end], maxProblems)
		if found == nil {
			continue
		}
		repaired := slices.Concat(m.pattern.ReplaceAll(text[:end], []byte("${1}"+m.repair)), text[end:])
		if _, err := decodeNode(repaired); fmt.Sprint(err) != refusal {
			return problemAt(text, found[len(found)-1][3], m.message, m.hint)
		}
	}
	return nil
}

// oddSpaceInKey matches a key that has swallowed its indentation, or the space around its colon.
var oddSpaceInKey = regexp.MustCompile(`(^-?|:)` + oddSpace + `|` + oddSpace + `$`)

// keyMistake returns the mistake that has turned something else into a key of a mapping, or empty
// strings. Such a text parses, but its structure is not what the author meant.
func keyMistake(mapping, key *yaml.Node) (message, hint string) {
	switch {
	case key.Kind == yaml.MappingNode && key.Line == mapping.Line && key.Column == mapping.Column+1:
		return "YAML cannot read {{ ... }} as a value", templateHint
	case key.Style == 0 && strings.ContainsFunc(key.Value, func(r rune) bool { return r > '~' }) && oddSpaceInKey.MatchString(key.Value):
		return oddSpaceMessage, oddSpaceHint
	}
	return "", ""
}

// valueMistakes explain a value that a check has refused. In a hint, $0 is the match.
var valueMistakes = []struct {
	pattern *regexp.Regexp
	hint    string
}{
	{regexp.MustCompile(`\{\{.*\}\}`), templateHint},
	{regexp.MustCompile(variable + `|\$[A-Z_][A-Z0-9_]{1,60}\b`), "$0 " + variableHint},
	{regexp.MustCompile(`<[\w -]{1,60}>|\$\(\w{1,60}\)`), "$0 looks like a placeholder; replace it with a value"},
	{regexp.MustCompile(`^(\.\.\.|…)$`), "$0 stands for something that an example leaves out; " + ellipsisHint},
	{regexp.MustCompile(oddSpace), "the value has a no-break space or another invisible character; remove it, or write a plain space"},
	{regexp.MustCompile(`^[“”„‘’]`), `YAML reads typographic quotes as part of the value; write " instead`},
}

// spellingCodes are the codes of problems that the spelling of a value can cause.
var spellingCodes = []Code{ValueType, ValueEnum, ValuePattern, ValueFormat, ObjectKind, ObjectMetadata, TypeUnknown, ImageRef, PolicyInvalid}

var variablePattern = regexp.MustCompile(variable)

// explainValue returns the hint for a problem with a value, which may come from a parameter.
func (d *Document) explainValue(p *Problem, n *yaml.Node) string {
	if !d.Substituted || isBlockText(n) || !variablePattern.MatchString(n.Value) {
		return spellingHint(p, n)
	}
	source := "the value comes from " + strings.Join(variablePattern.FindAllString(n.Value, 3), ", ")
	if p.Code == ValueType { // quotes around a placeholder change nothing
		return source + "; check the type of the parameter"
	}
	return strings.TrimSuffix(source+"; "+p.Hint, "; ")
}

// spellingHint returns the hint for a problem with a value, given how the author spelled it.
func spellingHint(p *Problem, n *yaml.Node) string {
	if p.Severity != SeverityError || !slices.Contains(spellingCodes, p.Code) {
		return p.Hint
	}
	if p.Code == ObjectMetadata && len(n.Content) < maxProblems { // the API server quotes a label instead of giving its path
		if i := slices.IndexFunc(n.Content, func(c *yaml.Node) bool { return strings.Contains(p.Message, strconv.Quote(c.Value)) }); i >= 0 {
			n = n.Content[i]
		}
	}
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	if isBlockText(n) {
		return p.Hint
	}
	if b, ok := yamlWords[n.Value].(bool); ok && n.Style == 0 && p.Code == ValueType && !strings.EqualFold(n.Value, strconv.FormatBool(b)) {
		return strings.TrimSuffix(fmt.Sprintf("YAML reads %s as %t; %s", n.Value, b, p.Hint), "; ")
	}
	for _, m := range valueMistakes {
		if match := m.pattern.FindString(n.Value); match != "" {
			return strings.ReplaceAll(m.hint, "$0", match)
		}
	}
	return p.Hint
}
