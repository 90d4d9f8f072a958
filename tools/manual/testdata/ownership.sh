kubectl create service clusterip shop --tcp 9000
start_webapp
await_reason Conflict
verify() { await_reason Healthy; }
