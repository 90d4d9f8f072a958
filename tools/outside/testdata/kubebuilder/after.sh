# Switches to the new operator, which has only the roles that it printed.
set -ex
kill $(jobs -p)
wait
kubectl delete jobs --all
cp "$KUBECONFIG" operator.kubeconfig
kubectl create serviceaccount -n project-system project-controller-manager
set +x
kubectl --kubeconfig operator.kubeconfig config set-credentials operator --token "$(kubectl create token -n project-system project-controller-manager)"
set -x
kubectl --kubeconfig operator.kubeconfig config set-context --current --user operator
bin/operator run --kubeconfig operator.kubeconfig --lease-namespace project-system --metrics "$METRICS" 2>operator.log &

kubectl wait memcached/memcached-sample --for=condition=Ready --timeout=2m
await 'bin/operator plan --all'
[ -n "$pods" ]
[ "$(kubectl get pods -l app.kubernetes.io/name=project -o name)" = "$pods" ]
[ -z "$(kubectl get memcached/memcached-sample -o 'jsonpath={.metadata.finalizers}')" ]
[ -z "$(kubectl get memcached,deployment -o 'jsonpath={.items[*].metadata.managedFields[?(@.manager=="manager")]}')" ]
await 'kubectl get jobs -o name | grep cronjob-sample'
await 'kubectl events | grep Audited'
for series in 'audits_total 1' 'controller_runtime_reconcile_total{controller="cronjob"' armature_; do
  curl --silent --noproxy '*' "$METRICS/metrics" | grep -m 1 "^$series"
done

kubectl patch memcached/memcached-sample --type=merge -p '{"spec":{"size":3}}'
kubectl wait deployment/memcached-sample --for='jsonpath={.status.readyReplicas}=3' --timeout=2m
kubectl delete memcached/memcached-sample --timeout=2m
kubectl wait deployment/memcached-sample --for=delete --timeout=2m
if grep -i forbidden operator.log; then exit 1; fi
kill $!
plane down
