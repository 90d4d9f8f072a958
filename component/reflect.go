package component

// The table of kinds has the place of a pod template as a path, and only reflection can follow that in a typed object.

import (
	"reflect"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/armature-go/armature/object"
)

// findTypedTemplate returns the pod template at a dotted path; nil if the object has no Go field there.
func findTypedTemplate(obj object.Object, path string) *corev1.PodTemplateSpec {
	v := reflect.ValueOf(obj)
	for name := range strings.SplitSeq(path, ".") {
		if v = reflect.Indirect(v); v.Kind() != reflect.Struct || name == "" {
			return nil
		}
		v = v.FieldByName(strings.ToUpper(name[:1]) + name[1:])
	}
	if !v.CanAddr() {
		return nil
	}
	template, _ := reflect.TypeAssert[*corev1.PodTemplateSpec](v.Addr())
	return template
}
