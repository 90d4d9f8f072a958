package tree

import (
	"cmp"
	"strings"
	"time"
	"unicode/utf8"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/cli"
)

// Colour says whether to colour states.
type Colour string

// The zero value is NoColour.
const (
	NoColour Colour = ""
	ANSI     Colour = "ansi"
)

// row is a node as text, before the columns are aligned.
type row struct {
	name, status, reason, age, message string

	indent string // prefix of the lines that continue the row
	events []string
	node   *Node
}

// Text formats the tree as a table with a row for each node. Text that does not fit into a row
// continues below it. Ages are relative to now.
func (n Node) Text(now time.Time, colour Colour, columns int) string {
	header := row{name: "NAME", status: "READY", reason: "REASON", age: "AGE"}
	lines := appendRows([]row{header}, &n, now, "", "")
	t := columnWidths{colour: colour, columns: columns}
	for _, l := range lines {
		t.name, t.status = max(t.name, utf8.RuneCountInString(l.name)), max(t.status, len(l.status))
		t.reason, t.age = max(t.reason, len(l.reason)), max(t.age, len(l.age))
	}
	state := t.status + t.reason + t.age + 3*len(gap)
	t.name = min(t.name, max(columns-state, 0))
	t.message = max(columns-state-t.name-len(gap), 0)
	if title := "MESSAGE"; len(title) <= t.message {
		lines[0].message = title
	}
	var b strings.Builder
	for _, l := range lines {
		t.writeRow(&b, l)
	}
	return b.String()
}

// gap separates two columns.
const gap = "  "

// columnWidths are the widths of the table and its columns.
type columnWidths struct {
	colour                             Colour
	columns                            int
	name, status, reason, age, message int
}

func (t columnWidths) writeRow(b *strings.Builder, r row) {
	if utf8.RuneCountInString(r.name) > t.name {
		b.WriteString(r.name + "\n")
		r.name = r.indent
	}
	state := pad(r.status, t.status) + gap + pad(r.reason, t.reason)
	if t.colour == ANSI {
		state = colourState(state, r)
	}
	text := pad(r.name, t.name) + gap + state + gap + pad(r.age, t.age)
	fits := utf8.RuneCountInString(r.message) <= t.message
	if fits {
		text += gap + r.message
	}
	b.WriteString(strings.TrimRight(text, " ") + "\n")
	if !fits {
		b.WriteString(cli.Wrap(r.message, r.indent+gap, r.indent+gap, t.columns))
	}
	for _, event := range r.events {
		b.WriteString(cli.Wrap(event, r.indent+gap+"• ", r.indent+gap+"  ", t.columns))
	}
}

// appendRows appends the rows of a node and its parts. prefix stands before the node,
// childPrefix before its parts.
func appendRows(rows []row, n *Node, now time.Time, prefix, childPrefix string) []row {
	l := row{
		name: prefix + n.Name, status: cmp.Or(string(n.Status), "-"), reason: cmp.Or(n.Reason, "-"), message: n.formatMessage(now),
		indent: childPrefix + "   ", node: n,
	}
	if len(n.Parts) > 0 {
		l.indent = childPrefix + "│  "
	}
	if !n.Created.IsZero() {
		l.age = formatAge(now, n.Created)
	}
	for _, e := range n.Events {
		l.events = append(l.events, e.text(now))
	}
	rows = append(rows, l)
	for i := range n.Parts {
		if i == len(n.Parts)-1 {
			rows = appendRows(rows, &n.Parts[i], now, childPrefix+"└─ ", childPrefix+"   ")
		} else {
			rows = appendRows(rows, &n.Parts[i], now, childPrefix+"├─ ", childPrefix+"│  ")
		}
	}
	return rows
}

// formatMessage returns the message of a node and, if it is not ready, for how long.
func (n Node) formatMessage(now time.Time) string {
	message := cli.EscapeLine(n.Message)
	if n.Status == metav1.ConditionTrue || n.Since.IsZero() {
		return message
	}
	return strings.TrimSpace(message + " (for " + formatAge(now, n.Since) + ")")
}

// formatAge formats the time since then. It allows for a cluster whose clock runs ahead.
func formatAge(now, then time.Time) string { return duration.HumanDuration(max(0, now.Sub(then))) }

func pad(text string, width int) string {
	return text + strings.Repeat(" ", max(0, width-utf8.RuneCountInString(text)))
}

// failureCategories are the categories of reasons that need attention.
var failureCategories = map[condition.Category]bool{
	condition.CategoryFailure: true,
	condition.CategoryGrace:   true,
	condition.CategoryFailing: true,
}

// colourState colours the status and reason of a row.
func colourState(state string, r row) string {
	row, _ := condition.Lookup(condition.Reason(r.reason))
	switch {
	case r.node == nil || r.node.Status == "":
		return state
	case r.node.Status == metav1.ConditionTrue:
		return cli.Green + state + cli.Reset
	case failureCategories[row.Category]:
		return cli.Red + state + cli.Reset
	default:
		return cli.Yellow + state + cli.Reset
	}
}
