# Code generated from charts/terdut-operator by make golden. DO NOT EDIT.
---
# Source: terdut-operator/templates/operator-rbac.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: 'terdut-operator'
  namespace: "terdut-system"
---
# Source: terdut-operator/templates/operator-rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: terdut-operator.terdut-system
rules:
- apiGroups:
  - terdut.ryuvia.com
  resources:
  - terdutservers
  verbs:
  - list
  - watch
- apiGroups:
  - terdut.ryuvia.com
  resources:
  - terdutservers/status
  - terdutteams/status
  - terdutalertsources/status
  verbs:
  - patch
- apiGroups:
  - ""
  resources:
  - secrets
  - services
  verbs:
  - get
  - list
  - watch
  - create
  - patch
  - delete
- apiGroups:
  - apps
  resources:
  - deployments
  verbs:
  - get
  - list
  - watch
  - create
  - patch
  - delete
- apiGroups:
  - policy
  resources:
  - poddisruptionbudgets
  verbs:
  - get
  - list
  - watch
  - create
  - patch
  - delete
- apiGroups:
  - autoscaling
  resources:
  - horizontalpodautoscalers
  verbs:
  - get
  - list
  - watch
  - create
  - patch
  - delete
- apiGroups:
  - acid.zalan.do
  resources:
  - postgresqls
  verbs:
  - list
  - watch
- apiGroups:
  - postgresql.cnpg.io
  resources:
  - clusters
  verbs:
  - list
  - watch
- apiGroups:
  - ""
  resources:
  - pods
  - namespaces
  verbs:
  - list
  - watch
- apiGroups:
  - events.k8s.io
  resources:
  - events
  verbs:
  - list
  - watch
  - create
  - patch
- apiGroups:
  - terdut.ryuvia.com
  resources:
  - terdutteams
  - terdutalertsources
  verbs:
  - list
  - watch
  - patch
---
# Source: terdut-operator/templates/operator-rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: terdut-operator.terdut-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: "terdut-operator.terdut-system"
subjects:
- kind: ServiceAccount
  name: 'terdut-operator'
  namespace: "terdut-system"
---
# Source: terdut-operator/templates/operator-rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: terdut-operator.terdut-system
  namespace: terdut-system
rules:
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - create
- apiGroups:
  - coordination.k8s.io
  resourceNames:
  - terdut-operator
  resources:
  - leases
  verbs:
  - get
  - update
- apiGroups:
  - ""
  resources:
  - events
  verbs:
  - create
---
# Source: terdut-operator/templates/operator-rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: terdut-operator.terdut-system
  namespace: terdut-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: "terdut-operator.terdut-system"
subjects:
- kind: ServiceAccount
  name: 'terdut-operator'
  namespace: "terdut-system"
---
# Source: terdut-operator/templates/operator-deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: 'terdut-operator'
  namespace: "terdut-system"
spec:
  replicas: 2
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {app: 'terdut-operator'}
  template:
    metadata:
      labels: {app: 'terdut-operator'}
    spec:
      serviceAccountName: 'terdut-operator'
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: operator
        image: "terdut-operator:0.1.0"
        imagePullPolicy: IfNotPresent
        args:
        - run
        - --health=:8081
        - --metrics=:8080
        - --lease-namespace=terdut-system
        ports:
        - {name: health, containerPort: 8081}
        - {name: metrics, containerPort: 8080}
        livenessProbe: {httpGet: {path: /healthz, port: health}, timeoutSeconds: 5, failureThreshold: 6}
        readinessProbe: {httpGet: {path: /readyz, port: health}, timeoutSeconds: 5, periodSeconds: 5}
        resources:
          limits:
            memory: 256Mi
          requests:
            cpu: 50m
            memory: 64Mi
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
