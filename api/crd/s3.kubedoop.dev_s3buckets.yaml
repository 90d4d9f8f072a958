---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: s3buckets.s3.kubedoop.dev
spec:
  group: s3.kubedoop.dev
  names:
    kind: S3Bucket
    listKind: S3BucketList
    plural: s3buckets
    singular: s3bucket
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.bucketName
      name: Bucket
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: S3Bucket describes a bucket of an object store.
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
            description: S3BucketSpec names a bucket and its store.
            properties:
              bucketName:
                pattern: ^[-_.a-zA-Z0-9]+$
                type: string
              connection:
                description: Connection refers to an S3Connection, or has its spec.
                properties:
                  inline:
                    description: S3ConnectionSpec says how to reach an object store.
                    properties:
                      credentials:
                        description: They have the keys ACCESS_KEY and SECRET_KEY.
                        properties:
                          scope:
                            description: Scope says whom a secret identifies. It chooses
                              the names in a certificate, or among Secrets.
                            properties:
                              listenerVolumes:
                                description: Names of the pod's listener volumes.
                                items:
                                  pattern: ^[^,=]+$
                                  type: string
                                type: array
                                x-kubernetes-list-type: atomic
                              node:
                                type: boolean
                              pod:
                                type: boolean
                              services:
                                description: Names of Services.
                                items:
                                  pattern: ^[^,=]+$
                                  type: string
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                          secretClass:
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            type: string
                        required:
                        - secretClass
                        type: object
                      host:
                        description: A DNS name or an IP address, without scheme and
                          port.
                        maxLength: 253
                        pattern: ^([-a-zA-Z0-9.]+|[0-9a-fA-F.]*:[0-9a-fA-F.]*:[0-9a-fA-F.:]*)$
                        type: string
                      pathStyle:
                        default: false
                        description: Whether the bucket is part of the path instead
                          of the host name. Most self-hosted stores need it.
                        type: boolean
                      port:
                        description: By default 80, or 443 with TLS.
                        format: int32
                        maximum: 65535
                        minimum: 0
                        type: integer
                      region:
                        default: us-east-1
                        pattern: ^[-_a-zA-Z0-9]+$
                        type: string
                      tls:
                        description: Without it the connection is not encrypted.
                        properties:
                          verification:
                            description: By default the client trusts public authorities.
                            properties:
                              none:
                                description: Empty is a choice without settings.
                                type: object
                              server:
                                description: ServerVerification checks the issuer
                                  and the name in the certificate.
                                properties:
                                  caCert:
                                    description: CACert is the ca.crt of a SecretClass,
                                      or the public authorities.
                                    properties:
                                      secretClass:
                                        maxLength: 253
                                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                        type: string
                                      webPki:
                                        description: Empty is a choice without settings.
                                        type: object
                                    type: object
                                    x-kubernetes-validations:
                                    - message: exactly one of the fields in [secretClass
                                        webPki] must be set
                                      rule: (has(self.secretClass)?1:0)+(has(self.webPki)?1:0)
                                        == 1
                                required:
                                - caCert
                                type: object
                            type: object
                            x-kubernetes-validations:
                            - message: exactly one of the fields in [none server]
                                must be set
                              rule: (has(self.none)?1:0)+(has(self.server)?1:0) ==
                                1
                        type: object
                    required:
                    - credentials
                    - host
                    type: object
                  reference:
                    description: The name of an S3Connection, or namespace/name.
                    maxLength: 317
                    pattern: ^([-a-z0-9]+/)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                type: object
                x-kubernetes-validations:
                - message: exactly one of the fields in [reference inline] must be
                    set
                  rule: (has(self.reference)?1:0)+(has(self.inline)?1:0) == 1
            required:
            - bucketName
            - connection
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources: {}
