apiVersion: hdfs.examples.armature.dev/v1alpha1
kind: HdfsCluster
metadata:
  name: lake
spec:
  image: {custom: "example.com/hadoop:3.4.1"}
  nameNodes:
    roleGroups:
      default: {replicas: 1}
  journalNodes:
    roleGroups:
      default: {replicas: 3}
  dataNodes:
    config:
      resources:
        storage: {capacity: 500Gi}
    configOverrides:
      hdfs-site.xml: {dfs.datanode.handler.count: "20"}
    roleGroups:
      default:
        replicas: 3
        config:
          resources:
            volumes:
              ssd: {capacity: 50Gi, storageClass: fast}
