image:
  repository: 'terdut-operator'
  tag: "" # empty means the chart's appVersion; TAG@sha256:DIGEST pins the image
  pullPolicy: IfNotPresent
imagePullSecrets: []

# One replica leads, and the others are ready to take over.
replicas: 2
sharded: false # all replicas share the work instead

# These values set both the roles and the namespaces that the operator watches.
# By default it has its rights, including any on Secrets, in all namespaces.
rbac:
  namespaced: false # only the release's namespace
  namespaces: [] # only these, with a Role in each; they must exist
  blockOwnerDeletion: false # for OwnerReferencesPermissionEnforcement, as on OpenShift

extraArgs: [] # for the command run
env: []
resources:
  requests: {cpu: 50m, memory: 64Mi}
  limits: {memory: 256Mi}
podAnnotations: {}
podSecurityContext:
  runAsNonRoot: true
  seccompProfile: {type: RuntimeDefault}
nodeSelector: {}
tolerations: []
affinity: {}

# Installs one TerdutServer with the operator.
terdutServer:
  enabled: false
  name: terdut
  namespace: "" # empty means the release's namespace
  spec: {} # see kubectl explain terdutserver.spec; database is required
