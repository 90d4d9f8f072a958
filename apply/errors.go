package apply

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
)

// ConflictError says that an object belongs to somebody else.
type ConflictError struct {
	Key        object.Key
	Holder     string // the other owner, or a field manager
	Controller string // the other owner, if it controls the object; else empty
	Consent    string // what allows the owner to take the object over; empty if nothing does
}

func (e *ConflictError) Error() string {
	text := fmt.Sprintf("%s belongs to %s; rename one of the two, or delete the other", e.Key.Short(), e.Holder)
	if e.Consent != "" {
		text += ", or, to have it taken over, " + e.Consent
	}
	return text
}

// ConditionReason is the reason that a condition shows for this error.
func (e *ConflictError) ConditionReason() condition.Reason { return condition.Conflict }

// DeniedError says that the server forbids a request: a permission is missing or, where Verb is
// empty, a quota or a policy refuses it.
type DeniedError struct {
	Verb     string // get, patch, delete, create and patch, escalate; empty if no permission is missing
	Resource string // statefulsets.apps
	Scope    string // namespace "shop", or the cluster
	Cause    error  // what the server said

	namespace string
}

func (e *DeniedError) Error() string {
	if e.Verb == "" {
		return fmt.Sprintf("the API server refuses %s in %s: %v", e.Resource, e.Scope, e.Cause)
	}
	return fmt.Sprintf("may not %s %s in %s: %v", e.Verb, e.Resource, e.Scope, e.Cause)
}

func (e *DeniedError) Unwrap() error { return e.Cause }

// ConditionReason is the reason that a condition shows for this error.
func (e *DeniedError) ConditionReason() condition.Reason {
	if e.Verb == "" {
		return condition.Error
	}
	return condition.PermissionDenied
}

// addMissingPermissions puts the missing verbs into a [*DeniedError]. Only its text tells a missing
// permission from a quota or a policy, so this asks the server. It returns any other error as it is.
func (a *Applier) addMissingPermissions(ctx context.Context, err error) error {
	e, ok := errors.AsType[*DeniedError](err)
	if !ok {
		return err
	}
	verbs := []string{e.Verb}
	if e.Verb == "create" { // by an apply
		verbs = append(verbs, "patch")
	}
	resource, group, _ := strings.Cut(e.Resource, ".")
	e.Verb = strings.Join(slices.DeleteFunc(verbs, func(verb string) bool {
		return a.isAllowed(ctx, authorizationv1.ResourceAttributes{Namespace: e.namespace, Verb: verb, Group: group, Resource: resource})
	}), " and ")
	return e
}

// addMissingFinalizerPermission is addMissingPermissions for an apply. Where the admission plugin
// OwnerReferencesPermissionEnforcement runs, an object whose reference blocks the deletion of its
// owner takes the permission to set finalizers of the owner. Only its text tells that refusal from
// one by a quota, so the error names the missing rule next to the server's answer.
func (a *Applier) addMissingFinalizerPermission(ctx context.Context, req request, err error) error {
	err = a.addMissingPermissions(ctx, err)
	e, ok := errors.AsType[*DeniedError](err)
	if !ok || e.Verb != "" || a.explainEscalation(ctx, req, e) || req.options.Ownership != object.Controlled {
		return err
	}
	owners, unknown := a.client.RESTMapper().RESTMapping(req.ownerKey.GVK.GroupKind(), req.ownerKey.GVK.Version)
	if unknown != nil {
		return err
	}
	group, resource := owners.Resource.Group, owners.Resource.Resource
	if !a.isAllowed(ctx, authorizationv1.ResourceAttributes{Namespace: req.ownerKey.Namespace, Verb: "update", Group: group, Resource: resource, Subresource: "finalizers"}) {
		e.Cause = fmt.Errorf("%w; if that is about blockOwnerDeletion, the missing rule is {apiGroups: [%q], resources: [%q], verbs: [update]}", e.Cause, group, resource+"/finalizers")
	}
	return e
}

// isAllowed asks the server by a SelfSubjectAccessReview.
func (a *Applier) isAllowed(ctx context.Context, what authorizationv1.ResourceAttributes) bool {
	review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: &what}}
	return a.client.Create(ctx, review) == nil && review.Status.Allowed
}

// classifyError turns the refusal of a request into a wait, a missing permission or an invalid
// object; any other error gets the verb and the object. It reads the status of the answer, and
// its text only in [isTooLarge].
func classifyError(err error, verb string, key object.Key) error {
	var known interface{ ConditionReason() condition.Reason }
	switch {
	case errors.As(err, &known):
		return err
	case meta.IsNoMatchError(err):
		return condition.NewWait(
			fmt.Sprintf("the cluster does not serve %s (%s); install its CustomResourceDefinition", key.GVK.Kind, key.GVK.GroupVersion()),
			noMatchRetry)

	case apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause):
		return condition.NewWait(fmt.Sprintf("namespace %q is being deleted", key.Namespace), namespaceRetry)
	case apierrors.IsNotFound(err) && resourceName(err, key) == "namespaces":
		return condition.NewWait(fmt.Sprintf("namespace %q does not exist yet", key.Namespace), namespaceRetry)
	case apierrors.IsTooManyRequests(err):
		wait := condition.NewWait(fmt.Sprintf("the API server is busy and asks to wait before %s %s", gerunds[verb], key.Short()), cmp.Or(retryAfter(err), throttledRetry))
		wait.Throttled = true
		return wait
	case retryAfter(err) > 0:
		return condition.NewWait(fmt.Sprintf("the API server is busy and asks to wait before %s %s", gerunds[verb], key.Short()), retryAfter(err))
	case apierrors.IsForbidden(err):
		return &DeniedError{Verb: verb, Resource: resourceName(err, key), Scope: formatScope(key), Cause: err, namespace: key.Namespace}
	case isTooLarge(err):
		return &condition.InvalidError{
			Field: key.Short(), Problem: fmt.Sprintf("it is too large for the cluster to store: %v", err), RequeueAfter: unreadableRetry,
			Fix: "make it smaller, or split it into several objects; by default etcd stores 1.5 MiB, including status and managed fields",
		}
	case apierrors.IsInvalid(err) && len(causes(err)) > 0:
		return &condition.InvalidError{Field: key.Short(), Problem: "the API server refuses it: " + formatCauses(causes(err)), RequeueAfter: unreadableRetry}
	default:
		return fmt.Errorf("%s %s: %w", gerunds[verb], key.Short(), err)
	}
}

// causes returns what the server names as wrong in an object that it refuses.
func causes(err error) []metav1.StatusCause {
	var status apierrors.APIStatus
	if !errors.As(err, &status) || status.Status().Details == nil {
		return nil
	}
	return status.Status().Details.Causes
}

// formatCauses writes causes for people, each with its field.
func formatCauses(causes []metav1.StatusCause) string {
	texts := make([]string, 0, len(causes))
	for _, c := range causes {
		texts = append(texts, strings.TrimPrefix(c.Field+": "+c.Message, ": "))
	}
	return strings.Join(slices.Compact(texts), "; ")
}

// throttledRetry is the first delay after a 429 that names none.
const throttledRetry = 10 * time.Second

// retryAfter returns how long the server asks to wait before the next attempt.
func retryAfter(err error) time.Duration {
	seconds, _ := apierrors.SuggestsClientDelay(err)
	return time.Duration(seconds) * time.Second
}

var gerunds = map[string]string{"create": "creating", "update": "updating", "get": "reading", "patch": "applying", "delete": "deleting", "list": "listing"}

func formatScope(key object.Key) string {
	if key.Namespace == "" {
		return "the cluster"
	}
	return fmt.Sprintf("namespace %q", key.Namespace)
}

// resourceName names the resource as the server does or, where it does not, by its kind.
func resourceName(err error, key object.Key) string {
	var status apierrors.APIStatus
	if errors.As(err, &status) {
		if d := status.Status().Details; d != nil && d.Kind != "" {
			return strings.TrimSuffix(d.Kind+"."+d.Group, ".")
		}
	}
	return key.GVK.GroupKind().String()
}

// isUnreadable reports whether the server could not decode what was applied: a field that its
// schema does not know, a value of another type, a key that occurs twice. The answer has no reason
// of its own, and a store in trouble can answer alike, so it takes two such answers to be sure.
func isUnreadable(err error) bool {
	if err == nil {
		return false
	}
	var status apierrors.APIStatus
	if !errors.As(err, &status) {
		return false
	}
	s := status.Status()
	return s.Code == http.StatusInternalServerError && s.Reason == metav1.StatusReasonUnknown && s.Details == nil && !isTooLarge(err)
}

// isTooLarge reports whether an object exceeds the limit of the API server, of its etcd client or of
// etcd. The server passes the last two on as internal errors, which only their message tells apart.
func isTooLarge(err error) bool {
	var status apierrors.APIStatus
	if !errors.As(err, &status) {
		return false
	}
	s := status.Status()
	byStorage := strings.Contains(s.Message, "etcdserver: request is too large") || strings.Contains(s.Message, "message larger than max")
	return s.Code == http.StatusRequestEntityTooLarge || s.Code == http.StatusInternalServerError && byStorage
}

// unreadableError returns the error for that. The server's text names the field.
func unreadableError(err error, key object.Key) error {
	return &condition.InvalidError{
		Field: key.Short(), Problem: fmt.Sprintf("the API server cannot read it: %v", err),
		Fix: "correct what is named, or install the version of the kind that knows it", RequeueAfter: unreadableRetry,
	}
}

// terminatingError returns the wait for an object that is being deleted.
func terminatingError(key object.Key) error {
	return &condition.WaitError{Message: key.Short() + " is being deleted"}
}

// replacedError returns the wait for an object that somebody deletes and creates again.
func replacedError(key object.Key) error {
	return &condition.WaitError{Message: key.Short() + " is being replaced"}
}

// requireName returns an error for an object without a name.
func requireName(obj object.Object, key object.Key) error {
	switch {
	case obj.GetName() != "":
		return nil
	case obj.GetGenerateName() != "":
		return &condition.InvalidError{
			Field: fmt.Sprintf("%s %s…", key.GVK.Kind, obj.GetGenerateName()), Problem: "it has generateName and no name, so that every pass would make another one",
			Fix: "give it a name made of what it is for",
		}
	default:
		return &condition.InvalidError{Field: key.GVK.Kind, Problem: "it has no name", Fix: "give it one"}
	}
}

// isObjectReplaced reports whether the object of a request is not the one that was read: it exists
// although it did not (409), or has another UID (422 on metadata.uid).
func isObjectReplaced(err error) bool {
	switch {
	case err == nil:
		return false
	case apierrors.IsConflict(err):
		return true
	case apierrors.IsInvalid(err):
		return slices.ContainsFunc(causes(err), func(c metav1.StatusCause) bool { return c.Field == "metadata.uid" })
	}
	return false
}

// isPreconditionFailed reports whether the server refused a write because the object has changed: its
// version is another one, or a test of the patch failed. Unlike an invalid object, that has no cause.
func isPreconditionFailed(err error) bool {
	return apierrors.IsConflict(err) || apierrors.IsInvalid(err) && len(causes(err)) == 0
}

// isFieldConflict reports whether the server refused an apply without force, because another manager
// owns one of its fields with another value.
func isFieldConflict(err error) bool {
	return apierrors.IsConflict(err) && apierrors.HasStatusCause(err, metav1.CauseTypeFieldManagerConflict)
}

// isRejection reports whether the server does not accept an object.
func isRejection(err error) bool {
	return apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err)
}
