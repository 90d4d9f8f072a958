# component setup
apiVersion: v1
kind: ServiceAccount
metadata:
  annotations:
    armature.dev/behavior-version: "1"
  labels:
    app.kubernetes.io/instance: sales
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: trino
  name: trinocluster-sales
  namespace: data
---
# component setup
apiVersion: v1
kind: Secret
metadata:
  labels:
    app.kubernetes.io/instance: sales
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: trino
  name: sales-trino-internal
  namespace: data
---
# component coordinators.default
apiVersion: v1
data:
  catalog_tpch.properties-89ceaeda: |
    connector.name=tpch
  config.properties: |
    coordinator=true
    discovery.uri=http://${ENV:POD_NAME}:8080
    http-server.http.port=8080
    http-server.log.enabled=false
    internal-communication.shared-secret=${ENV:INTERNAL_SECRET}
    node-scheduler.include-coordinator=false
  jvm.config: |
    -server
    -XX:+UseG1GC
    -XX:G1HeapRegionSize=32M
    -XX:+ExplicitGCInvokesConcurrent
    -XX:+ExitOnOutOfMemoryError
    -Djdk.attach.allowAttachSelf=true
    -Dfile.encoding=UTF-8
    -XX:+EnableDynamicAgentLoading
    -Xmx1536m
  log.properties: |
    =INFO
  node.properties: |
    node.environment=sales
    node.id=${ENV:POD_NAME}
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: coordinators
    app.kubernetes.io/instance: sales
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: default
    app.kubernetes.io/version: "476"
  name: sales-coordinators-default
  namespace: data
---
# component coordinators.default
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: coordinators
    app.kubernetes.io/instance: sales
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: default
    app.kubernetes.io/version: "476"
  name: sales-coordinators-default-headless
  namespace: data
spec:
  clusterIP: None
  ports:
  - name: http
    port: 8080
    protocol: TCP
    targetPort: 8080
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: coordinators
    app.kubernetes.io/instance: sales
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: default
---
# component coordinators.default
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: coordinators
    app.kubernetes.io/instance: sales
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: default
    app.kubernetes.io/version: "476"
    service.armature.dev/slot: client
  name: sales-coordinators-default
  namespace: data
spec:
  ports:
  - name: http
    port: 8080
    protocol: TCP
    targetPort: 8080
  selector:
    app.kubernetes.io/component: coordinators
    app.kubernetes.io/instance: sales
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: default
  type: ClusterIP
---
# component coordinators.default
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    armature.dev/behavior-version: "1"
  labels:
    app.kubernetes.io/component: coordinators
    app.kubernetes.io/instance: sales
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: default
    app.kubernetes.io/version: "476"
  name: sales-coordinators-default
  namespace: data
spec:
  podManagementPolicy: Parallel
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: coordinators
      app.kubernetes.io/instance: sales
      app.kubernetes.io/name: trino
      app.kubernetes.io/role-group: default
  serviceName: sales-coordinators-default-headless
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: trino
      labels:
        app.kubernetes.io/component: coordinators
        app.kubernetes.io/instance: sales
        app.kubernetes.io/managed-by: armature
        app.kubernetes.io/name: trino
        app.kubernetes.io/role-group: default
        app.kubernetes.io/version: "476"
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: coordinators
                  app.kubernetes.io/instance: sales
              topologyKey: kubernetes.io/hostname
            weight: 70
      automountServiceAccountToken: false
      containers:
      - command:
        - bash
        - -c
        - |-
          set -e
          if [ -d /kubedoop/tls ]; then (umask 077; sed -s '$G' /kubedoop/tls/tls.key /kubedoop/tls/tls.crt >/tmp/keystore.pem); fi
          PATH=/kubedoop/trino-server/bin:$PATH
          exec launcher run --etc-dir=/etc/trino --data-dir=/tmp/trino "$@"
        - trino
        env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.name
        - name: INTERNAL_SECRET
          valueFrom:
            secretKeyRef:
              key: secret
              name: sales-trino-internal
        image: quay.io/zncdatadev/trino:476-kubedoop0.0.0-dev
        imagePullPolicy: IfNotPresent
        name: trino
        ports:
        - containerPort: 8080
          name: http
          protocol: TCP
        readinessProbe:
          exec:
            command:
            - sh
            - -c
            - curl --fail --silent --insecure --noproxy '*' http://localhost:8080/v1/info
              | grep '"starting":false'
          failureThreshold: 5
          periodSeconds: 3
          timeoutSeconds: 10
        resources:
          limits:
            memory: 2Gi
          requests:
            memory: 2Gi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /etc/trino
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
      serviceAccountName: trinocluster-sales
      terminationGracePeriodSeconds: 30
      volumes:
      - name: config
        projected:
          sources:
          - configMap:
              items:
              - key: catalog_tpch.properties-89ceaeda
                path: catalog/tpch.properties
              - key: config.properties
                path: config.properties
              - key: jvm.config
                path: jvm.config
              - key: log.properties
                path: log.properties
              - key: node.properties
                path: node.properties
              name: sales-coordinators-default
      - emptyDir: {}
        name: tmp
---
# component coordinators.default
apiVersion: v1
kind: Service
metadata:
  annotations:
    prometheus.io/port: "8080"
    prometheus.io/scheme: http
    prometheus.io/scrape: "true"
  labels:
    app.kubernetes.io/component: coordinators
    app.kubernetes.io/instance: sales
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: default
    app.kubernetes.io/version: "476"
    metrics.kubedoop.dev/service: "true"
    prometheus.io/scrape: "true"
  name: sales-coordinators-default-metrics
  namespace: data
spec:
  clusterIP: None
  ports:
  - name: metrics
    port: 8080
    protocol: TCP
    targetPort: 8080
  selector:
    app.kubernetes.io/component: coordinators
    app.kubernetes.io/instance: sales
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: default
---
# component coordinators_role
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/component: coordinators
    app.kubernetes.io/instance: sales
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: trino
    pdb.kubedoop.dev/role: coordinators
  name: sales-coordinators
  namespace: data
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: coordinators
      app.kubernetes.io/instance: sales
      app.kubernetes.io/name: trino
  unhealthyPodEvictionPolicy: AlwaysAllow
---
# component workers.default
apiVersion: v1
data:
  access-control.properties: |
    access-control.name=allow-all
  catalog_tpch.properties-89ceaeda: |
    connector.name=tpch
  config.properties: |
    coordinator=false
    discovery.uri=http://sales-coordinators-default.data.svc:8080
    http-server.http.port=8080
    http-server.log.enabled=false
    internal-communication.shared-secret=${ENV:INTERNAL_SECRET}
    shutdown.grace-period=30s
  jvm.config: |
    -server
    -XX:+UseG1GC
    -XX:G1HeapRegionSize=32M
    -XX:+ExplicitGCInvokesConcurrent
    -XX:+ExitOnOutOfMemoryError
    -Djdk.attach.allowAttachSelf=true
    -Dfile.encoding=UTF-8
    -XX:+EnableDynamicAgentLoading
    -Xmx1536m
  log.properties: |
    =INFO
  node.properties: |
    node.environment=sales
    node.id=${ENV:POD_NAME}
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: workers
    app.kubernetes.io/instance: sales
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: default
    app.kubernetes.io/version: "476"
  name: sales-workers-default
  namespace: data
---
# component workers.default
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: workers
    app.kubernetes.io/instance: sales
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: default
    app.kubernetes.io/version: "476"
  name: sales-workers-default-headless
  namespace: data
spec:
  clusterIP: None
  ports:
  - name: http
    port: 8080
    protocol: TCP
    targetPort: 8080
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: workers
    app.kubernetes.io/instance: sales
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: default
---
# component workers.default
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: workers
    app.kubernetes.io/instance: sales
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: default
    app.kubernetes.io/version: "476"
    service.armature.dev/slot: client
  name: sales-workers-default
  namespace: data
spec:
  ports:
  - name: http
    port: 8080
    protocol: TCP
    targetPort: 8080
  selector:
    app.kubernetes.io/component: workers
    app.kubernetes.io/instance: sales
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: default
  type: ClusterIP
---
# component workers.default
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    armature.dev/behavior-version: "1"
  labels:
    app.kubernetes.io/component: workers
    app.kubernetes.io/instance: sales
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: default
    app.kubernetes.io/version: "476"
  name: sales-workers-default
  namespace: data
spec:
  podManagementPolicy: Parallel
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: workers
      app.kubernetes.io/instance: sales
      app.kubernetes.io/name: trino
      app.kubernetes.io/role-group: default
  serviceName: sales-workers-default-headless
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: trino
      labels:
        app.kubernetes.io/component: workers
        app.kubernetes.io/instance: sales
        app.kubernetes.io/managed-by: armature
        app.kubernetes.io/name: trino
        app.kubernetes.io/role-group: default
        app.kubernetes.io/version: "476"
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: workers
                  app.kubernetes.io/instance: sales
              topologyKey: kubernetes.io/hostname
            weight: 70
      automountServiceAccountToken: false
      containers:
      - command:
        - bash
        - -c
        - |-
          set -e
          if [ -d /kubedoop/tls ]; then (umask 077; sed -s '$G' /kubedoop/tls/tls.key /kubedoop/tls/tls.crt >/tmp/keystore.pem); fi
          PATH=/kubedoop/trino-server/bin:$PATH
          exec launcher run --etc-dir=/etc/trino --data-dir=/tmp/trino "$@"
        - trino
        env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.name
        - name: INTERNAL_SECRET
          valueFrom:
            secretKeyRef:
              key: secret
              name: sales-trino-internal
        image: quay.io/zncdatadev/trino:476-kubedoop0.0.0-dev
        imagePullPolicy: IfNotPresent
        lifecycle:
          preStop:
            exec:
              command:
              - sh
              - -c
              - 'curl --fail --silent --insecure --noproxy ''*'' http://localhost:8080/v1/info/state
                -X PUT -H ''X-Trino-User: trino-operator'' -H ''Content-Type: application/json''
                -d ''"SHUTTING_DOWN"'' && sleep infinity'
        name: trino
        ports:
        - containerPort: 8080
          name: http
          protocol: TCP
        readinessProbe:
          exec:
            command:
            - sh
            - -c
            - curl --fail --silent --insecure --noproxy '*' http://localhost:8080/v1/info
              | grep '"starting":false'
          failureThreshold: 5
          periodSeconds: 3
          timeoutSeconds: 10
        resources:
          limits:
            memory: 2Gi
          requests:
            memory: 2Gi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /etc/trino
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
      serviceAccountName: trinocluster-sales
      terminationGracePeriodSeconds: 600
      volumes:
      - name: config
        projected:
          sources:
          - configMap:
              items:
              - key: access-control.properties
                path: access-control.properties
              - key: catalog_tpch.properties-89ceaeda
                path: catalog/tpch.properties
              - key: config.properties
                path: config.properties
              - key: jvm.config
                path: jvm.config
              - key: log.properties
                path: log.properties
              - key: node.properties
                path: node.properties
              name: sales-workers-default
      - emptyDir: {}
        name: tmp
---
# component workers.default
apiVersion: v1
kind: Service
metadata:
  annotations:
    prometheus.io/port: "8080"
    prometheus.io/scheme: http
    prometheus.io/scrape: "true"
  labels:
    app.kubernetes.io/component: workers
    app.kubernetes.io/instance: sales
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: default
    app.kubernetes.io/version: "476"
    metrics.kubedoop.dev/service: "true"
    prometheus.io/scrape: "true"
  name: sales-workers-default-metrics
  namespace: data
spec:
  clusterIP: None
  ports:
  - name: metrics
    port: 8080
    protocol: TCP
    targetPort: 8080
  selector:
    app.kubernetes.io/component: workers
    app.kubernetes.io/instance: sales
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: default
---
# component workers.large
apiVersion: v1
data:
  access-control.properties: |
    access-control.name=allow-all
  catalog_tpch.properties-89ceaeda: |
    connector.name=tpch
  config.properties: |
    coordinator=false
    discovery.uri=http://sales-coordinators-default.data.svc:8080
    http-server.http.port=8080
    http-server.log.enabled=false
    internal-communication.shared-secret=${ENV:INTERNAL_SECRET}
    query.max-memory-per-node=1GB
    shutdown.grace-period=30s
  jvm.config: |
    -server
    -XX:+UseG1GC
    -XX:G1HeapRegionSize=32M
    -XX:+ExplicitGCInvokesConcurrent
    -XX:+ExitOnOutOfMemoryError
    -Djdk.attach.allowAttachSelf=true
    -Dfile.encoding=UTF-8
    -XX:+EnableDynamicAgentLoading
    -Xmx2304m
  log.properties: |
    =INFO
  node.properties: |
    node.environment=sales
    node.id=${ENV:POD_NAME}
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: workers
    app.kubernetes.io/instance: sales
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: large
    app.kubernetes.io/version: "476"
  name: sales-workers-large
  namespace: data
---
# component workers.large
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: workers
    app.kubernetes.io/instance: sales
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: large
    app.kubernetes.io/version: "476"
  name: sales-workers-large-headless
  namespace: data
spec:
  clusterIP: None
  ports:
  - name: http
    port: 8080
    protocol: TCP
    targetPort: 8080
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: workers
    app.kubernetes.io/instance: sales
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: large
---
# component workers.large
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: workers
    app.kubernetes.io/instance: sales
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: large
    app.kubernetes.io/version: "476"
    service.armature.dev/slot: client
  name: sales-workers-large
  namespace: data
spec:
  ports:
  - name: http
    port: 8080
    protocol: TCP
    targetPort: 8080
  selector:
    app.kubernetes.io/component: workers
    app.kubernetes.io/instance: sales
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: large
  type: ClusterIP
---
# component workers.large
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    armature.dev/behavior-version: "1"
  labels:
    app.kubernetes.io/component: workers
    app.kubernetes.io/instance: sales
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: large
    app.kubernetes.io/version: "476"
  name: sales-workers-large
  namespace: data
spec:
  podManagementPolicy: Parallel
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: workers
      app.kubernetes.io/instance: sales
      app.kubernetes.io/name: trino
      app.kubernetes.io/role-group: large
  serviceName: sales-workers-large-headless
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: trino
      labels:
        app.kubernetes.io/component: workers
        app.kubernetes.io/instance: sales
        app.kubernetes.io/managed-by: armature
        app.kubernetes.io/name: trino
        app.kubernetes.io/role-group: large
        app.kubernetes.io/version: "476"
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: workers
                  app.kubernetes.io/instance: sales
              topologyKey: kubernetes.io/hostname
            weight: 70
      automountServiceAccountToken: false
      containers:
      - command:
        - bash
        - -c
        - |-
          set -e
          if [ -d /kubedoop/tls ]; then (umask 077; sed -s '$G' /kubedoop/tls/tls.key /kubedoop/tls/tls.crt >/tmp/keystore.pem); fi
          PATH=/kubedoop/trino-server/bin:$PATH
          exec launcher run --etc-dir=/etc/trino --data-dir=/tmp/trino "$@"
        - trino
        env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.name
        - name: INTERNAL_SECRET
          valueFrom:
            secretKeyRef:
              key: secret
              name: sales-trino-internal
        image: quay.io/zncdatadev/trino:476-kubedoop0.0.0-dev
        imagePullPolicy: IfNotPresent
        lifecycle:
          preStop:
            exec:
              command:
              - sh
              - -c
              - 'curl --fail --silent --insecure --noproxy ''*'' http://localhost:8080/v1/info/state
                -X PUT -H ''X-Trino-User: trino-operator'' -H ''Content-Type: application/json''
                -d ''"SHUTTING_DOWN"'' && sleep infinity'
        name: trino
        ports:
        - containerPort: 8080
          name: http
          protocol: TCP
        readinessProbe:
          exec:
            command:
            - sh
            - -c
            - curl --fail --silent --insecure --noproxy '*' http://localhost:8080/v1/info
              | grep '"starting":false'
          failureThreshold: 5
          periodSeconds: 3
          timeoutSeconds: 10
        resources:
          limits:
            memory: 3Gi
          requests:
            memory: 3Gi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /etc/trino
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
      serviceAccountName: trinocluster-sales
      terminationGracePeriodSeconds: 600
      volumes:
      - name: config
        projected:
          sources:
          - configMap:
              items:
              - key: access-control.properties
                path: access-control.properties
              - key: catalog_tpch.properties-89ceaeda
                path: catalog/tpch.properties
              - key: config.properties
                path: config.properties
              - key: jvm.config
                path: jvm.config
              - key: log.properties
                path: log.properties
              - key: node.properties
                path: node.properties
              name: sales-workers-large
      - emptyDir: {}
        name: tmp
---
# component workers.large
apiVersion: v1
kind: Service
metadata:
  annotations:
    prometheus.io/port: "8080"
    prometheus.io/scheme: http
    prometheus.io/scrape: "true"
  labels:
    app.kubernetes.io/component: workers
    app.kubernetes.io/instance: sales
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: large
    app.kubernetes.io/version: "476"
    metrics.kubedoop.dev/service: "true"
    prometheus.io/scrape: "true"
  name: sales-workers-large-metrics
  namespace: data
spec:
  clusterIP: None
  ports:
  - name: metrics
    port: 8080
    protocol: TCP
    targetPort: 8080
  selector:
    app.kubernetes.io/component: workers
    app.kubernetes.io/instance: sales
    app.kubernetes.io/name: trino
    app.kubernetes.io/role-group: large
---
# component workers_role
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/component: workers
    app.kubernetes.io/instance: sales
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: trino
    pdb.kubedoop.dev/role: workers
  name: sales-workers
  namespace: data
spec:
  maxUnavailable: 10%
  selector:
    matchLabels:
      app.kubernetes.io/component: workers
      app.kubernetes.io/instance: sales
      app.kubernetes.io/name: trino
  unhealthyPodEvictionPolicy: AlwaysAllow
---
# component service
apiVersion: v1
data:
  TRINO: http://sales-coordinators-default.data.svc:8080
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/instance: sales
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: trino
  name: sales
  namespace: data
