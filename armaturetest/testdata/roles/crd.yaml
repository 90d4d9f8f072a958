kind: ConfigMap
spec: skipped
---
---
kind: CustomResourceDefinition
metadata: {name: stores.example.com}
spec:
  versions:
    - name: v1
      schema:
        openAPIV3Schema:
          properties:
            spec:
              properties:
                config: {default: allowed}
                servers:
                  properties:
                    port: {default: allowed}
                    config:
                      default: {}
                      properties:
                        disks: {items: {properties: {fast: {default: false}}}}
                        default: {type: string}
                    roleGroups:
                      maxProperties: 256
                      x-kubernetes-validations: [{rule: size(self) > 0}]
                      additionalProperties:
                        properties:
                          replicas: {default: allowed}
                          config: {properties: {loggers: {additionalProperties: {default: INFO}}}}
            status:
              properties:
                roleGroups: {type: object}
    - name: v2
      schema:
        openAPIV3Schema:
          properties:
            spec:
              properties:
                roles:
                  additionalProperties:
                    properties:
                      config: {properties: {heap: {default: 0}}}
                      roleGroups:
                        x-kubernetes-validations:
                          - rule: self.all(k, size(k) <= 63 && k.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'))
