---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: secretclasses.secrets.kubedoop.dev
spec:
  group: secrets.kubedoop.dev
  names:
    kind: SecretClass
    listKind: SecretClassList
    plural: secretclasses
    singular: secretclass
  scope: Cluster
  versions:
  - name: v1alpha1
    schema:
      openAPIV3Schema:
        description: SecretClass says where the files of secret volumes come from.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: SecretClassSpec has the fields that operators and plane read.
              The platform's driver knows more.
            properties:
              backend:
                description: Backend is the source of the files.
                properties:
                  autoTls:
                    description: AutoTLS issues a certificate for each pod.
                    properties:
                      ca:
                        description: CA is a certificate authority.
                        properties:
                          autoGenerate:
                            description: Whether the driver creates the Secret.
                            type: boolean
                          secret:
                            description: It has pairs of keys that end in .crt and
                              .key.
                            properties:
                              name:
                                maxLength: 253
                                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                type: string
                              namespace:
                                maxLength: 253
                                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                type: string
                            required:
                            - name
                            - namespace
                            type: object
                        required:
                        - secret
                        type: object
                      maxCertificateLifeTime:
                        default: 360h
                        description: No certificate is valid for longer.
                        pattern: ^([0-9]+(\.[0-9]+)?(s|m|h))+$
                        type: string
                    required:
                    - ca
                    type: object
                  k8sSearch:
                    description: K8sSearch mounts a Secret whose label secrets.kubedoop.dev/class
                      is the name of the class.
                    properties:
                      searchNamespace:
                        description: SearchNamespace is a fixed namespace, or that
                          of the pod.
                        properties:
                          name:
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            type: string
                          pod:
                            description: Empty is a choice without settings.
                            type: object
                        type: object
                        x-kubernetes-validations:
                        - message: exactly one of the fields in [name pod] must be
                            set
                          rule: (has(self.name)?1:0)+(has(self.pod)?1:0) == 1
                    required:
                    - searchNamespace
                    type: object
                  kerberosKeytab:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
                x-kubernetes-validations:
                - message: exactly one of the fields in [autoTls k8sSearch kerberosKeytab]
                    must be set
                  rule: (has(self.autoTls)?1:0)+(has(self.k8sSearch)?1:0)+(has(self.kerberosKeytab)?1:0)
                    == 1
            required:
            - backend
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
