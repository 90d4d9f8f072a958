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
    port: 80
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
  replicas: 3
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
      annotations:
        note: kept
      labels:
        app.kubernetes.io/instance: terdut
        app.kubernetes.io/managed-by: terdut-operator
        app.kubernetes.io/name: terdut-server
        tier: paging
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - topologyKey: rack
      automountServiceAccountToken: false
      containers:
      - env:
        - name: TERDUT_OPERATOR_KEY
          valueFrom:
            secretKeyRef:
              key: token
              name: terdut-operator-key
        - name: PGPASSWORD
          valueFrom:
            secretKeyRef:
              key: password
              name: keys
        - name: TERDUT_DATABASE_URL
          value: postgres://terdut@db/terdut
        - name: TERDUT_LISTEN_ADDR
          value: :8080
        - name: TERDUT_PUBLIC_URL
          value: https://terdut.example.com
        - name: TERDUT_SWEEPER_STALE_AFTER
          value: 1h
        - name: TERDUT_SWEEPER_ARCHIVE_AFTER
          value: 2h
        - name: TERDUT_NTFY_URL
          value: http://ntfy
        - name: TERDUT_NTFY_FALLBACK_TOPIC
          value: all
        - name: TERDUT_NTFY_REPEAT_EVERY
          value: 0s
        - name: TERDUT_NTFY_TOKEN
          valueFrom:
            secretKeyRef:
              key: token
              name: keys
        - name: TERDUT_OIDC_ENABLED
          value: "true"
        - name: TERDUT_OIDC_ISSUER
          value: https://sso.example.com
        - name: TERDUT_OIDC_CLIENT_ID
          value: terdut
        - name: TERDUT_OIDC_CLIENT_SECRET
          valueFrom:
            secretKeyRef:
              key: client-secret
              name: keys
        - name: TERDUT_OIDC_NAME
          value: SSO
        - name: TERDUT_OIDC_SCOPES
          value: openid profile email
        - name: TERDUT_OIDC_ALLOWED_GROUPS
          value: a,b
        - name: TERDUT_OIDC_ADMIN_GROUP
          value: a
        - name: TERDUT_OIDC_USERNAME_CLAIM
          value: preferred_username
        - name: TERDUT_OIDC_EMAIL_CLAIM
          value: email
        - name: TERDUT_OIDC_GROUPS_CLAIM
          value: groups
        - name: TERDUT_OIDC_TRUST_EMAIL
          value: "true"
        - name: TERDUT_SESSION_MAX_AGE
          value: 12h
        - name: TERDUT_PASSWORD_LOGIN
          value: "false"
        - name: TZ
          value: UTC
        envFrom:
        - configMapRef:
            name: more
        image: example.com/terdut@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
        imagePullPolicy: Always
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
        resources:
          requests:
            cpu: 100m
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            add:
            - NET_BIND_SERVICE
            drop:
            - ALL
          readOnlyRootFilesystem: false
        startupProbe:
          failureThreshold: 60
          httpGet:
            path: /healthz
            port: http
          periodSeconds: 5
        volumeMounts:
        - mountPath: /tmp
          name: scratch
      enableServiceLinks: false
      hostAliases:
      - hostnames:
        - db
        ip: 192.0.2.1
      imagePullSecrets:
      - name: pull
      nodeSelector:
        pool: system
      priorityClassName: high
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: terdut
      terminationGracePeriodSeconds: 5
      tolerations:
      - key: dedicated
        operator: Exists
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: zone
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - emptyDir:
          medium: Memory
        name: scratch
---
# component workload
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  labels:
    app.kubernetes.io/instance: terdut
    app.kubernetes.io/managed-by: terdut-operator
    app.kubernetes.io/name: terdut-server
  name: terdut
  namespace: oncall
spec:
  maxReplicas: 5
  metrics:
  - resource:
      name: cpu
      target:
        averageUtilization: 80
        type: Utilization
    type: Resource
  minReplicas: 2
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: terdut
---
# component budget
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/instance: terdut
    app.kubernetes.io/managed-by: terdut-operator
    app.kubernetes.io/name: terdut-server
  name: terdut
  namespace: oncall
spec:
  maxUnavailable: 50%
  selector:
    matchLabels:
      app.kubernetes.io/instance: terdut
      app.kubernetes.io/managed-by: terdut-operator
      app.kubernetes.io/name: terdut-server
