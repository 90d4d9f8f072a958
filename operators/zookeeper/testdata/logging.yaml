apiVersion: zookeeper.kubedoop.dev/v1alpha1
kind: ZookeeperCluster
metadata:
  name: zk
spec:
  clusterConfig: {vectorAggregatorConfigMapName: aggregator}
  networkPolicy: {}
  servers:
    config:
      logging:
        enableVectorAgent: true
        containers:
          zookeeper:
            loggers:
              ROOT: {level: NONE}
              org.apache.zookeeper.server: {level: INFO}
            console: {level: WARN, pattern: "console %level %logger%n"}
    podOverrides:
      spec:
        initContainers:
        - name: vector # tail shows what Vector would read
          command: [bash, -c, 'trap exit TERM; cat /etc/vector/vector.yaml; tail -F -n +1 /kubedoop/log/zookeeper/zookeeper.log4j.xml & wait']
          livenessProbe: {exec: {command: ["true"]}}
    roleGroups:
      default: {replicas: 1}
