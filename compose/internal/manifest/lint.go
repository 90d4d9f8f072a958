package manifest

import (
	"net/netip"
	"strings"

	"github.com/robfig/cron/v3"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/lint"
)

// SelectorLints check selectors of [SelectorSchema]. They refuse an empty one, which selects all pods.
func SelectorLints(pattern string) []compose.Lint {
	return []compose.Lint{lint.Required(pattern + ".matchLabels"), LabelsLint(pattern + ".matchLabels")}
}

// LabelsLint checks maps of labels.
func LabelsLint(pattern string) compose.Lint {
	return lint.Rule(pattern+".*", "this is not a valid label", "use up to 63 letters, digits, -, _ and . in its name and value", func(v lint.Value) bool {
		return len(validation.IsQualifiedName(v.Key()))+len(validation.IsValidLabelValue(v.Text())) > 0
	})
}

// NameLint checks names that have to be DNS labels.
func NameLint(pattern string) compose.Lint {
	return lint.Rule(pattern, "this name is not a DNS label", "use up to 63 lower case letters, digits and -", lint.Fails(validation.IsDNS1123Label))
}

// ReferenceLint checks the names of other objects. An empty one names none.
func ReferenceLint(pattern string) compose.Lint {
	return lint.Rule(pattern, "no object can have this name", "use lower case letters, digits, - and .",
		func(v lint.Value) bool { return v.IsSet() && len(validation.IsDNS1123Subdomain(v.Text())) > 0 })
}

// PortLint checks the numbers and names of ports.
func PortLint(pattern string) compose.Lint {
	return lint.Rule(pattern, "this is not a valid port", "a number is from 1 to 65535; a name has up to 15 lower case letters, digits and -", func(v lint.Value) bool {
		if name, ok := v.Raw().(string); ok {
			return len(validation.IsValidPortName(name)) > 0
		}
		return len(validation.IsValidPortNum(v.Int(0))) > 0
	})
}

// ScheduleLint checks cron schedules as the API server does.
func ScheduleLint(pattern string) compose.Lint {
	return lint.Rule(pattern, "this is not a cron schedule", `write five fields without a time zone, such as "30 2 * * *"`, func(v lint.Value) bool {
		if strings.Contains(v.Text(), "TZ") {
			return true
		}
		_, err := cron.ParseStandard(v.Text())
		return err != nil
	})
}

// BlockLints check objects with the fields cidr and except.
func BlockLints(pattern string) []compose.Lint {
	parse := func(v lint.Value) (netip.Prefix, bool) {
		block, err := netip.ParsePrefix(v.Text())
		return block, err == nil && block == block.Masked()
	}
	return []compose.Lint{
		lint.Rule(pattern+".cidr", "this is not a block of addresses", "write a value such as 10.0.0.0/24, or 10.0.0.1/32 for one address",
			func(v lint.Value) bool { _, ok := parse(v); return !ok }),
		lint.Rule(pattern+".except.*", "this is not a block within cidr", "write a smaller block that cidr contains", func(v lint.Value) bool {
			outer, _ := parse(v.Root().At(v.Path()[:len(v.Path())-2]).Get("cidr"))
			inner, ok := parse(v)
			return !ok || !outer.Contains(inner.Addr()) || inner.Bits() <= outer.Bits()
		}),
	}
}
