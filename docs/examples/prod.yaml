apiVersion: armature.dev/v1alpha1
kind: ClusterProfile
metadata: {name: prod}
spec:
  gitops: {path: clusters/prod/apps}
