apiVersion: armature.dev/v1alpha1
kind: ClusterProfile
metadata: {name: test}
spec:
  capabilities:
    expose:
      rendering: {controllerType: gateway, gatewayName: public, allowedHostnameWildcard: "*.example.com"}
    expose.internal:
      rendering:
        controllerType: ingress
        ingressClassName: nginx
        certManagerClusterIssuer: internal-ca
        authURL: https://auth.example.com/check
        allowedHostnameWildcard: "*.example.com"
        networkPolicy: {trafficSources: [{namespace: ingress-nginx}]}
    certificate:
      rendering: {issuerRef: {name: internal-ca}}
    external-secret:
      rendering: {secretStoreRef: {name: vault}}
    network:
      rendering:
        peers:
          ingress: [{namespace: gateway-system, podSelector: {matchLabels: {app: envoy}}}]
          monitoring: [{namespace: monitoring}]
          apiServer: [{cidr: 192.0.2.1/32, ports: [{port: 6443}]}]
          objectStore: [{cidr: 192.0.2.2/32, ports: [{port: 443}]}]
          payments: [{cidr: 192.0.2.3/32, ports: [{port: 443}]}]
---
apiVersion: armature.dev/v1alpha1
kind: EnvironmentPolicy
metadata: {name: test}
spec:
  limits: {replicas: 10, cpu: 4, storage: 100Gi, registries: [docker.io, ghcr.io]}
  overrides:
    - namespaces: [defaults]
      defaults: {replicas: 3, cpuRequest: 250m, memoryLimit: 1Gi, storageSize: 5Gi, scalerMinReplicas: 2, scalerMaxReplicas: 8}
