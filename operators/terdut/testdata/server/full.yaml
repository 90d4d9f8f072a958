image: {repository: example.com/terdut, tag: v1.0.0, pullPolicy: Always, digest: "sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"}
replicas: 3
autoscaling: {max: 5}
networking: {hostname: terdut.example.com, servicePort: 80}
database: {dsn: "postgres://terdut@db/terdut", passwordSecretRef: {name: keys}}
sweeper: {staleAfter: 1h, archiveAfter: 2h}
notify: {ntfyURL: "http://ntfy", fallbackTopic: all, repeatEvery: 0s, tokenSecretRef: {name: keys}}
oidc: {enabled: true, issuer: "https://sso.example.com", clientID: terdut, clientSecretRef: {name: keys}, allowedGroups: [a, b], adminGroup: a, trustEmail: true}
passwordLogin: false
pod:
  labels: {tier: paging, app.kubernetes.io/instance: ignored}
  annotations: {note: kept}
  resources: {requests: {cpu: 100m}}
  nodeSelector: {pool: system}
  tolerations: [{key: dedicated, operator: Exists}]
  affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: rack}]}}
  topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway}]
  priorityClassName: high
  serviceAccountName: terdut
  imagePullSecrets: [{name: pull}]
  hostAliases: [{ip: 192.0.2.1, hostnames: [db]}]
  terminationGracePeriodSeconds: 5
  securityContext: {runAsUser: 1000}
  containerSecurityContext: {readOnlyRootFilesystem: false, capabilities: {add: [NET_BIND_SERVICE]}}
  extraEnv: [{name: TZ, value: UTC}, {name: TERDUT_LISTEN_ADDR, value: ignored}, {name: TERDUT_DEADMAN_TIMEOUT, value: ignored}]
  extraEnvFrom: [{configMapRef: {name: more}}]
  extraVolumes: [{name: scratch, emptyDir: {medium: Memory}}]
  extraVolumeMounts: [{name: scratch, mountPath: /tmp}]
  disruptionBudget: {maxUnavailable: 50%}
