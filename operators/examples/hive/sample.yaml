apiVersion: hive.examples.armature.dev/v1alpha1
kind: HiveCluster
metadata:
  name: tables
spec:
  image: {custom: "example.com/hive:4.0.1"}
  clusterConfig:
    databaseURL: jdbc:postgresql://database/hive?ssl=true&connectTimeout=5
  metastore:
    configOverrides:
      hive-site.xml: {hive.metastore.warehouse.dir: "s3a://warehouse/"}
    roleGroups:
      default: {replicas: 2}
