# Every target is a few commands that also work without make; make -n shows them.
SHELL := bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := build

export GOWORK := off

MODULES  := $(patsubst %/,%,$(dir $(wildcard go.mod */go.mod */*/go.mod)))
AGAIN    := $(MAKE)
PROGRAMS := cmd/armature operators/cmd/terdut-operator operators/cmd/terdut-server operators/cmd/trino-operator operators/cmd/webapp-operator operators/cmd/zookeeper-operator plane

# Go compiles a package once for each set of flags. These are those of plane/build, so that programs, tests and the
# linter find Kubernetes' libraries compiled, and with -trimpath so does another clone. The linter vets.
export CGO_ENABLED := 0
export GOFLAGS     := $(sort $(shell go env GOFLAGS) -trimpath -gcflags=all=-dwarf=false -vet=off)

.PHONY: help
help: ## this list
	@grep -hE '^[a-z-]+:.* ## ' $(MAKEFILE_LIST) | sed -E 's/:.* ## /\t/' | expand -t 13

.PHONY: build
build: plane pack ## all programs, into bin
	go build -o bin/ ./cmd/armature ./cmd/armature/kubectl-armature ./cmd/armature/armature-vet ./operators/cmd/...
	ln -sf kubectl-armature bin/kubectl_complete-armature

.PHONY: plane
plane: ## bin/plane alone: ten minutes once, then seconds
	go run -C plane ./build -o ../bin/plane

# What others have written is not ours to commit, so each build takes it from the
# module cache. Without it, programs are built and know no kinds by themselves.
.PHONY: pack
pack: ## definitions of other operators for schema/crd/pack, out of the module cache
	go run ./cmd/armature download-crds --to schema/crd/pack/definitions

.PHONY: demo
demo: ## watch an operator at work; on your cluster with FLAGS='--kubeconfig FILE'
ifeq ($(wildcard bin/plane)$(ARMATURE_PLANE)$(findstring --kubeconfig,$(FLAGS)),)
	@cat cmd/armature/demo/preview.txt
	go run -C plane ./build -o ../bin/plane
endif
	go build -o bin/ ./cmd/armature ./operators/cmd/webapp-operator
	bin/armature demo $(FLAGS)

.PHONY: demo-containers
demo-containers: plane ## the same operator and its pods as real containers; needs root, and crun or runc
	plane/demo/containers.sh

.PHONY: demo-trino
demo-trino: plane trino oauth2-proxy ## a real Trino is scaled, changed, broken and stopped; needs crun, prometheus, and 10 GB of memory
	go build -o bin/ ./operators/cmd/trino-operator
	operators/trino/demo/demo.sh

# Or your own unpacked trino-server 434, if /usr/bin has python and Java 17.
export ARMATURE_TRINO ?= $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/armature/trino-434

.PHONY: trino
trino: $(ARMATURE_TRINO)/bin ## fetch Trino from conda-forge: 1 GB
$(ARMATURE_TRINO)/bin:
	@command -v micromamba >/dev/null || { echo 'install micromamba, or set ARMATURE_TRINO to a directory with trino-server 434' >&2 && exit 1; }
	@echo 'Fetching trino-server 434, OpenJDK 17 and Python from conda-forge: 1.0 GB, and 1.5 GB in $(ARMATURE_TRINO)'
	micromamba create -y -q -p '$(ARMATURE_TRINO)' --override-channels -c conda-forge trino-server=434 openjdk=17 python=3.11

export ARMATURE_SEAWEEDFS ?= $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/armature/seaweedfs

.PHONY: seaweedfs
seaweedfs: $(ARMATURE_SEAWEEDFS)/bin ## fetch the S3 server of Trino's test from conda-forge
$(ARMATURE_SEAWEEDFS)/bin:
	micromamba create -y -q -p '$(ARMATURE_SEAWEEDFS)' --override-channels -c conda-forge seaweedfs=4.18

OAUTH2_PROXY_DIR := $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/armature/oauth2-proxy
export PATH := $(PATH):$(OAUTH2_PROXY_DIR)/bin

.PHONY: oauth2-proxy
oauth2-proxy: ## fetch oauth2-proxy from conda-forge, unless it is in PATH
	@command -v oauth2-proxy >/dev/null || micromamba create -y -q -p '$(OAUTH2_PROXY_DIR)' --override-channels -c conda-forge oauth2-proxy=7.15.1

# Debian's Alertmanager has no url_file yet, and go install of a newer one than this lacks its web page.
ALERTMANAGER ?= bin/alertmanager
bin/alertmanager:
	GOBIN=$(CURDIR)/bin go install github.com/prometheus/alertmanager/cmd/alertmanager@v0.28.1

.PHONY: demo-terdut
demo-terdut: plane $(ALERTMANAGER) ## an on-call server, from its chart to an incident; needs root, crun or runc, helm and postgresql
	ALERTMANAGER=$(ALERTMANAGER) operators/terdut/demo/run.sh

# --- tests

FUZZED := compose/parameter/FuzzSubstitute compose/internal/acceptance/FuzzBuild schema/FuzzDocuments schema/FuzzJSON schema/FuzzDecode schema/crd/FuzzLoad schema/crd/FuzzCheck cluster/configfile/FuzzParse cluster/configfile/FuzzOverride cluster/FuzzSpec merge/FuzzPatch merge/FuzzReset external/FuzzServerText operators/terdut/server/rest/FuzzParseAlerts operators/terdut/server/rest/FuzzDecode
FUZZED += cluster/connection/FuzzJDBCURL cluster/sidecar/FuzzAggregator
FUZZED += cmd/armature/scaffold/FuzzNames internal/fieldset/FuzzParse

FUZZED_PACKAGES := $(patsubst %/,./%,$(sort $(dir $(FUZZED))))

# The tests of one package, unless the race detector has them, and short runs of its fuzz targets: so many inputs,
# however slow the machine. All use one program, as go test -fuzz would compile Kubernetes' libraries anew.
run_program = go tool test2json -t -p github.com/armature-go/armature/$(1) $(CURDIR)/bin/fuzz/$(1).test -test.v=test2json
fuzz = go test -c -ldflags=-s -o bin/fuzz/$(1).test ./$(1) && cd $(1) && \
  $(if $(filter $(RACED:...=%),./$(1)/),,$(run_program) $(SHORT:-%=-test.%) -test.parallel=$(PARALLEL) -test.timeout=20m &&) \
  for target in $(notdir $(filter $(1)/Fuzz%,$(FUZZED))); do $(run_program) \
  -test.run=NONE -test.fuzz=^$$target$$ -test.fuzztime=1000x -test.parallel=1 -test.fuzzcachedir=$(CURDIR)/bin/fuzz/$(1) || exit; done

# Packages whose tests let goroutines share memory run under the race detector, and only there. Those of
# operator use apply from many goroutines; its own tests do not.
RACED := ./operator/... ./armaturetest/... ./component/... ./external/... ./internal/...

# The generated clients, informers and listers of client-go keep no state, and compile faster without the detector.
RACE := -race -gcflags="k8s.io/client-go/.../v...=-dwarf=false -race=false -l"

# Packages that take a minute or more, the slowest first. Each is a job of its own.
SLOW := ./cmd/armature/command ./cluster/acceptance ./operators/terdut ./operators/webapp ./kind ./apply

# Packages of the root module whose tests run real containers. They mostly wait, and start first, with those
# of plane: beside the busy packages, products would be slow to start.
CONTAINERS := $(wildcard ./operators/trino ./operators/terdut/demo ./cluster/acceptance/volumes ./operators/zookeeper)

# Before 4.4, make does not export to $(shell), and it never stops if that fails.
list_packages = $(or $(shell GOWORK=off go list $(1)),$(error go list $(1) has failed))
PLAIN = $(patsubst github.com/armature-go/armature%,.%,$(filter-out $(call list_packages,$(RACED) $(SLOW) $(CONTAINERS) $(FUZZED_PACKAGES)),$(call list_packages,./...)))

# A job tests one package at a time. Three keep two cores busy while one waits; more would starve
# tests that have deadlines.
JOBS ?= 3
SHORT := -short
TEST_FLAGS = $(SHORT) -count=1 -p=1 -timeout=20m -json

# Compilers, linkers, API servers and tests all spend less time collecting garbage. The planes of tests are
# thrown away, so emptying namespaces would be wasted: a seventh of the work.
TEST_ENV := GOGC=400 GOMEMLIMIT=3GiB ARMATURE_TEST_KEEP_NAMESPACES=1 ARMATURE_PLANE=$(CURDIR)/bin/plane

.PHONY: test
test: build bin/testsum ## every test of every module
	$(TEST_ENV) bin/testsum -skips testskips.txt -slowest 20 -jobs $(JOBS) \
	  'go test -C plane $(SHORT) -count=1 -timeout=20m -json ./...' \
	  $(foreach package,$(CONTAINERS),'go test $(TEST_FLAGS) $(package)') \
	  'go test -C tools $(TEST_FLAGS) ./...' \
	  'CGO_ENABLED=1 go test $(TEST_FLAGS) -parallel=$(PARALLEL) $(RACE) $(RACED)' \
	  'go test $(TEST_FLAGS) -parallel=$(PARALLEL) $(PLAIN)' \
	  $(foreach package,$(SLOW),'go test $(TEST_FLAGS) -parallel=$(PARALLEL) $(package)') \
	  'go test -C kind/crdtest $(TEST_FLAGS) ./...' \
	  'go test -C bench $(TEST_FLAGS) ./...' \
	  $(foreach package,$(FUZZED_PACKAGES),'$(call fuzz,$(package:./%=%))')

.PHONY: test-long
test-long: ## the same tests with all their generated cases
	$(MAKE) test SHORT=

# Tests wait for API servers more than they compute.
PARALLEL ?= 6

.PHONY: race
race: build bin/testsum ## all tests of the library under the race detector
	ARMATURE_PLANE=$(CURDIR)/bin/plane bin/testsum -skips testskips.txt 'CGO_ENABLED=1 go test -race -count=1 -p=1 -parallel=$(PARALLEL) -timeout=30m -json ./...'

.PHONY: outside
outside: plane ## follow the first guide without a checkout, and the guide from kubebuilder
	go test -C tools -count=1 -timeout=20m -v ./outside

.PHONY: golden
golden: ## rewrite golden files; read the difference
	go test $$(grep -rlE --include=*_test.go --exclude-dir={plane,tools,bench} 'armaturetest\.Golden|flag\.Bool\("update"' . | xargs -n1 dirname | sort -u) -update
	go test -C tools ./testsum -update

# --- checks

.PHONY: check
check: format lint arch tidy generated surface ## what a change must pass besides its tests

.PHONY: format
format: bin/golangci-lint ## is everything formatted? (make fmt does it)
	bin/golangci-lint fmt --diff

.PHONY: fmt
fmt: bin/golangci-lint ## format everything
	bin/golangci-lint fmt --enable gofumpt,goimports

# These analyze all that a package imports. The main package of plane imports Kubernetes' programs, and only starts them.
DEEP_LINTERS := govet,staticcheck,exhaustive,modernize,bodyclose,nilerr,nilnesserr,unparam,unused,fatcontext

.PHONY: lint
lint: bin/golangci-lint ## .golangci.yml over every module
	bin/golangci-lint run ./...
	cd tools && ../bin/golangci-lint run ./...
	cd bench && ../bin/golangci-lint run ./...
	cd kind/crdtest && ../../bin/golangci-lint run ./...
	cd plane && ../bin/golangci-lint run $$(go list -f '{{.Dir}}' ./... | tail -n +2)
	cd plane && ../bin/golangci-lint run --disable $(DEEP_LINTERS) .

.PHONY: arch
arch: ## the rules of the repository: arch_test.go, policy_test.go, writer_test.go
	go test -count=1 .

.PHONY: tidy
tidy: ## does each go.mod require what its module uses, and no more?
	for m in $(MODULES); do (cd $$m && go mod tidy -diff); done

.PHONY: surface
surface: ## does what was written for the release still compile?
	go run -C tools ./surface -root .. -released ../../shared/released

.PHONY: generated
generated: bin/fresh bin/controller-gen ## is what generators make checked in?
	bin/fresh $(AGAIN) --no-print-directory generate deps

.PHONY: generate
generate: bin/controller-gen ## deep copies and CRDs
	bin/controller-gen object paths=./api/...
	bin/controller-gen crd paths='./api/authentication/...;./api/database/...;./api/listeners/...;./api/s3/...;./api/secrets/...' output:crd:dir=api/crd
	bin/controller-gen object crd:maxDescLen=0 paths=./cluster/acceptance/internal/testapi output:crd:dir=cluster/acceptance/testdata
	bin/controller-gen object crd paths=./operators/webapp/... output:crd:dir=operators/webapp/crd
	for p in zookeeper trino; do bin/controller-gen object crd paths=./operators/$$p/v1alpha1 output:crd:dir=operators/$$p/crd; done
	for p in hdfs hive; do bin/controller-gen object crd:maxDescLen=0 paths=./operators/examples/$$p/v1alpha1 output:crd:dir=operators/examples/$$p/crd; done
	bin/controller-gen object crd paths=./operators/examples/v1alpha1/... output:crd:dir=operators/examples/crd
	bin/controller-gen object crd paths=./operators/examples/first/... output:crd:dir=operators/examples/first/crd
	operators/terdut/crd/generate.sh bin/controller-gen
	go run ./operators/cmd/terdut-operator chart --to charts/terdut-operator

.PHONY: deps
deps: ## the modules that each program links, into deps.txt beside it
	for p in $(PROGRAMS); do GOOS=linux GOARCH=amd64 CGO_ENABLED=0 \
	  go list -C $$p -deps -f '{{with .Module}}{{.Path}} {{with .Replace}}{{.Version}}{{else}}{{.Version}}{{end}}{{end}}' . | \
	  grep ' v' | LC_ALL=C sort -u > $$p/deps.txt; done

# --- long runs

BUDGET ?= 10m
SEED   ?= 1

.PHONY: fuzz-apply
fuzz-apply: plane ## compare what apply decides with the API server, for BUDGET=10m, from SEED=1
	ARMATURE_PLANE=$(CURDIR)/bin/plane go test ./apply -run TestNoForeignWriteIsMissed -budget $(BUDGET) -seed $(SEED) -v -count=1 -timeout 0

# Copies the tree, so it runs beside everything else. Twenty minutes for each row on two cores.
.PHONY: compat
compat: plane bin/compat bin/testsum ## the library with other client libraries, or those of ROW=0.24/0.36
	ARMATURE_PLANE=$(CURDIR)/bin/plane bin/compat $(if $(ROW),-row $(ROW)) $(FLAGS)

# --- benchmarks: a table on stdout, and bench/out

# FLAGS='-doc docs/performance.md' puts the table into the document; FLAGS=-help lists the others.
.PHONY: bench-apply
bench-apply: plane ## what it costs to keep objects as desired, beside other ways: ten minutes
	go build -C bench -o ../bin/bench-apply ./apply
	bin/bench-apply -plane bin/plane $(FLAGS)

.PHONY: bench-component bench-fleet bench-burst bench-scale bench-flux
bench-component: ## what one owner and its passes cost, beside an operator by hand: six minutes
bench-fleet: ## what two thousand new owners cost, beside that operator: four minutes
bench-burst: ## five hundred new owners for both at the same time, in 24 rounds: twenty minutes
bench-scale: ## heap, restart and rest with 500 to 10,000 owners: fifteen minutes
bench-flux: ## a thousand applications of four objects, beside fluxcd/pkg/ssa: six minutes
bench-component bench-fleet bench-burst bench-scale bench-flux: plane
	go build -C bench -o ../bin/bench-component ./component
	bin/bench-component -plane bin/plane -table $(@:bench-%=%) $(FLAGS)

.PHONY: bench-cluster
bench-cluster: plane ## what a hundred product clusters cost, beside an operator on operator-go
	go build -C bench -o ../bin/bench-cluster ./cluster
	bin/bench-cluster -plane bin/plane $(FLAGS)

.PHONY: bench-external
bench-external: plane ## how many requests 200 teams of the terdut operator take: at first, at rest and in a resync
	go build -C bench -o ../bin/bench-external ./external
	bin/plane run --audit -- sh -c 'bin/bench-external $(FLAGS) "$$KUBECONFIG"'

.PHONY: bench-containers
bench-containers: plane ## how long real pods take to be ready, and what plane needs for each; needs root
	mkdir -p bench/out
	go test -C plane ./acceptance -run NONE -bench Containers -benchtime 1x -json >bench/out/containers.json
	@grep -oE '[0-9.]+ (ms|kB)/[a-z0-9-]+' bench/out/containers.json

# kustomize is what people wait for today; it is built from the module proxy.
.PHONY: bench-schema
bench-schema: pack bin/kustomize ## what it costs to check custom resources offline, beside the start of kustomize
	go build -o bin/ ./cmd/armature
	go build -C bench -o ../bin/bench-schema ./schema
	cnpg=$$(go list -C kind/crdtest -m -f '{{.Dir}}' github.com/cloudnative-pg/cloudnative-pg) && \
	bin/bench-schema -pack $$cnpg/config/crd/bases -samples $$cnpg/docs/src/samples \
	  -start 'bin/armature version' -start 'bin/kustomize build bench/schema/testdata' $(FLAGS)

.PHONY: bench-compose
bench-compose: pack bin/kustomize ## what it costs to build 1,000 applications, beside kustomize and helm with the same objects
	go build -o bin/ ./cmd/armature
	go build -C bench -o ../bin/bench-compose ./compose
	bin/bench-compose $(FLAGS)

bin/kustomize: Makefile
	GOBIN=$(CURDIR)/bin go install sigs.k8s.io/kustomize/kustomize/v5@v5.8.2

# --- tools

# conda-forge's build saves compiling a thousand packages. Not 2.12: its cache answers with the paths of
# another clone, to which no exclusion applies. 2.15 is right again.
LINTER_VERSION := 2.11.4
LINTER_DIR := $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/armature/golangci-lint-$(LINTER_VERSION)
bin/golangci-lint: Makefile
	[ -d '$(LINTER_DIR)' ] || ! command -v micromamba >/dev/null || \
	  micromamba create -y -q -p '$(LINTER_DIR)' --override-channels -c conda-forge golangci-lint=$(LINTER_VERSION) || true
	install -D '$(LINTER_DIR)/bin/golangci-lint' $@ 2>/dev/null || \
	  GOBIN=$(CURDIR)/bin go install github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v$(LINTER_VERSION)

bin/controller-gen: tools/go.mod
	go build -C tools -o ../bin/ sigs.k8s.io/controller-tools/cmd/controller-gen
bin/testsum bin/fresh bin/compat: $(wildcard tools/*/*.go)
	go build -C tools -o ../bin/ ./$(@F)

.PHONY: clean
clean: ## remove bin
	rm -rf bin
