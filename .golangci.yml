# Every linter earns its place; what one of them cannot see is a test at the
# root of the repository (arch_test.go, policy_test.go, writer_test.go).
# Run it with: make lint
version: "2"
run:
  allow-serial-runners: true # wait for another run instead of failing
linters:
  default: none
  enable:
    # wrong code
    - govet
    - staticcheck
    - errcheck
    - ineffassign
    - unused
    - errorlint
    - nilerr
    - nilnesserr
    - bodyclose
    - fatcontext
    - containedctx
    - durationcheck
    - exhaustive
    - makezero
    - musttag
    - recvcheck
    - reassign
    - loggercheck
    - unparam
    # shape of the code
    - depguard
    - forbidigo
    - gochecknoinits
    - gocognit
    - funlen
    - iface
    - interfacebloat
    - nakedret
    - predeclared
    - revive
    # words
    - errname
    - godoclint
    - importas
    - misspell
    # keeping up and keeping honest
    - modernize
    - usetesting
    - thelper
    - unconvert
    - nolintlint
  settings:
    errcheck:
      check-type-assertions: true
      exclude-functions: # whoever passes the writer asks it how that went
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
    govet:
      enable-all: true
      disable:
        - fieldalignment
        - shadow
    exhaustive:
      default-signifies-exhaustive: true
    gocognit:
      min-complexity: 20
    funlen:
      lines: 80
      statements: 45
      ignore-comments: true
    interfacebloat:
      max: 4
    iface:
      enable:
        - identical
        - unused
        - unexported
    staticcheck:
      checks:
        - all
        - -QF1008
        # These five translate every imported package, Kubernetes' too, which is most of a first run.
        # govet has assign, unusedresult and nilness in their place.
        - -S1011
        - -SA4017
        - -SA4018
        - -SA4023
        - -SA5012
    nolintlint:
      require-explanation: true
      require-specific: true
    depguard:
      rules:
        library:
          list-mode: lax
          files:
            - $all
          deny:
            - pkg: github.com/stretchr/testify
              desc: plain testing and go-cmp; see CONTRIBUTING.md
            - pkg: github.com/onsi
              desc: plain testing and go-cmp; see CONTRIBUTING.md
            - pkg: github.com/pkg/errors
              desc: use errors and fmt
        boundary: # the plane is reached as a process
          list-mode: lax
          files:
            - "!**/plane/**"
          deny:
            - pkg: k8s.io/kubernetes
              desc: run the plane binary; it is two thousand packages
            - pkg: go.etcd.io/etcd
              desc: run the plane binary; it is two thousand packages
            - pkg: github.com/armature-go/armature/plane
              desc: run the plane binary; it is two thousand packages
        pure: # packages that decide what should exist
          list-mode: lax
          files:
            - "**/object/*.go"
            - "**/condition/*.go"
            - "**/feature/*.go"
            - "**/merge/*.go"
            - "**/schema/**.go"
            - "**/kind/*.go"
            - "**/edit/*.go"
            - "**/resource/*.go"
            - "**/compose/**.go"
            - "!$test"
          deny:
            - pkg: sigs.k8s.io/controller-runtime
              desc: pure packages never talk to a cluster
            - pkg: k8s.io/client-go
              desc: pure packages never talk to a cluster
        reflect: # one file per package may use it, and says why
          list-mode: lax
          files:
            - "**/object/*.go"
            - "**/condition/*.go"
            - "**/feature/*.go"
            - "**/merge/*.go"
            - "**/schema/**.go"
            - "**/kind/*.go"
            - "**/edit/*.go"
            - "**/resource/*.go"
            - "**/compose/**.go"
            - "!**/reflect.go"
            - "!$test"
          deny:
            - pkg: reflect
              desc: walk map[string]any or generated code; otherwise keep it in reflect.go
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^fmt\.Print(f|ln)?$
          msg: write to an io.Writer that the caller chose
        - pattern: ^context\.(Background|TODO)$
          msg: take a context; in tests use t.Context()
        - pattern: ^time\.(Now|Since|Until)$
          msg: take a clock, so that tests can set the time; allowed only where nil means the system clock
    recvcheck:
      exclusions: ["*.UnmarshalJSON", "*.UnmarshalText"]
    modernize:
      disable:
        - omitzero # changes the wire form of API types
    importas:
      no-unaliased: false
      alias:
        - pkg: k8s.io/api/(\w+)/(v[\w\d]+)
          alias: $1$2
        - pkg: k8s.io/apimachinery/pkg/apis/meta/v1
          alias: metav1
        - pkg: k8s.io/apimachinery/pkg/api/errors
          alias: apierrors
    revive:
      rules:
        - name: exported
        - name: package-comments
        - name: context-as-argument
        - name: unexported-return
        - name: flag-parameter
        - name: argument-limit
          arguments: [6]
        - name: function-result-limit
          arguments: [3]
        - name: import-shadowing
        - name: var-naming
        - name: early-return
        - name: error-strings
  exclusions:
    generated: strict
    rules:
      - path: _test\.go
        linters: [funlen, gocognit, errcheck, forbidigo]
      - path: _test\.go # speed does not matter there
        text: ^(stringsbuilder|fmtappendf)
      - path: example_test\.go # examples show fields that they do not use
        text: ^unusedwrite
      - path: ^operators/terdut/terduttest/handler\.go$ # the functions of a table have one type
        linters: [unparam]
      - path: ^schema/code\.go$ # codes are errors as well, for errors.Is; they have the names of codes
        linters: [errname]
      - path: (^|/)cmd/
        linters: [forbidigo]
        text: fmt.Print|context.Background
      - path: ^(tools|bench)/ # programs for ourselves: they print, and read the clock
        linters: [forbidigo]
      - path: (^|/)api/
        linters: [gochecknoinits] # scheme registration
formatters:
  enable:
    - gofumpt # make fmt adds goimports, which is slow and finds nothing more in code that compiles
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
