apiVersion: v1
kind: Service
metadata: {name: db}
spec:
  ports:
    - port: "5432"
  selector: [db]
---
apiVersion: v1
kind: Pod
metadata: {name: db}
spec:
  containers:
    - resources: {limits: {memory: 1GB}}
---
apiVersion: v1
kind: Secret
metadata: {name: login}
data: {password: s3cr3t!}
