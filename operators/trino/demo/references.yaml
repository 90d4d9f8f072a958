# What sidecars.yaml refers to.
apiVersion: v1
kind: ConfigMap
metadata: {name: aggregator}
data: {ADDRESS: "aggregator:6000"}
---
apiVersion: authentication.kubedoop.dev/v1alpha1
kind: AuthenticationClass
metadata: {name: staff}
spec:
  provider:
    oidc: {hostname: issuer, port: 8000, principalClaim: email}
---
apiVersion: v1
kind: Secret
metadata: {name: trino-client}
stringData: {CLIENT_ID: trino, CLIENT_SECRET: the-issuer-of-the-demo-takes-any}
