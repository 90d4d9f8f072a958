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
  name: store-c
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
  log4j.properties: |
    log4j.appender.CONSOLE=org.apache.log4j.ConsoleAppender
    log4j.appender.CONSOLE.Encoding=UTF-8
    log4j.appender.CONSOLE.Threshold=TRACE
    log4j.appender.CONSOLE.layout=org.apache.log4j.PatternLayout
    log4j.appender.CONSOLE.layout.ConversionPattern=%d{yyyy-MM-dd HH:mm:ss} %-5p %c{1}:%L - %m%n
    log4j.appender.FILE=org.apache.log4j.RollingFileAppender
    log4j.appender.FILE.Encoding=UTF-8
    log4j.appender.FILE.File=/kubedoop/log/store/store.log4j.xml
    log4j.appender.FILE.MaxBackupIndex=1
    log4j.appender.FILE.MaxFileSize=5242880
    log4j.appender.FILE.Threshold=TRACE
    log4j.appender.FILE.layout=org.apache.log4j.xml.XMLLayout
    log4j.rootLogger=INFO, CONSOLE, FILE
  own.json: '{"mode":"default","limits":{"a":"1"},"zones":["east"],"login":{"user":"u"}}'
  vector.yaml: |
    data_dir: /kubedoop/vector/var
    api: {enabled: false}
    log_schema: {host_key: pod}
    timezone: UTC

    sources:
      metrics: {type: internal_metrics}
      files_stdout: {type: file, include: ["/kubedoop/log/*/*.stdout.log"]}
      files_stderr: {type: file, include: ["/kubedoop/log/*/*.stderr.log"]}
      files_python: {type: file, include: ["/kubedoop/log/*/*.py.json"]}
      files_airlift: {type: file, include: ["/kubedoop/log/*/*.airlift.json"]}
      # All files of Log4j 2 have the same first line, by which Vector would take them for one.
      files_log4j2: {type: file, include: ["/kubedoop/log/*/*.log4j2.xml"], line_delimiter: "\r\n", fingerprint: {strategy: checksum, lines: 3}}
      files_log4j:
        type: file
        include: ["/kubedoop/log/*/*.log4j.xml"]
        line_delimiter: "\r\n"
        multiline: {mode: halt_before, start_pattern: "^<log4j:event", condition_pattern: "^<log4j:event", timeout_ms: 1000}

    # A parser that fails passes the event on unchanged.
    transforms:
      parse_stdout:
        type: remap
        inputs: [files_stdout]
        source: .level = "INFO"
      parse_stderr:
        type: remap
        inputs: [files_stderr]
        source: .level = "ERROR"
      parse_python:
        type: remap
        inputs: [files_python]
        drop_on_error: false
        source: |
          event = object!(parse_json!(.message))
          .timestamp = parse_timestamp!(event.asctime, "%F %T,%3f")
          .logger = event.name
          .message = string!(event.message)
          .level = replace(replace(string!(event.levelname), "WARNING", "WARN"), "CRITICAL", "FATAL")
      parse_airlift:
        type: remap
        inputs: [files_airlift]
        drop_on_error: false
        source: |
          event = object!(parse_json!(.message))
          .timestamp = parse_timestamp!(event.timestamp, "%+")
          .logger = event.logger
          .thread = event.thread
          .message = join!(compact([event.message, event.stackTrace]), "\n")
          .level = string!(event.level)
      parse_log4j:
        type: remap
        inputs: [files_log4j]
        drop_on_error: false
        source: |
          text = "<root xmlns:log4j=\"log4j\">" + string!(.message) + "</root>"
          document = parse_xml!(text, trim: false, attr_prefix: "", parse_bool: false, parse_null: false, parse_number: false)
          event = object!(document.root.event)
          .timestamp = from_unix_timestamp!(to_int!(event.timestamp), "milliseconds")
          .logger = event.logger
          .thread = event.thread
          .message = join!(compact([event.message, event.throwable]), "\n")
          .level = string!(event.level)
      parse_log4j2:
        type: remap
        inputs: [files_log4j2]
        drop_on_error: false
        source: |
          document = parse_xml!(.message, trim: false, attr_prefix: "", parse_bool: false, parse_null: false, parse_number: false)
          event = object!(document.Event)
          nanoseconds = to_int!(event.timeMillis) * 1000000
          if exists(event.Instant) {
            nanoseconds = to_int!(event.Instant.epochSecond) * 1000000000 + to_int!(event.Instant.nanoOfSecond)
          }
          .timestamp = from_unix_timestamp!(nanoseconds, "nanoseconds")
          .logger = event.loggerName
          .thread = event.thread
          .message = join!(compact([event.Message, event.Thrown.ExtendedStackTrace]), "\n")
          .level = string!(event.level)
      logs:
        type: remap
        inputs: [parse_stdout, parse_stderr, parse_python, parse_airlift, parse_log4j, parse_log4j2]
        source: |
          .errors = []
          if !exists(.level) {
            .errors = ["the event does not have the format of its file"]
            .level = "INFO"
          }
          .logger = .logger || "ROOT"
          place = parse_regex!(.file, r'.*/(?P<container>[^/]+)/(?P<file>[^/]+)')
          .container = place.container
          .file = place.file
          del(.source_type)
          .namespace = "ns"
          .cluster = "c"
          .role = "db"
          .roleGroup = "a"

    sinks:
      aggregator:
        type: vector
        inputs: [logs]
        address: "logs:6000"
        tls: {enabled: false}
      prometheus: {type: prometheus_exporter, inputs: [metrics], address: "0.0.0.0:9598"}
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: db
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: a
    app.kubernetes.io/version: "1.0"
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
  name: c-db-a
  namespace: ns
spec:
  ports:
  - name: oauth2-proxy
    port: 4180
    protocol: TCP
    targetPort: 4180
  selector:
    app.kubernetes.io/component: db
    app.kubernetes.io/instance: c
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: a
  type: ClusterIP
---
# component db.a
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/component: db
    app.kubernetes.io/instance: c
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: store
    app.kubernetes.io/role-group: a
    app.kubernetes.io/version: "1.0"
  name: c-db-a
  namespace: ns
spec:
  ingress:
  - from:
    - ipBlock:
        cidr: 192.0.2.0/24
    - podSelector:
        matchLabels:
          app.kubernetes.io/instance: c
          app.kubernetes.io/name: store
  - from:
    - podSelector: {}
    ports:
    - port: 4180
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/component: db
      app.kubernetes.io/instance: c
      app.kubernetes.io/name: store
      app.kubernetes.io/role-group: a
  policyTypes:
  - Ingress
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
  name: c-db-a
  namespace: ns
spec:
  podManagementPolicy: Parallel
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
      automountServiceAccountToken: false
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
        - mountPath: /kubedoop/log/store
          name: log
          subPath: store
      enableServiceLinks: false
      initContainers:
      - command:
        - java
        - -jar
        - /opt/jmx_exporter/jmx_prometheus_httpserver.jar
        - "5556"
        - /kubedoop/mount/config/jmx-exporter/config.yaml
        image: example.com/x/store:1.0
        imagePullPolicy: IfNotPresent
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: /metrics
            port: 5556
          initialDelaySeconds: 30
          periodSeconds: 30
          timeoutSeconds: 10
        name: jmx-exporter
        ports:
        - containerPort: 5556
          name: metrics
          protocol: TCP
        resources:
          limits:
            cpu: 500m
            memory: 256Mi
          requests:
            cpu: 50m
            memory: 256Mi
        restartPolicy: Always
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /kubedoop/mount/config/jmx-exporter
          name: jmx-exporter-config
          readOnly: true
      - env:
        - name: OAUTH2_PROXY_CLIENT_ID
          valueFrom:
            secretKeyRef:
              key: CLIENT_ID
              name: client
        - name: OAUTH2_PROXY_CLIENT_SECRET
          valueFrom:
            secretKeyRef:
              key: CLIENT_SECRET
              name: client
        - name: OAUTH2_PROXY_COOKIE_SECRET
          valueFrom:
            secretKeyRef:
              key: COOKIE_SECRET
              name: client
        - name: OAUTH2_PROXY_CODE_CHALLENGE_METHOD
          value: S256
        - name: OAUTH2_PROXY_COOKIE_SECURE
          value: "false"
        - name: OAUTH2_PROXY_EMAIL_DOMAINS
          value: '*'
        - name: OAUTH2_PROXY_HTTP_ADDRESS
          value: :4180
        - name: OAUTH2_PROXY_OIDC_ISSUER_URL
          value: https://id.example.com
        - name: OAUTH2_PROXY_PROVIDER
          value: oidc
        - name: OAUTH2_PROXY_SCOPE
          value: openid email profile
        - name: OAUTH2_PROXY_SILENCE_PING_LOGGING
          value: "true"
        - name: OAUTH2_PROXY_SKIP_JWT_BEARER_TOKENS
          value: "true"
        - name: OAUTH2_PROXY_UPSTREAMS
          value: http://localhost:5000
        image: quay.io/oauth2-proxy/oauth2-proxy:v7.15.1
        livenessProbe:
          failureThreshold: 3
          httpGet:
            path: /ping
            port: 4180
          periodSeconds: 20
          timeoutSeconds: 5
        name: oauth2-proxy
        ports:
        - containerPort: 4180
          name: oauth2-proxy
          protocol: TCP
        readinessProbe:
          failureThreshold: 30
          httpGet:
            path: /ping
            port: 4180
          periodSeconds: 2
          timeoutSeconds: 2
        resources:
          limits:
            cpu: 600m
            memory: 512Mi
          requests:
            cpu: 50m
            memory: 512Mi
        restartPolicy: Always
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
      - command:
        - vector
        - --config
        - /etc/vector/vector.yaml
        image: example.com/x/store:1.0
        imagePullPolicy: IfNotPresent
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: /metrics
            port: 9598
          initialDelaySeconds: 15
          periodSeconds: 20
          timeoutSeconds: 5
        name: vector
        ports:
        - containerPort: 9598
          name: vector-metrics
          protocol: TCP
        resources:
          limits:
            cpu: 500m
            memory: 256Mi
          requests:
            cpu: 50m
            memory: 256Mi
        restartPolicy: Always
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /kubedoop/log
          name: log
          readOnly: true
        - mountPath: /etc/vector
          name: vector-config
          readOnly: true
        - mountPath: /kubedoop/vector/var
          name: vector-data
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
      - emptyDir: {}
        name: tmp
      - configMap:
          items:
          - key: config.yaml
            path: config.yaml
          name: jmx-exporter-config
        name: jmx-exporter-config
      - emptyDir:
          sizeLimit: 30Mi
        name: log
      - configMap:
          items:
          - key: vector.yaml
            path: vector.yaml
          name: c-db-a
        name: vector-config
      - emptyDir:
          sizeLimit: 50Mi
        name: vector-data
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
---
# component db.a
apiVersion: v1
kind: Service
metadata:
  annotations:
    prometheus.io/port: "5556"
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
  name: c-db-a-metrics
  namespace: ns
spec:
  clusterIP: None
  ports:
  - name: metrics
    port: 5556
    protocol: TCP
    targetPort: 5556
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
  name: c-db
  namespace: ns
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: db
      app.kubernetes.io/instance: c
      app.kubernetes.io/name: store
