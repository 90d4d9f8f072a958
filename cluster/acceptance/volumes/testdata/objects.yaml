apiVersion: secrets.kubedoop.dev/v1alpha1
kind: SecretClass
metadata: {name: tls}
spec: {backend: {autoTls: {ca: {autoGenerate: true, secret: {namespace: default, name: authority}}}}}
---
apiVersion: secrets.kubedoop.dev/v1alpha1
kind: SecretClass
metadata: {name: broken}
spec: {backend: {autoTls: {ca: {secret: {namespace: default, name: none}}}}}
---
apiVersion: listeners.kubedoop.dev/v1alpha1
kind: ListenerClass
metadata: {name: by-ip}
spec: {serviceType: ClusterIP, preferredAddressType: IP}
---
apiVersion: listeners.kubedoop.dev/v1alpha1
kind: ListenerClass
metadata: {name: by-node}
spec: {serviceType: NodePort}
---
apiVersion: acceptance.armature.dev/v1
kind: Store
metadata: {name: c}
spec:
  roles:
    server:
      config: {gracefulShutdownTimeout: 1s}
      roleGroups:
        tls: {config: {certificateLifetime: 1m}}
    client:
      config: {gracefulShutdownTimeout: 1s}
      roleGroups: {tls: {}, broken: {}, none: {}}
    task:
      config: {gracefulShutdownTimeout: 1s}
      roleGroups: {tls: {}}
