---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: podlisteners.listeners.kubedoop.dev
spec:
  group: listeners.kubedoop.dev
  names:
    kind: PodListeners
    listKind: PodListenersList
    plural: podlisteners
    singular: podlisteners
  scope: Namespaced
  versions:
  - name: v1alpha1
    schema:
      openAPIV3Schema:
        description: PodListeners has the addresses of one pod. The listener driver
          writes it.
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
            description: PodListenersSpec has the listeners of a pod, by the name
              of the volume.
            properties:
              listeners:
                additionalProperties:
                  description: PodListener has the addresses of one listener volume.
                  properties:
                    listenerIngresses:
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
                    scope:
                      default: Cluster
                      description: Node if the addresses are those of the pod's node.
                      enum:
                      - Node
                      - Cluster
                      type: string
                  type: object
                type: object
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
