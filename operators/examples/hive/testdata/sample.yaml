# component setup
apiVersion: v1
kind: ServiceAccount
metadata:
  annotations:
    armature.dev/behavior-version: "1"
  labels:
    app.kubernetes.io/instance: tables
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: hive
  name: hivecluster-tables
  namespace: default
---
# component metastore.default
apiVersion: v1
data:
  hive-site.xml: |
    <?xml version="1.0" encoding="UTF-8"?>
    <?xml-stylesheet type="text/xsl" href="configuration.xsl"?>
    <configuration>
      <property>
        <name>hive.metastore.warehouse.dir</name>
        <value>s3a://warehouse/</value>
      </property>
      <property>
        <name>javax.jdo.option.ConnectionDriverName</name>
        <value>org.postgresql.Driver</value>
      </property>
      <property>
        <name>javax.jdo.option.ConnectionURL</name>
        <value>jdbc:postgresql://database/hive?ssl=true&amp;connectTimeout=5</value>
      </property>
    </configuration>
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: metastore
    app.kubernetes.io/instance: tables
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: hive
    app.kubernetes.io/role-group: default
  name: tables-metastore-default
  namespace: default
---
# component metastore.default
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: metastore
    app.kubernetes.io/instance: tables
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: hive
    app.kubernetes.io/role-group: default
  name: tables-metastore-default-headless
  namespace: default
spec:
  clusterIP: None
  ports:
  - name: thrift
    port: 9083
    protocol: TCP
    targetPort: 9083
  selector:
    app.kubernetes.io/component: metastore
    app.kubernetes.io/instance: tables
    app.kubernetes.io/name: hive
    app.kubernetes.io/role-group: default
---
# component metastore.default
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: metastore
    app.kubernetes.io/instance: tables
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: hive
    app.kubernetes.io/role-group: default
    service.armature.dev/slot: client
  name: tables-metastore-default
  namespace: default
spec:
  ports:
  - name: thrift
    port: 9083
    protocol: TCP
    targetPort: 9083
  selector:
    app.kubernetes.io/component: metastore
    app.kubernetes.io/instance: tables
    app.kubernetes.io/name: hive
    app.kubernetes.io/role-group: default
  type: ClusterIP
---
# component metastore.default
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    armature.dev/behavior-version: "1"
  labels:
    app.kubernetes.io/component: metastore
    app.kubernetes.io/instance: tables
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: hive
    app.kubernetes.io/role-group: default
  name: tables-metastore-default
  namespace: default
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/component: metastore
      app.kubernetes.io/instance: tables
      app.kubernetes.io/name: hive
      app.kubernetes.io/role-group: default
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: hive
      labels:
        app.kubernetes.io/component: metastore
        app.kubernetes.io/instance: tables
        app.kubernetes.io/managed-by: armature
        app.kubernetes.io/name: hive
        app.kubernetes.io/role-group: default
    spec:
      automountServiceAccountToken: false
      containers:
      - command:
        - hive
        - --config
        - /kubedoop/mount/config/
        - --service
        - metastore
        image: example.com/hive:4.0.1
        imagePullPolicy: IfNotPresent
        name: hive
        ports:
        - containerPort: 9083
          name: thrift
          protocol: TCP
        readinessProbe:
          failureThreshold: 3
          initialDelaySeconds: 10
          periodSeconds: 10
          tcpSocket:
            port: thrift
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
      enableServiceLinks: false
      securityContext:
        fsGroup: 1001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 0
        runAsNonRoot: true
        runAsUser: 1001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: hivecluster-tables
      terminationGracePeriodSeconds: 30
      volumes:
      - name: config
        projected:
          sources:
          - configMap:
              name: tables-metastore-default
      - emptyDir: {}
        name: tmp
---
# component metastore_role
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/component: metastore
    app.kubernetes.io/instance: tables
    app.kubernetes.io/managed-by: armature
    app.kubernetes.io/name: hive
    pdb.kubedoop.dev/role: metastore
  name: tables-metastore
  namespace: default
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: metastore
      app.kubernetes.io/instance: tables
      app.kubernetes.io/name: hive
  unhealthyPodEvictionPolicy: AlwaysAllow
