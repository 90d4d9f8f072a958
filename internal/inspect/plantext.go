package inspect

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/armature-go/armature/internal/cli"
)

// columns is the maximum width of lines that can be shortened.
const columns = cli.Columns

// How many lines a plan shows of one value.
const (
	maxChangedLines = 10
	maxNewLines     = 40 // in a new object
)

// text formats the plan for people.
func (d planDocument) text() string {
	var b strings.Builder
	count := map[string]int{}
	quiet, restarts := 0, 0
	for i := range d.Resources {
		r := &d.Resources[i]
		if len(r.Changes)+len(r.Problems)+len(r.Remarks) == 0 {
			quiet++
			if len(d.Resources) > 1 {
				continue
			}
		}
		r.writeText(&b)
		for _, c := range r.Changes {
			count[c.Operation]++
			if c.Restarts {
				restarts++
			}
		}
	}
	if strings.Contains(b.String(), "…") {
		b.WriteString("Where … stands something is left out; -o json has all of it.\n")
	}
	if quiet > 0 && len(d.Resources) > 1 {
		fmt.Fprintf(&b, "%d of %d custom resources: nothing changes\n", quiet, len(d.Resources))
	}
	parts := countOperations(count)
	if n := d.countProblems(); n > 0 {
		parts = append(parts, fmt.Sprintf("%d not planned", n))
	}
	switch {
	case len(d.Resources) == 0:
		b.WriteString("There is no custom resource of " + d.Operator + ".\n")
	case len(parts) == 0:
		b.WriteString("Plan: nothing to do.\n")
	default:
		fmt.Fprintf(&b, "Plan: %s", strings.Join(parts, ", "))
		if restarts > 0 {
			fmt.Fprintf(&b, "; the pods of %s are restarted", pluralObjects(restarts))
		}
		b.WriteString(".\n")
	}
	return b.String()
}

// countOperations says how many changes there are of each operation.
func countOperations(count map[string]int) []string {
	var parts []string
	for _, op := range []string{opCreate, opChange, opRecreate, opDelete, opRelease, opUnknown} {
		switch n := count[op]; {
		case n > 0 && op == opUnknown:
			parts = append(parts, fmt.Sprintf("%d not known yet", n))
		case n > 0:
			parts = append(parts, fmt.Sprintf("%d to %s", n, op))
		}
	}
	return parts
}

func pluralObjects(n int) string {
	if n == 1 {
		return "1 object"
	}
	return fmt.Sprintf("%d objects", n)
}

func (p *resourcePlan) writeText(b *strings.Builder) {
	name := strings.TrimPrefix(p.Namespace+"/"+p.Name, "/")
	fmt.Fprintf(b, "%s %s", p.Kind, name)
	if p.New {
		b.WriteString(" (new)")
	}
	if len(p.Changes)+len(p.Problems)+len(p.Remarks) == 0 {
		b.WriteString(": nothing changes")
	}
	b.WriteString("\n")
	if p.Unverified != "" {
		writeWrapped(b, "  ", "the server could not be asked: "+p.Unverified)
	}
	component := "\x00"
	for _, c := range p.Changes {
		if c.Component != component {
			component = c.Component
			fmt.Fprintf(b, "  %s\n", cmp.Or(component, "of no component"))
		}
		c.writeText(b, p.Namespace)
	}
	for _, text := range p.Remarks {
		writeWrapped(b, "  remark: ", text)
	}
	for _, problem := range p.Problems {
		text := problem.Message
		if problem.Component != "" {
			text = problem.Component + ": " + text
		}
		if problem.Waits {
			writeWrapped(b, "  not planned: ", text)
		} else {
			writeWrapped(b, "  error: ", text)
		}
	}
}

func (c objectChange) writeText(b *strings.Builder, ownerNamespace string) {
	name := c.Name
	if c.Namespace != ownerNamespace && c.Namespace != "" {
		name = c.Namespace + "/" + name
	}
	title := c.Kind + " " + name
	if c.Cause != "" {
		title += ": " + c.Cause
	}
	writeWrapped(b, fmt.Sprintf("    %-8s ", c.Operation), title)
	const indent = "      "
	if c.Restarts {
		b.WriteString(indent + "its pods are restarted\n")
	}
	if c.Unverified != "" {
		writeWrapped(b, indent+"unverified: ", c.Unverified)
	}
	for _, after := range c.After {
		writeWrapped(b, indent+"after: ", after)
	}
	switch c.Operation {
	case opUnknown:
	case opCreate:
		writeContent(b, indent+"+ ", c.Fields)
	default:
		for _, f := range c.Fields {
			f.writeText(b, indent)
		}
	}
}

// FormatField formats the change of one field as plans show it. Nil stands for no value.
func FormatField(indent, path string, before, after any) string {
	var b strings.Builder
	fieldChange{Path: path, Old: before, New: after}.writeText(&b, indent)
	return b.String()
}

func (f fieldChange) writeText(b *strings.Builder, indent string) {
	b.WriteString(indent + f.Path + "\n")
	removed, added := differingLines(valueLines(f.Old), valueLines(f.New))
	if len(removed)+len(added) == 0 && f.Old != nil && f.New != nil { // they differ in the final newline, or in redacted text
		removed, added = []string{formatValue(f.Old)}, []string{formatValue(f.New)}
	}
	writeDiffSide(b, indent+"  - ", removed, added, maxChangedLines)
	writeDiffSide(b, indent+"  + ", added, removed, maxChangedLines)
	switch {
	case f.Origin == "" && f.Reason != "":
		writeWrapped(b, indent+"  (", f.Reason+")")
	case f.Origin != "":
		writeWrapped(b, indent+"  (", strings.TrimPrefix(f.Reason+"; set by "+f.Origin, "; ")+")")
	}
}

// valueLines returns the lines of a value that a difference compares: those of a text, or one
// line for anything else.
func valueLines(v any) []string {
	text, ok := v.(string)
	switch {
	case v == nil:
		return nil
	case !ok || !strings.Contains(text, "\n"):
		return []string{formatValue(v)}
	}
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	for i, line := range lines {
		hidden := func(r rune) bool { return !unicode.IsPrint(r) }
		if strings.TrimRight(line, " ") != line || strings.ContainsFunc(line, hidden) {
			lines[i] = compactJSON(line)
		}
	}
	return lines
}

// differingLines removes the lines that both texts have. If only the order differs, it keeps
// the lines that moved.
func differingLines(old, updated []string) (removed, added []string) {
	for len(old) > 0 && len(updated) > 0 && old[0] == updated[0] {
		old, updated = old[1:], updated[1:]
	}
	for len(old) > 0 && len(updated) > 0 && old[len(old)-1] == updated[len(updated)-1] {
		old, updated = old[:len(old)-1], updated[:len(updated)-1]
	}
	if removed, added = subtractLines(old, updated), subtractLines(updated, old); len(removed)+len(added) == 0 {
		return old, updated
	}
	return removed, added
}

func subtractLines(lines, others []string) []string {
	count := map[string]int{}
	for _, line := range others {
		count[line]++
	}
	return slices.DeleteFunc(slices.Clone(lines), func(line string) bool {
		count[line]--
		return count[line] >= 0
	})
}

// writeDiffSide writes the lines of one side of a difference, each from shortly before it
// differs from the other side.
func writeDiffSide(b *strings.Builder, prefix string, lines, others []string, maxLines int) {
	for i, line := range lines {
		if i == maxLines && len(lines) > maxLines+1 {
			fmt.Fprintf(b, "%s… and %d more lines\n", prefix, len(lines)-maxLines)
			return
		}
		if i < len(others) {
			line = cutCommonStart(line, others[i], columns-utf8.RuneCountInString(prefix))
		}
		b.WriteString(truncateLine(prefix+line) + "\n")
	}
}

// cutCommonStart cuts a line shortly before it differs from another one, if the difference
// would not be visible within the width.
func cutCommonStart(line, other string, width int) string {
	a, b := []rune(line), []rune(other)
	common := 0
	for common < len(a) && common < len(b) && a[common] == b[common] {
		common++
	}
	if start := common - width/4; max(len(a), len(b)) > width && common > width/2 {
		return "…" + string(a[start:])
	}
	return line
}

// formatValue formats the value of a field on one line.
func formatValue(v any) string {
	if text, ok := v.(string); ok && text != "" && !strings.Contains(text, `"`) && cli.EscapeLine(text) == text && strings.TrimSpace(text) == text {
		return text
	}
	return compactJSON(v)
}

func compactJSON(v any) string {
	var b strings.Builder
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(v); err != nil {
		return fmt.Sprint(v)
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// imageReference matches the name of an image with a tag or a digest.
var imageReference = regexp.MustCompile(`[\w./-]+([:@][\w./-]{1,200}){1,4}`)

// truncateLine shortens a line to the width of the output. It exceeds the width rather than cut
// an image reference, whose end matters most.
func truncateLine(line string) string {
	if utf8.RuneCountInString(line) <= columns {
		return line
	}
	end := len(string([]rune(line)[:columns-1]))
	for _, match := range imageReference.FindAllStringIndex(line, columns) {
		if match[0] < end {
			end = max(end, match[1])
		}
	}
	if end >= len(line) {
		return line
	}
	return line[:end] + "…"
}

// writeNamedValue writes a name and its value: on one line if they fit, else on two.
func writeNamedValue(b *strings.Builder, prefix, name string, value any) {
	text := formatValue(value)
	line := prefix + name + ": " + text
	if utf8.RuneCountInString(line) > columns {
		line = prefix + name + ":\n" + truncateLine(prefix+"  "+text)
	}
	b.WriteString(line + "\n")
}

// writeWrapped writes a text after a prefix, and wraps it.
func writeWrapped(b *strings.Builder, prefix, text string) {
	b.WriteString(cli.Wrap(text, prefix, strings.Repeat(" ", utf8.RuneCountInString(prefix)), columns))
}
