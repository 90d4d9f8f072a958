start_webapp
kubectl patch webapp shop --type merge -p '{"spec":{"tlsSecret":"tls"}}'
await_reason Blocked
verify() {
  armature tree webapp/shop | grep 'waiting for Secret'
  kubectl create secret generic tls --from-literal tls.crt=a --from-literal tls.key=b
  await_reason Healthy
}
