package manual

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const root = "../.."

var repository = os.DirFS(root)

type page struct {
	path   string
	prose  string // without code blocks and benchmark output
	blocks []block
}

type block struct{ skipReason, language, code string }

var (
	fencedBlock     = regexp.MustCompile("(?ms)^(?:<!-- not run: ([^\n]+) -->\n)? *```(\\w*)\n(.*?)^ *```$")
	benchmarkOutput = regexp.MustCompile(`(?s)<!-- bench-[^>]*begin -->.*?end -->`)
	indentedBlock   = regexp.MustCompile(`\n\n(?:    |\t).*`)
)

func parsePage(path, text string) page {
	text = benchmarkOutput.ReplaceAllString(text, "")
	p := page{path: path, prose: fencedBlock.ReplaceAllString(text, "")}
	for _, m := range fencedBlock.FindAllStringSubmatch(text, -1) {
		p.blocks = append(p.blocks, block{m[1], m[2], m[3]})
	}
	return p
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := fs.ReadFile(repository, path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func readPages(t *testing.T, patterns ...string) []page {
	t.Helper()
	var pages []page
	for _, pattern := range patterns {
		paths, err := fs.Glob(repository, pattern)
		if err != nil || len(paths) == 0 {
			t.Fatalf("no page matches %s: %v", pattern, err)
		}
		for _, path := range paths {
			pages = append(pages, parsePage(path, readFile(t, path)))
		}
	}
	return pages
}

func readManual(t *testing.T) []page {
	t.Helper()
	return readPages(t, "*.md", "docs/*.md", "docs/*/*.md", "plane/README.md")
}

// A block without a language could hide a command from TestCommands.
func TestBlocksNameTheirLanguage(t *testing.T) {
	for _, p := range readManual(t) {
		if testedElsewhere[p.path] != "" {
			continue
		}
		for _, code := range indentedBlock.FindAllString(p.prose, -1) {
			t.Errorf("%s: fence this block:%s", p.path, code)
		}
		for _, b := range p.blocks {
			if slices.Contains([]string{"", "bash", "shell"}, b.language) {
				t.Errorf("%s: name the language of this block, sh or console for commands:\n%s", p.path, b.code)
			}
		}
	}
}

var makeCommand = regexp.MustCompile("`(?:\\$ )?make((?: [a-z][a-z-]*)+)")

func TestMakeTargetsExist(t *testing.T) {
	makefile := readFile(t, "Makefile")
	for _, p := range readManual(t) {
		texts := []string{p.prose}
		for _, b := range p.blocks {
			texts = append(texts, strings.Split(b.code, "\n")...)
		}
		for _, m := range makeCommand.FindAllStringSubmatch(strings.Join(texts, "`"), -1) {
			for target := range strings.FieldsSeq(m[1]) {
				if testedElsewhere[p.path] == "" && !strings.Contains(makefile, "\n"+target+":") {
					t.Errorf("%s: the Makefile has no target %s", p.path, target)
				}
			}
		}
	}
}
