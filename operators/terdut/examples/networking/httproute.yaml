# The host must match spec.networking.hostname of the TerdutServer. The Gateway terminates TLS.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: terdut}
spec:
  parentRefs: [{name: public, namespace: ingress}]
  hostnames: [terdut.example.com]
  rules:
  - backendRefs: [{name: terdut, port: 8080}]
