---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: terdutalertsources.terdut.ryuvia.com
spec:
  group: terdut.ryuvia.com
  names:
    categories:
    - terdut
    kind: TerdutAlertSource
    listKind: TerdutAlertSourceList
    plural: terdutalertsources
    shortNames:
    - tdas
    singular: terdutalertsource
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .spec.teamRef.name
      name: Team
      type: string
    - jsonPath: .spec.kind
      name: Kind
      type: string
    - jsonPath: .status.integrationID
      name: Integration
      type: integer
    - jsonPath: .status.webhookURLSecretRef.name
      name: Secret
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: TerdutAlertSource is a webhook through which a team receives
          alerts.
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
            description: TerdutAlertSourceSpec configures an integration.
            properties:
              kind:
                default: alertmanager
                description: What sends the alerts. Changing it replaces the webhook
                  key.
                enum:
                - alertmanager
                - grafana
                type: string
              name:
                description: Name of the integration on the server. Defaults to metadata.name.
                maxLength: 128
                minLength: 1
                type: string
              rotationNonce:
                description: Change this value to replace the webhook key.
                maxLength: 128
                type: string
              teamRef:
                description: A TerdutTeam in the same namespace.
                properties:
                  name:
                    maxLength: 253
                    pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                    type: string
                required:
                - name
                type: object
                x-kubernetes-validations:
                - message: 'teamRef is immutable: create another TerdutAlertSource
                    for the other team'
                  rule: self == oldSelf
              webhookSecretName:
                description: Defaults to metadata.name followed by -terdut-webhook.
                maxLength: 253
                pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                type: string
            required:
            - teamRef
            type: object
            x-kubernetes-validations:
            - message: 'webhookSecretName is immutable: the server shows a key only
                once'
              rule: has(self.webhookSecretName) == has(oldSelf.webhookSecretName)
                && (!has(self.webhookSecretName) || self.webhookSecretName == oldSelf.webhookSecretName)
          status:
            description: TerdutAlertSourceStatus is the observed state of an integration.
            properties:
              components:
                description: Components that make up the resource, by name.
                items:
                  description: ComponentStatus is what is remembered of one component
                    between passes.
                  properties:
                    condition:
                      description: Type of the condition that reports on the component.
                      type: string
                    name:
                      description: |-
                        Name of the component; the label armature.dev/component of its objects
                        has the same value.
                      type: string
                    started:
                      description: |-
                        True from the moment when the component's prerequisites were first met.
                        It stays true until the component is retired, so that a condition which
                        somebody resets does not hold the component back again.
                      type: boolean
                  required:
                  - condition
                  - name
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              conditions:
                description: |-
                  Conditions: one for each component, and Ready, which is True when every
                  component is.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              integrationID:
                description: ID of the integration on the server.
                format: int64
                type: integer
              keyIssuedAt:
                format: date-time
                type: string
              kind:
                description: The kind that was last applied.
                type: string
              observedGeneration:
                description: |-
                  Generation of the resource that this status was computed from. Zero
                  until the first pass.
                format: int64
                type: integer
              server:
                description: ServerIdentity identifies the TerdutServer on which something
                  was created.
                properties:
                  name:
                    type: string
                  namespace:
                    type: string
                  uid:
                    description: |-
                      UID is a type that holds unique ID values, including UUIDs.  Because we
                      don't ONLY use UUIDs, this is an alias to string.  Being a type captures
                      intent and helps make sure that UIDs and names do not get conflated.
                    type: string
                type: object
              teamID:
                format: int64
                type: integer
              webhookURLSecretRef:
                description: The Secret with the webhook's url and key.
                properties:
                  name:
                    maxLength: 253
                    pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                    type: string
                required:
                - name
                type: object
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
