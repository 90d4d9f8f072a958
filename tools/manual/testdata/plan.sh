start_webapp
await_reason Healthy
sed s/1.9.0/2.0.0/ operators/webapp/sample.yaml >shop.yaml
kubectl create secret generic tls --from-literal tls.crt=a --from-literal tls.key=b --dry-run=client -o yaml >tls.yaml
ln -s bin new
