# component credentials
apiVersion: v1
kind: Secret
metadata:
  labels:
    app.kubernetes.io/instance: terdut
    app.kubernetes.io/managed-by: terdut-operator
    app.kubernetes.io/name: terdut-server
  name: terdut-operator-key
  namespace: oncall
type: Opaque
---
# component workload
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/instance: terdut
    app.kubernetes.io/managed-by: terdut-operator
    app.kubernetes.io/name: terdut-server
  name: terdut
  namespace: oncall
spec:
  ports:
  - name: http
    port: 8080
    protocol: TCP
    targetPort: http
  selector:
    app.kubernetes.io/instance: terdut
    app.kubernetes.io/managed-by: terdut-operator
    app.kubernetes.io/name: terdut-server
  type: ClusterIP
---
# component workload
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/instance: terdut
    app.kubernetes.io/managed-by: terdut-operator
    app.kubernetes.io/name: terdut-server
  name: terdut
  namespace: oncall
spec:
  progressDeadlineSeconds: 600
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/instance: terdut
      app.kubernetes.io/managed-by: terdut-operator
      app.kubernetes.io/name: terdut-server
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
    type: RollingUpdate
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: terdut
        app.kubernetes.io/managed-by: terdut-operator
        app.kubernetes.io/name: terdut-server
    spec:
      automountServiceAccountToken: false
      containers:
      - env:
        - name: TERDUT_OPERATOR_KEY
          valueFrom:
            secretKeyRef:
              key: token
              name: terdut-operator-key
        - name: TERDUT_DATABASE_URL
          value: postgres://terdut@db/terdut
        - name: TERDUT_LISTEN_ADDR
          value: :8080
        - name: TERDUT_SWEEPER_STALE_AFTER
          value: 6h
        - name: TERDUT_SWEEPER_ARCHIVE_AFTER
          value: 168h
        - name: TERDUT_NTFY_REPEAT_EVERY
          value: 15m
        - name: TERDUT_OIDC_ENABLED
          value: "false"
        - name: TERDUT_OIDC_TRUST_EMAIL
          value: "false"
        - name: TERDUT_SESSION_MAX_AGE
          value: 12h
        - name: TERDUT_PASSWORD_LOGIN
          value: "true"
        image: git.ryuvia.com/niklas/terdut-server:v0.36.0
        imagePullPolicy: IfNotPresent
        livenessProbe:
          failureThreshold: 3
          httpGet:
            path: /healthz
            port: http
          periodSeconds: 20
        name: server
        ports:
        - containerPort: 8080
          name: http
          protocol: TCP
        readinessProbe:
          failureThreshold: 3
          httpGet:
            path: /healthz
            port: http
          periodSeconds: 10
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 60
          httpGet:
            path: /healthz
            port: http
          periodSeconds: 5
        volumeMounts:
        - mountPath: /tmp
          name: terdut-tmp
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      volumes:
      - emptyDir: {}
        name: terdut-tmp
