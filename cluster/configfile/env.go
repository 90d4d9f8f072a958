package configfile

import (
	"fmt"
	"regexp"
	"strings"
)

// Env is the format of dotenv files. A shell that sources the file never runs or expands a value.
type Env struct {
	// Export starts each assignment with "export ".
	Export bool
	// Shell writes line breaks and tabs as they are. The default is \n, \r and \t, which dotenv
	// libraries decode and shells do not.
	Shell bool
}

var (
	envNamePattern = regexp.MustCompile(`^[A-Za-z_]\w*$`)
	envBarePattern = regexp.MustCompile(`^[\w@%+=:,./-]+$`)
	// An entry is an optional assignment of a constant, then an optional comment.
	envEntryPattern = regexp.MustCompile(`^[ \t]*(?:#[^\r\n]*|(?:export[ \t]+)?([A-Za-z_]\w*)=` +
		`(?:'([^']*)'|"((?s:\\.|[^"\\$\x60])*)"|([^\s"'\\$\x60;&|<>()~]*))(?:[ \t]+#[^\r\n]*)?)?[ \t]*(?:\r\n?|\n|$)`)

	shellEscaper    = strings.NewReplacer(`\`, `\\`, `"`, `\"`, `$`, `\$`, "`", "\\`")
	dotenvEscaper   = strings.NewReplacer("\n", `\n`, "\r", `\r`, "\t", `\t`)
	shellUnescapes  = []string{`\\`, `\`, `\"`, `"`, `\$`, `$`, "\\`", "`", "\\\n", ""}
	shellUnescaper  = strings.NewReplacer(shellUnescapes...)
	dotenvUnescaper = strings.NewReplacer(append([]string{`\n`, "\n", `\r`, "\r", `\t`, "\t"}, shellUnescapes...)...)
)

// Encode implements [Format].
func (e Env) Encode(values map[string]any) (string, error) {
	var out strings.Builder
	for _, key := range sortKeys(values) {
		text, err := formatScalar(values[key], key)
		switch {
		case err != nil:
			return "", err
		case !envNamePattern.MatchString(key):
			return "", refuseKey("the key is not a variable name; use letters, digits and _, and start with no digit", key)
		case strings.Contains(text, "\x00"):
			return "", refuseKey("a variable cannot hold a NUL character; remove it", key)
		case !envBarePattern.MatchString(text):
			text = `"` + shellEscaper.Replace(text) + `"`
		}
		if !e.Shell {
			text = dotenvEscaper.Replace(text)
		}
		if e.Export {
			out.WriteString("export ")
		}
		out.WriteString(key + "=" + text + "\n")
	}
	return out.String(), nil
}

// Parse implements [Parser]. It reads comments and assignments of constants.
func (e Env) Parse(text string) (map[string]any, error) {
	unescaper := dotenvUnescaper
	if e.Shell {
		unescaper = shellUnescaper
	}
	values := map[string]any{}
	for line := 1; text != ""; {
		match := envEntryPattern.FindStringSubmatch(text)
		if match == nil {
			return nil, refuseEdit(fmt.Sprintf("a command, an expansion or unquoted spaces (line %d)", line))
		}
		if name, single, double, bare := match[1], match[2], match[3], match[4]; name != "" {
			values[name] = single + unescaper.Replace(double) + bare
		}
		line += strings.Count(match[0], "\n")
		text = text[len(match[0]):]
	}
	return values, nil
}
