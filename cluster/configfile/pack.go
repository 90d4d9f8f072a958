package configfile

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
)

// Pack turns texts by path into the data of a ConfigMap or Secret, and into the volume items that put
// each file at its path, sorted by path. A path that is a legal key is its own key. No key depends on
// the other files. Without files, both results are nil.
//
// Other paths get a hash: a/b becomes a_b-c14cddc0. No file may be where another needs a directory.
func Pack(files map[string]string) (data map[string]string, items []corev1.KeyToPath, err error) {
	if len(files) == 0 {
		return nil, nil, nil
	}
	data = make(map[string]string, len(files))
	size, largest := 0, ""
	for _, name := range sortKeys(files) {
		if problem := findPackProblem(files, name); problem != "" {
			return nil, nil, &Error{File: name, Problem: problem}
		}
		key := deriveKey(name)
		if _, taken := data[key]; taken {
			return nil, nil, &Error{File: name, Problem: fmt.Sprintf("another file also has the ConfigMap key %q; rename one of them", key)}
		}
		data[key] = files[name]
		items = append(items, corev1.KeyToPath{Key: key, Path: name})
		size += len(files[name])
		if len(files[name]) > len(files[largest]) {
			largest = name
		}
	}
	if size > maxBytes {
		return nil, nil, &Error{File: largest, Problem: fmt.Sprintf(
			"the files have %d bytes together and the limit is 1 MiB; shorten this one, the largest with %d bytes, or mount it from a volume",
			size, len(files[largest]))}
	}
	return data, items, nil
}

func findPackProblem(files map[string]string, name string) string {
	switch {
	case !fs.ValidPath(name), name == ".", strings.HasPrefix(name, ".."), strings.ContainsFunc(name, unicode.IsControl):
		return `the path is not clean and relative; write it like "dir/file", without "." or ".."`
	case len(name) > 1024, slices.ContainsFunc(strings.Split(name, "/"), func(part string) bool { return len(part) > 255 }):
		return "the path is too long; use at most 1024 bytes, and 255 between slashes"
	case !utf8.ValidString(files[name]):
		return notUTF8
	}
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		if _, isFile := files[dir]; isFile {
			return fmt.Sprintf("its directory %q is also a file; rename one of them", dir)
		}
	}
	return ""
}

func legalizeKeyRune(r rune) rune {
	if r < utf8.RuneSelf && (unicode.IsLetter(r) || unicode.IsDigit(r) || r == '.' || r == '-') {
		return r
	}
	return '_'
}

func deriveKey(name string) string {
	legal := strings.Map(legalizeKeyRune, name)
	if len(name) <= validation.DNS1123SubdomainMaxLength && legal == name {
		return name
	}
	sum := sha256.Sum256([]byte(name))
	return fmt.Sprintf("%.244s-%x", legal, sum[:4])
}
