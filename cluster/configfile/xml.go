package configfile

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// XML is the format of Hadoop's configuration: a list of properties with a name and a value.
type XML struct{}

var xmlEscaper = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&quot;", "'", "&apos;", "\r", "&#13;")

// Encode implements [Format].
func (XML) Encode(values map[string]any) (string, error) {
	var out strings.Builder
	out.WriteString(xml.Header + `<?xml-stylesheet type="text/xsl" href="configuration.xsl"?>` + "\n<configuration>\n")
	for _, key := range sortKeys(values) {
		text, err := formatScalar(values[key], key)
		switch {
		case err != nil:
			return "", err
		case strings.ContainsFunc(key+text, isIllegalInXML):
			return "", refuseKey("XML cannot hold control characters; remove them", key)
		case key == "" || key != strings.TrimSpace(key):
			return "", refuseKey("the name is empty or has spaces around it, which Hadoop drops; rename it", key)
		}
		fmt.Fprintf(&out, "  <property>\n    <name>%s</name>\n    <value>%s</value>\n  </property>\n", xmlEscaper.Replace(key), xmlEscaper.Replace(text))
	}
	return out.String() + "</configuration>\n", nil
}

func isIllegalInXML(r rune) bool {
	return r < ' ' && r != '\t' && r != '\n' && r != '\r' || r == 0xFFFE || r == 0xFFFF
}

type xmlElement struct {
	XMLName    xml.Name     `xml:""`
	Attributes []xml.Attr   `xml:",any,attr"`
	Children   []xmlElement `xml:",any"`
	Text       string       `xml:",chardata"`
}

// Parse implements [Parser]. It drops descriptions, and the last property of a name wins.
func (XML) Parse(text string) (map[string]any, error) {
	if strings.Contains(text, "<!ENTITY") {
		return nil, refuseEdit("entity declarations")
	}
	decoder := xml.NewDecoder(strings.NewReader(text))
	// The text is UTF-8, whatever it declares.
	decoder.CharsetReader = func(_ string, input io.Reader) (io.Reader, error) { return input, nil }
	var root xmlElement
	if decoder.Decode(&root) != nil || !errors.Is(decoder.Decode(&xmlElement{}), io.EOF) {
		line, _ := decoder.InputPos()
		return nil, refuseSyntax("XML", line)
	}
	if root.XMLName.Local != "configuration" {
		return nil, refuseEdit("a root other than <configuration>")
	}
	values := map[string]any{}
	for _, property := range root.Children {
		fields := map[string]string{}
		for _, child := range property.Children {
			fields[child.XMLName.Local] = child.Text
		}
		value, hasValue := fields["value"]
		if !hasValue || !isPlainProperty(property) {
			return nil, refuseEdit("anything but properties of name, value and description")
		}
		values[strings.TrimSpace(fields["name"])] = value
	}
	return values, nil
}

func isPlainProperty(e xmlElement) bool {
	return e.XMLName.Local == "property" && len(e.Attributes) == 0 && !slices.ContainsFunc(e.Children, func(child xmlElement) bool {
		name := child.XMLName.Local
		return name != "description" && (name != "name" && name != "value" || len(child.Children) > 0)
	})
}
