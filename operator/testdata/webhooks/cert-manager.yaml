apiVersion: v1
kind: Service
metadata:
  name: shop-conversion
  namespace: ops
spec:
  ports:
  - name: https
    port: 443
    targetPort: 8443
  publishNotReadyAddresses: true
  selector:
    name: it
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
    targetPort: 8443
  selector:
    name: it
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: shop-webhook-selfsigned
  namespace: ops
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: shop-webhook-root
  namespace: ops
spec:
  commonName: shop-webhook-root
  duration: 87600h0m0s
  isCA: true
  issuerRef:
    name: shop-webhook-selfsigned
  privateKey:
    rotationPolicy: Never
  secretName: shop-webhook-root
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: shop-webhook-root
  namespace: ops
spec:
  ca:
    secretName: shop-webhook-root
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: shop-webhook-tls
  namespace: ops
spec:
  dnsNames:
  - shop-conversion.ops.svc
  - shop-webhook.ops.svc
  issuerRef:
    name: shop-webhook-root
  secretName: shop-webhook-tls
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  annotations:
    cert-manager.io/inject-ca-from: ops/shop-webhook-tls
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
  annotations:
    cert-manager.io/inject-ca-from: ops/shop-webhook-tls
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
