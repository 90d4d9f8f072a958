#!/bin/sh
# Generates deep copies and CRDs. Usage, from the repository's root: generate.sh CONTROLLER-GEN
set -eu
dir=operators/terdut/crd
"$1" object crd paths=./operators/terdut/v1alpha1 output:crd:dir=$dir

# The descriptions of Kubernetes' types under spec.pod would more than double the file.
file=$dir/terdut.ryuvia.com_terdutservers.yaml
awk '
	{ depth = match($0, /[^ ]/) }
	skip && (depth == 0 || depth > skip) { next }
	{ skip = 0 }
	depth && depth <= pod { pod = 0 }
	$1 == "pod:" { pod = depth }
	pod && depth > pod + 6 && $1 == "description:" { skip = depth; next }
	{ print }
' $file >$file.tmp
mv $file.tmp $file
