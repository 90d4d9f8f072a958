apiVersion: armature.dev/v1alpha1
kind: Application
metadata: {name: types, namespace: types}
spec:
  components:
    - name: web
      type: webservice
      properties:
        image: web:1
        port: 8080
        ports: [{name: quic, containerPort: 8080, protocol: UDP}]
        replicas: 0
        env: [{name: MODE, value: "on"}]
        resources: {limits: {cpu: 0.05, example.com/gpu: 1, hugepages-2Mi: 4Mi}}
        probes: {readiness: {httpGet: {port: http}}, liveness: null}
        podLabels: {team: shop}
        initContainers: [{name: init, image: "init:1", volumeMounts: [{name: tmp, mountPath: /out}]}]
        sidecars: [{name: proxy, image: "proxy:1"}]
        volumes: [{name: tmp, emptyDir: {}, mountPath: /tmp, readOnly: true}]
    - {name: a-b, type: worker, properties: {image: "a:1", volumes: [{name: c, mountPath: /c, claim: {size: 1Gi, storageClassName: ""}}]}}
    - {name: a, type: deployment, properties: {image: "a:1", replicas: 2, volumes: [{name: b-c, claim: {size: 1Gi, accessModes: [ReadWriteMany]}}]}}
    - {name: agent, type: daemonset, properties: {image: "agent:1", port: 9100, tolerations: [{operator: Exists}]}}
    - {name: migrate, type: job, properties: {image: "web:1", backoffLimit: 0, serviceAccountName: web, sidecars: [{name: proxy, image: "proxy:1"}]}}
    - {name: report, type: cronjob, properties: {image: "web:1", schedule: "@daily", restartPolicy: Never, parallelism: 2}}
---
apiVersion: armature.dev/v1alpha1
kind: Application
metadata: {name: defaults, namespace: defaults}
spec:
  components:
    - {name: queue, type: statefulset, properties: {image: "queue:1", volumes: [{name: data, mountPath: /data, claim: {}}]}, traits: [{type: topology-spread}]}
    - {name: single, type: worker, properties: {image: "a:1", resources: {requests: {cpu: 100m}}, volumes: [{name: data, claim: {}}]}, traits: [{type: topology-spread}]}
    - {name: scaled, type: webservice, properties: {image: "a:1"}, traits: [{type: scaler, properties: {enablePDB: true}}]}
