---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: listenerclasses.listeners.kubedoop.dev
spec:
  group: listeners.kubedoop.dev
  names:
    kind: ListenerClass
    listKind: ListenerClassList
    plural: listenerclasses
    singular: listenerclass
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.serviceType
      name: Type
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: ListenerClass says how pods are exposed.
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
            description: ListenerClassSpec describes the Services of a class.
            properties:
              preferredAddressType:
                default: HostnameConservative
                description: HostnameConservative means IP for node ports, and otherwise
                  Hostname.
                enum:
                - HostnameConservative
                - Hostname
                - IP
                type: string
              serviceAnnotations:
                additionalProperties:
                  type: string
                type: object
              serviceExternalTrafficPolicy:
                default: Local
                enum:
                - Local
                - Cluster
                type: string
              serviceType:
                enum:
                - ClusterIP
                - NodePort
                - LoadBalancer
                type: string
            required:
            - serviceType
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources: {}
