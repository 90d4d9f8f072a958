{{- $watched := include "%NAME%.namespaces" . | fromJsonArray }}
{{- $webhooks := include "%NAME%.webhooks" . | fromYaml }}
{{- range $webhooks.objects }}
{{- range .webhooks }}
  {{- if $watched }}
    {{- $_ := set (first .namespaceSelector.matchExpressions) "values" $watched }}
  {{- else }}
    {{- $_ := unset . "namespaceSelector" }}
  {{- end }}
{{- end }}
---
{{ toYaml . }}
{{- end }}
{{- range $webhooks.crds }}
---
{{ toYaml . }}
{{- end }}
