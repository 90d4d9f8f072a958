apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: shop
rules:
- apiGroups:
  - shop.armature.dev
  resources:
  - wares
  verbs:
  - list
  - watch
  - patch
- apiGroups:
  - shop.armature.dev
  resources:
  - wares/status
  verbs:
  - patch
- apiGroups:
  - ""
  resources:
  - configmaps
  verbs:
  - get
  - list
  - watch
  - create
  - patch
  - delete
- apiGroups:
  - events.k8s.io
  resources:
  - events
  verbs:
  - create
  - patch
- apiGroups:
  - admissionregistration.k8s.io
  resourceNames:
  - shop.ops
  resources:
  - validatingwebhookconfigurations
  - mutatingwebhookconfigurations
  verbs:
  - get
  - list
  - watch
  - update
- apiGroups:
  - apiextensions.k8s.io
  resourceNames:
  - wares.shop.armature.dev
  resources:
  - customresourcedefinitions
  verbs:
  - get
  - list
  - watch
  - update
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: shop
  namespace: ops
rules:
- apiGroups:
  - ""
  resourceNames:
  - shop-webhook-ca
  resources:
  - secrets
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - patch
