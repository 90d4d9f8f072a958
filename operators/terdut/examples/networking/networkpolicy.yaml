# Admits only the namespaces of the operator, the ingress controller and Alertmanager.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: terdut}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: terdut-server, app.kubernetes.io/instance: terdut}
  ingress:
  - ports: [{port: http}]
    from:
    - namespaceSelector:
        matchExpressions:
        - {key: kubernetes.io/metadata.name, operator: In, values: [terdut-system, ingress, monitoring]}
