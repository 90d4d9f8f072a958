---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: hdfsclusters.hdfs.examples.armature.dev
spec:
  group: hdfs.examples.armature.dev
  names:
    kind: HdfsCluster
    listKind: HdfsClusterList
    plural: hdfsclusters
    singular: hdfscluster
  scope: Namespaced
  versions:
  - name: v1alpha1
    schema:
      openAPIV3Schema:
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            properties:
              behaviorVersion:
                format: int32
                minimum: 1
                type: integer
              clusterOperation:
                properties:
                  reconciliationPaused:
                    default: false
                    type: boolean
                  stopped:
                    default: false
                    type: boolean
                type: object
              dataNodes:
                properties:
                  cliOverrides:
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  config:
                    properties:
                      affinity:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      certificateLifetime:
                        pattern: ^([0-9]+(\.[0-9]+)?(s|m|h))+$
                        type: string
                      gracefulShutdownTimeout:
                        pattern: ^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h))+$
                        type: string
                      growStorage:
                        type: boolean
                      listenerClass:
                        maxLength: 253
                        pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                        type: string
                      logging:
                        properties:
                          containers:
                            additionalProperties:
                              properties:
                                console:
                                  properties:
                                    level:
                                      enum:
                                      - TRACE
                                      - DEBUG
                                      - INFO
                                      - WARN
                                      - ERROR
                                      - FATAL
                                      - "OFF"
                                      - NONE
                                      type: string
                                    pattern:
                                      type: string
                                  type: object
                                custom:
                                  properties:
                                    configMap:
                                      type: string
                                  required:
                                  - configMap
                                  type: object
                                file:
                                  properties:
                                    level:
                                      enum:
                                      - TRACE
                                      - DEBUG
                                      - INFO
                                      - WARN
                                      - ERROR
                                      - FATAL
                                      - "OFF"
                                      - NONE
                                      type: string
                                    maxBackups:
                                      format: int32
                                      type: integer
                                    maxSize:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                  type: object
                                loggers:
                                  additionalProperties:
                                    properties:
                                      level:
                                        enum:
                                        - TRACE
                                        - DEBUG
                                        - INFO
                                        - WARN
                                        - ERROR
                                        - FATAL
                                        - "OFF"
                                        - NONE
                                        type: string
                                    type: object
                                  type: object
                              type: object
                            type: object
                          enableVectorAgent:
                            type: boolean
                        type: object
                      minReadySeconds:
                        format: int32
                        minimum: 0
                        type: integer
                      persistentVolumeClaimRetentionPolicy:
                        properties:
                          whenDeleted:
                            enum:
                            - Retain
                            - Delete
                            type: string
                          whenScaled:
                            enum:
                            - Retain
                            - Delete
                            type: string
                        type: object
                      priorityClassName:
                        type: string
                      reset:
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      resources:
                        properties:
                          cpu:
                            properties:
                              max:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                              min:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                            type: object
                          ephemeralStorage:
                            properties:
                              max:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                              min:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                            type: object
                          extended:
                            additionalProperties:
                              anyOf:
                              - type: integer
                              - type: string
                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                              x-kubernetes-int-or-string: true
                            type: object
                          memory:
                            properties:
                              limit:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                              request:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                            type: object
                          storage:
                            properties:
                              capacity:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                              storageClass:
                                type: string
                            type: object
                          volumes:
                            additionalProperties:
                              properties:
                                capacity:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                                storageClass:
                                  type: string
                              type: object
                            type: object
                        type: object
                      restartOnConfigChange:
                        type: boolean
                      revisionHistoryLimit:
                        format: int32
                        minimum: 0
                        type: integer
                      serviceAnnotations:
                        properties:
                          client:
                            additionalProperties:
                              type: string
                            type: object
                          headless:
                            additionalProperties:
                              type: string
                            type: object
                          metrics:
                            additionalProperties:
                              type: string
                            type: object
                        type: object
                      sidecars:
                        additionalProperties:
                          properties:
                            cpu:
                              properties:
                                max:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                                min:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                              type: object
                            image:
                              type: string
                            memory:
                              properties:
                                limit:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                                request:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                              type: object
                          type: object
                        type: object
                      updateStrategy:
                        properties:
                          rollingUpdate:
                            properties:
                              maxUnavailable:
                                anyOf:
                                - type: integer
                                - type: string
                                x-kubernetes-int-or-string: true
                              partition:
                                format: int32
                                minimum: 0
                                type: integer
                            type: object
                          type:
                            enum:
                            - RollingUpdate
                            - OnDelete
                            - Recreate
                            type: string
                        type: object
                    type: object
                  configOverrides:
                    additionalProperties:
                      additionalProperties:
                        type: string
                      type: object
                    type: object
                  envOverrides:
                    additionalProperties:
                      type: string
                    type: object
                  fileOverrides:
                    additionalProperties:
                      properties:
                        jsonPatch:
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                          x-kubernetes-list-type: atomic
                        lines:
                          properties:
                            add:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            remove:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            removeRegex:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          type: object
                        mergePatch:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        text:
                          type: string
                      type: object
                    type: object
                  jvmArgumentOverrides:
                    properties:
                      add:
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      remove:
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      removeRegex:
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  podOverrides:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  roleConfig:
                    properties:
                      podDisruptionBudget:
                        properties:
                          enabled:
                            type: boolean
                          maxUnavailable:
                            anyOf:
                            - type: integer
                            - type: string
                            x-kubernetes-int-or-string: true
                          minAvailable:
                            anyOf:
                            - type: integer
                            - type: string
                            x-kubernetes-int-or-string: true
                          unhealthyPodEvictionPolicy:
                            enum:
                            - IfHealthyBudget
                            - AlwaysAllow
                            type: string
                        type: object
                        x-kubernetes-validations:
                        - message: set maxUnavailable or minAvailable, not both
                          rule: '!(has(self.maxUnavailable) && has(self.minAvailable))'
                      stopped:
                        type: boolean
                    type: object
                  roleGroups:
                    additionalProperties:
                      properties:
                        cliOverrides:
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        config:
                          properties:
                            affinity:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            certificateLifetime:
                              pattern: ^([0-9]+(\.[0-9]+)?(s|m|h))+$
                              type: string
                            gracefulShutdownTimeout:
                              pattern: ^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h))+$
                              type: string
                            growStorage:
                              type: boolean
                            listenerClass:
                              maxLength: 253
                              pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                              type: string
                            logging:
                              properties:
                                containers:
                                  additionalProperties:
                                    properties:
                                      console:
                                        properties:
                                          level:
                                            enum:
                                            - TRACE
                                            - DEBUG
                                            - INFO
                                            - WARN
                                            - ERROR
                                            - FATAL
                                            - "OFF"
                                            - NONE
                                            type: string
                                          pattern:
                                            type: string
                                        type: object
                                      custom:
                                        properties:
                                          configMap:
                                            type: string
                                        required:
                                        - configMap
                                        type: object
                                      file:
                                        properties:
                                          level:
                                            enum:
                                            - TRACE
                                            - DEBUG
                                            - INFO
                                            - WARN
                                            - ERROR
                                            - FATAL
                                            - "OFF"
                                            - NONE
                                            type: string
                                          maxBackups:
                                            format: int32
                                            type: integer
                                          maxSize:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                            x-kubernetes-int-or-string: true
                                        type: object
                                      loggers:
                                        additionalProperties:
                                          properties:
                                            level:
                                              enum:
                                              - TRACE
                                              - DEBUG
                                              - INFO
                                              - WARN
                                              - ERROR
                                              - FATAL
                                              - "OFF"
                                              - NONE
                                              type: string
                                          type: object
                                        type: object
                                    type: object
                                  type: object
                                enableVectorAgent:
                                  type: boolean
                              type: object
                            minReadySeconds:
                              format: int32
                              minimum: 0
                              type: integer
                            persistentVolumeClaimRetentionPolicy:
                              properties:
                                whenDeleted:
                                  enum:
                                  - Retain
                                  - Delete
                                  type: string
                                whenScaled:
                                  enum:
                                  - Retain
                                  - Delete
                                  type: string
                              type: object
                            priorityClassName:
                              type: string
                            reset:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            resources:
                              properties:
                                cpu:
                                  properties:
                                    max:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                    min:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                  type: object
                                ephemeralStorage:
                                  properties:
                                    max:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                    min:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                  type: object
                                extended:
                                  additionalProperties:
                                    anyOf:
                                    - type: integer
                                    - type: string
                                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                    x-kubernetes-int-or-string: true
                                  type: object
                                memory:
                                  properties:
                                    limit:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                    request:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                  type: object
                                storage:
                                  properties:
                                    capacity:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                    storageClass:
                                      type: string
                                  type: object
                                volumes:
                                  additionalProperties:
                                    properties:
                                      capacity:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                      storageClass:
                                        type: string
                                    type: object
                                  type: object
                              type: object
                            restartOnConfigChange:
                              type: boolean
                            revisionHistoryLimit:
                              format: int32
                              minimum: 0
                              type: integer
                            serviceAnnotations:
                              properties:
                                client:
                                  additionalProperties:
                                    type: string
                                  type: object
                                headless:
                                  additionalProperties:
                                    type: string
                                  type: object
                                metrics:
                                  additionalProperties:
                                    type: string
                                  type: object
                              type: object
                            sidecars:
                              additionalProperties:
                                properties:
                                  cpu:
                                    properties:
                                      max:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                      min:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                    type: object
                                  image:
                                    type: string
                                  memory:
                                    properties:
                                      limit:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                      request:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                    type: object
                                type: object
                              type: object
                            updateStrategy:
                              properties:
                                rollingUpdate:
                                  properties:
                                    maxUnavailable:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      x-kubernetes-int-or-string: true
                                    partition:
                                      format: int32
                                      minimum: 0
                                      type: integer
                                  type: object
                                type:
                                  enum:
                                  - RollingUpdate
                                  - OnDelete
                                  - Recreate
                                  type: string
                              type: object
                          type: object
                        configOverrides:
                          additionalProperties:
                            additionalProperties:
                              type: string
                            type: object
                          type: object
                        envOverrides:
                          additionalProperties:
                            type: string
                          type: object
                        fileOverrides:
                          additionalProperties:
                            properties:
                              jsonPatch:
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type: array
                                x-kubernetes-list-type: atomic
                              lines:
                                properties:
                                  add:
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  remove:
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  removeRegex:
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                type: object
                              mergePatch:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              text:
                                type: string
                            type: object
                          type: object
                        jvmArgumentOverrides:
                          properties:
                            add:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            remove:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            removeRegex:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          type: object
                        podOverrides:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        replicas:
                          format: int32
                          maximum: 10000
                          minimum: 0
                          type: integer
                      type: object
                    maxProperties: 256
                    type: object
                    x-kubernetes-validations:
                    - message: 'role group names become part of object names and labels:
                        use at most 63 lower-case letters, digits and inner hyphens'
                      rule: self.all(k, size(k) <= 63 && k.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'))
                type: object
              image:
                properties:
                  custom:
                    type: string
                  digest:
                    type: string
                  kubedoopVersion:
                    type: string
                  productVersion:
                    type: string
                  pullPolicy:
                    default: IfNotPresent
                    enum:
                    - Always
                    - Never
                    - IfNotPresent
                    type: string
                  pullSecretName:
                    type: string
                  repo:
                    type: string
                type: object
                x-kubernetes-validations:
                - message: 'custom is the whole reference: leave out repo, kubedoopVersion
                    and digest'
                  rule: '!has(self.custom) || !(has(self.repo) || has(self.kubedoopVersion)
                    || has(self.digest))'
              journalNodes:
                properties:
                  cliOverrides:
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  config:
                    properties:
                      affinity:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      certificateLifetime:
                        pattern: ^([0-9]+(\.[0-9]+)?(s|m|h))+$
                        type: string
                      gracefulShutdownTimeout:
                        pattern: ^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h))+$
                        type: string
                      growStorage:
                        type: boolean
                      listenerClass:
                        maxLength: 253
                        pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                        type: string
                      logging:
                        properties:
                          containers:
                            additionalProperties:
                              properties:
                                console:
                                  properties:
                                    level:
                                      enum:
                                      - TRACE
                                      - DEBUG
                                      - INFO
                                      - WARN
                                      - ERROR
                                      - FATAL
                                      - "OFF"
                                      - NONE
                                      type: string
                                    pattern:
                                      type: string
                                  type: object
                                custom:
                                  properties:
                                    configMap:
                                      type: string
                                  required:
                                  - configMap
                                  type: object
                                file:
                                  properties:
                                    level:
                                      enum:
                                      - TRACE
                                      - DEBUG
                                      - INFO
                                      - WARN
                                      - ERROR
                                      - FATAL
                                      - "OFF"
                                      - NONE
                                      type: string
                                    maxBackups:
                                      format: int32
                                      type: integer
                                    maxSize:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                  type: object
                                loggers:
                                  additionalProperties:
                                    properties:
                                      level:
                                        enum:
                                        - TRACE
                                        - DEBUG
                                        - INFO
                                        - WARN
                                        - ERROR
                                        - FATAL
                                        - "OFF"
                                        - NONE
                                        type: string
                                    type: object
                                  type: object
                              type: object
                            type: object
                          enableVectorAgent:
                            type: boolean
                        type: object
                      minReadySeconds:
                        format: int32
                        minimum: 0
                        type: integer
                      persistentVolumeClaimRetentionPolicy:
                        properties:
                          whenDeleted:
                            enum:
                            - Retain
                            - Delete
                            type: string
                          whenScaled:
                            enum:
                            - Retain
                            - Delete
                            type: string
                        type: object
                      priorityClassName:
                        type: string
                      reset:
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      resources:
                        properties:
                          cpu:
                            properties:
                              max:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                              min:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                            type: object
                          ephemeralStorage:
                            properties:
                              max:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                              min:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                            type: object
                          extended:
                            additionalProperties:
                              anyOf:
                              - type: integer
                              - type: string
                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                              x-kubernetes-int-or-string: true
                            type: object
                          memory:
                            properties:
                              limit:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                              request:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                            type: object
                          storage:
                            properties:
                              capacity:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                              storageClass:
                                type: string
                            type: object
                          volumes:
                            additionalProperties:
                              properties:
                                capacity:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                                storageClass:
                                  type: string
                              type: object
                            type: object
                        type: object
                      restartOnConfigChange:
                        type: boolean
                      revisionHistoryLimit:
                        format: int32
                        minimum: 0
                        type: integer
                      serviceAnnotations:
                        properties:
                          client:
                            additionalProperties:
                              type: string
                            type: object
                          headless:
                            additionalProperties:
                              type: string
                            type: object
                          metrics:
                            additionalProperties:
                              type: string
                            type: object
                        type: object
                      sidecars:
                        additionalProperties:
                          properties:
                            cpu:
                              properties:
                                max:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                                min:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                              type: object
                            image:
                              type: string
                            memory:
                              properties:
                                limit:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                                request:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                              type: object
                          type: object
                        type: object
                      updateStrategy:
                        properties:
                          rollingUpdate:
                            properties:
                              maxUnavailable:
                                anyOf:
                                - type: integer
                                - type: string
                                x-kubernetes-int-or-string: true
                              partition:
                                format: int32
                                minimum: 0
                                type: integer
                            type: object
                          type:
                            enum:
                            - RollingUpdate
                            - OnDelete
                            - Recreate
                            type: string
                        type: object
                    type: object
                  configOverrides:
                    additionalProperties:
                      additionalProperties:
                        type: string
                      type: object
                    type: object
                  envOverrides:
                    additionalProperties:
                      type: string
                    type: object
                  fileOverrides:
                    additionalProperties:
                      properties:
                        jsonPatch:
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                          x-kubernetes-list-type: atomic
                        lines:
                          properties:
                            add:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            remove:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            removeRegex:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          type: object
                        mergePatch:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        text:
                          type: string
                      type: object
                    type: object
                  jvmArgumentOverrides:
                    properties:
                      add:
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      remove:
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      removeRegex:
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  podOverrides:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  roleConfig:
                    properties:
                      podDisruptionBudget:
                        properties:
                          enabled:
                            type: boolean
                          maxUnavailable:
                            anyOf:
                            - type: integer
                            - type: string
                            x-kubernetes-int-or-string: true
                          minAvailable:
                            anyOf:
                            - type: integer
                            - type: string
                            x-kubernetes-int-or-string: true
                          unhealthyPodEvictionPolicy:
                            enum:
                            - IfHealthyBudget
                            - AlwaysAllow
                            type: string
                        type: object
                        x-kubernetes-validations:
                        - message: set maxUnavailable or minAvailable, not both
                          rule: '!(has(self.maxUnavailable) && has(self.minAvailable))'
                      stopped:
                        type: boolean
                    type: object
                  roleGroups:
                    additionalProperties:
                      properties:
                        cliOverrides:
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        config:
                          properties:
                            affinity:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            certificateLifetime:
                              pattern: ^([0-9]+(\.[0-9]+)?(s|m|h))+$
                              type: string
                            gracefulShutdownTimeout:
                              pattern: ^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h))+$
                              type: string
                            growStorage:
                              type: boolean
                            listenerClass:
                              maxLength: 253
                              pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                              type: string
                            logging:
                              properties:
                                containers:
                                  additionalProperties:
                                    properties:
                                      console:
                                        properties:
                                          level:
                                            enum:
                                            - TRACE
                                            - DEBUG
                                            - INFO
                                            - WARN
                                            - ERROR
                                            - FATAL
                                            - "OFF"
                                            - NONE
                                            type: string
                                          pattern:
                                            type: string
                                        type: object
                                      custom:
                                        properties:
                                          configMap:
                                            type: string
                                        required:
                                        - configMap
                                        type: object
                                      file:
                                        properties:
                                          level:
                                            enum:
                                            - TRACE
                                            - DEBUG
                                            - INFO
                                            - WARN
                                            - ERROR
                                            - FATAL
                                            - "OFF"
                                            - NONE
                                            type: string
                                          maxBackups:
                                            format: int32
                                            type: integer
                                          maxSize:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                            x-kubernetes-int-or-string: true
                                        type: object
                                      loggers:
                                        additionalProperties:
                                          properties:
                                            level:
                                              enum:
                                              - TRACE
                                              - DEBUG
                                              - INFO
                                              - WARN
                                              - ERROR
                                              - FATAL
                                              - "OFF"
                                              - NONE
                                              type: string
                                          type: object
                                        type: object
                                    type: object
                                  type: object
                                enableVectorAgent:
                                  type: boolean
                              type: object
                            minReadySeconds:
                              format: int32
                              minimum: 0
                              type: integer
                            persistentVolumeClaimRetentionPolicy:
                              properties:
                                whenDeleted:
                                  enum:
                                  - Retain
                                  - Delete
                                  type: string
                                whenScaled:
                                  enum:
                                  - Retain
                                  - Delete
                                  type: string
                              type: object
                            priorityClassName:
                              type: string
                            reset:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            resources:
                              properties:
                                cpu:
                                  properties:
                                    max:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                    min:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                  type: object
                                ephemeralStorage:
                                  properties:
                                    max:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                    min:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                  type: object
                                extended:
                                  additionalProperties:
                                    anyOf:
                                    - type: integer
                                    - type: string
                                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                    x-kubernetes-int-or-string: true
                                  type: object
                                memory:
                                  properties:
                                    limit:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                    request:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                  type: object
                                storage:
                                  properties:
                                    capacity:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                    storageClass:
                                      type: string
                                  type: object
                                volumes:
                                  additionalProperties:
                                    properties:
                                      capacity:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                      storageClass:
                                        type: string
                                    type: object
                                  type: object
                              type: object
                            restartOnConfigChange:
                              type: boolean
                            revisionHistoryLimit:
                              format: int32
                              minimum: 0
                              type: integer
                            serviceAnnotations:
                              properties:
                                client:
                                  additionalProperties:
                                    type: string
                                  type: object
                                headless:
                                  additionalProperties:
                                    type: string
                                  type: object
                                metrics:
                                  additionalProperties:
                                    type: string
                                  type: object
                              type: object
                            sidecars:
                              additionalProperties:
                                properties:
                                  cpu:
                                    properties:
                                      max:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                      min:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                    type: object
                                  image:
                                    type: string
                                  memory:
                                    properties:
                                      limit:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                      request:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                    type: object
                                type: object
                              type: object
                            updateStrategy:
                              properties:
                                rollingUpdate:
                                  properties:
                                    maxUnavailable:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      x-kubernetes-int-or-string: true
                                    partition:
                                      format: int32
                                      minimum: 0
                                      type: integer
                                  type: object
                                type:
                                  enum:
                                  - RollingUpdate
                                  - OnDelete
                                  - Recreate
                                  type: string
                              type: object
                          type: object
                        configOverrides:
                          additionalProperties:
                            additionalProperties:
                              type: string
                            type: object
                          type: object
                        envOverrides:
                          additionalProperties:
                            type: string
                          type: object
                        fileOverrides:
                          additionalProperties:
                            properties:
                              jsonPatch:
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type: array
                                x-kubernetes-list-type: atomic
                              lines:
                                properties:
                                  add:
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  remove:
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  removeRegex:
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                type: object
                              mergePatch:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              text:
                                type: string
                            type: object
                          type: object
                        jvmArgumentOverrides:
                          properties:
                            add:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            remove:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            removeRegex:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          type: object
                        podOverrides:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        replicas:
                          format: int32
                          maximum: 10000
                          minimum: 0
                          type: integer
                      type: object
                    maxProperties: 256
                    type: object
                    x-kubernetes-validations:
                    - message: 'role group names become part of object names and labels:
                        use at most 63 lower-case letters, digits and inner hyphens'
                      rule: self.all(k, size(k) <= 63 && k.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'))
                type: object
              nameNodes:
                properties:
                  cliOverrides:
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  config:
                    properties:
                      affinity:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      certificateLifetime:
                        pattern: ^([0-9]+(\.[0-9]+)?(s|m|h))+$
                        type: string
                      gracefulShutdownTimeout:
                        pattern: ^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h))+$
                        type: string
                      growStorage:
                        type: boolean
                      listenerClass:
                        maxLength: 253
                        pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                        type: string
                      logging:
                        properties:
                          containers:
                            additionalProperties:
                              properties:
                                console:
                                  properties:
                                    level:
                                      enum:
                                      - TRACE
                                      - DEBUG
                                      - INFO
                                      - WARN
                                      - ERROR
                                      - FATAL
                                      - "OFF"
                                      - NONE
                                      type: string
                                    pattern:
                                      type: string
                                  type: object
                                custom:
                                  properties:
                                    configMap:
                                      type: string
                                  required:
                                  - configMap
                                  type: object
                                file:
                                  properties:
                                    level:
                                      enum:
                                      - TRACE
                                      - DEBUG
                                      - INFO
                                      - WARN
                                      - ERROR
                                      - FATAL
                                      - "OFF"
                                      - NONE
                                      type: string
                                    maxBackups:
                                      format: int32
                                      type: integer
                                    maxSize:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                  type: object
                                loggers:
                                  additionalProperties:
                                    properties:
                                      level:
                                        enum:
                                        - TRACE
                                        - DEBUG
                                        - INFO
                                        - WARN
                                        - ERROR
                                        - FATAL
                                        - "OFF"
                                        - NONE
                                        type: string
                                    type: object
                                  type: object
                              type: object
                            type: object
                          enableVectorAgent:
                            type: boolean
                        type: object
                      minReadySeconds:
                        format: int32
                        minimum: 0
                        type: integer
                      persistentVolumeClaimRetentionPolicy:
                        properties:
                          whenDeleted:
                            enum:
                            - Retain
                            - Delete
                            type: string
                          whenScaled:
                            enum:
                            - Retain
                            - Delete
                            type: string
                        type: object
                      priorityClassName:
                        type: string
                      reset:
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      resources:
                        properties:
                          cpu:
                            properties:
                              max:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                              min:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                            type: object
                          ephemeralStorage:
                            properties:
                              max:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                              min:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                            type: object
                          extended:
                            additionalProperties:
                              anyOf:
                              - type: integer
                              - type: string
                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                              x-kubernetes-int-or-string: true
                            type: object
                          memory:
                            properties:
                              limit:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                              request:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                            type: object
                          storage:
                            properties:
                              capacity:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                              storageClass:
                                type: string
                            type: object
                          volumes:
                            additionalProperties:
                              properties:
                                capacity:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                                storageClass:
                                  type: string
                              type: object
                            type: object
                        type: object
                      restartOnConfigChange:
                        type: boolean
                      revisionHistoryLimit:
                        format: int32
                        minimum: 0
                        type: integer
                      serviceAnnotations:
                        properties:
                          client:
                            additionalProperties:
                              type: string
                            type: object
                          headless:
                            additionalProperties:
                              type: string
                            type: object
                          metrics:
                            additionalProperties:
                              type: string
                            type: object
                        type: object
                      sidecars:
                        additionalProperties:
                          properties:
                            cpu:
                              properties:
                                max:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                                min:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                              type: object
                            image:
                              type: string
                            memory:
                              properties:
                                limit:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                                request:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                              type: object
                          type: object
                        type: object
                      updateStrategy:
                        properties:
                          rollingUpdate:
                            properties:
                              maxUnavailable:
                                anyOf:
                                - type: integer
                                - type: string
                                x-kubernetes-int-or-string: true
                              partition:
                                format: int32
                                minimum: 0
                                type: integer
                            type: object
                          type:
                            enum:
                            - RollingUpdate
                            - OnDelete
                            - Recreate
                            type: string
                        type: object
                    type: object
                  configOverrides:
                    additionalProperties:
                      additionalProperties:
                        type: string
                      type: object
                    type: object
                  envOverrides:
                    additionalProperties:
                      type: string
                    type: object
                  fileOverrides:
                    additionalProperties:
                      properties:
                        jsonPatch:
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                          x-kubernetes-list-type: atomic
                        lines:
                          properties:
                            add:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            remove:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            removeRegex:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          type: object
                        mergePatch:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        text:
                          type: string
                      type: object
                    type: object
                  jvmArgumentOverrides:
                    properties:
                      add:
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      remove:
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      removeRegex:
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  podOverrides:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  roleConfig:
                    properties:
                      podDisruptionBudget:
                        properties:
                          enabled:
                            type: boolean
                          maxUnavailable:
                            anyOf:
                            - type: integer
                            - type: string
                            x-kubernetes-int-or-string: true
                          minAvailable:
                            anyOf:
                            - type: integer
                            - type: string
                            x-kubernetes-int-or-string: true
                          unhealthyPodEvictionPolicy:
                            enum:
                            - IfHealthyBudget
                            - AlwaysAllow
                            type: string
                        type: object
                        x-kubernetes-validations:
                        - message: set maxUnavailable or minAvailable, not both
                          rule: '!(has(self.maxUnavailable) && has(self.minAvailable))'
                      stopped:
                        type: boolean
                    type: object
                  roleGroups:
                    additionalProperties:
                      properties:
                        cliOverrides:
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        config:
                          properties:
                            affinity:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            certificateLifetime:
                              pattern: ^([0-9]+(\.[0-9]+)?(s|m|h))+$
                              type: string
                            gracefulShutdownTimeout:
                              pattern: ^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h))+$
                              type: string
                            growStorage:
                              type: boolean
                            listenerClass:
                              maxLength: 253
                              pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                              type: string
                            logging:
                              properties:
                                containers:
                                  additionalProperties:
                                    properties:
                                      console:
                                        properties:
                                          level:
                                            enum:
                                            - TRACE
                                            - DEBUG
                                            - INFO
                                            - WARN
                                            - ERROR
                                            - FATAL
                                            - "OFF"
                                            - NONE
                                            type: string
                                          pattern:
                                            type: string
                                        type: object
                                      custom:
                                        properties:
                                          configMap:
                                            type: string
                                        required:
                                        - configMap
                                        type: object
                                      file:
                                        properties:
                                          level:
                                            enum:
                                            - TRACE
                                            - DEBUG
                                            - INFO
                                            - WARN
                                            - ERROR
                                            - FATAL
                                            - "OFF"
                                            - NONE
                                            type: string
                                          maxBackups:
                                            format: int32
                                            type: integer
                                          maxSize:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                            x-kubernetes-int-or-string: true
                                        type: object
                                      loggers:
                                        additionalProperties:
                                          properties:
                                            level:
                                              enum:
                                              - TRACE
                                              - DEBUG
                                              - INFO
                                              - WARN
                                              - ERROR
                                              - FATAL
                                              - "OFF"
                                              - NONE
                                              type: string
                                          type: object
                                        type: object
                                    type: object
                                  type: object
                                enableVectorAgent:
                                  type: boolean
                              type: object
                            minReadySeconds:
                              format: int32
                              minimum: 0
                              type: integer
                            persistentVolumeClaimRetentionPolicy:
                              properties:
                                whenDeleted:
                                  enum:
                                  - Retain
                                  - Delete
                                  type: string
                                whenScaled:
                                  enum:
                                  - Retain
                                  - Delete
                                  type: string
                              type: object
                            priorityClassName:
                              type: string
                            reset:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            resources:
                              properties:
                                cpu:
                                  properties:
                                    max:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                    min:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                  type: object
                                ephemeralStorage:
                                  properties:
                                    max:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                    min:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                  type: object
                                extended:
                                  additionalProperties:
                                    anyOf:
                                    - type: integer
                                    - type: string
                                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                    x-kubernetes-int-or-string: true
                                  type: object
                                memory:
                                  properties:
                                    limit:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                    request:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                  type: object
                                storage:
                                  properties:
                                    capacity:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                    storageClass:
                                      type: string
                                  type: object
                                volumes:
                                  additionalProperties:
                                    properties:
                                      capacity:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                      storageClass:
                                        type: string
                                    type: object
                                  type: object
                              type: object
                            restartOnConfigChange:
                              type: boolean
                            revisionHistoryLimit:
                              format: int32
                              minimum: 0
                              type: integer
                            serviceAnnotations:
                              properties:
                                client:
                                  additionalProperties:
                                    type: string
                                  type: object
                                headless:
                                  additionalProperties:
                                    type: string
                                  type: object
                                metrics:
                                  additionalProperties:
                                    type: string
                                  type: object
                              type: object
                            sidecars:
                              additionalProperties:
                                properties:
                                  cpu:
                                    properties:
                                      max:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                      min:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                    type: object
                                  image:
                                    type: string
                                  memory:
                                    properties:
                                      limit:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                      request:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                    type: object
                                type: object
                              type: object
                            updateStrategy:
                              properties:
                                rollingUpdate:
                                  properties:
                                    maxUnavailable:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      x-kubernetes-int-or-string: true
                                    partition:
                                      format: int32
                                      minimum: 0
                                      type: integer
                                  type: object
                                type:
                                  enum:
                                  - RollingUpdate
                                  - OnDelete
                                  - Recreate
                                  type: string
                              type: object
                          type: object
                        configOverrides:
                          additionalProperties:
                            additionalProperties:
                              type: string
                            type: object
                          type: object
                        envOverrides:
                          additionalProperties:
                            type: string
                          type: object
                        fileOverrides:
                          additionalProperties:
                            properties:
                              jsonPatch:
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type: array
                                x-kubernetes-list-type: atomic
                              lines:
                                properties:
                                  add:
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  remove:
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  removeRegex:
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                type: object
                              mergePatch:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              text:
                                type: string
                            type: object
                          type: object
                        jvmArgumentOverrides:
                          properties:
                            add:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            remove:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            removeRegex:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          type: object
                        podOverrides:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        replicas:
                          format: int32
                          maximum: 10000
                          minimum: 0
                          type: integer
                      type: object
                    maxProperties: 256
                    type: object
                    x-kubernetes-validations:
                    - message: 'role group names become part of object names and labels:
                        use at most 63 lower-case letters, digits and inner hyphens'
                      rule: self.all(k, size(k) <= 63 && k.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'))
                type: object
              networkPolicy:
                properties:
                  clients:
                    items:
                      properties:
                        cidr:
                          type: string
                        namespaceSelector:
                          properties:
                            matchExpressions:
                              items:
                                properties:
                                  key:
                                    type: string
                                  operator:
                                    type: string
                                  values:
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                        podSelector:
                          properties:
                            matchExpressions:
                              items:
                                properties:
                                  key:
                                    type: string
                                  operator:
                                    type: string
                                  values:
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                      type: object
                      x-kubernetes-validations:
                      - message: set either cidr or selectors
                        rule: has(self.cidr) != (has(self.namespaceSelector) || has(self.podSelector))
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                  trusted:
                    items:
                      properties:
                        cidr:
                          type: string
                        namespaceSelector:
                          properties:
                            matchExpressions:
                              items:
                                properties:
                                  key:
                                    type: string
                                  operator:
                                    type: string
                                  values:
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                        podSelector:
                          properties:
                            matchExpressions:
                              items:
                                properties:
                                  key:
                                    type: string
                                  operator:
                                    type: string
                                  values:
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                      type: object
                      x-kubernetes-validations:
                      - message: set either cidr or selectors
                        rule: has(self.cidr) != (has(self.namespaceSelector) || has(self.podSelector))
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              objectOverrides:
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                maxItems: 256
                type: array
                x-kubernetes-list-type: atomic
            required:
            - dataNodes
            - journalNodes
            - nameNodes
            type: object
          status:
            properties:
              components:
                items:
                  properties:
                    condition:
                      type: string
                    name:
                      type: string
                    started:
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
                items:
                  properties:
                    lastTransitionTime:
                      format: date-time
                      type: string
                    message:
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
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
              groups:
                items:
                  properties:
                    configHash:
                      type: string
                    desired:
                      format: int32
                      type: integer
                    image:
                      type: string
                    name:
                      type: string
                    ready:
                      format: int32
                      type: integer
                    revision:
                      type: string
                    role:
                      type: string
                    updated:
                      format: int32
                      type: integer
                  required:
                  - desired
                  - name
                  - ready
                  - role
                  - updated
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              observedGeneration:
                format: int64
                type: integer
              pods:
                type: string
              roleGroups:
                additionalProperties:
                  items:
                    type: string
                  type: array
                type: object
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: 'the name becomes part of labels and Services: use at most 63 lower-case
            letters, digits and hyphens, and begin with a letter'
          rule: size(self.metadata.name) <= 63 && self.metadata.name.matches('^[a-z][-a-z0-9]*$')
    served: true
    storage: true
    subresources:
      status: {}
