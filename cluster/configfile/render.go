package configfile

import (
	"errors"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/armature-go/armature/merge"
)

// Render applies the overrides to the file, lowest layer first, and returns its text and the origin
// of each value. It changes none of its arguments.
//
// In the trace, a list is one value, a line's path is the line itself, and text that is not split
// into keys has the empty path. A sensitive list of lines has no trace.
func Render(file File, overrides ...Override) (string, merge.Trace, error) {
	d := newDocument(file)
	text, err := d.render(file, overrides)
	if err != nil {
		refusal := toError(err)
		refusal.File, refusal.Layer = file.Path, d.layer
		return "", nil, refusal
	}
	return text, d.buildTrace(), nil
}

// RenderText is [Render] without the trace, which takes half of the time.
func RenderText(file File, overrides ...Override) (string, error) {
	d := newDocument(file)
	d.untraced = true
	text, err := d.render(file, overrides)
	if err != nil { // only the trace knows its layer
		text, _, err = Render(file, overrides...)
	}
	return text, err
}

func newDocument(file File) *document {
	return &document{format: defaultSuffixes.FindFormat(file), sensitive: file.Sensitive, layer: ProductLayer}
}

// document is a file while overrides apply to it.
type document struct {
	format    Format
	sensitive bool
	layer     string // the layer to which changes and errors belong
	changes   []change
	untraced  bool // no changes are recorded

	text      *string // the result, until something edits it
	textLayer string
	values    map[string]any // nil while text is not parsed
	lines     []string       // in place of values, for the format Lines
}

func (d *document) render(file File, overrides []Override) (string, error) {
	if err := d.load(file); err != nil {
		return "", err
	}
	for _, override := range overrides {
		d.layer = override.Layer
		if err := d.applyOverride(override); err != nil {
			return "", err
		}
	}
	switch {
	case d.text != nil:
		return *d.text, nil
	case d.isLineList():
		return strings.Join(append(d.lines, ""), "\n"), nil
	}
	text, err := d.format.Encode(d.values)
	if err != nil {
		d.layer = d.findLayer(toError(err).Key)
	}
	return text, err
}

func (d *document) isLineList() bool {
	_, ok := d.format.(Lines)
	return ok
}

func (d *document) load(file File) (err error) {
	switch {
	case file.Text != "" && len(file.Values)+len(file.Lines) > 0:
		return errors.New("set only one of Values, Lines and Text")
	case file.Text != "":
		return d.setText(file.Text)
	case d.isLineList() && len(file.Values) > 0:
		return errNoKeys
	case d.isLineList() || len(file.Lines) > 0:
		return d.editLines(LineEdit{Add: file.Lines})
	}
	d.values, err = normalizeMap(nil, file.Values, 0)
	d.recordMap(nil, nil, d.values)
	return err
}

func (d *document) applyOverride(o Override) error {
	if o.Text != nil {
		if err := d.replaceText(*o.Text); err != nil {
			return err
		}
	}
	if len(o.MergePatch)+len(o.JSONPatch)+len(o.Keys) > 0 {
		if err := d.editValues(o); err != nil {
			return err
		}
	}
	if len(o.Lines.Remove)+len(o.Lines.RemoveRegex)+len(o.Lines.Add) > 0 {
		return d.editLines(o.Lines)
	}
	return nil
}

// setText replaces the content without parsing it.
func (d *document) setText(text string) error {
	if err := checkText(text); err != nil {
		return err
	}
	if d.isLineList() {
		d.removeLines(func(string) bool { return true })
		d.addLines(splitLines(text))
	} else {
		d.recordMap(nil, d.values, nil)
		d.record(nil, text)
	}
	d.text, d.textLayer, d.values = &text, d.layer, nil
	return nil
}

// replaceText sets a user's text and checks its syntax.
func (d *document) replaceText(text string) error {
	if err := d.setText(text); err != nil {
		return err
	}
	values, err := d.parseText()
	if errors.Is(err, errors.ErrUnsupported) {
		return nil
	}
	// A file that holds only a password parses as a key, which the trace would show.
	if err == nil && !d.sensitive {
		d.adoptParsed(values)
	}
	return err
}

func (d *document) parseText() (map[string]any, error) {
	parser, ok := d.format.(Parser)
	if !ok {
		return nil, refuseEdit("a format that has no parser")
	}
	values, err := parser.Parse(strings.TrimPrefix(*d.text, byteOrderMark))
	if err != nil {
		return nil, err
	}
	return normalizeMap(nil, values, 0)
}

// adoptParsed makes the values of the text the content, in the trace too.
func (d *document) adoptParsed(values map[string]any) {
	d.changes = slices.DeleteFunc(d.changes, func(c change) bool { return len(c.path) == 0 })
	editor := d.layer
	d.layer = d.textLayer
	d.recordMap(nil, nil, values)
	d.layer, d.values = editor, values
}

func checkText(text string) error {
	switch {
	case len(text) > maxBytes:
		return errors.New("the text is larger than 1 MiB; mount it from a volume instead")
	case !utf8.ValidString(text):
		return errors.New(notUTF8)
	}
	return nil
}
