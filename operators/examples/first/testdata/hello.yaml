# component pages
apiVersion: v1
data:
  index.html: hello, world
kind: ConfigMap
metadata:
  name: hello
  namespace: default
---
# component pages
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/instance: hello
    app.kubernetes.io/name: website
  name: hello
  namespace: default
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/instance: hello
      app.kubernetes.io/name: website
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: hello
        app.kubernetes.io/name: website
    spec:
      containers:
      - image: nginx:1.29
        name: server
        readinessProbe:
          httpGet:
            port: 80
          periodSeconds: 2
        volumeMounts:
        - mountPath: /usr/share/nginx/html
          name: text
      volumes:
      - configMap:
          name: hello
        name: text
