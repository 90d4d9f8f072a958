# component setup
apiVersion: v1
kind: ServiceAccount
metadata:
  annotations:
    armature.dev/behavior-version: "1"
  labels:
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    team: blue
  name: store-c
  namespace: ns
---
# component setup
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    team: blue
  name: store-c
  namespace: ns
rules:
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - get
---
# component setup
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    team: blue
  name: store-c
  namespace: ns
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: store-c
subjects:
- kind: ServiceAccount
  name: store-c
  namespace: ns
---
# component setup
apiVersion: v1
kind: Secret
metadata:
  labels:
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    team: blue
  name: c-key
  namespace: ns
---
# component db.a
apiVersion: v1
data:
  db.properties: |
    mode=default
    port=5000
  jvm.config: |
    -server
    -Xmx800m
  own.json: '{"mode":"default","limits":{"a":"1"},"zones":["east"],"login":{"user":"u"}}'
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: db
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: a
    app.kubernetes.io/version: "1.0"
    team: blue
  name: c-db-a
  namespace: ns
---
# component db.a
apiVersion: v1
data:
  auth_users.txt-e6dc96ea: bm9ib2R5
kind: Secret
metadata:
  labels:
    app.kubernetes.io/component: db
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: a
    app.kubernetes.io/version: "1.0"
    team: blue
  name: c-db-a
  namespace: ns
---
# component db.a
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: db
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: a
    app.kubernetes.io/version: "1.0"
    team: blue
  name: c-db-a-headless
  namespace: ns
spec:
  clusterIP: None
  ports:
  - name: sql
    port: 5000
    protocol: TCP
    targetPort: 5000
  selector:
    app.kubernetes.io/component: db
    app.kubernetes.io/instance: c
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: a
---
# component db.a
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: db
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: a
    app.kubernetes.io/version: "1.0"
    service.armature.dev/slot: client
    team: blue
  name: c-db-a
  namespace: ns
spec:
  ports:
  - name: sql
    port: 5000
    protocol: TCP
    targetPort: 5000
  selector:
    app.kubernetes.io/component: db
    app.kubernetes.io/instance: c
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: a
  type: ClusterIP
---
# component db.a
apiVersion: v1
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: db
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: a
    app.kubernetes.io/version: "1.0"
    team: blue
  name: extra
  namespace: ns
---
# component db.a
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    armature.dev/behavior-version: "1"
  labels:
    app.kubernetes.io/component: db
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: a
    app.kubernetes.io/version: "1.0"
    team: blue
  name: c-db-a
  namespace: ns
spec:
  podManagementPolicy: Parallel
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/component: db
      app.kubernetes.io/instance: c
      app.kubernetes.io/name: store
      app.kubernetes.io/role-group: a
  serviceName: c-db-a-headless
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: store
      labels:
        app.kubernetes.io/component: db
        app.kubernetes.io/instance: c
        app.kubernetes.io/managed-by: armature
        app.kubernetes.io/name: store
        app.kubernetes.io/role-group: a
        app.kubernetes.io/version: "1.0"
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: db
                  app.kubernetes.io/instance: c
              topologyKey: kubernetes.io/hostname
            weight: 70
      automountServiceAccountToken: true
      containers:
      - command:
        - serve
        env:
        - name: Z
          value: z
        - name: A
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.name
        image: example.com/x/store:1.0
        imagePullPolicy: IfNotPresent
        name: store
        ports:
        - containerPort: 5000
          name: sql
          protocol: TCP
        - containerPort: 9000
          name: stats
          protocol: TCP
        readinessProbe:
          failureThreshold: 3
          initialDelaySeconds: 10
          periodSeconds: 10
          tcpSocket:
            port: sql
          timeoutSeconds: 5
        resources:
          limits:
            cpu: "1"
            memory: 1000Mi
          requests:
            cpu: 100m
            memory: 1000Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /kubedoop/mount/config/
          name: config
          readOnly: true
        - mountPath: /tmp
          name: tmp
        - mountPath: /data
          name: data
        - mountPath: /wal
          name: wal
      enableServiceLinks: false
      securityContext:
        fsGroup: 1001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 0
        runAsNonRoot: true
        runAsUser: 1001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: store-c
      terminationGracePeriodSeconds: 30
      volumes:
      - name: config
        projected:
          sources:
          - configMap:
              name: c-db-a
          - secret:
              items:
              - key: auth_users.txt-e6dc96ea
                path: auth/users.txt
              name: c-db-a
      - emptyDir: {}
        name: tmp
  volumeClaimTemplates:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: data
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 10Gi
      volumeMode: Filesystem
    status:
      phase: Pending
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      annotations:
        note: fast
      labels:
        backup: never
      name: wal
    spec:
      accessModes:
      - ReadWriteOncePod
      resources:
        requests:
          storage: 1Gi
      volumeMode: Filesystem
    status:
      phase: Pending
---
# component db.a
apiVersion: v1
kind: Service
metadata:
  annotations:
    prometheus.io/port: "9000"
    prometheus.io/scheme: http
    prometheus.io/scrape: "true"
  labels:
    app.kubernetes.io/component: db
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: a
    app.kubernetes.io/version: "1.0"
    metrics.kubedoop.dev/service: "true"
    prometheus.io/scrape: "true"
    team: blue
  name: c-db-a-metrics
  namespace: ns
spec:
  clusterIP: None
  ports:
  - name: metrics
    port: 9000
    protocol: TCP
    targetPort: 9000
  selector:
    app.kubernetes.io/component: db
    app.kubernetes.io/instance: c
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: a
---
# component db_role
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/component: db
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    pdb.kubedoop.dev/role: db
    team: blue
  name: c-db
  namespace: ns
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: db
      app.kubernetes.io/instance: c
      app.kubernetes.io/name: store
---
# component web.b
apiVersion: v1
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: web
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: b
    app.kubernetes.io/version: "1.0"
    team: blue
  name: c-web-b
  namespace: ns
---
# component web.b
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: web
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: b
    app.kubernetes.io/version: "1.0"
    team: blue
  name: c-web-b-headless
  namespace: ns
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/component: web
    app.kubernetes.io/instance: c
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: b
---
# component web.b
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    armature.dev/behavior-version: "1"
  labels:
    app.kubernetes.io/component: web
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: b
    app.kubernetes.io/version: "1.0"
    team: blue
  name: c-web-b
  namespace: ns
spec:
  selector:
    matchLabels:
      app.kubernetes.io/component: web
      app.kubernetes.io/instance: c
      app.kubernetes.io/name: store
      app.kubernetes.io/role-group: b
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: store
      labels:
        app.kubernetes.io/component: web
        app.kubernetes.io/instance: c
        app.kubernetes.io/managed-by: armature
        app.kubernetes.io/name: store
        app.kubernetes.io/role-group: b
        app.kubernetes.io/version: "1.0"
    spec:
      automountServiceAccountToken: true
      containers:
      - image: example.com/x/store:1.0
        imagePullPolicy: IfNotPresent
        name: store
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /kubedoop/mount/config/
          name: config
          readOnly: true
        - mountPath: /tmp
          name: tmp
      enableServiceLinks: false
      securityContext:
        fsGroup: 1001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 0
        runAsNonRoot: true
        runAsUser: 1001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: store-c
      terminationGracePeriodSeconds: 30
      volumes:
      - name: config
        projected:
          sources:
          - configMap:
              name: c-web-b
      - emptyDir: {}
        name: tmp
---
# component web_role
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/component: web
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    pdb.kubedoop.dev/role: web
    team: blue
  name: c-web
  namespace: ns
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: web
      app.kubernetes.io/instance: c
      app.kubernetes.io/name: store
  unhealthyPodEvictionPolicy: AlwaysAllow
---
# component agent.a
apiVersion: v1
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: agent
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: a
    app.kubernetes.io/version: "1.0"
    team: blue
  name: c-agent-a
  namespace: ns
---
# component agent.a
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: agent
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: a
    app.kubernetes.io/version: "1.0"
    team: blue
  name: c-agent-a-headless
  namespace: ns
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/component: agent
    app.kubernetes.io/instance: c
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: a
---
# component agent.a
apiVersion: apps/v1
kind: DaemonSet
metadata:
  annotations:
    armature.dev/behavior-version: "1"
  labels:
    app.kubernetes.io/component: agent
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: a
    app.kubernetes.io/version: "1.0"
    team: blue
  name: c-agent-a
  namespace: ns
spec:
  selector:
    matchLabels:
      app.kubernetes.io/component: agent
      app.kubernetes.io/instance: c
      app.kubernetes.io/name: store
      app.kubernetes.io/role-group: a
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: store
      labels:
        app.kubernetes.io/component: agent
        app.kubernetes.io/instance: c
        app.kubernetes.io/managed-by: armature
        app.kubernetes.io/name: store
        app.kubernetes.io/role-group: a
        app.kubernetes.io/version: "1.0"
    spec:
      automountServiceAccountToken: true
      containers:
      - image: example.com/x/store:1.0
        imagePullPolicy: IfNotPresent
        name: store
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /kubedoop/mount/config/
          name: config
          readOnly: true
        - mountPath: /tmp
          name: tmp
      enableServiceLinks: false
      securityContext:
        fsGroup: 1001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 0
        runAsNonRoot: true
        runAsUser: 1001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: store-c
      terminationGracePeriodSeconds: 30
      volumes:
      - name: config
        projected:
          sources:
          - configMap:
              name: c-agent-a
      - emptyDir: {}
        name: tmp
---
# component load.a
apiVersion: v1
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: load
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: a
    app.kubernetes.io/version: "1.0"
    team: blue
  name: c-load-a
  namespace: ns
---
# component load.a
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: load
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: a
    app.kubernetes.io/version: "1.0"
    team: blue
  name: c-load-a-headless
  namespace: ns
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/component: load
    app.kubernetes.io/instance: c
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: a
---
# component load.a
apiVersion: batch/v1
kind: Job
metadata:
  annotations:
    armature.dev/behavior-version: "1"
  labels:
    app.kubernetes.io/component: load
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: a
    app.kubernetes.io/version: "1.0"
    team: blue
  name: c-load-a
  namespace: ns
spec:
  completions: 2
  parallelism: 2
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: store
      labels:
        app.kubernetes.io/component: load
        app.kubernetes.io/instance: c
        app.kubernetes.io/managed-by: armature
        app.kubernetes.io/name: store
        app.kubernetes.io/role-group: a
        app.kubernetes.io/version: "1.0"
    spec:
      automountServiceAccountToken: true
      containers:
      - image: example.com/x/store:1.0
        imagePullPolicy: IfNotPresent
        name: store
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /kubedoop/mount/config/
          name: config
          readOnly: true
        - mountPath: /tmp
          name: tmp
      enableServiceLinks: false
      restartPolicy: OnFailure
      securityContext:
        fsGroup: 1001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 0
        runAsNonRoot: true
        runAsUser: 1001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: store-c
      terminationGracePeriodSeconds: 30
      volumes:
      - name: config
        projected:
          sources:
          - configMap:
              name: c-load-a
      - emptyDir: {}
        name: tmp
---
# component service
apiVersion: v1
data:
  url: c-db-a:5000
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    team: blue
  name: c
  namespace: ns
