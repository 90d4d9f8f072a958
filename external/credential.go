package external

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/object"
)

// visibilityDelay is how long a server may take to show a row that it has created.
const visibilityDelay = 30 * time.Second

// Row is a credential as the server shows it, without its secret.
type Row struct {
	ID        string
	Name      string
	Variant   string    // see [Credential.Variant]
	CreatedAt time.Time // tells rows apart if a restored database reuses an ID; zero if the API has none
}

// Credential is a thing whose secret the server shows only once, such as an API key. It keeps that
// in the [Resource.Secret]. The controller has to own the kind Secret.
//
// It creates a row under a pending name, stores the secret, and only then renames the row. So
// nobody has the secret of a pending row that the Secret does not name, and it is safe to delete.
//
// A dry run of the Secret comes first, so a quota or a missing permission wastes no key. Later:
//   - A row that vanishes from the server is replaced, with a Warning, unless it is under 30
//     seconds old and may not be visible yet.
//   - An edited Secret stays, with a Warning.
//   - A deleted Secret must be restored with its owner reference. If the row is still pending, it
//     gets a new key instead.
//   - Without the Secret, Remove finds the row only if the owner's status records it.
type Credential struct {
	Kind    string // as in Token; events have reasons such as TokenCreated
	Name    string // on the server; a change renames the row
	MaxName int    // longest name that the server takes, in characters; 0 means no limit
	Variant string // what the server cannot update; a change deletes the row, then creates another
	Nonce   string // a change creates another row, then deletes the old one

	Keys                []string // that the Secret must have
	Prefix              string   // of the annotations that record the row in the Secret, as in example.com/
	Labels, Annotations map[string]string
	ModifiedReason      string // of the Warning about an edited Secret; empty means SecretModified

	// The calls to the API. An ID may come from the Secret, which users can edit, so escape it.
	List   func() ([]Row, error)        // may be incomplete
	Get    func(id string) (Row, error) // only its NotFound proves that a row is gone
	Create func(name string) (row Row, secret map[string][]byte, err error)
	Rename func(id, name string) error
	Delete func(id string) error
}

// credentialRun is a credential with what a session has read about it.
type credentialRun struct {
	*Credential

	s      *Session
	stored storedCredential
	rows   []Row
}

// Sync makes sure that there is one row, and that the Secret has its secret. It returns the row to
// record in the owner's status; pass its ID and CreatedAt back as recorded. If the Secret of a row is
// gone, Sync changes nothing and fails with SecretLost: somebody may still use the secret.
func (c *Credential) Sync(ctx context.Context, s *Session, recorded Row) (_ Row, err error) {
	r := &credentialRun{Credential: c, s: s}
	if r.stored, err = r.readSecret(ctx); err != nil {
		return Row{}, err
	}
	if err := r.checkSecret(recorded); err != nil {
		return Row{}, err
	}
	if r.rows, err = c.List(); err != nil {
		return Row{}, err
	}
	if i := slices.IndexFunc(r.rows, func(row Row) bool { return row.Name == c.Name && row.Variant == c.Variant }); i >= 0 && r.stored.secret == nil {
		return Row{}, &Error{Class: SecretLost, Message: fmt.Sprintf(
			"the server already has one named %q (ID %s), and there is no Secret %q with its key; restore the Secret, choose another name, or delete it on the server", c.Name, r.rows[i].ID, s.secretName)}
	}
	if err := r.deleteUndelivered(); err != nil {
		return Row{}, err
	}
	if err := r.deletePrevious(ctx); err != nil {
		return Row{}, err
	}
	row, err := r.ensureRow(ctx)
	if err == nil {
		err = r.ensureName(row)
	}
	return r.stored.row, err
}

// Remove deletes the rows that the Secret or the status records, and those with the pending name.
func (c *Credential) Remove(ctx context.Context, s *Session, recorded Row) (err error) {
	r := &credentialRun{Credential: c, s: s}
	r.stored, err = r.readSecret(ctx)
	if _, denied := errors.AsType[*apply.DeniedError](err); err != nil && !denied { // a terminating namespace loses its roles
		return err
	}
	if r.rows, err = c.List(); err != nil {
		return err
	}
	if recorded.ID == r.stored.row.ID {
		recorded = Row{}
	}
	for _, record := range []Row{r.stored.row, r.stored.previous, recorded} {
		if err := r.deleteRecorded(record); err != nil {
			return err
		}
	}
	return r.deleteUndelivered()
}

// ensureRow returns the row whose secret is stored, and issues one where that is needed.
func (r *credentialRun) ensureRow(ctx context.Context) (Row, error) {
	old := r.stored.row
	live, err := r.findRow(old)
	action := component.Action{Op: object.OpUpdated, Reason: "KeyRotated", Warning: true}
	switch {
	case err != nil:
		return Row{}, err
	case r.stored.secret == nil:
		action = component.Action{Op: object.OpCreated, Reason: r.Kind + "Created", Message: "the server did not have it"}
	case old.Variant != r.Variant:
		action.Message = fmt.Sprintf("the change from %s to %s ends the old key", old.Variant, r.Variant)
	case live.ID == "" && r.s.Now().Sub(old.CreatedAt).Abs() < visibilityDelay:
		return Row{}, &Error{Class: NotFound, Message: "the server does not show the new ID " + old.ID + " yet"}
	case live.ID == "":
		action.Op, action.Reason = object.OpCreated, r.Kind+"Recreated"
		action.Message = fmt.Sprintf("ID %s or its parent was deleted on the server, so the old key no longer works", old.ID)
	case r.stored.nonce != r.Nonce:
		action.Message = "the requested rotation ends the old key"
	default:
		return live, nil
	}
	action.Message += fmt.Sprintf("; Secret %q gets the new key", r.s.secretName)
	row := Row{Name: r.Name} // for a dry run
	err = r.s.Change(action, func() (err error) {
		row, err = r.replaceRow(ctx, live)
		return err
	})
	if err != nil {
		return Row{}, err
	}
	return row, r.deletePrevious(ctx)
}

// replaceRow creates a pending row and stores its secret. The old row is zero if there is none.
func (r *credentialRun) replaceRow(ctx context.Context, old Row) (Row, error) {
	if err := r.checkWritable(ctx); err != nil {
		return Row{}, err
	}
	if old.ID != "" && r.stored.row.Variant != r.Variant {
		if err := IgnoreNotFound(r.Delete(old.ID)); err != nil {
			return Row{}, err
		}
		old = Row{}
	}
	row, data, err := r.Create(r.pendingName())
	for _, value := range data {
		r.s.Secrets.Add("", string(value))
	}
	switch {
	case ClassOf(err) == Unavailable && r.stored.secret != nil && old.ID == "":
		return Row{}, &Error{Class: Rotating, Message: "the old key no longer works, and there is no new one yet: " + err.Error()}
	case ClassOf(err) == Conflict: // an earlier request has arrived late, and the next run deletes its row
		return Row{}, &Error{Class: Conflict, Message: err.Error(), FirstRetry: time.Second}
	case err != nil:
		return Row{}, err
	case row.ID == "" || !r.hasAllKeys(data):
		return Row{}, &Error{Class: WrongServer, Message: "the server's response lacks the ID or the key" + classes[WrongServer].advice}
	}
	row.Name, row.CreatedAt = r.pendingName(), cmp.Or(row.CreatedAt, r.s.Now())
	return row, r.storeSecret(ctx, row.ID, r.newSecret(row, old, data))
}

func (r *credentialRun) ensureName(row Row) error {
	rename := func() error { return r.Rename(row.ID, r.Name) }
	switch {
	case row.Name == r.Name:
		return nil
	case row.Name == r.pendingName() && !r.s.DryRun: // the last step of a creation
		return rename()
	}
	return r.s.Change(component.Action{Op: object.OpUpdated, Reason: r.Kind + "Renamed", Message: fmt.Sprintf("name %q becomes %q", row.Name, r.Name)}, rename)
}

// findRow returns the live row of a record, or the zero Row. An equal ID alone proves nothing,
// because the database may be another one.
func (r *credentialRun) findRow(record Row) (row Row, err error) {
	if record.ID == "" {
		return Row{}, nil
	}
	if i := slices.IndexFunc(r.rows, func(row Row) bool { return row.ID == record.ID }); i >= 0 {
		row = r.rows[i]
	} else if row, err = r.Get(record.ID); err != nil {
		return Row{}, IgnoreNotFound(err)
	}
	if row.Name == r.Name || r.isPending(row) || row.CreatedAt.IsZero() || row.CreatedAt.Unix() == record.CreatedAt.Unix() {
		return row, nil
	}
	return Row{}, nil
}

func (r *credentialRun) deleteRecorded(record Row) error {
	row, err := r.findRow(record)
	if row.ID == "" {
		return err
	}
	return r.deleteRow(row, r.Kind+"Deleted", "is no longer needed")
}

// deleteUndelivered deletes the pending rows whose secret has never reached the Secret.
func (r *credentialRun) deleteUndelivered() error {
	for _, row := range r.rows {
		if r.isPending(row) && row.ID != r.stored.row.ID {
			if err := r.deleteRow(row, "Orphan"+r.Kind+"Removed", "is left from an interrupted attempt, and nobody has its key"); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *credentialRun) deleteRow(row Row, reason, cause string) error {
	action := component.Action{Op: object.OpDeleted, Reason: reason, Message: "ID " + row.ID + " " + cause}
	return r.s.Change(action, func() error { return IgnoreNotFound(r.Delete(row.ID)) })
}

// pendingSuffix marks the rows of this owner and this Secret, whatever name the spec had then.
func (r *credentialRun) pendingSuffix() string {
	return fmt.Sprintf(" (pending %.6x)", sha256.Sum256([]byte(string(r.s.Owner.GetUID())+"/"+r.s.secretName)))
}

func (r *credentialRun) pendingName() string {
	suffix := r.pendingSuffix()
	if r.MaxName == 0 {
		return r.Name + suffix
	}
	return fmt.Sprintf("%.*s%s", max(r.MaxName-len(suffix), 1), r.Name, suffix)
}

func (r *credentialRun) isPending(row Row) bool {
	return strings.HasSuffix(row.Name, r.pendingSuffix())
}
