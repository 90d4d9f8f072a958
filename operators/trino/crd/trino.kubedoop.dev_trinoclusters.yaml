---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: trinoclusters.trino.kubedoop.dev
spec:
  group: trino.kubedoop.dev
  names:
    kind: TrinoCluster
    listKind: TrinoClusterList
    plural: trinoclusters
    singular: trinocluster
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .status.conditions[?(@.type=="Degraded")].status
      name: Degraded
      type: string
    - jsonPath: .status.pods
      name: Pods
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Message
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: TrinoCluster is a Trino coordinator and its workers.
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
            description: TrinoClusterSpec says what a cluster should be.
            properties:
              behaviorVersion:
                description: |-
                  Opts in to changes of a newer operator that restart pods. By default a cluster keeps the
                  version that it has; the condition UpgradeAvailable names a newer one.
                format: int32
                minimum: 1
                type: integer
              catalogs:
                description: Data sources. Every node gets all of them.
                items:
                  description: Catalog is a data source.
                  properties:
                    database:
                      description: The database that the catalog shows.
                      properties:
                        inline:
                          description: DatabaseConnectionSpec says how to reach a
                            database.
                          properties:
                            credentials:
                              description: They have the keys username and password.
                              properties:
                                scope:
                                  description: Scope says whom a secret identifies.
                                    It chooses the names in a certificate, or among
                                    Secrets.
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
                            database:
                              maxLength: 64
                              type: string
                            driver:
                              description: Driver is a kind of database server.
                              enum:
                              - mysql
                              - postgres
                              - mariadb
                              type: string
                            host:
                              description: A DNS name or an IP address, without scheme
                                and port.
                              maxLength: 253
                              pattern: ^([-a-zA-Z0-9.]+|[0-9a-fA-F.]*:[0-9a-fA-F.]*:[0-9a-fA-F.:]*)$
                              type: string
                            port:
                              description: By default the usual one of the driver.
                              format: int32
                              maximum: 65535
                              minimum: 1
                              type: integer
                            tls:
                              description: Without it the connection is not encrypted.
                              properties:
                                verification:
                                  description: By default the client trusts public
                                    authorities.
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
                                              description: Empty is a choice without
                                                settings.
                                              type: object
                                          type: object
                                          x-kubernetes-validations:
                                          - message: exactly one of the fields in
                                              [secretClass webPki] must be set
                                            rule: (has(self.secretClass)?1:0)+(has(self.webPki)?1:0)
                                              == 1
                                      required:
                                      - caCert
                                      type: object
                                  type: object
                                  x-kubernetes-validations:
                                  - message: exactly one of the fields in [none server]
                                      must be set
                                    rule: (has(self.none)?1:0)+(has(self.server)?1:0)
                                      == 1
                              type: object
                          required:
                          - credentials
                          - driver
                          - host
                          type: object
                        reference:
                          description: The name of a DatabaseConnection, or namespace/name.
                          maxLength: 317
                          pattern: ^([-a-z0-9]+/)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          type: string
                      type: object
                      x-kubernetes-validations:
                      - message: exactly one of the fields in [reference inline] must
                          be set
                        rule: (has(self.reference)?1:0)+(has(self.inline)?1:0) ==
                          1
                    name:
                      maxLength: 64
                      pattern: ^[a-z][a-z0-9_]{0,63}$
                      type: string
                      x-kubernetes-validations:
                      - message: 'Trino has a catalog system of its own: choose another
                          name'
                        rule: self != 'system'
                    properties:
                      additionalProperties:
                        type: string
                      description: |-
                        Properties of the connector; they win over those from database and s3. They stand in a
                        ConfigMap: for a password write ${ENV:NAME}, and set that variable from a Secret in podOverrides.
                      type: object
                    s3:
                      description: The object store that has the files of the tables.
                      properties:
                        inline:
                          description: S3ConnectionSpec says how to reach an object
                            store.
                          properties:
                            credentials:
                              description: They have the keys ACCESS_KEY and SECRET_KEY.
                              properties:
                                scope:
                                  description: Scope says whom a secret identifies.
                                    It chooses the names in a certificate, or among
                                    Secrets.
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
                              description: A DNS name or an IP address, without scheme
                                and port.
                              maxLength: 253
                              pattern: ^([-a-zA-Z0-9.]+|[0-9a-fA-F.]*:[0-9a-fA-F.]*:[0-9a-fA-F.:]*)$
                              type: string
                            pathStyle:
                              default: false
                              description: Whether the bucket is part of the path
                                instead of the host name. Most self-hosted stores
                                need it.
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
                                  description: By default the client trusts public
                                    authorities.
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
                                              description: Empty is a choice without
                                                settings.
                                              type: object
                                          type: object
                                          x-kubernetes-validations:
                                          - message: exactly one of the fields in
                                              [secretClass webPki] must be set
                                            rule: (has(self.secretClass)?1:0)+(has(self.webPki)?1:0)
                                              == 1
                                      required:
                                      - caCert
                                      type: object
                                  type: object
                                  x-kubernetes-validations:
                                  - message: exactly one of the fields in [none server]
                                      must be set
                                    rule: (has(self.none)?1:0)+(has(self.server)?1:0)
                                      == 1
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
                      - message: exactly one of the fields in [reference inline] must
                          be set
                        rule: (has(self.reference)?1:0)+(has(self.inline)?1:0) ==
                          1
                    type:
                      enum:
                      - hive
                      - iceberg
                      - kafka
                      - mariadb
                      - mysql
                      - postgresql
                      - delta
                      - tpch
                      - tpcds
                      - jmx
                      - memory
                      - blackhole
                      type: string
                  required:
                  - name
                  - type
                  type: object
                  x-kubernetes-validations:
                  - message: only the types mariadb, mysql and postgresql take a database
                    rule: '!has(self.database) || self.type in [''mariadb'', ''mysql'',
                      ''postgresql'']'
                  - message: only the types delta, hive and iceberg take s3
                    rule: '!has(self.s3) || self.type in [''delta'', ''hive'', ''iceberg'']'
                maxItems: 1024
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              clusterConfig:
                description: ClusterConfig has the settings that all nodes share.
                properties:
                  login:
                    description: |-
                      Puts oauth2-proxy in front of the coordinator, on port 4180. Set networkPolicy too, or other
                      pods still reach Trino's own port.
                    properties:
                      allowAllEmails:
                        description: Admits every user of the issuer.
                        type: boolean
                      authenticationClass:
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                      behindTLS:
                        description: An ingress ends TLS in front of the proxy, so
                          its cookies are marked as secure.
                        type: boolean
                      emailDomains:
                        description: Domains of the users' email addresses. A leading
                          dot stands for all subdomains.
                        items:
                          type: string
                        maxItems: 64
                        type: array
                        x-kubernetes-list-type: atomic
                      oidc:
                        description: Required if the provider of the class is oidc.
                        properties:
                          clientCredentialsSecret:
                            description: A Secret with the keys CLIENT_ID and CLIENT_SECRET.
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            type: string
                          extraScopes:
                            items:
                              type: string
                            type: array
                            x-kubernetes-list-type: atomic
                        required:
                        - clientCredentialsSecret
                        type: object
                    required:
                    - authenticationClass
                    type: object
                    x-kubernetes-validations:
                    - message: 'say who may log in: set either emailDomains or allowAllEmails'
                      rule: (has(self.emailDomains) && size(self.emailDomains) > 0)
                        != (has(self.allowAllEmails) && self.allowAllEmails)
                  tlsSecretClass:
                    description: Like tlsSecretName, but a SecretClass gives each
                      node its certificate.
                    maxLength: 253
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                  tlsSecretName:
                    description: |-
                      Name of a Secret with tls.crt, tls.key and, unless the issuer is public, ca.crt. With it all
                      nodes serve only HTTPS. The certificate must be valid for the host in the discovery ConfigMap.
                    maxLength: 253
                    type: string
                  vectorAggregatorConfigMapName:
                    description: Name of a ConfigMap with the ADDRESS of the Vector
                      aggregator and, for TLS, its ca.crt.
                    maxLength: 253
                    type: string
                type: object
                x-kubernetes-validations:
                - message: at most one of the fields in [tlsSecretName tlsSecretClass]
                    may be set
                  rule: (has(self.tlsSecretName)?1:0)+(has(self.tlsSecretClass)?1:0)
                    <= 1
              clusterOperation:
                description: Pauses or stops the cluster.
                properties:
                  reconciliationPaused:
                    default: false
                    description: The operator reports health and changes nothing.
                    type: boolean
                  stopped:
                    default: false
                    description: No pods run. Data and configuration stay.
                    type: boolean
                type: object
              coordinators:
                description: Plans queries and answers clients.
                properties:
                  cliOverrides:
                    description: |-
                      Arguments of the main container. A list replaces the inherited one; the item $inherit stands
                      for that list, and $delete for no argument.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  config:
                    description: Defaults for the role groups.
                    properties:
                      affinity:
                        description: Affinity of the pods. It replaces the inherited
                          one as a whole; {} removes that.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      certificateLifetime:
                        description: How long the certificates from a SecretClass
                          are valid, as in 168h. Pods restart to renew them.
                        pattern: ^([0-9]+(\.[0-9]+)?(s|m|h))+$
                        type: string
                      gracefulShutdownTimeout:
                        description: How long a pod may take to end; 30s unless the
                          product says otherwise.
                        pattern: ^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h))+$
                        type: string
                      growStorage:
                        description: Whether existing claims grow with the capacity.
                          By default the operator only reports the difference.
                        type: boolean
                      heapPercent:
                        description: Share of the memory limit that becomes the heap;
                          75 by default.
                        format: int32
                        maximum: 90
                        minimum: 10
                        type: integer
                      listenerClass:
                        description: |-
                          The ListenerClass of the Service. These work without an object: cluster-internal (ClusterIP),
                          external-unstable (NodePort) and external-stable (LoadBalancer).
                        maxLength: 253
                        pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                        type: string
                      logging:
                        description: Logging says what containers log, and where to.
                        properties:
                          containers:
                            additionalProperties:
                              description: ContainerLogging has the log settings of
                                one container.
                              properties:
                                console:
                                  description: ConsoleLogging describes what kubectl
                                    logs shows.
                                  properties:
                                    level:
                                      description: NONE is the same as OFF, which
                                        needs quotes in YAML.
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
                                      description: Layout of a line, in the syntax
                                        of the product's logging library.
                                      type: string
                                  type: object
                                custom:
                                  description: CustomLogging replaces the generated
                                    configuration file of the logging library.
                                  properties:
                                    configMap:
                                      description: Name of a ConfigMap that has the
                                        file under its name, such as logback.xml.
                                      type: string
                                  required:
                                  - configMap
                                  type: object
                                file:
                                  description: FileLogging describes the log file,
                                    which exists only with the Vector agent.
                                  properties:
                                    level:
                                      description: NONE is the same as OFF, which
                                        needs quotes in YAML.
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
                                      description: Number of rotated files to keep,
                                        from 1 to 20; 1 by default.
                                      format: int32
                                      type: integer
                                    maxSize:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      description: Size at which the file is rotated,
                                        from 1Ki to 1Gi; 5Mi by default.
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                  type: object
                                loggers:
                                  additionalProperties:
                                    description: LogLevel is a threshold.
                                    properties:
                                      level:
                                        description: NONE is the same as OFF, which
                                          needs quotes in YAML.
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
                                  description: Levels by logger. ROOT is the root
                                    logger, by default at INFO.
                                  type: object
                              type: object
                            description: Settings by the name of the container.
                            type: object
                          enableVectorAgent:
                            description: Whether containers also log to files, which
                              a Vector sidecar sends to the aggregator.
                            type: boolean
                        type: object
                      minReadySeconds:
                        format: int32
                        minimum: 0
                        type: integer
                      persistentVolumeClaimRetentionPolicy:
                        description: Whether claims are deleted with their pods. By
                          default they stay.
                        properties:
                          whenDeleted:
                            description: When the role group or the cluster is deleted.
                            enum:
                            - Retain
                            - Delete
                            type: string
                          whenScaled:
                            description: When the role group is scaled down.
                            enum:
                            - Retain
                            - Delete
                            type: string
                        type: object
                      priorityClassName:
                        type: string
                      queryMaxMemory:
                        description: Memory that one query may use in the whole cluster,
                          as in 20GB.
                        pattern: ^[0-9]+(\.[0-9]+)?[kMGTP]?B$
                        type: string
                      queryMaxMemoryPerNode:
                        description: Memory that one query may use on a node.
                        pattern: ^[0-9]+(\.[0-9]+)?[kMGTP]?B$
                        type: string
                      reset:
                        description: Inherited settings to drop, as paths such as
                          resources.cpu.max.
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      resources:
                        description: Resources are those of the main container, and
                          the data volumes.
                        properties:
                          cpu:
                            description: Range is a request and a limit.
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
                            description: Range is a request and a limit.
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
                            description: Extended resources by name.
                            type: object
                          memory:
                            description: Memory is a limit and a request.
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
                                description: By default the limit.
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                            type: object
                          storage:
                            description: Applies to every data volume.
                            properties:
                              capacity:
                                anyOf:
                                - type: integer
                                - type: string
                                description: 10Gi unless the product says otherwise.
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                              storageClass:
                                description: By default that of the cluster. An empty
                                  string means no class.
                                type: string
                            type: object
                          volumes:
                            additionalProperties:
                              description: Storage describes the claim of a data volume.
                              properties:
                                capacity:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  description: 10Gi unless the product says otherwise.
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                                storageClass:
                                  description: By default that of the cluster. An
                                    empty string means no class.
                                  type: string
                              type: object
                            description: Differences from storage, by the name of
                              the data volume.
                            type: object
                        type: object
                      restartOnConfigChange:
                        description: Whether pods restart when their configuration
                          changes. By default they do.
                        type: boolean
                      revisionHistoryLimit:
                        format: int32
                        minimum: 0
                        type: integer
                      serviceAnnotations:
                        description: ServiceAnnotations are the annotations of the
                          Services of a role group.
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
                          description: Sidecar has the settings of a sidecar. Fields
                            that are left out keep the operator's defaults.
                          properties:
                            cpu:
                              description: Range is a request and a limit.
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
                              description: The whole reference of its image.
                              type: string
                            memory:
                              description: Memory is a limit and a request.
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
                                  description: By default the limit.
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                              type: object
                          type: object
                        description: Images and resources of the operator's sidecars,
                          by name.
                        type: object
                      updateStrategy:
                        description: UpdateStrategy says how pods are replaced.
                        properties:
                          rollingUpdate:
                            description: RollingUpdate has the parameters of a rolling
                              update.
                            properties:
                              maxUnavailable:
                                anyOf:
                                - type: integer
                                - type: string
                                x-kubernetes-int-or-string: true
                              partition:
                                description: Pods of a StatefulSet with a lower ordinal
                                  keep their revision.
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
                    description: Values by file and key. The value $delete removes
                      a key.
                    type: object
                  discoveryEnabled:
                    default: true
                    description: Whether a ConfigMap with the name of the cluster
                      tells clients its URL, under the key TRINO.
                    type: boolean
                  envOverrides:
                    additionalProperties:
                      type: string
                    description: Environment of the main container. The value $delete
                      removes a variable.
                    type: object
                  fileOverrides:
                    additionalProperties:
                      description: FileOverride changes one file. Its fields apply
                        in the order text, mergePatch, jsonPatch, lines.
                      properties:
                        jsonPatch:
                          description: A JSON patch (RFC 6902).
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                          x-kubernetes-list-type: atomic
                        lines:
                          description: Changes to a file that is a list of lines.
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
                              description: Regular expressions that match whole lines.
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          type: object
                        mergePatch:
                          description: A JSON merge patch (RFC 7386).
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        text:
                          description: Replaces the file.
                          type: string
                      type: object
                    description: Other changes by file. They are applied before configOverrides.
                    type: object
                  httpPort:
                    default: 8080
                    description: The port without TLS.
                    format: int32
                    maximum: 65535
                    minimum: 1024
                    type: integer
                  httpsPort:
                    default: 8443
                    description: The port with TLS.
                    format: int32
                    maximum: 65535
                    minimum: 1024
                    type: integer
                  jvmArgumentOverrides:
                    description: Changes to the arguments of the JVM.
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
                        description: Regular expressions that match whole lines.
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  podOverrides:
                    description: A strategic merge patch for the pod template. A container
                      without a name is the main one.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  roleConfig:
                    description: Settings of the role as a whole, which groups do
                      not inherit.
                    properties:
                      podDisruptionBudget:
                        description: Limits evictions. The product chooses the default.
                        properties:
                          enabled:
                            description: False removes the budget.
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
                        description: No pods of this role run.
                        type: boolean
                    type: object
                  roleGroups:
                    additionalProperties:
                      description: RoleGroup is a role group with the config of Trino.
                      properties:
                        cliOverrides:
                          description: |-
                            Arguments of the main container. A list replaces the inherited one; the item $inherit stands
                            for that list, and $delete for no argument.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        config:
                          description: Settings that differ from those of the role.
                          properties:
                            affinity:
                              description: Affinity of the pods. It replaces the inherited
                                one as a whole; {} removes that.
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            certificateLifetime:
                              description: How long the certificates from a SecretClass
                                are valid, as in 168h. Pods restart to renew them.
                              pattern: ^([0-9]+(\.[0-9]+)?(s|m|h))+$
                              type: string
                            gracefulShutdownTimeout:
                              description: How long a pod may take to end; 30s unless
                                the product says otherwise.
                              pattern: ^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h))+$
                              type: string
                            growStorage:
                              description: Whether existing claims grow with the capacity.
                                By default the operator only reports the difference.
                              type: boolean
                            heapPercent:
                              description: Share of the memory limit that becomes
                                the heap; 75 by default.
                              format: int32
                              maximum: 90
                              minimum: 10
                              type: integer
                            listenerClass:
                              description: |-
                                The ListenerClass of the Service. These work without an object: cluster-internal (ClusterIP),
                                external-unstable (NodePort) and external-stable (LoadBalancer).
                              maxLength: 253
                              pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                              type: string
                            logging:
                              description: Logging says what containers log, and where
                                to.
                              properties:
                                containers:
                                  additionalProperties:
                                    description: ContainerLogging has the log settings
                                      of one container.
                                    properties:
                                      console:
                                        description: ConsoleLogging describes what
                                          kubectl logs shows.
                                        properties:
                                          level:
                                            description: NONE is the same as OFF,
                                              which needs quotes in YAML.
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
                                            description: Layout of a line, in the
                                              syntax of the product's logging library.
                                            type: string
                                        type: object
                                      custom:
                                        description: CustomLogging replaces the generated
                                          configuration file of the logging library.
                                        properties:
                                          configMap:
                                            description: Name of a ConfigMap that
                                              has the file under its name, such as
                                              logback.xml.
                                            type: string
                                        required:
                                        - configMap
                                        type: object
                                      file:
                                        description: FileLogging describes the log
                                          file, which exists only with the Vector
                                          agent.
                                        properties:
                                          level:
                                            description: NONE is the same as OFF,
                                              which needs quotes in YAML.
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
                                            description: Number of rotated files to
                                              keep, from 1 to 20; 1 by default.
                                            format: int32
                                            type: integer
                                          maxSize:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            description: Size at which the file is
                                              rotated, from 1Ki to 1Gi; 5Mi by default.
                                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                            x-kubernetes-int-or-string: true
                                        type: object
                                      loggers:
                                        additionalProperties:
                                          description: LogLevel is a threshold.
                                          properties:
                                            level:
                                              description: NONE is the same as OFF,
                                                which needs quotes in YAML.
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
                                        description: Levels by logger. ROOT is the
                                          root logger, by default at INFO.
                                        type: object
                                    type: object
                                  description: Settings by the name of the container.
                                  type: object
                                enableVectorAgent:
                                  description: Whether containers also log to files,
                                    which a Vector sidecar sends to the aggregator.
                                  type: boolean
                              type: object
                            minReadySeconds:
                              format: int32
                              minimum: 0
                              type: integer
                            persistentVolumeClaimRetentionPolicy:
                              description: Whether claims are deleted with their pods.
                                By default they stay.
                              properties:
                                whenDeleted:
                                  description: When the role group or the cluster
                                    is deleted.
                                  enum:
                                  - Retain
                                  - Delete
                                  type: string
                                whenScaled:
                                  description: When the role group is scaled down.
                                  enum:
                                  - Retain
                                  - Delete
                                  type: string
                              type: object
                            priorityClassName:
                              type: string
                            queryMaxMemory:
                              description: Memory that one query may use in the whole
                                cluster, as in 20GB.
                              pattern: ^[0-9]+(\.[0-9]+)?[kMGTP]?B$
                              type: string
                            queryMaxMemoryPerNode:
                              description: Memory that one query may use on a node.
                              pattern: ^[0-9]+(\.[0-9]+)?[kMGTP]?B$
                              type: string
                            reset:
                              description: Inherited settings to drop, as paths such
                                as resources.cpu.max.
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            resources:
                              description: Resources are those of the main container,
                                and the data volumes.
                              properties:
                                cpu:
                                  description: Range is a request and a limit.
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
                                  description: Range is a request and a limit.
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
                                  description: Extended resources by name.
                                  type: object
                                memory:
                                  description: Memory is a limit and a request.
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
                                      description: By default the limit.
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                  type: object
                                storage:
                                  description: Applies to every data volume.
                                  properties:
                                    capacity:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      description: 10Gi unless the product says otherwise.
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                    storageClass:
                                      description: By default that of the cluster.
                                        An empty string means no class.
                                      type: string
                                  type: object
                                volumes:
                                  additionalProperties:
                                    description: Storage describes the claim of a
                                      data volume.
                                    properties:
                                      capacity:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        description: 10Gi unless the product says
                                          otherwise.
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                      storageClass:
                                        description: By default that of the cluster.
                                          An empty string means no class.
                                        type: string
                                    type: object
                                  description: Differences from storage, by the name
                                    of the data volume.
                                  type: object
                              type: object
                            restartOnConfigChange:
                              description: Whether pods restart when their configuration
                                changes. By default they do.
                              type: boolean
                            revisionHistoryLimit:
                              format: int32
                              minimum: 0
                              type: integer
                            serviceAnnotations:
                              description: ServiceAnnotations are the annotations
                                of the Services of a role group.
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
                                description: Sidecar has the settings of a sidecar.
                                  Fields that are left out keep the operator's defaults.
                                properties:
                                  cpu:
                                    description: Range is a request and a limit.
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
                                    description: The whole reference of its image.
                                    type: string
                                  memory:
                                    description: Memory is a limit and a request.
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
                                        description: By default the limit.
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                    type: object
                                type: object
                              description: Images and resources of the operator's
                                sidecars, by name.
                              type: object
                            updateStrategy:
                              description: UpdateStrategy says how pods are replaced.
                              properties:
                                rollingUpdate:
                                  description: RollingUpdate has the parameters of
                                    a rolling update.
                                  properties:
                                    maxUnavailable:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      x-kubernetes-int-or-string: true
                                    partition:
                                      description: Pods of a StatefulSet with a lower
                                        ordinal keep their revision.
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
                          description: Values by file and key. The value $delete removes
                            a key.
                          type: object
                        envOverrides:
                          additionalProperties:
                            type: string
                          description: Environment of the main container. The value
                            $delete removes a variable.
                          type: object
                        fileOverrides:
                          additionalProperties:
                            description: FileOverride changes one file. Its fields
                              apply in the order text, mergePatch, jsonPatch, lines.
                            properties:
                              jsonPatch:
                                description: A JSON patch (RFC 6902).
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type: array
                                x-kubernetes-list-type: atomic
                              lines:
                                description: Changes to a file that is a list of lines.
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
                                    description: Regular expressions that match whole
                                      lines.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                type: object
                              mergePatch:
                                description: A JSON merge patch (RFC 7386).
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              text:
                                description: Replaces the file.
                                type: string
                            type: object
                          description: Other changes by file. They are applied before
                            configOverrides.
                          type: object
                        jvmArgumentOverrides:
                          description: Changes to the arguments of the JVM.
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
                              description: Regular expressions that match whole lines.
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          type: object
                        podOverrides:
                          description: A strategic merge patch for the pod template.
                            A container without a name is the main one.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        replicas:
                          description: Number of pods. Leave it out to let an autoscaler
                            decide; a new group then starts with one.
                          format: int32
                          maximum: 10000
                          minimum: 0
                          type: integer
                      type: object
                    description: Role groups by name.
                    maxProperties: 256
                    type: object
                    x-kubernetes-validations:
                    - message: 'role group names become part of object names and labels:
                        use at most 63 lower-case letters, digits and inner hyphens'
                      rule: self.all(k, size(k) <= 63 && k.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'))
                type: object
                x-kubernetes-validations:
                - message: 'Trino has one coordinator: declare one role group with
                    at most one replica'
                  rule: has(self.roleGroups) && size(self.roleGroups) == 1 && self.roleGroups.all(g,
                    !has(self.roleGroups[g].replicas) || self.roleGroups[g].replicas
                    <= 1)
              image:
                description: Image of the product. Fields that are left out follow
                  the operator's defaults.
                properties:
                  custom:
                    description: The whole reference, used as it is. Set productVersion
                      to say what is in it.
                    type: string
                  digest:
                    description: Pins the image, as in sha256:….
                    type: string
                  kubedoopVersion:
                    description: Version of the platform that built the image.
                    type: string
                  productVersion:
                    description: Version of the product.
                    type: string
                  pullPolicy:
                    default: IfNotPresent
                    enum:
                    - Always
                    - Never
                    - IfNotPresent
                    type: string
                  pullSecretName:
                    description: Name of a Secret with credentials for the registry.
                    type: string
                  repo:
                    description: Registry and path, without the name of the product.
                    type: string
                type: object
                x-kubernetes-validations:
                - message: 'custom is the whole reference: leave out repo, kubedoopVersion
                    and digest'
                  rule: '!has(self.custom) || !(has(self.repo) || has(self.kubedoopVersion)
                    || has(self.digest))'
              networkPolicy:
                description: Gives each role group a NetworkPolicy for incoming connections.
                  By default there is none.
                properties:
                  clients:
                    description: Who reaches the ports of the client Services; by
                      default all pods in the namespace.
                    items:
                      description: NetworkPeer selects pods as a NetworkPolicy does,
                        or addresses.
                      properties:
                        cidr:
                          description: A range of addresses, such as 192.0.2.0/24.
                          type: string
                        namespaceSelector:
                          description: By default the namespace of the cluster.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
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
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                        podSelector:
                          description: By default all pods.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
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
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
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
                    description: 'Who reaches all ports: Prometheus, and the operator
                      if it checks the health of the product.'
                    items:
                      description: NetworkPeer selects pods as a NetworkPolicy does,
                        or addresses.
                      properties:
                        cidr:
                          description: A range of addresses, such as 192.0.2.0/24.
                          type: string
                        namespaceSelector:
                          description: By default the namespace of the cluster.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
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
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                        podSelector:
                          description: By default all pods.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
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
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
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
                description: |-
                  Strategic merge patches for generated objects, each with kind and metadata.name. They are
                  applied last.
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                maxItems: 256
                type: array
                x-kubernetes-list-type: atomic
              workers:
                description: Run queries.
                properties:
                  cliOverrides:
                    description: |-
                      Arguments of the main container. A list replaces the inherited one; the item $inherit stands
                      for that list, and $delete for no argument.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  config:
                    description: Defaults for the role groups.
                    properties:
                      affinity:
                        description: Affinity of the pods. It replaces the inherited
                          one as a whole; {} removes that.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      certificateLifetime:
                        description: How long the certificates from a SecretClass
                          are valid, as in 168h. Pods restart to renew them.
                        pattern: ^([0-9]+(\.[0-9]+)?(s|m|h))+$
                        type: string
                      gracefulShutdownTimeout:
                        description: How long a pod may take to end; 30s unless the
                          product says otherwise.
                        pattern: ^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h))+$
                        type: string
                      growStorage:
                        description: Whether existing claims grow with the capacity.
                          By default the operator only reports the difference.
                        type: boolean
                      heapPercent:
                        description: Share of the memory limit that becomes the heap;
                          75 by default.
                        format: int32
                        maximum: 90
                        minimum: 10
                        type: integer
                      listenerClass:
                        description: |-
                          The ListenerClass of the Service. These work without an object: cluster-internal (ClusterIP),
                          external-unstable (NodePort) and external-stable (LoadBalancer).
                        maxLength: 253
                        pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                        type: string
                      logging:
                        description: Logging says what containers log, and where to.
                        properties:
                          containers:
                            additionalProperties:
                              description: ContainerLogging has the log settings of
                                one container.
                              properties:
                                console:
                                  description: ConsoleLogging describes what kubectl
                                    logs shows.
                                  properties:
                                    level:
                                      description: NONE is the same as OFF, which
                                        needs quotes in YAML.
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
                                      description: Layout of a line, in the syntax
                                        of the product's logging library.
                                      type: string
                                  type: object
                                custom:
                                  description: CustomLogging replaces the generated
                                    configuration file of the logging library.
                                  properties:
                                    configMap:
                                      description: Name of a ConfigMap that has the
                                        file under its name, such as logback.xml.
                                      type: string
                                  required:
                                  - configMap
                                  type: object
                                file:
                                  description: FileLogging describes the log file,
                                    which exists only with the Vector agent.
                                  properties:
                                    level:
                                      description: NONE is the same as OFF, which
                                        needs quotes in YAML.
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
                                      description: Number of rotated files to keep,
                                        from 1 to 20; 1 by default.
                                      format: int32
                                      type: integer
                                    maxSize:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      description: Size at which the file is rotated,
                                        from 1Ki to 1Gi; 5Mi by default.
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                  type: object
                                loggers:
                                  additionalProperties:
                                    description: LogLevel is a threshold.
                                    properties:
                                      level:
                                        description: NONE is the same as OFF, which
                                          needs quotes in YAML.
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
                                  description: Levels by logger. ROOT is the root
                                    logger, by default at INFO.
                                  type: object
                              type: object
                            description: Settings by the name of the container.
                            type: object
                          enableVectorAgent:
                            description: Whether containers also log to files, which
                              a Vector sidecar sends to the aggregator.
                            type: boolean
                        type: object
                      minReadySeconds:
                        format: int32
                        minimum: 0
                        type: integer
                      persistentVolumeClaimRetentionPolicy:
                        description: Whether claims are deleted with their pods. By
                          default they stay.
                        properties:
                          whenDeleted:
                            description: When the role group or the cluster is deleted.
                            enum:
                            - Retain
                            - Delete
                            type: string
                          whenScaled:
                            description: When the role group is scaled down.
                            enum:
                            - Retain
                            - Delete
                            type: string
                        type: object
                      priorityClassName:
                        type: string
                      queryMaxMemory:
                        description: Memory that one query may use in the whole cluster,
                          as in 20GB.
                        pattern: ^[0-9]+(\.[0-9]+)?[kMGTP]?B$
                        type: string
                      queryMaxMemoryPerNode:
                        description: Memory that one query may use on a node.
                        pattern: ^[0-9]+(\.[0-9]+)?[kMGTP]?B$
                        type: string
                      reset:
                        description: Inherited settings to drop, as paths such as
                          resources.cpu.max.
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      resources:
                        description: Resources are those of the main container, and
                          the data volumes.
                        properties:
                          cpu:
                            description: Range is a request and a limit.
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
                            description: Range is a request and a limit.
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
                            description: Extended resources by name.
                            type: object
                          memory:
                            description: Memory is a limit and a request.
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
                                description: By default the limit.
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                            type: object
                          storage:
                            description: Applies to every data volume.
                            properties:
                              capacity:
                                anyOf:
                                - type: integer
                                - type: string
                                description: 10Gi unless the product says otherwise.
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                              storageClass:
                                description: By default that of the cluster. An empty
                                  string means no class.
                                type: string
                            type: object
                          volumes:
                            additionalProperties:
                              description: Storage describes the claim of a data volume.
                              properties:
                                capacity:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  description: 10Gi unless the product says otherwise.
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                                storageClass:
                                  description: By default that of the cluster. An
                                    empty string means no class.
                                  type: string
                              type: object
                            description: Differences from storage, by the name of
                              the data volume.
                            type: object
                        type: object
                      restartOnConfigChange:
                        description: Whether pods restart when their configuration
                          changes. By default they do.
                        type: boolean
                      revisionHistoryLimit:
                        format: int32
                        minimum: 0
                        type: integer
                      serviceAnnotations:
                        description: ServiceAnnotations are the annotations of the
                          Services of a role group.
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
                          description: Sidecar has the settings of a sidecar. Fields
                            that are left out keep the operator's defaults.
                          properties:
                            cpu:
                              description: Range is a request and a limit.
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
                              description: The whole reference of its image.
                              type: string
                            memory:
                              description: Memory is a limit and a request.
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
                                  description: By default the limit.
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                              type: object
                          type: object
                        description: Images and resources of the operator's sidecars,
                          by name.
                        type: object
                      updateStrategy:
                        description: UpdateStrategy says how pods are replaced.
                        properties:
                          rollingUpdate:
                            description: RollingUpdate has the parameters of a rolling
                              update.
                            properties:
                              maxUnavailable:
                                anyOf:
                                - type: integer
                                - type: string
                                x-kubernetes-int-or-string: true
                              partition:
                                description: Pods of a StatefulSet with a lower ordinal
                                  keep their revision.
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
                    description: Values by file and key. The value $delete removes
                      a key.
                    type: object
                  envOverrides:
                    additionalProperties:
                      type: string
                    description: Environment of the main container. The value $delete
                      removes a variable.
                    type: object
                  fileOverrides:
                    additionalProperties:
                      description: FileOverride changes one file. Its fields apply
                        in the order text, mergePatch, jsonPatch, lines.
                      properties:
                        jsonPatch:
                          description: A JSON patch (RFC 6902).
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                          x-kubernetes-list-type: atomic
                        lines:
                          description: Changes to a file that is a list of lines.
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
                              description: Regular expressions that match whole lines.
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          type: object
                        mergePatch:
                          description: A JSON merge patch (RFC 7386).
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        text:
                          description: Replaces the file.
                          type: string
                      type: object
                    description: Other changes by file. They are applied before configOverrides.
                    type: object
                  httpPort:
                    default: 8080
                    description: The port without TLS.
                    format: int32
                    maximum: 65535
                    minimum: 1024
                    type: integer
                  httpsPort:
                    default: 8443
                    description: The port with TLS.
                    format: int32
                    maximum: 65535
                    minimum: 1024
                    type: integer
                  jvmArgumentOverrides:
                    description: Changes to the arguments of the JVM.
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
                        description: Regular expressions that match whole lines.
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  podOverrides:
                    description: A strategic merge patch for the pod template. A container
                      without a name is the main one.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  roleConfig:
                    description: Settings of the role as a whole, which groups do
                      not inherit.
                    properties:
                      podDisruptionBudget:
                        description: Limits evictions. The product chooses the default.
                        properties:
                          enabled:
                            description: False removes the budget.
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
                        description: No pods of this role run.
                        type: boolean
                    type: object
                  roleGroups:
                    additionalProperties:
                      description: RoleGroup is a role group with the config of Trino.
                      properties:
                        cliOverrides:
                          description: |-
                            Arguments of the main container. A list replaces the inherited one; the item $inherit stands
                            for that list, and $delete for no argument.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        config:
                          description: Settings that differ from those of the role.
                          properties:
                            affinity:
                              description: Affinity of the pods. It replaces the inherited
                                one as a whole; {} removes that.
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            certificateLifetime:
                              description: How long the certificates from a SecretClass
                                are valid, as in 168h. Pods restart to renew them.
                              pattern: ^([0-9]+(\.[0-9]+)?(s|m|h))+$
                              type: string
                            gracefulShutdownTimeout:
                              description: How long a pod may take to end; 30s unless
                                the product says otherwise.
                              pattern: ^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h))+$
                              type: string
                            growStorage:
                              description: Whether existing claims grow with the capacity.
                                By default the operator only reports the difference.
                              type: boolean
                            heapPercent:
                              description: Share of the memory limit that becomes
                                the heap; 75 by default.
                              format: int32
                              maximum: 90
                              minimum: 10
                              type: integer
                            listenerClass:
                              description: |-
                                The ListenerClass of the Service. These work without an object: cluster-internal (ClusterIP),
                                external-unstable (NodePort) and external-stable (LoadBalancer).
                              maxLength: 253
                              pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                              type: string
                            logging:
                              description: Logging says what containers log, and where
                                to.
                              properties:
                                containers:
                                  additionalProperties:
                                    description: ContainerLogging has the log settings
                                      of one container.
                                    properties:
                                      console:
                                        description: ConsoleLogging describes what
                                          kubectl logs shows.
                                        properties:
                                          level:
                                            description: NONE is the same as OFF,
                                              which needs quotes in YAML.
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
                                            description: Layout of a line, in the
                                              syntax of the product's logging library.
                                            type: string
                                        type: object
                                      custom:
                                        description: CustomLogging replaces the generated
                                          configuration file of the logging library.
                                        properties:
                                          configMap:
                                            description: Name of a ConfigMap that
                                              has the file under its name, such as
                                              logback.xml.
                                            type: string
                                        required:
                                        - configMap
                                        type: object
                                      file:
                                        description: FileLogging describes the log
                                          file, which exists only with the Vector
                                          agent.
                                        properties:
                                          level:
                                            description: NONE is the same as OFF,
                                              which needs quotes in YAML.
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
                                            description: Number of rotated files to
                                              keep, from 1 to 20; 1 by default.
                                            format: int32
                                            type: integer
                                          maxSize:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            description: Size at which the file is
                                              rotated, from 1Ki to 1Gi; 5Mi by default.
                                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                            x-kubernetes-int-or-string: true
                                        type: object
                                      loggers:
                                        additionalProperties:
                                          description: LogLevel is a threshold.
                                          properties:
                                            level:
                                              description: NONE is the same as OFF,
                                                which needs quotes in YAML.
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
                                        description: Levels by logger. ROOT is the
                                          root logger, by default at INFO.
                                        type: object
                                    type: object
                                  description: Settings by the name of the container.
                                  type: object
                                enableVectorAgent:
                                  description: Whether containers also log to files,
                                    which a Vector sidecar sends to the aggregator.
                                  type: boolean
                              type: object
                            minReadySeconds:
                              format: int32
                              minimum: 0
                              type: integer
                            persistentVolumeClaimRetentionPolicy:
                              description: Whether claims are deleted with their pods.
                                By default they stay.
                              properties:
                                whenDeleted:
                                  description: When the role group or the cluster
                                    is deleted.
                                  enum:
                                  - Retain
                                  - Delete
                                  type: string
                                whenScaled:
                                  description: When the role group is scaled down.
                                  enum:
                                  - Retain
                                  - Delete
                                  type: string
                              type: object
                            priorityClassName:
                              type: string
                            queryMaxMemory:
                              description: Memory that one query may use in the whole
                                cluster, as in 20GB.
                              pattern: ^[0-9]+(\.[0-9]+)?[kMGTP]?B$
                              type: string
                            queryMaxMemoryPerNode:
                              description: Memory that one query may use on a node.
                              pattern: ^[0-9]+(\.[0-9]+)?[kMGTP]?B$
                              type: string
                            reset:
                              description: Inherited settings to drop, as paths such
                                as resources.cpu.max.
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            resources:
                              description: Resources are those of the main container,
                                and the data volumes.
                              properties:
                                cpu:
                                  description: Range is a request and a limit.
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
                                  description: Range is a request and a limit.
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
                                  description: Extended resources by name.
                                  type: object
                                memory:
                                  description: Memory is a limit and a request.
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
                                      description: By default the limit.
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                  type: object
                                storage:
                                  description: Applies to every data volume.
                                  properties:
                                    capacity:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      description: 10Gi unless the product says otherwise.
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                    storageClass:
                                      description: By default that of the cluster.
                                        An empty string means no class.
                                      type: string
                                  type: object
                                volumes:
                                  additionalProperties:
                                    description: Storage describes the claim of a
                                      data volume.
                                    properties:
                                      capacity:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        description: 10Gi unless the product says
                                          otherwise.
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                      storageClass:
                                        description: By default that of the cluster.
                                          An empty string means no class.
                                        type: string
                                    type: object
                                  description: Differences from storage, by the name
                                    of the data volume.
                                  type: object
                              type: object
                            restartOnConfigChange:
                              description: Whether pods restart when their configuration
                                changes. By default they do.
                              type: boolean
                            revisionHistoryLimit:
                              format: int32
                              minimum: 0
                              type: integer
                            serviceAnnotations:
                              description: ServiceAnnotations are the annotations
                                of the Services of a role group.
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
                                description: Sidecar has the settings of a sidecar.
                                  Fields that are left out keep the operator's defaults.
                                properties:
                                  cpu:
                                    description: Range is a request and a limit.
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
                                    description: The whole reference of its image.
                                    type: string
                                  memory:
                                    description: Memory is a limit and a request.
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
                                        description: By default the limit.
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                    type: object
                                type: object
                              description: Images and resources of the operator's
                                sidecars, by name.
                              type: object
                            updateStrategy:
                              description: UpdateStrategy says how pods are replaced.
                              properties:
                                rollingUpdate:
                                  description: RollingUpdate has the parameters of
                                    a rolling update.
                                  properties:
                                    maxUnavailable:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      x-kubernetes-int-or-string: true
                                    partition:
                                      description: Pods of a StatefulSet with a lower
                                        ordinal keep their revision.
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
                          description: Values by file and key. The value $delete removes
                            a key.
                          type: object
                        envOverrides:
                          additionalProperties:
                            type: string
                          description: Environment of the main container. The value
                            $delete removes a variable.
                          type: object
                        fileOverrides:
                          additionalProperties:
                            description: FileOverride changes one file. Its fields
                              apply in the order text, mergePatch, jsonPatch, lines.
                            properties:
                              jsonPatch:
                                description: A JSON patch (RFC 6902).
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type: array
                                x-kubernetes-list-type: atomic
                              lines:
                                description: Changes to a file that is a list of lines.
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
                                    description: Regular expressions that match whole
                                      lines.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                type: object
                              mergePatch:
                                description: A JSON merge patch (RFC 7386).
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              text:
                                description: Replaces the file.
                                type: string
                            type: object
                          description: Other changes by file. They are applied before
                            configOverrides.
                          type: object
                        jvmArgumentOverrides:
                          description: Changes to the arguments of the JVM.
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
                              description: Regular expressions that match whole lines.
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          type: object
                        podOverrides:
                          description: A strategic merge patch for the pod template.
                            A container without a name is the main one.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        replicas:
                          description: Number of pods. Leave it out to let an autoscaler
                            decide; a new group then starts with one.
                          format: int32
                          maximum: 10000
                          minimum: 0
                          type: integer
                      type: object
                    description: Role groups by name.
                    maxProperties: 256
                    type: object
                    x-kubernetes-validations:
                    - message: 'role group names become part of object names and labels:
                        use at most 63 lower-case letters, digits and inner hyphens'
                      rule: self.all(k, size(k) <= 63 && k.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'))
                type: object
            required:
            - coordinators
            type: object
          status:
            description: TrinoClusterStatus says how a cluster is doing.
            properties:
              catalogsReady:
                description: Catalogs that the coordinator has loaded.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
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
              groups:
                description: The workload of each role group.
                items:
                  description: GroupStatus describes the workload of a role group.
                  properties:
                    configHash:
                      description: Hash of the configuration in the pod template.
                      type: string
                    desired:
                      format: int32
                      type: integer
                    image:
                      description: Image of the main container.
                      type: string
                    name:
                      type: string
                    ready:
                      format: int32
                      type: integer
                    revision:
                      description: The revision that the workload rolls out.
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
                description: |-
                  Generation of the resource that this status was computed from. Zero
                  until the first pass.
                format: int64
                type: integer
              pods:
                description: Ready and desired pods of all role groups, as in 2/3.
                type: string
              registeredWorkers:
                description: Workers that the coordinator has reported as active.
                format: int32
                type: integer
              roleGroups:
                additionalProperties:
                  items:
                    type: string
                  type: array
                description: Names of the role groups that have objects, by role.
                  A removed group stays until they are gone.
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
