# Runs before the commands of every page.

# need skips the page unless the command succeeds.
need() { "$@" >/dev/null || { echo "needs: $*" && exit 77; }; }

# defer runs a command when the page ends, the last one first.
defer() { deferred="$1; ${deferred:-}"; }

# install_crds installs the CRDs of an operator.
install_crds() {
  "$1" crds | kubectl apply --server-side --force-conflicts -f -
  "$1" crds | kubectl wait -f - --for condition=Established
}

# start_webapp starts the operator and creates the WebApp shop.
start_webapp() {
  install_crds webapp-operator
  webapp-operator run --namespaces "$PAGE" &
  kubectl apply -f operators/webapp/sample.yaml
  defer 'kubectl delete webapp shop'
}

# await_reason waits until the condition Ready of that WebApp has the reason.
await_reason() {
  kubectl wait webapp/shop --timeout 2m --for "jsonpath={.status.conditions[?(@.type==\"Ready\")].reason}=$1"
}

verify() { :; }

trap 'echo "failed: $BASH_COMMAND" >&2' ERR
trap 'set +e; { eval "${deferred:-}"; kill $(jobs -p); wait; } >/dev/null 2>&1' EXIT

ln -s "$REPO"/* .
mkdir .bin
ln -s "$ARMATURE_PLANE" .bin/plane
ln -s "$ARMATURE_PLANE" .bin/kubectl
cp "$SHARED_KUBECONFIG" .kubeconfig
export PATH=$PWD/.bin:$REPO/bin:$PATH KUBECONFIG=$PWD/.kubeconfig
kubectl create namespace "$PAGE" >/dev/null
kubectl config set-context --current --namespace "$PAGE" >/dev/null

if [ -e "$TESTDATA/$PAGE.sh" ]; then source "$TESTDATA/$PAGE.sh"; fi
