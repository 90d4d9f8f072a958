{{/* The watched namespaces as a JSON list; empty means all. */}}
{{- define "terdut-operator.namespaces" -}}
{{- range keys (omit .Values.rbac "namespaced" "namespaces" "blockOwnerDeletion") }}
  {{- fail (printf "rbac.%s is unknown; use rbac.namespaced or rbac.namespaces" .) }}
{{- end }}
{{- $namespaces := .Values.rbac.namespaces | default list | toStrings | uniq | sortAlpha }}
{{- if and .Values.rbac.namespaced $namespaces }}
  {{- fail "set either rbac.namespaced or rbac.namespaces, not both" }}
{{- end }}
{{- range $namespaces }}
  {{- if not (regexMatch "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$" .) }}
    {{- fail (printf "%q in rbac.namespaces is not a namespace" .) }}
  {{- end }}
{{- end }}
{{- ternary (list .Release.Namespace) $namespaces .Values.rbac.namespaced | toJson }}
{{- end }}

{{/* What the operator has printed about its webhooks for these values; empty if they are off. */}}
{{- define "terdut-operator.webhooks" -}}
{{- if (.Values.webhooks).enabled }}
  {{- $file := ternary "generated/webhooks-cert-manager.yaml" "generated/webhooks.yaml" .Values.webhooks.certManager }}
  {{- .Files.Get $file | replace "%RELEASE%" .Release.Namespace }}
{{- else if (.Files.Get "generated/webhooks.yaml" | fromYaml).crds }}
  {{- fail "terdut-operator converts between versions of its kinds; leave webhooks.enabled on" }}
{{- end }}
{{- end }}
