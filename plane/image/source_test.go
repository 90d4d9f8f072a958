package image

import (
	"path/filepath"
	"testing"

	"github.com/armature-go/armature/plane/internal/disk"
)

// What is accepted names an existing path, and is found again under its repository with any tag.
func FuzzParseSource(f *testing.F) {
	for _, seed := range []string{"app=/", "quay.io/a/b=.:/opt/b/,env=A=b=c,user=1:2", "localhost:5000/app=.:/", "app:1=/", "=", "app=/,", "app=/:relative"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		s, err := ParseSource(text)
		if err != nil {
			return
		}
		if !filepath.IsAbs(s.Path) || !disk.Has(s.Path) || s.At != "" && !filepath.IsAbs(s.At) {
			t.Fatalf("%q is read as %+v", text, s)
		}
		if !s.isPlainDirectory() {
			return
		}
		store := Store{Sources: []Source{s}}
		if _, err := store.Get(t.Context(), s.Repository+":any", "Never", nil); err != nil {
			t.Errorf("%q: %v", text, err)
		}
	})
}
