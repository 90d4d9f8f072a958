apiVersion: armature.dev/v1alpha1
kind: Application
metadata: {name: shop, namespace: shop}
spec:
  components:
    - name: web
      type: webservice
      properties:
        image: web:1
        port: 8080
        ports: [{name: metrics, containerPort: 9187}]
        env: [{name: PGHOST, value: db-pooler}, {name: MODE, value: cache}]
      traits:
        - {type: expose, properties: {hostnames: [shop.example.com]}}
        - {type: monitoring}
    - name: mailer
      type: worker
      properties:
        image: mailer:1
        env: [{name: DATABASE, valueFrom: {secretKeyRef: {name: db-app, key: uri}}}]
      traits:
        - {type: configmap, properties: {name: mailer, mountPath: /etc/mailer, data: {mailer.yaml: "shop: http://web.shop.svc:8080/api"}}}
        - {type: rbac, properties: {rules: [{apiGroups: [""], resources: [configmaps], verbs: [get]}]}}
    - name: cache
      type: statefulset
      properties: {image: "cache:1", port: 8000}
      traits:
        - type: networkpolicy
          properties:
            ingress:
              - from: [{namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, values: [other]}]}}]
                ports: [{port: http}, {port: 9100, endPort: 9127}]
              - from: [{ipBlock: {cidr: 192.0.2.3/32}}]
                ports: [{protocol: UDP}]
    - name: db
      type: postgresql
      properties:
        replicas: 2
        distribution: trixie
        pooler: {enabled: true, image: "pgbouncer:1"}
        objectStore: {destinationPath: "s3://backups/shop", secretName: s3}
    - name: copy
      type: cnpg-cluster
      properties:
        imageName: postgres:17
        storage: {size: 1Gi}
        bootstrap: {pg_basebackup: {source: db}}
        externalClusters: [{name: db, connectionParameters: {host: db-rw}}]
  policies:
    - name: network
      type: network
      properties:
        allow:
          - {from: web, to: payments}
          - {from: mailer, to: cache}
          - {from: mailer, to: copy}
---
apiVersion: armature.dev/v1alpha1
kind: Application
metadata: {name: operator, namespace: cnpg-system}
spec:
  components:
    - name: operator
      type: deployment
      properties: {image: "operator:1", port: 9443, podLabels: {app.kubernetes.io/name: cloudnative-pg}}
      traits: [{type: cnpg-operator}]
  policies: [{name: network, type: network}]
