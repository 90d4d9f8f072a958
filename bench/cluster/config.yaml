# Every field of Trino's config that is folded.
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 70
        podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: trino}}}
gracefulShutdownTimeout: 5m
logging:
  enableVectorAgent: true
  containers:
    trino: {console: {level: WARN}, file: {level: INFO}, loggers: {io.trino: {level: DEBUG}}}
resources:
  cpu: {min: 500m, max: "2"}
  memory: {request: 1Gi, limit: 2Gi}
  ephemeralStorage: {min: 1Gi, max: 2Gi}
  extended: {example.com/gpu: "1"}
  storage: {capacity: 10Gi, storageClass: standard}
  volumes: {spill: {capacity: 20Gi, storageClass: fast}}
priorityClassName: high
listenerClass: cluster-internal
serviceAnnotations: {client: {team: data}, headless: {team: data}, metrics: {team: data}}
updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 1, maxUnavailable: 1}}
minReadySeconds: 5
revisionHistoryLimit: 3
persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Retain}
growStorage: true
restartOnConfigChange: true
heapPercent: 80
queryMaxMemory: 20GB
queryMaxMemoryPerNode: 1GB
