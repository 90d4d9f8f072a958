{{- $webhooks := include "terdut-operator.webhooks" . | fromYaml -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: 'terdut-operator'
  namespace: {{ quote .Release.Namespace }}
spec:
  replicas: {{ .Values.replicas }}
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {app: 'terdut-operator'}
  template:
    metadata:
      labels: {app: 'terdut-operator'}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: 'terdut-operator'
      securityContext: {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- range $field := list "imagePullSecrets" "nodeSelector" "tolerations" "affinity" }}
      {{- with index $.Values $field }}
      {{ $field }}: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      containers:
      - name: operator
        image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default (replace "+" "_" .Chart.AppVersion) }}"
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        args:
        - run
        - --health=:8081
        - --metrics=:8080
        - --lease-namespace={{ .Release.Namespace }}
        {{- with include "terdut-operator.namespaces" . | fromJsonArray }}
        - --namespaces={{ join "," . }}
        {{- end }}
        {{- if $webhooks }}
        - --webhook-namespace={{ .Release.Namespace }}
        {{- end }}
        {{- with $webhooks.certDir }}
        - --webhook-cert-dir={{ . }}
        {{- end }}
        {{- if .Values.sharded }}
        - --sharded
        {{- end }}
        {{- range .Values.extraArgs }}
        - {{ quote . }}
        {{- end }}
        {{- with .Values.env }}
        env: {{- toYaml . | nindent 8 }}
        {{- end }}
        ports:
        - {name: health, containerPort: 8081}
        - {name: metrics, containerPort: 8080}
        {{- if $webhooks }}
        - {name: webhooks, containerPort: 9443}
        lifecycle: {preStop: {sleep: {seconds: 5}}} # serve until the pod has left the Service
        {{- end }}
        livenessProbe: {httpGet: {path: /healthz, port: health}, timeoutSeconds: 5, failureThreshold: 6}
        readinessProbe: {httpGet: {path: /readyz, port: health}, timeoutSeconds: 5, periodSeconds: 5}
        resources: {{- toYaml .Values.resources | nindent 10 }}
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
      {{- with $webhooks.certDir }}
        volumeMounts:
        - {name: certificate, mountPath: {{ quote . }}, readOnly: true}
      volumes:
      - name: certificate
        secret:
          secretName: {{ $webhooks.certSecret }}
      {{- end }}
