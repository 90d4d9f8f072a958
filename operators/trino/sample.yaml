apiVersion: trino.kubedoop.dev/v1alpha1
kind: TrinoCluster
metadata:
  name: sales
spec:
  catalogs:
  - {name: tpch, type: tpch}
  coordinators:
    roleGroups:
      default: {replicas: 1}
  workers:
    config:
      resources:
        memory: {limit: 2Gi}
    roleGroups:
      default: {replicas: 1}
      large:
        replicas: 1
        config:
          queryMaxMemoryPerNode: 1GB
          resources:
            memory: {limit: 3Gi}
