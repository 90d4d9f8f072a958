---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: authenticationclasses.authentication.kubedoop.dev
spec:
  group: authentication.kubedoop.dev
  names:
    kind: AuthenticationClass
    listKind: AuthenticationClassList
    plural: authenticationclasses
    shortNames:
    - authclass
    singular: authenticationclass
  scope: Cluster
  versions:
  - name: v1alpha1
    schema:
      openAPIV3Schema:
        description: AuthenticationClass says how users prove who they are.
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
            description: AuthenticationClassSpec has the provider.
            properties:
              provider:
                description: Provider is one way to authenticate.
                properties:
                  kerberos:
                    description: KerberosProvider accepts Kerberos tickets.
                    properties:
                      kerberosStorageClass:
                        description: The SecretClass that issues keytabs.
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                    required:
                    - kerberosStorageClass
                    type: object
                  ldap:
                    description: LDAPProvider is a directory of users.
                    properties:
                      bindCredentials:
                        description: They have the keys user and password. Without
                          them the product binds anonymously.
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
                      hostname:
                        description: A DNS name or an IP address, without scheme and
                          port.
                        maxLength: 253
                        pattern: ^([-a-zA-Z0-9.]+|[0-9a-fA-F.]*:[0-9a-fA-F.]*:[0-9a-fA-F.:]*)$
                        type: string
                      ldapFieldNames:
                        default: {}
                        description: LDAPFieldNames are the attributes of a user's
                          entry.
                        properties:
                          email:
                            default: mail
                            type: string
                          givenName:
                            default: givenName
                            type: string
                          group:
                            default: memberof
                            type: string
                          surname:
                            default: sn
                            type: string
                          uid:
                            default: uid
                            type: string
                        type: object
                      port:
                        description: By default 389, or 636 with TLS.
                        format: int32
                        maximum: 65535
                        minimum: 0
                        type: integer
                      searchBase:
                        type: string
                      searchFilter:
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
                    - hostname
                    type: object
                  oidc:
                    description: OIDCProvider is an OpenID Connect issuer.
                    properties:
                      hostname:
                        description: A DNS name or an IP address, without scheme and
                          port.
                        maxLength: 253
                        pattern: ^([-a-zA-Z0-9.]+|[0-9a-fA-F.]*:[0-9a-fA-F.]*:[0-9a-fA-F.:]*)$
                        type: string
                      port:
                        description: By default 80, or 443 with TLS.
                        format: int32
                        maximum: 65535
                        minimum: 0
                        type: integer
                      principalClaim:
                        description: The claim that has the name of the user.
                        minLength: 1
                        type: string
                      providerHint:
                        description: Leave it out for any other issuer.
                        enum:
                        - keycloak
                        type: string
                      rootPath:
                        default: /
                        description: The path of the issuer, as in /realms/staff.
                        type: string
                      scopes:
                        description: By default openid, email and profile.
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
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
                    - hostname
                    - principalClaim
                    type: object
                  static:
                    description: StaticProvider has a fixed list of users.
                    properties:
                      userCredentialsSecret:
                        description: It has passwords by user name.
                        properties:
                          name:
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            type: string
                        required:
                        - name
                        type: object
                    required:
                    - userCredentialsSecret
                    type: object
                  tls:
                    description: TLSProvider accepts client certificates.
                    properties:
                      clientCertSecretClass:
                        description: The class whose authority issues them; by default
                          that of the server.
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                    type: object
                type: object
                x-kubernetes-validations:
                - message: exactly one of the fields in [oidc ldap tls static kerberos]
                    must be set
                  rule: (has(self.oidc)?1:0)+(has(self.ldap)?1:0)+(has(self.tls)?1:0)+(has(self.static)?1:0)+(has(self.kerberos)?1:0)
                    == 1
            required:
            - provider
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
