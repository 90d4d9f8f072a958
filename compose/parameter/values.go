package parameter

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/armature-go/armature/merge"
	"github.com/armature-go/armature/schema"
)

// Values are the values of a package's parameters. They are safe for concurrent use.
type Values struct {
	pkg    *Package
	byName map[string]any
}

// Resolve folds the defaults, the files and then the assignments, which have the form name=value.
// Objects are merged, lists are replaced, and null erases what is beneath. It returns nil if there
// are problems; they quote no values, which may be secret.
func (p *Package) Resolve(files []*schema.Document, assignments []string) (*Values, schema.Problems) {
	r := resolver{Package: p, layers: map[string][]merge.Layer{}}
	var problems schema.Problems
	for _, doc := range files {
		problems = append(problems, doc.LocateProblems(r.addFile(doc))...)
	}
	for _, assignment := range assignments {
		for _, problem := range r.addAssignment(assignment) {
			problem.File = setFlag
			problems = append(problems, problem)
		}
	}
	if problems.Failed() {
		return nil, problems
	}
	s := substitution{Values: &Values{pkg: p, byName: map[string]any{}}, reported: map[string]bool{}}
	for i, name := range p.names {
		r.resolve(&s, name, parametersPath.Item(i))
	}
	if s.problems.Failed() {
		return nil, p.document.LocateProblems(s.problems)
	}
	return s.Values, nil
}

// setFlag stands for the file of an assignment.
const setFlag = "--set"

// resolver collects the user's values.
type resolver struct {
	*Package
	layers map[string][]merge.Layer // by parameter; each is an object with that one field
}

func (r resolver) addFile(doc *schema.Document) schema.Problems {
	fields, ok := doc.Value.(map[string]any)
	if !ok && doc.Value != nil {
		return schema.Problems{{Code: schema.ValueType, Message: "the values are no mapping", Hint: "write a line name: value for each parameter"}}
	}
	var problems schema.Problems
	spellings := doc.Spellings(nil)
	for _, name := range sortedKeys(fields) {
		if problems = append(problems, r.add(doc.File, name, keepSpelling(r.parameters[name].Type, fields[name], spellings[name]))...); len(problems) >= maxProblems {
			break
		}
	}
	return problems
}

func (r resolver) addAssignment(assignment string) schema.Problems {
	name, text, _ := strings.Cut(assignment, "=")
	var value any = text
	if want := r.parameters[name].Type; want == schema.Array || want == schema.Object {
		for doc, broken := range schema.Documents("", strings.NewReader(text)) {
			if doc == nil || doc.Number > 0 || broken.Failed() {
				return r.add(setFlag, name, text) // which refuses a string
			}
			value = doc.Value
		}
	}
	return r.add(setFlag, name, value)
}

func (r resolver) add(layer, name string, value any) schema.Problems {
	if _, ok := r.parameters[name]; !ok {
		return schema.Problems{r.reportUnknown(name, schema.At(name))}
	}
	value, problems := r.convert(name, value, schema.At(name))
	r.layers[name] = append(r.layers[name], merge.Layer{Name: layer, Value: map[string]any{name: value}})
	return problems
}

// resolve adds the value of one parameter to those of the earlier ones.
func (r resolver) resolve(s *substitution, name string, at schema.Path) {
	declared, layers := r.parameters[name], r.layers[name]
	s.failed = false
	if len(layers) == 0 || declared.Type == schema.Object {
		value, problems := r.convert(name, s.replace(declared.Default, at.Field("default")), at.Field("default"))
		s.report(problems...)
		layers = append([]merge.Layer{{Name: "default", Value: map[string]any{name: value}}}, layers...)
	}
	folded, _, err := merge.Fold(merge.Rules{}, layers...)
	fields, _ := folded.(map[string]any)
	switch {
	case s.failed:
	case err != nil:
		s.report(schema.Problem{Code: schema.ValueType, Path: at, Message: err.Error()})
	case fields[name] == nil && declared.Required:
		s.report(r.reportMissing(name, at))
	}
	s.byName[name], s.reported[name] = fields[name], s.failed
}

func (p *Package) reportMissing(name string, at schema.Path) schema.Problem {
	declared := p.parameters[name]
	return schema.Problem{
		Code: schema.ParameterMissing, Path: at,
		Message: strings.TrimSuffix("parameter "+name+" needs a value: "+declared.Description, ": "),
		Hint:    fmt.Sprintf("give it with --set %s=<%s>, or in a file with --values", name, declared.Type),
	}
}

var typeHints = map[schema.Type]string{
	schema.String:  "put the value in quotes",
	schema.Integer: "write a whole number, such as 3",
	schema.Boolean: "write true or false",
	schema.Array:   "write a list, such as [a, b]",
	schema.Object:  "write a mapping, such as {a: b}",
}

// keepSpelling gives a string parameter the text that YAML has read as a number or a boolean, such as
// 1.10, 010 or no.
func keepSpelling(want schema.Type, value any, spelling string) any {
	if _, isString := value.(string); isString || spelling == "" || want != schema.String {
		return value
	}
	return spelling
}

// convert returns a value in the type of its parameter. Null stays null.
func (p *Package) convert(name string, value any, at schema.Path) (any, schema.Problems) {
	want := p.parameters[name].Type
	if value == nil {
		return nil, nil
	}
	if converted, ok := convertTo(want, value); ok {
		return converted, nil
	}
	return nil, schema.Problems{{Code: schema.ValueType, Path: at, Message: fmt.Sprintf("parameter %s takes a value of type %s", name, want), Hint: typeHints[want]}}
}

func convertTo(want schema.Type, value any) (any, bool) {
	switch value := value.(type) {
	case map[string]any:
		return value, want == schema.Object
	case []any:
		return value, want == schema.Array
	case float64: // never a string: YAML has already turned the version 1.10 into 1.1
		return int64(value), want == schema.Integer && value == math.Trunc(value) && math.Abs(value) < 1<<53
	}
	text := fmt.Sprint(value)
	switch want {
	case schema.Integer:
		number, err := strconv.ParseInt(text, 10, 64)
		return number, err == nil
	case schema.Boolean:
		truth, err := strconv.ParseBool(text)
		return truth, err == nil
	default:
		return text, want == schema.String
	}
}
