apiVersion: armature.dev/v1alpha1
kind: Application
metadata: {name: traits, namespace: traits}
spec:
  components:
    - name: fleet # a custom resource that only its definition describes
      type: passthrough
      properties:
        object:
          apiVersion: example.com/v1
          kind: Fleet
          spec: {groups: [{pod: {spec: {containers: [{name: main, image: "fleet:1", ports: [{name: api, containerPort: 7000}]}]}}}]}
      traits:
        - {type: topology-spread}
        - {type: scaler, properties: {maxReplicas: 5, memoryUtilization: 70}}
        - {type: disruption-budget}
        - {type: pvc, properties: {name: shared, size: 1Gi, accessModes: [ReadWriteMany], mountPath: /shared}}
        - {type: configmap, properties: {name: fleet.conf, data: {limit: 200, ratio: 0.0000001, debug: true, empty: ""}, mountPath: /etc/fleet}}
        - {type: secret, properties: {secretName: token, envFrom: true}}
        - {type: external-secret, properties: {secretName: keys, data: [{secretKey: API_KEY}], envFrom: true}}
        - {type: certificate, properties: {secretName: fleet-cert, dnsNames: [fleet.example.com], privateKey: {algorithm: ECDSA, size: 384}, mountPath: /tls}}
        - {type: expose, properties: {hostnames: [fleet.example.com]}}
        - {type: ingress, properties: {rules: [{host: fleet.example.com, paths: [{portName: api}]}]}}
        - {type: monitoring, properties: {interval: 30s, labels: {release: prometheus}}}
        - {type: rbac, properties: {clusterWide: true, rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]}}
    - name: bare # only the definition shows that pod is a template
      type: passthrough
      properties: {object: {apiVersion: example.com/v1, kind: Fleet, metadata: {namespace: elsewhere}, spec: {size: 2, groups: [{pod: {}}]}}}
      traits: [{type: topology-spread}, {type: disruption-budget, properties: {maxUnavailable: 0}}]
    - name: pooler
      type: cnpg-pooler
      properties: {external: true, cluster: {name: db}, instances: 2, pgbouncer: {image: "pgbouncer:1"}}
      traits:
        - {type: topology-spread}
        - {type: secret, properties: {secretName: users, mountPath: /users}}
        - {type: monitoring}
    - name: web
      type: webservice
      properties: {image: "web:1"}
      traits:
        - {type: security-context, properties: {psaLevel: restricted, runAsUser: 1000}}
        - {type: pvc, properties: {name: uploads, size: 1Gi, mountPath: /uploads}}
        - {type: volsync, properties: {sourcePVC: uploads, schedule: "0 3 * * *", copyMethod: Clone, volumeSnapshotClassName: unused, retain: {daily: 3}}}
        - {type: external-secret, properties: {secretName: license, provider: other, remoteRef: {}}}
        - {type: expose, properties: {rules: [{host: fleet.example.com, paths: [{path: /web}]}]}}
        - type: expose
          properties:
            scope: internal
            allowedGroups: [r&d, admins]
            sslRedirect: false
            hostnames: [web.example.com]
            rules:
              - host: admin.example.com
                paths:
                  - {path: /fleet, backend: fleet, port: 7000}
                  - {path: /old, backend: old, port: 81, backendSelector: {matchLabels: {app: old}}}
                  - {path: /unknown, backend: unknown, port: 82}
        - type: httproute
          properties: {parentRefs: [{name: plain}], rules: [{filters: [{type: RequestRedirect, requestRedirect: {scheme: https}}]}]}
        - {type: networkpolicy, properties: {ingress: [{from: [{ipBlock: {cidr: 192.0.2.0/24}}], ports: [{port: http}]}]}}
        - {type: cilium-networkpolicy, properties: {egress: [{toFQDNs: [{matchName: example.com}]}]}}
