package inspect

import (
	"regexp"

	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/internal/tree"
)

// planStyles gives the lines of a plan their styles, by how they begin.
var planStyles = []struct {
	line  *regexp.Regexp
	style string
}{
	{regexp.MustCompile(`(?m)^( {4}create| {6,8}\+) .*`), cli.Green},
	{regexp.MustCompile(`(?m)^( {4}delete| {4}replace| {8}-| {2}error:) .*`), cli.Red},
	{regexp.MustCompile(`(?m)^( {4}change| {4}release| {4}unknown| {2}remark:| {2}not planned:) .*`), cli.Yellow},
	{regexp.MustCompile(`(?m)^Plan: .*`), cli.Bold},
}

// colourPlan adds colours to the text of a plan, if the output shows them.
func colourPlan(text string, colour tree.Colour) string {
	if colour == tree.NoColour {
		return text
	}
	for _, s := range planStyles {
		text = s.line.ReplaceAllString(text, s.style+"${0}"+cli.Reset)
	}
	return text
}
