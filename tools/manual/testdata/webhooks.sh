kubectl create namespace ops --dry-run=client -o yaml | kubectl apply -f -
defer 'trino-operator webhooks --webhook-namespace ops | kubectl delete -f -'
