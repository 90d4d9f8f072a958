apiVersion: v1
kind: Service
metadata:
  name: shop-conversion
  namespace: ops
spec:
  ports:
  - name: https
    port: 443
    targetPort: 9443
  publishNotReadyAddresses: true
  selector:
    app: shop
---
apiVersion: v1
kind: Service
metadata:
  name: shop-webhook
  namespace: ops
spec:
  ports:
  - name: https
    port: 443
    targetPort: 9443
  selector:
    app: shop
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: shop.ops
webhooks:
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: shop-webhook
      namespace: ops
      path: /default.v1.wares.shop.armature.dev
  failurePolicy: Fail
  matchConditions:
  - expression: oldObject == null || !has(oldObject.metadata.deletionTimestamp) &&
      [object, oldObject].exists(o, o.exists(k, !(k in ['metadata', 'status']) &&
      !(k in object && k in oldObject && object[k] == oldObject[k])))
    name: changes-content
  matchPolicy: Equivalent
  name: default.v1.wares.shop.armature.dev
  namespaceSelector:
    matchExpressions:
    - key: kubernetes.io/metadata.name
      operator: In
      values:
      - a
      - b
  rules:
  - apiGroups:
    - shop.armature.dev
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - wares
    scope: '*'
  sideEffects: None
  timeoutSeconds: 10
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: shop.ops
webhooks:
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: shop-webhook
      namespace: ops
      path: /validate.v1.wares.shop.armature.dev
  failurePolicy: Fail
  matchConditions:
  - expression: oldObject == null || !has(oldObject.metadata.deletionTimestamp) &&
      [object, oldObject].exists(o, o.exists(k, !(k in ['metadata', 'status']) &&
      !(k in object && k in oldObject && object[k] == oldObject[k])))
    name: changes-content
  matchPolicy: Equivalent
  name: validate.v1.wares.shop.armature.dev
  namespaceSelector:
    matchExpressions:
    - key: kubernetes.io/metadata.name
      operator: In
      values:
      - a
      - b
  rules:
  - apiGroups:
    - shop.armature.dev
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - wares
    scope: '*'
  sideEffects: None
  timeoutSeconds: 10
