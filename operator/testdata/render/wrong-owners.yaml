apiVersion: test.armature.dev/v1
kind: Thing
metadata: {name: x}
spec:
  value: 1.10
  valeu: a
---
apiVersion: test.armature.dev/v1
kind: Thing
metadata: {name: 7, namespace: 2024}
