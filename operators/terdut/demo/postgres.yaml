# A throwaway database. It takes its password from the key password of the Secret postgres.
apiVersion: v1
kind: Pod
metadata: {name: postgres, labels: {app: postgres}}
spec:
  securityContext: {runAsUser: 999}
  containers:
  - name: postgres
    image: postgres:15
    command:
    - sh
    - -ec
    - |
      initdb --no-sync --username terdut --pwfile /secret/password
      echo 'host all all all scram-sha-256' >>$PGDATA/pg_hba.conf
      echo 'CREATE DATABASE terdut' | postgres --single -F postgres
      exec postgres -F -k /tmp -h 0.0.0.0
    env: [{name: PGDATA, value: /tmp/data}, {name: PGHOST, value: /tmp}, {name: PGUSER, value: terdut}]
    readinessProbe: {tcpSocket: {port: 5432}, periodSeconds: 1}
    volumeMounts: [{name: secret, mountPath: /secret}]
  volumes: [{name: secret, secret: {secretName: postgres}}]
---
apiVersion: v1
kind: Service
metadata: {name: postgres}
spec:
  selector: {app: postgres}
  ports: [{port: 5432}]
