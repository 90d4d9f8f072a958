replicas: 1
rbac:
  namespaces: [oncall]
terdutServer:
  enabled: true
  namespace: oncall
  spec:
    image: {repository: terdut-server}
    replicas: 1
    database:
      dsn: postgres://terdut@postgres/terdut?sslmode=disable
      passwordSecretRef: {name: postgres}
