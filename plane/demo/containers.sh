#!/usr/bin/env bash
# Shows the webapp operator and its pods as real containers, and fails if a step does not come true.
set -euo pipefail
cd "$(dirname "$0")/../.."
command -v curl >/dev/null || { echo 'the demo needs curl; install the package curl' >&2 && exit 1; }

scratch=$(mktemp -d)
export PLANE_DIR=$scratch/plane no_proxy='*'
plane() { "${ARMATURE_PLANE:-bin/plane}" "$@"; }
kubectl() { plane kubectl "$@"; }
trap 'plane down 2>/dev/null; rm -rf "$scratch"' EXIT

. plane/demo/show.sh

step '1. Build two programs. Their directory is the image'
umask 022
go build -ldflags='-s -w' -o "$scratch/image/" ./operators/cmd/webapp-operator
go build -C plane -ldflags='-s -w' -o "$scratch/image/" ./demo/server
images=("--image=registry.example.com/webapp-operator=$scratch/image,entrypoint=/webapp-operator,user=65532")
for name in server registry.example.com/webapp/{frontend,backend,exporter}; do
  images+=("--image=$name=$scratch/image,entrypoint=/server")
done
plane up --containers "${images[@]}" >/dev/null

step '2. The operator runs as a Deployment, with the roles that it prints'
kubectl create namespace webapp-system >/dev/null
"$scratch/image/webapp-operator" crds | kubectl apply --server-side -f - >/dev/null
"$scratch/image/webapp-operator" rbac --service-account webapp-system/webapp-operator 2>/dev/null | kubectl apply -f - >/dev/null
kubectl apply -f operators/webapp/deploy.yaml -f plane/demo/pods.yaml >/dev/null
show 2/2 kubectl get deployments -n webapp-system
show shop kubectl apply -f operators/webapp/sample.yaml
show True kubectl get webapps

step '3. Its Service answers by name, in another pod and on this machine'
show hello kubectl exec pages -- curl -sS shop:8080
show hello plane enter -- curl -sS shop.default:8080

step '4. A probe with a wrong path keeps a pod unready'
show 0/1 kubectl get pod broken-probe
show 404 kubectl events --for pod/broken-probe --types Warning

step '5. A crash loop, and its log'
show CrashLoopBackOff kubectl get pod crash-loop
show unknown kubectl logs crash-loop --previous

step '6. A ConfigMap changes under a running pod'
show first kubectl exec pages -- curl -sS localhost:8080/news
show patched kubectl patch configmap pages -p '{"data":{"news":"second text"}}'
show second kubectl exec pages -- curl -sS localhost:8080/news

step '7. Nothing is left'
cgroup=plane-$(printf %s "$PLANE_DIR/containers" | sha256sum | cut -c1-16)
count() { echo "  $(grep -ls "$cgroup" /proc/[0-9]*/cgroup | wc -l) processes, $(find /sys/fs/cgroup -name "$cgroup" 2>/dev/null | wc -l) cgroups"; }
count
echo '  $ plane down'
plane down
count | tee "$scratch/left"
grep -q ' 0 processes, 0 cgroups' "$scratch/left"
