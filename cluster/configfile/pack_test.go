package configfile

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation"
)

func TestPack(t *testing.T) {
	files := keys{"a/b": "1", "a_b": "2", "a b": "3", ".é": "4", strings.Repeat("x", 255): "5", "big": strings.Repeat("x", maxBytes-5)}
	data, items, err := Pack(files)
	if err != nil || len(data) != len(files) || len(items) != len(files) {
		t.Fatalf("got %v, %v", items, err)
	}
	for i, path := range sortKeys(files) {
		if item := items[i]; item.Path != path || data[item.Key] != files[path] || len(validation.IsConfigMapKey(item.Key)) > 0 {
			t.Errorf("%s: got %v", path, item)
		}
	}
	// Pod templates name the keys, so a different key would restart pods.
	if data["a_b"] != "2" || data["a_b-c14cddc0"] != "1" {
		t.Errorf("the keys changed: %v", items)
	}
}

func TestPackRefuses(t *testing.T) {
	for _, path := range []string{"", ".", "/a", "../a", "a/../b", "./a", "a//b", "a/", "..data", "a\x00", "\xff", strings.Repeat("x", 256)} {
		_, _, err := Pack(keys{path: secret})
		checkRefusal(t, err, Error{File: path, Problem: "the path is"})
	}
	for _, c := range []struct {
		files         keys
		file, problem string
	}{
		{keys{"a": "", "a.b": "", "a/b/c": ""}, "a/b/c", "also a file"},
		{keys{"a": secret + "\xff"}, "a", "UTF-8"},
		{keys{"a/b": "", "a_b-c14cddc0": ""}, "a_b-c14cddc0", "another file"},
		{keys{"a": "1", "b": strings.Repeat("x", maxBytes-1), "c": "1"}, "b", "1 MiB"},
	} {
		_, _, err := Pack(c.files)
		checkRefusal(t, err, Error{File: c.file, Problem: c.problem})
	}
}
