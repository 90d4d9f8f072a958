# PostgreSQL and SeaweedFS. Both take only TLS and ask for credentials.
apiVersion: v1
kind: Pod
metadata: {name: sources, labels: {app: sources}}
spec:
  terminationGracePeriodSeconds: 1
  securityContext: {runAsNonRoot: true, runAsUser: 4321, seccompProfile: {type: RuntimeDefault}}
  containers:
  - name: postgres
    image: postgres
    command:
    - sh
    - -ec
    - |
      export PGDATA=/tmp/pg
      initdb --no-sync -U clerk
      install -m 600 /tls/tls.key /tls/tls.crt $PGDATA
      echo 'hostssl all all all scram-sha-256' >$PGDATA/pg_hba.conf
      echo "alter role clerk password '$password'; create table orders as select n from generate_series(1, 100) n" | postgres --single postgres
      exec postgres -h '*' -k /tmp -c ssl=on -c ssl_cert_file=tls.crt -c ssl_key_file=tls.key
    envFrom: [{secretRef: {name: login}}]
    readinessProbe: {tcpSocket: {port: 5432}, periodSeconds: 2}
    volumeMounts: &mounts [{name: tls, mountPath: /tls}]
    securityContext: &restricted {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
  - name: s3
    image: seaweedfs
    command:
    - sh
    - -ec
    - |
      mkdir /tmp/s3 && cd /tmp/s3
      printf '{"identities": [{"name": "lake", "actions": ["Admin"], "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}' $ACCESS_KEY $SECRET_KEY >s3.json
      exec weed server -dir=. -ip=127.0.0.1 -master.peers=none -master.telemetry=false -master.volumeSizeLimitMB=16 -volume.max=32 -volume.minFreeSpace=1MiB \
        -s3 -s3.ip.bind=0.0.0.0 -s3.port.iceberg=0 -s3.config=s3.json -s3.cert.file=/tls/tls.crt -s3.key.file=/tls/tls.key
    env: [{name: AWS_EC2_METADATA_DISABLED, value: "true"}, {name: AWS_REGION, value: us-east-1}]
    envFrom: [{secretRef: {name: login}}]
    startupProbe: # creates the bucket
      exec: {command: [curl, -fsS, --noproxy, '*', -F, file=@/etc/hostname, 'http://127.0.0.1:8888/buckets/lake/first']}
      periodSeconds: 2
      timeoutSeconds: 20
      failureThreshold: 200
    readinessProbe: {tcpSocket: {port: 8333}, periodSeconds: 2}
    volumeMounts: *mounts
    securityContext: *restricted
  volumes:
  - name: tls
    ephemeral:
      volumeClaimTemplate:
        metadata:
          annotations: {secrets.kubedoop.dev/class: tls, secrets.kubedoop.dev/scope: service=sources}
        spec: {storageClassName: secrets.kubedoop.dev, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: v1
kind: Service
metadata: {name: sources}
spec:
  selector: {app: sources}
  ports: [{name: sql, port: 5432}, {name: s3, port: 8333}]
