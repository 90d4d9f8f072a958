{{- $watched := include "%NAME%.namespaces" . | fromJsonArray }}
{{- $file := ternary "generated/roles-block-owner-deletion.yaml" "generated/roles.yaml" .Values.rbac.blockOwnerDeletion }}
{{- $printed := .Files.Get $file | replace "%RELEASE%" .Release.Namespace }}
{{- $roles := (include "%NAME%.webhooks" . | fromYaml).roles | default list }}
{{- range $watched }}
  {{- $roles = concat $roles ($printed | replace "%WATCHED%" . | fromYaml).eachNamespace }}
{{- else }}
  {{- $roles = concat $roles ($printed | fromYaml).allNamespaces }}
{{- end }}
{{- if .Values.sharded }}
  {{- $roles = concat $roles (.Files.Get "generated/roles-sharded.yaml" | replace "%RELEASE%" .Release.Namespace | fromYaml).roles }}
{{- end }}
{{- $rulesByNamespace := dict }}
{{- range $roles }}
  {{- $_ := set $rulesByNamespace .namespace (concat (get $rulesByNamespace .namespace | default list) .rules | uniq) }}
{{- end -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: '%NAME%'
  namespace: {{ quote .Release.Namespace }}
{{- range $namespace, $rules := $rulesByNamespace }}
{{- $kind := "ClusterRole" }}
{{- $metadata := dict "name" (print "%NAME%." $.Release.Namespace) }}
{{- if $namespace }}
  {{- $kind = "Role" }}
  {{- $_ := set $metadata "namespace" $namespace }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata: {{- toYaml $metadata | nindent 2 }}
rules: {{- toYaml $rules | nindent 0 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata: {{- toYaml $metadata | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ $kind }}
  name: {{ quote $metadata.name }}
subjects:
- kind: ServiceAccount
  name: '%NAME%'
  namespace: {{ quote $.Release.Namespace }}
{{- end }}
