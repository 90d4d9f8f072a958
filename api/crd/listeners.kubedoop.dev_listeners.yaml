---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: listeners.listeners.kubedoop.dev
spec:
  group: listeners.kubedoop.dev
  names:
    kind: Listener
    listKind: ListenerList
    plural: listeners
    singular: listener
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.className
      name: Class
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: Listener exposes the pods that mount it, through a Service of
          its name.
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
            description: ListenerSpec says what to expose.
            properties:
              className:
                maxLength: 253
                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                type: string
              extraPodSelectorLabels:
                additionalProperties:
                  type: string
                description: Labels that pods must have besides mounting the listener.
                type: object
              ports:
                items:
                  description: Port is a port of the pods.
                  properties:
                    name:
                      type: string
                    port:
                      format: int32
                      maximum: 65535
                      minimum: 1
                      type: integer
                    protocol:
                      enum:
                      - TCP
                      - UDP
                      - SCTP
                      type: string
                  required:
                  - name
                  - port
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              publishNotReadyAddresses:
                default: true
                type: boolean
            required:
            - className
            type: object
          status:
            description: ListenerStatus says where clients connect. The listener driver
              writes it.
            properties:
              ingressAddresses:
                items:
                  description: IngressAddress is a host, and its ports by name.
                  properties:
                    address:
                      type: string
                    addressType:
                      enum:
                      - Hostname
                      - IP
                      type: string
                    ports:
                      additionalProperties:
                        format: int32
                        type: integer
                      type: object
                  required:
                  - address
                  - addressType
                  - ports
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              nodePorts:
                additionalProperties:
                  format: int32
                  type: integer
                type: object
              serviceName:
                type: string
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
