spec:
  catalogs:
    - {name: tpch, type: tpch}
    - {name: scratch, type: memory, properties: {memory.max-data-per-node: 128MB}}
  coordinators:
    config:
      resources: {memory: {limit: 512Mi}}
    roleGroups:
      default: {replicas: 1}
  workers:
    config:
      gracefulShutdownTimeout: 5m
      resources: {cpu: {min: 10m, max: "2"}, memory: {limit: 512Mi}}
    configOverrides:
      config.properties: {task.concurrency: "8"}
    envOverrides: {TZ: UTC}
    roleGroups:
      default: {replicas: 1}
      large:
        replicas: 1
        config: {heapPercent: 80, resources: {cpu: {max: "4"}}}
        configOverrides:
          config.properties: {task.concurrency: "16"}
        jvmArgumentOverrides: {add: [-Xss2m]}
      spot:
        replicas: 1
        podOverrides:
          spec:
            tolerations: [{key: example.com/spot, operator: Exists}]
