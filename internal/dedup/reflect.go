package dedup

import (
	"bytes"
	"reflect"
)

// share replaces the parts of v that equal those of like with them, and reports whether all of v does. Both
// are addressable and have the same type. It only reads like.
func share(v, like reflect.Value) (equal bool) {
	switch v.Kind() {
	case reflect.Struct:
		return shareFields(v, like)
	case reflect.String:
		equal = v.String() == like.String()
	case reflect.Pointer, reflect.Slice, reflect.Map, reflect.Interface:
		if v.IsNil() || like.IsNil() {
			return v.IsNil() == like.IsNil()
		}
		equal = shareContent(v, like)
	default:
		return v.Comparable() && v.Equal(like)
	}
	if equal {
		v.Set(like)
	}
	return equal
}

func shareFields(v, like reflect.Value) bool {
	equal := true
	for i := range v.NumField() {
		field := v.Field(i)
		if !field.CanSet() { // unexported, as in a time or a quantity
			return reflect.DeepEqual(v.Addr().Interface(), like.Addr().Interface())
		}
		equal = share(field, like.Field(i)) && equal
	}
	return equal
}

// shareContent is share for what a pointer, slice, map or interface refers to.
func shareContent(v, like reflect.Value) bool {
	switch v.Kind() {
	case reflect.Pointer:
		return share(v.Elem(), like.Elem())
	case reflect.Slice:
		return shareItems(v, like)
	case reflect.Map:
		return shareEntries(v, like)
	default:
		return v.Elem().Type() == like.Elem().Type() && share(copyValue(v.Elem()), copyValue(like.Elem()))
	}
}

func shareItems(v, like reflect.Value) bool {
	if v.Type().Elem().Kind() == reflect.Uint8 {
		return bytes.Equal(v.Bytes(), like.Bytes())
	}
	equal := v.Len() == like.Len()
	for i := range min(v.Len(), like.Len()) {
		equal = share(v.Index(i), like.Index(i)) && equal
	}
	return equal
}

func shareEntries(v, like reflect.Value) bool {
	equal, t := v.Len() == like.Len(), v.Type()
	key, ours, theirs := reflect.New(t.Key()).Elem(), reflect.New(t.Elem()).Elem(), reflect.New(t.Elem()).Elem()
	for it := like.MapRange(); it.Next(); {
		key.SetIterKey(it)
		value := v.MapIndex(key)
		if !value.IsValid() {
			equal = false
			continue
		}
		ours.Set(value)
		theirs.SetIterValue(it)
		equal = share(ours, theirs) && equal
		v.SetMapIndex(key, ours) // replaces the key, too
	}
	return equal
}

// copyValue returns an addressable, shallow copy.
func copyValue(v reflect.Value) reflect.Value {
	copied := reflect.New(v.Type()).Elem()
	copied.Set(v)
	return copied
}
