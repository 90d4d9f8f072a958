# component setup
apiVersion: v1
kind: ServiceAccount
metadata:
  annotations:
    armature.dev/behavior-version: "1"
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: zookeeper
  name: zookeepercluster-zk
  namespace: data
---
# component servers.default
apiVersion: v1
data:
  jvm.config: |
    -Djava.security.properties=security.properties
    -Dzookeeper.cnxTimeout=1000
    -Dzookeeper.fastleader.maxNotificationInterval=1000
    -XX:+ExitOnOutOfMemoryError
    -Dlogback.configurationFile=logback.xml
    -Xmx307m
  logback.xml: |
    <configuration>
      <appender name="STDOUT" class="ch.qos.logback.core.ConsoleAppender">
        <filter class="ch.qos.logback.classic.filter.ThresholdFilter"><level>TRACE</level></filter>
        <encoder><charset>UTF-8</charset><pattern>%d{yyyy-MM-dd HH:mm:ss} %-5level %logger{36} - %msg%n</pattern></encoder>
      </appender>
      <root level="INFO"><appender-ref ref="STDOUT"/></root>
    </configuration>
  security.properties: |
    networkaddress.cache.negative.ttl=0
    networkaddress.cache.ttl=0
  zoo.cfg: |
    admin.enableServer=false
    autopurge.purgeInterval=1
    clientPort=2181
    dataDir=/kubedoop/data
    initLimit=10
    quorumListenOnAllIPs=true
    server.1=zk-servers-default-0.zk-servers-default-headless.data.svc:2888:3888
    server.2=zk-servers-default-1.zk-servers-default-headless.data.svc:2888:3888
    server.3=zk-servers-default-2.zk-servers-default-headless.data.svc:2888:3888
    syncLimit=5
    tickTime=2000
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: servers
    app.kubernetes.io/instance: zk
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/role-group: default
    app.kubernetes.io/version: 3.9.3
  name: zk-servers-default
  namespace: data
---
# component servers.default
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: servers
    app.kubernetes.io/instance: zk
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/role-group: default
    app.kubernetes.io/version: 3.9.3
  name: zk-servers-default-headless
  namespace: data
spec:
  clusterIP: None
  ports:
  - name: client
    port: 2181
    protocol: TCP
    targetPort: 2181
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: servers
    app.kubernetes.io/instance: zk
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/role-group: default
---
# component servers.default
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: servers
    app.kubernetes.io/instance: zk
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/role-group: default
    app.kubernetes.io/version: 3.9.3
    service.armature.dev/slot: client
  name: zk-servers-default
  namespace: data
spec:
  ports:
  - name: client
    port: 2181
    protocol: TCP
    targetPort: 2181
  selector:
    app.kubernetes.io/component: servers
    app.kubernetes.io/instance: zk
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/role-group: default
  type: ClusterIP
---
# component servers.default
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    armature.dev/behavior-version: "1"
  labels:
    app.kubernetes.io/component: servers
    app.kubernetes.io/instance: zk
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/role-group: default
    app.kubernetes.io/version: 3.9.3
  name: zk-servers-default
  namespace: data
spec:
  podManagementPolicy: Parallel
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/component: servers
      app.kubernetes.io/instance: zk
      app.kubernetes.io/name: zookeeper
      app.kubernetes.io/role-group: default
  serviceName: zk-servers-default-headless
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: zookeeper
      labels:
        app.kubernetes.io/component: servers
        app.kubernetes.io/instance: zk
        app.kubernetes.io/managed-by: armature
        app.kubernetes.io/name: zookeeper
        app.kubernetes.io/role-group: default
        app.kubernetes.io/version: 3.9.3
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: servers
                  app.kubernetes.io/instance: zk
              topologyKey: kubernetes.io/hostname
            weight: 70
      automountServiceAccountToken: false
      containers:
      - command:
        - bash
        - -c
        - |-
          set -e
          expr "${HOSTNAME##*-}" + 1 >/kubedoop/data/myid
          cd /kubedoop/mount/config/
          exec java @jvm.config "$@" -cp "${CLASSPATH:-/kubedoop/zookeeper/lib/*}" org.apache.zookeeper.server.quorum.QuorumPeerMain "$PWD/zoo.cfg"
        - zookeeper
        image: quay.io/zncdatadev/zookeeper:3.9.3-kubedoop0.0.0-dev
        imagePullPolicy: IfNotPresent
        name: zookeeper
        ports:
        - containerPort: 2181
          name: client
          protocol: TCP
        - containerPort: 2888
          name: leader
          protocol: TCP
        - containerPort: 3888
          name: election
          protocol: TCP
        readinessProbe:
          exec:
            command:
            - bash
            - -c
            - 'exec 3<>/dev/tcp/127.0.0.1/2181; echo srvr >&3; grep -E ''Mode: (leader|follower|standalone)''
              <&3'
          failureThreshold: 10
          periodSeconds: 2
          timeoutSeconds: 10
        resources:
          limits:
            memory: 512Mi
          requests:
            memory: 512Mi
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
        - mountPath: /kubedoop/data
          name: data
      enableServiceLinks: false
      securityContext:
        fsGroup: 1001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 0
        runAsNonRoot: true
        runAsUser: 1001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: zookeepercluster-zk
      terminationGracePeriodSeconds: 30
      volumes:
      - name: config
        projected:
          sources:
          - configMap:
              name: zk-servers-default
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
          storage: 1Gi
      volumeMode: Filesystem
    status:
      phase: Pending
---
# component servers_role
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/component: servers
    app.kubernetes.io/instance: zk
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: zookeeper
    pdb.kubedoop.dev/role: servers
  name: zk-servers
  namespace: data
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: servers
      app.kubernetes.io/instance: zk
      app.kubernetes.io/name: zookeeper
---
# component service
apiVersion: v1
data:
  ZOOKEEPER: zk-servers-default-0.zk-servers-default-headless.data.svc:2181,zk-servers-default-1.zk-servers-default-headless.data.svc:2181,zk-servers-default-2.zk-servers-default-headless.data.svc:2181
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: zookeeper
  name: zk
  namespace: data
