{{- with .Values.terdutServer }}
{{- if .enabled }}
{{- $namespace := .namespace | default $.Release.Namespace | toString }}
{{- $watched := include "terdut-operator.namespaces" $ | fromJsonArray }}
{{- if and $watched (not (has $namespace $watched)) }}
  {{- fail (printf "the operator would not see the TerdutServer; add %s to rbac.namespaces" $namespace) }}
{{- end }}
{{- if not .spec.database }}
  {{- fail "set terdutServer.spec.database" }}
{{- end -}}
apiVersion: terdut.ryuvia.com/v1alpha1
kind: TerdutServer
metadata:
  name: {{ quote .name }}
  namespace: {{ quote $namespace }}
spec: {{- toYaml .spec | nindent 2 }}
{{- end }}
{{- end }}
