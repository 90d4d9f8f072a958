// Package crd has the definitions of the platform's kinds, for clusters without the platform's operators.
package crd

import "embed"

// FS has one YAML file for each kind.
//
//go:embed *.yaml
var FS embed.FS
