# component setup
apiVersion: v1
kind: ServiceAccount
metadata:
  annotations:
    armature.dev/behavior-version: "1"
  labels:
    app.kubernetes.io/instance: lake
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: hdfs
  name: hdfscluster-lake
  namespace: default
---
# component journalnode.default
apiVersion: v1
data:
  core-site.xml: |
    <?xml version="1.0" encoding="UTF-8"?>
    <?xml-stylesheet type="text/xsl" href="configuration.xsl"?>
    <configuration>
      <property>
        <name>fs.defaultFS</name>
        <value>hdfs://lake-namenode-default-0.lake-namenode-default-headless.default.svc:8020</value>
      </property>
    </configuration>
  hdfs-site.xml: |
    <?xml version="1.0" encoding="UTF-8"?>
    <?xml-stylesheet type="text/xsl" href="configuration.xsl"?>
    <configuration>
      <property>
        <name>dfs.journalnode.edits.dir</name>
        <value>/data/edits</value>
      </property>
    </configuration>
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: journalnode
    app.kubernetes.io/instance: lake
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: hdfs
    app.kubernetes.io/role-group: default
  name: lake-journalnode-default
  namespace: default
---
# component journalnode.default
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: journalnode
    app.kubernetes.io/instance: lake
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: hdfs
    app.kubernetes.io/role-group: default
  name: lake-journalnode-default-headless
  namespace: default
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: journalnode
    app.kubernetes.io/instance: lake
    app.kubernetes.io/name: hdfs
    app.kubernetes.io/role-group: default
---
# component journalnode.default
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    armature.dev/behavior-version: "1"
  labels:
    app.kubernetes.io/component: journalnode
    app.kubernetes.io/instance: lake
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: hdfs
    app.kubernetes.io/role-group: default
  name: lake-journalnode-default
  namespace: default
spec:
  podManagementPolicy: Parallel
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/component: journalnode
      app.kubernetes.io/instance: lake
      app.kubernetes.io/name: hdfs
      app.kubernetes.io/role-group: default
  serviceName: lake-journalnode-default-headless
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: hdfs
      labels:
        app.kubernetes.io/component: journalnode
        app.kubernetes.io/instance: lake
        app.kubernetes.io/managed-by: armature
        app.kubernetes.io/name: hdfs
        app.kubernetes.io/role-group: default
    spec:
      automountServiceAccountToken: false
      containers:
      - command:
        - hdfs
        - --config
        - /kubedoop/mount/config/
        - journalnode
        image: example.com/hadoop:3.4.1
        imagePullPolicy: IfNotPresent
        name: hdfs
        ports:
        - containerPort: 8485
          name: rpc
          protocol: TCP
        readinessProbe:
          failureThreshold: 3
          initialDelaySeconds: 10
          periodSeconds: 10
          tcpSocket:
            port: rpc
          timeoutSeconds: 5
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
        - mountPath: /data/edits
          name: edits
      enableServiceLinks: false
      securityContext:
        fsGroup: 1001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 0
        runAsNonRoot: true
        runAsUser: 1001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: hdfscluster-lake
      terminationGracePeriodSeconds: 30
      volumes:
      - name: config
        projected:
          sources:
          - configMap:
              name: lake-journalnode-default
      - emptyDir: {}
        name: tmp
  volumeClaimTemplates:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: edits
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
# component journalnode_role
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/component: journalnode
    app.kubernetes.io/instance: lake
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: hdfs
    pdb.kubedoop.dev/role: journalnode
  name: lake-journalnode
  namespace: default
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: journalnode
      app.kubernetes.io/instance: lake
      app.kubernetes.io/name: hdfs
---
# component namenode.default
apiVersion: v1
data:
  core-site.xml: |
    <?xml version="1.0" encoding="UTF-8"?>
    <?xml-stylesheet type="text/xsl" href="configuration.xsl"?>
    <configuration>
      <property>
        <name>fs.defaultFS</name>
        <value>hdfs://lake-namenode-default-0.lake-namenode-default-headless.default.svc:8020</value>
      </property>
    </configuration>
  hdfs-site.xml: |
    <?xml version="1.0" encoding="UTF-8"?>
    <?xml-stylesheet type="text/xsl" href="configuration.xsl"?>
    <configuration>
      <property>
        <name>dfs.namenode.edits.dir</name>
        <value>qjournal://lake-journalnode-default-0.lake-journalnode-default-headless.default.svc:8485;lake-journalnode-default-1.lake-journalnode-default-headless.default.svc:8485;lake-journalnode-default-2.lake-journalnode-default-headless.default.svc:8485/lake</value>
      </property>
      <property>
        <name>dfs.namenode.name.dir</name>
        <value>/data/name</value>
      </property>
    </configuration>
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: namenode
    app.kubernetes.io/instance: lake
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: hdfs
    app.kubernetes.io/role-group: default
  name: lake-namenode-default
  namespace: default
---
# component namenode.default
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: namenode
    app.kubernetes.io/instance: lake
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: hdfs
    app.kubernetes.io/role-group: default
  name: lake-namenode-default-headless
  namespace: default
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: namenode
    app.kubernetes.io/instance: lake
    app.kubernetes.io/name: hdfs
    app.kubernetes.io/role-group: default
---
# component namenode.default
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    armature.dev/behavior-version: "1"
  labels:
    app.kubernetes.io/component: namenode
    app.kubernetes.io/instance: lake
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: hdfs
    app.kubernetes.io/role-group: default
  name: lake-namenode-default
  namespace: default
spec:
  podManagementPolicy: Parallel
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: namenode
      app.kubernetes.io/instance: lake
      app.kubernetes.io/name: hdfs
      app.kubernetes.io/role-group: default
  serviceName: lake-namenode-default-headless
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: hdfs
      labels:
        app.kubernetes.io/component: namenode
        app.kubernetes.io/instance: lake
        app.kubernetes.io/managed-by: armature
        app.kubernetes.io/name: hdfs
        app.kubernetes.io/role-group: default
    spec:
      automountServiceAccountToken: false
      containers:
      - command:
        - hdfs
        - --config
        - /kubedoop/mount/config/
        - namenode
        image: example.com/hadoop:3.4.1
        imagePullPolicy: IfNotPresent
        name: hdfs
        ports:
        - containerPort: 8020
          name: rpc
          protocol: TCP
        readinessProbe:
          failureThreshold: 3
          initialDelaySeconds: 10
          periodSeconds: 10
          tcpSocket:
            port: rpc
          timeoutSeconds: 5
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
        - mountPath: /data/name
          name: name
      enableServiceLinks: false
      securityContext:
        fsGroup: 1001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 0
        runAsNonRoot: true
        runAsUser: 1001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: hdfscluster-lake
      terminationGracePeriodSeconds: 30
      volumes:
      - name: config
        projected:
          sources:
          - configMap:
              name: lake-namenode-default
      - emptyDir: {}
        name: tmp
  volumeClaimTemplates:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: name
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
# component namenode_role
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/component: namenode
    app.kubernetes.io/instance: lake
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: hdfs
    pdb.kubedoop.dev/role: namenode
  name: lake-namenode
  namespace: default
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: namenode
      app.kubernetes.io/instance: lake
      app.kubernetes.io/name: hdfs
---
# component datanode.default
apiVersion: v1
data:
  core-site.xml: |
    <?xml version="1.0" encoding="UTF-8"?>
    <?xml-stylesheet type="text/xsl" href="configuration.xsl"?>
    <configuration>
      <property>
        <name>fs.defaultFS</name>
        <value>hdfs://lake-namenode-default-0.lake-namenode-default-headless.default.svc:8020</value>
      </property>
    </configuration>
  hdfs-site.xml: |
    <?xml version="1.0" encoding="UTF-8"?>
    <?xml-stylesheet type="text/xsl" href="configuration.xsl"?>
    <configuration>
      <property>
        <name>dfs.datanode.data.dir</name>
        <value>[DISK]/data/disk,[SSD]/data/ssd</value>
      </property>
      <property>
        <name>dfs.datanode.handler.count</name>
        <value>20</value>
      </property>
    </configuration>
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: datanode
    app.kubernetes.io/instance: lake
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: hdfs
    app.kubernetes.io/role-group: default
  name: lake-datanode-default
  namespace: default
---
# component datanode.default
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: datanode
    app.kubernetes.io/instance: lake
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: hdfs
    app.kubernetes.io/role-group: default
  name: lake-datanode-default-headless
  namespace: default
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: datanode
    app.kubernetes.io/instance: lake
    app.kubernetes.io/name: hdfs
    app.kubernetes.io/role-group: default
---
# component datanode.default
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    armature.dev/behavior-version: "1"
  labels:
    app.kubernetes.io/component: datanode
    app.kubernetes.io/instance: lake
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: hdfs
    app.kubernetes.io/role-group: default
  name: lake-datanode-default
  namespace: default
spec:
  podManagementPolicy: Parallel
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/component: datanode
      app.kubernetes.io/instance: lake
      app.kubernetes.io/name: hdfs
      app.kubernetes.io/role-group: default
  serviceName: lake-datanode-default-headless
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: hdfs
      labels:
        app.kubernetes.io/component: datanode
        app.kubernetes.io/instance: lake
        app.kubernetes.io/managed-by: armature
        app.kubernetes.io/name: hdfs
        app.kubernetes.io/role-group: default
    spec:
      automountServiceAccountToken: false
      containers:
      - command:
        - hdfs
        - --config
        - /kubedoop/mount/config/
        - datanode
        image: example.com/hadoop:3.4.1
        imagePullPolicy: IfNotPresent
        name: hdfs
        ports:
        - containerPort: 9867
          name: rpc
          protocol: TCP
        readinessProbe:
          failureThreshold: 3
          initialDelaySeconds: 10
          periodSeconds: 10
          tcpSocket:
            port: rpc
          timeoutSeconds: 5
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
        - mountPath: /data/disk
          name: disk
        - mountPath: /data/ssd
          name: ssd
      enableServiceLinks: false
      securityContext:
        fsGroup: 1001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 0
        runAsNonRoot: true
        runAsUser: 1001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: hdfscluster-lake
      terminationGracePeriodSeconds: 30
      volumes:
      - name: config
        projected:
          sources:
          - configMap:
              name: lake-datanode-default
      - emptyDir: {}
        name: tmp
  volumeClaimTemplates:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: disk
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 500Gi
      volumeMode: Filesystem
    status:
      phase: Pending
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: ssd
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 50Gi
      storageClassName: fast
      volumeMode: Filesystem
    status:
      phase: Pending
---
# component datanode_role
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/component: datanode
    app.kubernetes.io/instance: lake
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: hdfs
    pdb.kubedoop.dev/role: datanode
  name: lake-datanode
  namespace: default
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: datanode
      app.kubernetes.io/instance: lake
      app.kubernetes.io/name: hdfs
