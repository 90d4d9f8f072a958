package manual

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

var (
	inlineCode  = regexp.MustCompile("`[^`]*`")
	localLink   = regexp.MustCompile(`\]\(([^):]+)\)`)
	heading     = regexp.MustCompile(`(?m)^#+ (.*)`)
	punctuation = regexp.MustCompile(`[^\pL\pN _-]`)
	tableRow    = regexp.MustCompile(`(?m)^\|.*`)
	pagePath    = regexp.MustCompile(`\bdocs/[\w/-]+\.md(#[\w-]+)?`)
)

// links returns the targets of the page's local links, relative to the repository.
func (p page) links() []string {
	var targets []string
	for _, m := range localLink.FindAllStringSubmatch(inlineCode.ReplaceAllString(p.prose, ""), -1) {
		if strings.HasPrefix(m[1], "#") {
			targets = append(targets, p.path+m[1])
		} else {
			targets = append(targets, path.Join(path.Dir(p.path), m[1]))
		}
	}
	return targets
}

// resolves reports whether the target's file exists and has its anchor, as GitHub derives anchors.
func resolves(files fs.FS, target string) bool {
	file, anchor, _ := strings.Cut(target, "#")
	if anchor == "" {
		_, err := fs.Stat(files, file)
		return err == nil
	}
	text, _ := fs.ReadFile(files, file) // a missing file has no headings
	headings := heading.FindAllStringSubmatch(parsePage(file, string(text)).prose, -1)
	return slices.ContainsFunc(headings, func(m []string) bool {
		return anchor == strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-")
	})
}

func TestLinksResolve(t *testing.T) {
	for _, p := range readManual(t) {
		for _, target := range p.links() {
			if !resolves(repository, target) {
				t.Errorf("%s links to %s, which does not exist", p.path, target)
			}
		}
	}
}

func TestBrokenLinksAreFound(t *testing.T) {
	const text = "# Why `x`?\n```sh\n# comment\n```\n[a](#why-x) [b](../d/a.md) [c](https://example.com) `f[T](x)` [d](b.md) [e](#comment)"
	files := fstest.MapFS{"d/a.md": {Data: []byte(text)}}
	broken := slices.DeleteFunc(parsePage("d/a.md", text).links(), func(target string) bool { return resolves(files, target) })
	if want := []string{"d/b.md", "d/a.md#comment"}; !slices.Equal(broken, want) {
		t.Errorf("got %v, want %v", broken, want)
	}
}

func TestCodeNamesPagesThatExist(t *testing.T) {
	err := fs.WalkDir(repository, ".", func(file string, _ fs.DirEntry, err error) error {
		if err != nil || !slices.Contains([]string{".go", ".tmpl", ".txt", ".yml"}, path.Ext(file)) {
			return err
		}
		for _, target := range pagePath.FindAllString(readFile(t, file), -1) {
			if !resolves(repository, target) {
				t.Errorf("%s names %s, which does not exist", file, target)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestTablesListEveryPage(t *testing.T) {
	for index, patterns := range map[string][]string{
		"README.md":                {"*.md", "docs/*.md", "docs/guides/*.md", "docs/*/README.md"},
		"docs/decisions/README.md": {"docs/decisions/*.md"},
	} {
		rows := tableRow.FindAllString(readFile(t, index), -1)
		listed := parsePage(index, strings.Join(rows, "\n")).links()
		for _, p := range readPages(t, patterns...) {
			if p.path != index && !slices.Contains(listed, p.path) {
				t.Errorf("add %s to the table in %s", p.path, index)
			}
		}
	}
}
