apiVersion: armature.dev/v1alpha1
kind: Package
metadata: {name: shop}
spec:
  parameters:
    - {name: image, type: string, required: true, description: the image of the shop}
    - {name: replicas, type: integer, default: 1}
    - {name: env, type: array, default: []}
