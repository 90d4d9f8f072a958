package tree

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"time"

	"github.com/armature-go/armature/kind"
)

// Help describes the commands that call [Show].
const Help = `Show the components of a custom resource, their objects and their pods. A row
that is not ready says why and for how long, and lists its latest events.`

// watchEvery is how often a watched tree is read.
const watchEvery = time.Second

// ShowOptions says what to show.
type ShowOptions struct {
	Kubeconfig string      // see [Connect]
	Namespace  string      // see [Connect]
	Kind, Name string      // see [Reader.Find]
	Agent      string      // user agent
	Kinds      *kind.Table // see [Options]
	Watch      bool        // show it again whenever it changes, until the context ends or the object is deleted
	JSON       bool        // print it once, as JSON
}

// Show writes the tree to out, and passes remarks to remark.
func Show(ctx context.Context, a ShowOptions, out io.Writer, remark func(text string)) error {
	cfg, namespace, err := Connect(a.Kubeconfig, a.Namespace)
	if err != nil {
		return err
	}
	cfg.UserAgent = a.Agent
	r, err := New(cfg, Options{Kinds: a.Kinds, Remark: remark})
	if err != nil {
		return err
	}
	ref, err := r.Find(ctx, a.Kind, namespace, a.Name)
	if err != nil {
		return err
	}
	if a.JSON {
		return r.writeJSON(ctx, ref, out)
	}
	answer := Enough
	if a.Watch {
		answer = More
	}
	screen := NewScreen(out)
	err = r.Follow(ctx, ref, watchEvery, func(n Node) Answer {
		screen.Show(n.Text(time.Now(), screen.Colour(), screen.Columns())) //nolint:forbidigo // ages are told to a person
		return answer
	})
	switch {
	case errors.Is(err, ErrGone):
		remark(ref.String() + " was deleted")
		return nil
	case errors.Is(err, context.Canceled): // the user has stopped watching
		return nil
	default:
		return err
	}
}

// writeJSON writes the tree as JSON.
func (r *Reader) writeJSON(ctx context.Context, ref Ref, out io.Writer) error {
	node, err := r.Read(ctx, ref)
	if err != nil {
		return err
	}
	enc := json.NewEncoder(out)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	return enc.Encode(node)
}
