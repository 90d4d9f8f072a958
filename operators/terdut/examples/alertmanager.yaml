# An Alertmanager, 0.26 or newer, that sends every alert to the webhook of team.yaml.
# It reads the file for each notification, so a new key needs no restart.
apiVersion: v1
kind: ConfigMap
metadata: {name: alertmanager}
data:
  alertmanager.yml: |
    route: {receiver: terdut, group_by: [alertname], group_wait: 0s, group_interval: 2s}
    receivers:
    - name: terdut
      webhook_configs:
      - url_file: /webhook/url
---
apiVersion: v1
kind: Pod
metadata: {name: alertmanager}
spec:
  containers:
  - name: alertmanager
    image: prom/alertmanager:v0.28.1
    args: [--config.file=/config/alertmanager.yml, --storage.path=/data, --cluster.listen-address=]
    volumeMounts:
    - {name: config, mountPath: /config}
    - {name: webhook, mountPath: /webhook}
    - {name: data, mountPath: /data}
  volumes:
  - {name: config, configMap: {name: alertmanager}}
  - {name: webhook, secret: {secretName: prod-terdut-webhook}}
  - {name: data, emptyDir: {}}
