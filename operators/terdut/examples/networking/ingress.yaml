# The host must match spec.networking.hostname of the TerdutServer.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: terdut}
spec:
  tls:
  - {hosts: [terdut.example.com], secretName: terdut-tls}
  rules:
  - host: terdut.example.com
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: terdut, port: {name: http}}}}
