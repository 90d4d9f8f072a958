install_crds trino-operator
# The cluster is the page's first example, with what that leaves out.
{
  printf 'apiVersion: trino.kubedoop.dev/v1alpha1\nmetadata: {name: sales}\n'
  sed -n '/^kind: TrinoCluster/,${/^```/q;p}' docs/guides/clusters.md
  echo '  coordinators: {roleGroups: {default: {replicas: 1}}}'
  echo '  clusterOperation: {stopped: true}' # simulated pods answer no health checks
} | kubectl apply -f -
defer 'kubectl delete trinocluster sales'
trino-operator run --namespaces "$PAGE" &
kubectl wait configmap/sales-workers-default --for create --timeout 2m
