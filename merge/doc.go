// Package merge folds layers of configuration into one value, and records which layer set what.
//
// [Fold] merges JSON trees by [Rules]. [Typed] merges Go structs by their tags. [Patch] and
// [PatchObject] apply strategic merge patches to Kubernetes types.
//
// In all of them a later layer wins, and a null field erases what is beneath it and does not appear
// in the result. They do not change their inputs, and share no memory with them. They refuse a bad
// layer with an [*Error].
package merge
