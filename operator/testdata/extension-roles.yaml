apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: extended
rules:
- apiGroups:
  - ""
  resources:
  - nodes
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - rbac.authorization.k8s.io
  resourceNames:
  - view
  resources:
  - clusterroles
  verbs:
  - bind
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: extended
  namespace: shop
rules:
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - deletecollection
  - get
  - list
  - watch
- apiGroups:
  - ""
  resources:
  - pods/eviction
  verbs:
  - create
