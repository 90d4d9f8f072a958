apiVersion: zookeeper.kubedoop.dev/v1alpha1
kind: ZookeeperCluster
metadata:
  name: zk
spec:
  servers:
    config:
      resources:
        storage: {capacity: 1Gi}
    roleGroups:
      default: {replicas: 3}
