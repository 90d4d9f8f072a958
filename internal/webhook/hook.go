// Package webhook serves the admission and conversion webhooks of an operator, and describes them to the API server.
package webhook

import (
	"context"
	"net/http"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
	"sigs.k8s.io/controller-runtime/pkg/webhook/conversion"

	"github.com/armature-go/armature/object"
)

// Hook validates, defaults or converts one version of a kind.
type Hook struct {
	action     action
	object     object.Object                            // empty; the hub of a conversion
	newHandler func(*runtime.Scheme) admission.Handler  // for admission
	spoke      conversion.SpokeConverter[object.Object] // for conversion
}

// action is what a hook does, with the kind of object that tells the API server about it.
type action struct{ verb, group, kind, resource string }

var (
	defaulting = action{"default", "admissionregistration.k8s.io", "MutatingWebhookConfiguration", "mutatingwebhookconfigurations"}
	validating = action{"validate", "admissionregistration.k8s.io", "ValidatingWebhookConfiguration", "validatingwebhookconfigurations"}
	converting = action{"convert", "apiextensions.k8s.io", "CustomResourceDefinition", "customresourcedefinitions"}
)

// Validating implements operator.Validating.
func Validating[T object.Object](validate func(old, obj T) ([]string, field.ErrorList)) Hook {
	handle := func(_ context.Context, req admission.Request) admission.Response {
		obj, err := decodeObject[T](req.Object)
		if err != nil {
			return admission.Errored(http.StatusBadRequest, err)
		}
		old, _ := decodeObject[T](req.OldObject) // users must be able to repair an object that does not decode
		warnings, errs := validate(old, obj)
		response := admission.Allowed("").WithWarnings(warnings...)
		if len(errs) > 0 {
			invalid := apierrors.NewInvalid(schema.GroupKind{Group: req.Kind.Group, Kind: req.Kind.Kind}, obj.GetName(), errs)
			response.Allowed, response.Result = false, &invalid.ErrStatus
		}
		return response
	}
	return Hook{action: validating, object: object.New[T](), newHandler: func(*runtime.Scheme) admission.Handler {
		return skipUnchanged[T](handle)
	}}
}

// Defaulting implements operator.Defaulting.
func Defaulting[T object.Object](setDefaults func(T)) Hook {
	return Hook{action: defaulting, object: object.New[T](), newHandler: func(scheme *runtime.Scheme) admission.Handler {
		return skipUnchanged[T](admission.WithDefaulter[T](scheme, defaulter[T](setDefaults)).Handler.Handle)
	}}
}

type defaulter[T object.Object] func(T)

// Default implements [admission.Defaulter].
func (d defaulter[T]) Default(_ context.Context, obj T) error {
	d(obj)
	return nil
}

// Converting implements operator.Converting.
func Converting[Hub, Spoke object.Object](toHub func(Spoke, Hub) error, fromHub func(Hub, Spoke) error) Hook {
	spoke := conversion.NewSpokeConverter(object.Object(object.New[Spoke]()), adaptConversion(fromHub), adaptConversion(toHub))
	return Hook{action: converting, object: object.New[Hub](), spoke: spoke}
}

// adaptConversion returns a conversion of untyped objects that copies the metadata first.
func adaptConversion[From, To object.Object](convert func(From, To) error) func(context.Context, object.Object, object.Object) error {
	return func(_ context.Context, from, to object.Object) error {
		objectMeta(from).DeepCopyInto(objectMeta(to))
		return convert(from.(From), to.(To)) //nolint:errcheck // NewSet has checked the kinds
	}
}

func objectMeta(obj object.Object) *metav1.ObjectMeta {
	return obj.(metav1.ObjectMetaAccessor).GetObjectMeta().(*metav1.ObjectMeta) //nolint:errcheck // every API type embeds it
}

// needsAdmission is the condition, in CEL, under which the API server calls a webhook. It lets
// finalizers and labels change even while the operator is down.
const needsAdmission = `oldObject == null || !has(oldObject.metadata.deletionTimestamp) && [object, oldObject].exists(o, ` +
	`o.exists(k, !(k in ['metadata', 'status']) && !(k in object && k in oldObject && object[k] == oldObject[k])))`

// skipUnchanged admits the same updates as [needsAdmission], and also those of a Go client that
// only spells a value differently, such as 1m0s for 1m.
func skipUnchanged[T object.Object](next admission.HandlerFunc) admission.HandlerFunc {
	return func(ctx context.Context, req admission.Request) admission.Response {
		old, oldErr := decodeObject[T](req.OldObject)
		obj, err := decodeObject[T](req.Object)
		if oldErr == nil && err == nil && (old.GetDeletionTimestamp() != nil || hasSameContent(old, obj)) {
			return admission.Allowed("")
		}
		return next(ctx, req)
	}
}

func hasSameContent(a, b object.Object) bool {
	treeA, errA := runtime.DefaultUnstructuredConverter.ToUnstructured(a)
	treeB, errB := runtime.DefaultUnstructuredConverter.ToUnstructured(b)
	for _, key := range []string{"metadata", "status"} {
		delete(treeA, key)
		delete(treeB, key)
	}
	return errA == nil && errB == nil && equality.Semantic.DeepEqual(treeA, treeB)
}

// decodeObject returns nil and an error if there is no object, or it does not fit the type.
func decodeObject[T object.Object](raw runtime.RawExtension) (T, error) {
	obj := object.New[T]()
	if err := json.Unmarshal(raw.Raw, obj); err != nil {
		var none T
		return none, err
	}
	return obj, nil
}
