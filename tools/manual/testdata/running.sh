install_crds webapp-operator
kubectl create namespace shop --dry-run=client -o yaml | kubectl apply -f -
kubectl config set-context --current --namespace shop
kubectl apply -f operators/webapp/sample.yaml
defer 'kubectl delete webapp shop'
# The page's ports may be taken on this machine.
webapp-operator() { exec "$REPO/bin/webapp-operator" "${@/#:808?/127.0.0.1:0}"; }
verify() { await_reason Healthy; }
