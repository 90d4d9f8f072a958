# Runs kubebuilder's two tutorials on a plane, then edits their code as the guide says.
set -e
files=$CHECKOUT/tools/outside/testdata/kubebuilder
kubectl() { plane kubectl "$@"; }
await() {
  for _ in {1..120}; do eval "$1" && return; sleep 1; done
  echo "timed out: $1"; tail ./*.log; exit 1
}

# The tutorials are nested modules, so kubebuilder's module has only their generator. That is
# internal to hack/docs, hence the module path.
mkdir -p bin stubs {memcached,cronjob}/project
ln -s "$ARMATURE_PLANE" bin/plane
cp -r "$files/generator" .
printf 'module sigs.k8s.io/kubebuilder/v4/hack/docs/generator\ngo 1.26.0\nrequire sigs.k8s.io/kubebuilder/v4 v4.16.0\n' >generator/go.mod
go build -C generator -mod=mod -o ../bin/kubebuilder .

# The generator would install tools and other versions of Kubernetes' libraries. This script does
# that work with the versions that Go has compiled already.
printf '#!/bin/sh\n' >stubs/make
printf '#!/bin/sh\ncase $1 in get|mod) ;; *) exec "%s" "$@" ;; esac\n' "$(type -P go)" >stubs/go
chmod +x stubs/*
PATH=$PWD/stubs:$PATH "$PWD/bin/kubebuilder" >generator.log 2>&1 || { cat generator.log; exit 1; }

# Both tutorials share one module.
cd cronjob/project
cp -r ../../memcached/project/api "$files/manager" "$CHECKOUT"/go.{mod,sum} .
cp -r ../../memcached/project/internal/controller internal/memcached
sed -i 's|example.com/memcached|tutorial.kubebuilder.io/project|' internal/memcached/*.go
go mod edit -module=tutorial.kubebuilder.io/project -require=github.com/robfig/cron@v1.2.0 \
  -require=github.com/armature-go/armature@v0.0.0 -replace=github.com/armature-go/armature="$CHECKOUT"
go mod download github.com/robfig/cron
"$(go tool -C "$CHECKOUT/tools" -n controller-gen)" object crd:maxDescLen=0 paths=./api/... output:crd:dir=config/crd/bases
go build -o bin/ ./manager

plane up
export KUBECONFIG=$(plane kubeconfig)
kubectl create -f config/crd/bases
kubectl wait -f config/crd/bases --for=condition=Established
kubectl apply -f ../../memcached/project/config/samples/*_memcached.yaml
sed 's|\*/1 \* \* \* \*|@every 15s|' config/samples/*_cronjob.yaml | kubectl apply -f -
bin/manager 2>manager.log &
kubectl wait memcached/memcached-sample --for=condition=Available --timeout=2m
kubectl wait deployment/memcached-sample --for=condition=Available --timeout=2m
await 'kubectl get jobs -o name | grep cronjob-sample'
pods=$(kubectl get pods -l app.kubernetes.io/name=project -o name)
# The tutorial has no finalizer; this is the one of kubebuilder's deploy-image plugin.
kubectl patch memcached/memcached-sample --type=merge -p '{"metadata":{"finalizers":["cache.example.com/finalizer"]}}'

cp -r "$files"/moved/* .
cat >cmd/deployment.go <<'END'
package main

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	cachev1alpha1 "tutorial.kubebuilder.io/project/api/v1alpha1"
)
END
sed -n '/^const memcachedContainerName/p; /^func .* deploymentForMemcached/,/^}/p' internal/memcached/memcached_controller.go |
  sed 's/(r \*MemcachedReconciler) //; /SetControllerReference/,/}/d' >>cmd/deployment.go
kubectl create namespace project-system
set +e
