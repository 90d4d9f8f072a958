# A patch for cluster.yaml: a login in front of the coordinator, and its log in files.
spec:
  clusterConfig:
    vectorAggregatorConfigMapName: aggregator
    login:
      authenticationClass: staff
      oidc: {clientCredentialsSecret: trino-client}
      emailDomains: [example.com]
  coordinators:
    config:
      logging:
        enableVectorAgent: true
        containers:
          trino:
            loggers:
              ROOT: {level: WARN}
              io.trino.execution.QueryStateMachine: {level: DEBUG}
    roleGroups:
      default:
        podOverrides:
          spec:
            initContainers:
            - name: vector # the demo has no Vector; tail shows what it would read
              command: [bash, -c, 'trap exit TERM; tail -F /kubedoop/log/trino/trino.airlift.json & wait']
              livenessProbe: {exec: {command: ["true"]}}
