---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: terdutteams.terdut.ryuvia.com
spec:
  group: terdut.ryuvia.com
  names:
    categories:
    - terdut
    kind: TerdutTeam
    listKind: TerdutTeamList
    plural: terdutteams
    shortNames:
    - tdt
    singular: terdutteam
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .spec.serverRef.name
      name: Server
      type: string
    - jsonPath: .status.teamID
      name: Team-ID
      type: integer
    - jsonPath: .spec.displayName
      name: Display-Name
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: TerdutTeam is a team on a TerdutServer, with its escalation ladder
          and dead man's switches.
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
            description: TerdutTeamSpec configures a team.
            properties:
              deadmanSwitches:
                description: The operator deletes switches of the team that are not
                  listed.
                items:
                  description: DeadmanSwitch opens an incident when no matching alert
                    arrives in time.
                  properties:
                    matcher:
                      description: Labels of the alert, such as alertname=Watchdog,cluster=prod.
                      maxLength: 1024
                      pattern: ^[a-zA-Z_][a-zA-Z0-9_]*=[^,=]+(,[a-zA-Z_][a-zA-Z0-9_]*=[^,=]+)*$
                      type: string
                    name:
                      maxLength: 63
                      minLength: 1
                      type: string
                    severity:
                      default: critical
                      enum:
                      - critical
                      - warning
                      - info
                      type: string
                    timeout:
                      description: Duration is a length of time, such as 90s or 1h30m.
                      maxLength: 32
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      type: string
                      x-kubernetes-validations:
                      - message: must be at least 1m
                        rule: duration(self) >= duration('1m')
                  required:
                  - matcher
                  - name
                  - timeout
                  type: object
                maxItems: 50
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              displayName:
                description: Name of the team on the server, where it must be unique.
                maxLength: 128
                pattern: ^\S(.*\S)?$
                type: string
              escalation:
                description: The escalation ladder. Leaving it out clears the ladder.
                properties:
                  fallbackTopic:
                    description: Topic is the name of an ntfy topic.
                    pattern: ^[-_A-Za-z0-9]{0,64}$
                    type: string
                  levels:
                    items:
                      description: Level is one step of a ladder.
                      properties:
                        targets:
                          items:
                            description: Target is whoever is on call, or one user.
                            properties:
                              kind:
                                enum:
                                - oncall
                                - user
                                type: string
                              username:
                                maxLength: 128
                                minLength: 1
                                type: string
                            required:
                            - kind
                            type: object
                            x-kubernetes-validations:
                            - message: kind user needs a username, and kind oncall
                                takes none
                              rule: (self.kind == 'user') == has(self.username)
                          maxItems: 10
                          minItems: 1
                          type: array
                          x-kubernetes-list-type: atomic
                          x-kubernetes-validations:
                          - message: must not list a target twice
                            rule: self.all(a, self.exists_one(b, a == b))
                        timeout:
                          description: How long to wait for an acknowledgement.
                          maxLength: 32
                          pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                          type: string
                          x-kubernetes-validations:
                          - message: must be between 1m and 24h
                            rule: duration(self) >= duration('1m') && duration(self)
                              <= duration('24h')
                      required:
                      - targets
                      - timeout
                      type: object
                    maxItems: 20
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: atomic
                  repeatCount:
                    description: How often to repeat the levels before notifying the
                      fallback topic.
                    format: int32
                    maximum: 9
                    minimum: 0
                    type: integer
                  unknownUserPolicy:
                    default: Fail
                    description: Fail keeps the previous ladder while the server does
                      not know a user. Skip leaves that user out.
                    enum:
                    - Fail
                    - Skip
                    type: string
                required:
                - levels
                type: object
              oidc:
                description: TeamGroups maps OIDC groups to roles in the team.
                properties:
                  memberGroup:
                    maxLength: 256
                    type: string
                  ownerGroup:
                    maxLength: 256
                    type: string
                type: object
              serverRef:
                description: ServerRef names a TerdutServer.
                properties:
                  name:
                    maxLength: 50
                    pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                    type: string
                  namespace:
                    description: Defaults to the team's namespace. A server elsewhere
                      must allow the team in spec.allowedTeams.
                    maxLength: 63
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                    type: string
                required:
                - name
                type: object
                x-kubernetes-validations:
                - message: 'serverRef is immutable: create another TerdutTeam for
                    the other server'
                  rule: self == oldSelf
            required:
            - displayName
            - serverRef
            type: object
          status:
            description: TerdutTeamStatus is the observed state of a team.
            properties:
              appliedHash:
                description: Hash of the spec that was last applied.
                type: string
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
              externalID:
                description: 'The key by which the server finds the team: namespace/name.'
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
                description: ID of the team on the server.
                format: int64
                type: integer
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
