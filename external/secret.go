package external

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/object"
)

// Annotations of the Secret, after [Credential.Prefix]. See idAnnotation for one more.
const (
	annotationVariant      = "kind"
	annotationNonce        = "rotation-nonce"
	annotationDigest       = "digest"
	annotationIssuedAt     = "issued-at"
	annotationPreviousID   = "previous-id"
	annotationPreviousTime = "previous-issued-at"
)

// storeBackoff paces the attempts to store a secret that exists only in memory.
var storeBackoff = wait.Backoff{Duration: 100 * time.Millisecond, Factor: 2, Steps: 5}

// storedCredential is what a Secret records. Somebody else's Secret records nothing.
type storedCredential struct {
	secret   *corev1.Secret // nil if there is none
	row      Row
	previous Row // replaced by a rotation, and not deleted yet
	nonce    string
}

func (c *Credential) idAnnotation() string { return strings.ToLower(c.Kind) + "-id" }

func (c *Credential) hasAllKeys(data map[string][]byte) bool {
	return !slices.ContainsFunc(c.Keys, func(key string) bool { return len(data[key]) == 0 })
}

// readSecret never reads a cache: a stale answer would make a delivered key look undelivered.
func (r *credentialRun) readSecret(ctx context.Context) (stored storedCredential, err error) {
	if r.s.secretName == "" {
		return stored, errors.New("the credential has no Secret; set Resource.Secret")
	}
	live, err := r.s.ReadLive(ctx, secretKey(r.s.Owner, r.s.secretName))
	if err != nil || object.IsNil(live) {
		return stored, err
	}
	stored.secret = &corev1.Secret{}
	tree, err := runtime.DefaultUnstructuredConverter.ToUnstructured(live)
	if err = errors.Join(err, runtime.DefaultUnstructuredConverter.FromUnstructured(tree, stored.secret)); err != nil || !metav1.IsControlledBy(live, r.s.Owner) {
		return stored, err
	}
	for _, key := range r.Keys {
		r.s.Secrets.Add("", string(stored.secret.Data[key]))
	}
	get := func(name string) string { return stored.secret.Annotations[r.Prefix+name] }
	stored.row = Row{ID: get(r.idAnnotation()), Variant: get(annotationVariant)}
	stored.previous.ID, stored.nonce = get(annotationPreviousID), get(annotationNonce)
	stored.row.CreatedAt, _ = time.Parse(time.RFC3339, get(annotationIssuedAt)) // without a time, the name has to match
	stored.previous.CreatedAt, _ = time.Parse(time.RFC3339, get(annotationPreviousTime))
	return stored, nil
}

// checkSecret fails if the Secret is lost or unusable, and warns if somebody has edited it.
func (r *credentialRun) checkSecret(recorded Row) error {
	const remedy = "restore it from a backup, or delete and recreate this resource to get a new key"
	switch secret, name := r.stored.secret, r.s.secretName; {
	case secret == nil && recorded.ID == "":
	case secret == nil || secret.DeletionTimestamp != nil && r.stored.row.ID != "":
		return &Error{Class: SecretLost, Message: fmt.Sprintf("Secret %q was deleted, and the server cannot show its key again; the operator has not revoked the key; %s", name, remedy)}
	case !metav1.IsControlledBy(secret, r.s.Owner):
		return &Error{Class: SecretConflict, Message: fmt.Sprintf("Secret %q exists and is not owned by this resource; delete it if nothing uses it, or use another name", name)}
	case r.stored.row.ID == "" || r.stored.row.Variant == "" && r.Variant != "" || !r.hasAllKeys(secret.Data):
		return &Error{Class: SecretConflict, Message: fmt.Sprintf("Secret %q lacks data or annotations that the operator wrote; %s", name, remedy)}
	case secret.Annotations[r.Prefix+annotationDigest] != r.hashData(secret.Data):
		r.s.Warn(cmp.Or(r.ModifiedReason, "SecretModified"), fmt.Sprintf("somebody has edited Secret %q, so its key may not work; %s", name, remedy))
	}
	return nil
}

func (r *credentialRun) hashData(data map[string][]byte) string {
	mac := hmac.New(sha256.New, []byte(r.s.Owner.GetUID()))
	for _, key := range r.Keys {
		fmt.Fprintf(mac, "%q", data[key])
	}
	return hex.EncodeToString(mac.Sum(nil))
}

// newSecret returns the Secret for a row. It keeps what others have added to the stored one.
func (r *credentialRun) newSecret(row, previous Row, data map[string][]byte) *corev1.Secret {
	secret := r.stored.secret.DeepCopy()
	if secret == nil {
		secret = &corev1.Secret{Type: corev1.SecretTypeOpaque, Data: map[string][]byte{}}
		secret.ObjectMeta = metav1.ObjectMeta{Namespace: r.s.Owner.GetNamespace(), Name: r.s.secretName, Labels: r.Labels, Annotations: map[string]string{}}
	}
	maps.Copy(secret.Data, data)
	maps.Copy(secret.Annotations, r.Annotations)
	record := map[string]string{
		r.idAnnotation(): row.ID, annotationIssuedAt: row.CreatedAt.UTC().Format(time.RFC3339),
		annotationVariant: r.Variant, annotationNonce: r.Nonce, annotationDigest: r.hashData(data),
	}
	if previous.ID != "" {
		record[annotationPreviousID], record[annotationPreviousTime] = previous.ID, previous.CreatedAt.UTC().Format(time.RFC3339)
	}
	for name, value := range record {
		secret.Annotations[r.Prefix+name] = value
	}
	return secret
}

// checkWritable writes the Secret in a dry run, so that a quota or a missing permission costs no key.
func (r *credentialRun) checkWritable(ctx context.Context) error {
	applier, ok := r.s.Applier.(*apply.Applier)
	if !ok { // a simulation
		return nil
	}
	data := map[string][]byte{}
	for _, key := range r.Keys {
		data[key] = []byte("-")
	}
	blank := credentialRun{Credential: r.Credential, s: r.s}
	_, err := applier.Plan(ctx, r.s.Owner, r.s.Component, blank.newSecret(Row{}, Row{}, data))
	if secret := r.stored.secret; secret != nil && secret.Immutable != nil && *secret.Immutable {
		err = errors.New("it is immutable; create it again without that field")
	}
	if err == nil && r.stored.secret != nil {
		err = r.reclaimSecret(ctx, applier)
	}
	if err != nil {
		return &Error{Class: SecretUnwritable, Message: fmt.Sprintf("no key was issued, because Secret %q cannot be written: %v", r.s.secretName, err)}
	}
	return nil
}

// reclaimSecret applies a restored Secret as it is. The applier amends only what it has applied.
func (r *credentialRun) reclaimSecret(ctx context.Context, applier *apply.Applier) error {
	old := r.stored.secret
	isOurs := func(e metav1.ManagedFieldsEntry) bool { return e.Manager == applier.FieldManager(r.s.Owner) }
	if old.Labels[apply.ComponentLabel] != "" && slices.ContainsFunc(old.ManagedFields, isOurs) {
		return nil
	}
	same := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: old.Namespace, Name: old.Name, Labels: r.Labels, Annotations: old.Annotations}, Data: old.Data}
	res, err := applier.Apply(ctx, r.s.Owner, r.s.Component, same, object.ApplyOptions{Secrets: r.s.Secrets})
	if live, ok := res.Live.(*corev1.Secret); ok {
		r.stored.secret = live
	}
	return err
}

// storeSecret writes the Secret and reads it back. If it is certain that the secret has not
// arrived, it deletes the row. If that is unknown, the next run decides.
func (r *credentialRun) storeSecret(ctx context.Context, id string, secret *corev1.Secret) error {
	before := r.stored.secret
	var writeErr, readErr error
	_ = wait.ExponentialBackoffWithContext(ctx, storeBackoff, func(ctx context.Context) (bool, error) {
		writeErr = r.writeSecret(ctx, before, secret)
		r.stored, readErr = r.readSecret(ctx)
		return readErr == nil && (writeErr == nil || r.isStored(secret)), nil
	})
	if r.isStored(secret) {
		return nil
	}
	if readErr == nil {
		_ = r.Delete(id) // the next run tries again
	}
	cause := cmp.Or(writeErr, readErr, ctx.Err(), errors.New("something else has changed it"))
	return &Error{Class: SecretUnwritable, Message: fmt.Sprintf("storing the new key in Secret %q: %v; the operator tries again", secret.Name, cause)}
}

// writeSecret fails if another process has written the Secret since it was read.
func (r *credentialRun) writeSecret(ctx context.Context, before, secret *corev1.Secret) (err error) {
	switch applier, ok := r.s.Applier.(*apply.Applier); {
	case before != nil:
		_, err = r.s.Applier.Amend(ctx, r.s.Owner, before, secret)
	case ok:
		err = applier.Create(ctx, r.s.Owner, r.s.Component, secret)
	default: // a simulation
		_, err = r.s.Applier.Apply(ctx, r.s.Owner, r.s.Component, secret)
	}
	return err
}

func (r *credentialRun) isStored(secret *corev1.Secret) bool {
	return r.stored.row.ID != "" && r.hashData(r.stored.secret.Data) == r.hashData(secret.Data)
}

// deletePrevious finishes a rotation.
func (r *credentialRun) deletePrevious(ctx context.Context) error {
	if err := r.deleteRecorded(r.stored.previous); err != nil || r.stored.previous.ID == "" {
		return err
	}
	if r.stored.previous = (Row{}); r.s.DryRun {
		return nil
	}
	secret := r.stored.secret.DeepCopy()
	delete(secret.Annotations, r.Prefix+annotationPreviousID)
	delete(secret.Annotations, r.Prefix+annotationPreviousTime)
	res, err := r.s.Applier.Amend(ctx, r.s.Owner, r.stored.secret, secret)
	if live, ok := res.Live.(*corev1.Secret); ok {
		r.stored.secret = live
	}
	return err
}
