apiVersion: secrets.kubedoop.dev/v1alpha1
kind: SecretClass
metadata: {name: tls}
spec: {backend: {autoTls: {ca: {autoGenerate: true, secret: {namespace: NAMESPACE, name: authority}}}}}
---
apiVersion: secrets.kubedoop.dev/v1alpha1
kind: SecretClass
metadata: {name: login}
spec: {backend: {k8sSearch: {searchNamespace: {pod: {}}}}}
---
apiVersion: v1
kind: Secret
metadata: {name: login, labels: {secrets.kubedoop.dev/class: login}}
stringData: {username: clerk, password: 'for "tests" $only', ACCESS_KEY: test-access, SECRET_KEY: test-secret}
---
apiVersion: database.zncdata.dev/v1alpha1
kind: DatabaseConnection
metadata: {name: shop}
spec:
  driver: postgres
  host: sources.NAMESPACE.svc.cluster.local
  database: postgres
  credentials: {secretClass: login}
  tls: {verification: {server: {caCert: {secretClass: tls}}}}
---
apiVersion: s3.kubedoop.dev/v1alpha1
kind: S3Connection
metadata: {name: lake}
spec:
  host: sources.NAMESPACE.svc.cluster.local
  port: 8333
  region: us-east-1
  pathStyle: true
  credentials: {secretClass: login}
  tls: {verification: {server: {caCert: {secretClass: tls}}}}
