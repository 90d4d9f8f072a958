apiVersion: armature.dev/v1alpha1
kind: Application
metadata: {name: shop}
spec:
  components:
    - name: storefront
      type: webservice
      properties:
        image: ${image}
        port: 8080
        replicas: ${replicas}
        env: ${env}
