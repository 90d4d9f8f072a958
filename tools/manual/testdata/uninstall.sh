need which helm
start_webapp
webapp-operator chart --to chart
helm install webapp chart -n webapp-system --create-namespace
webapp-operator rbac --service-account webapp-system/webapp-operator | kubectl apply -f -
kubectl apply -f operators/webapp/deploy.yaml
await_reason Healthy
verify() {
  kubectl get crds,clusterroles,clusterrolebindings,namespaces,deployments,statefulsets,services -o name >left
  ! grep -E 'webapp|shop-' left
}
