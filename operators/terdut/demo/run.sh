#!/usr/bin/env bash
# Runs the terdut operator, its server and PostgreSQL as real containers, and checks every step.
# ALERTMANAGER is the path of an Alertmanager, 0.26 or newer. Without it, curl sends the alerts.
set -euo pipefail
cd "$(dirname "$0")/../../.."
fail() { printf '%s\n' "$@" >&2 && exit 1; }
for program in curl helm; do
  command -v $program >/dev/null || fail "the demo needs $program on the PATH"
done
initdb=$(compgen -G '/usr/lib/postgresql/*/bin/initdb' | tail -n 1) || fail 'the demo needs the Debian package postgresql'

here=operators/terdut
scratch=$(mktemp -d)
export PLANE_DIR=$scratch/plane no_proxy='*' HELM_{CACHE,CONFIG,DATA}_HOME=$scratch/helm KUBECACHEDIR=$scratch/cache
plane() { "${ARMATURE_PLANE:-bin/plane}" "$@"; }
trap 'kill $(jobs -p) 2>/dev/null || true; plane down 2>/dev/null; rm -rf "$scratch"' EXIT

kubectl() { plane kubectl -n oncall "$@"; }
helm() { plane enter -- helm "$@"; }
curl() { plane enter -- curl -sS --max-time 10 "$@"; }
terdut-operator() { plane enter -- "$scratch/image/terdut-operator" "$@" -n oncall; }
step() { printf '\n%s\n' "$1"; }

# show PATTERN COMMAND repeats the command until its output matches, and prints both.
show() {
  local pattern=$1 end=$((SECONDS + 240)) out
  shift
  echo "  \$ $*"
  until out=$("$@" 2>&1) && [[ $out =~ $pattern ]]; do
    ((SECONDS < end)) || fail "$(read_operator_log)" "$(kubectl get terdut,pods,events)" "expected /$pattern/, but got:" "$out"
    sleep 0.5
  done
  sed 's/^/  /' <<<"$out"
}

# run COMMAND runs a command that must succeed at once.
run() {
  echo "  \$ $*"
  "$@" 2>&1 | sed 's/^/  /'
}

read_operator_log() { kubectl logs -n terdut-system deployment/terdut-operator; }
read_secret() { kubectl get secret "$1" -o "jsonpath={.data.$2}" | base64 -d; }
call_api() { curl -f -H "Authorization: Bearer $admin_key" "terdut.oncall:8080/api/$1" "${@:2}"; }
list_incidents() { call_api incidents | grep -o '"team":[^}]*"status":"[a-z]*"'; }
count_rollouts() { kubectl get replicasets -o name | wc -l; }
post_alert() {
  curl -o /dev/null -w 'HTTP %{http_code}' "$1" -H 'Content-Type: application/json' -d @- <<<"{\"version\": \"4\", \"groupKey\": \"$2\",
    \"groupLabels\": {\"alertname\": \"$2\"}, \"alerts\": [{\"status\": \"$3\", \"fingerprint\": \"$2\", \"labels\": {\"alertname\": \"$2\"}}]}"
}
call_old_webhook() { post_alert "$old_url" Ignored resolved; }

send_alert() {
  if [ -z "${ALERTMANAGER:-}" ]; then
    post_alert "$(read_secret prod-terdut-webhook url)" "$1" firing
    return
  fi
  kubectl exec alertmanager -- curl -sS -w 'HTTP %{http_code}' localhost:9093/api/v2/alerts -H 'Content-Type: application/json' \
    -d "[{\"labels\": {\"alertname\": \"$1\"}}]"
}

# replace_webhook SPEC patches the alert source, and checks that its old URL stops working.
replace_webhook() {
  old_url=$(read_secret prod-terdut-webhook url)
  secrets+=("${old_url##*/}")
  run kubectl patch terdutalertsource prod --type merge -p "{\"spec\": $1}"
  show 'HTTP 40[14]' call_old_webhook
  show met kubectl wait terdutalertsource/prod --for condition=Ready
}

await_rollout() {
  show "^$1\$" count_rollouts
  kubectl rollout status deployment/terdut --timeout 4m >/dev/null
  show met kubectl wait terdutserver/terdut --for condition=APIReachable
}

# watch_tree COMMAND shows the live tree of the server until the command ends.
watch_tree() {
  echo '  $ terdut-operator tree terdutserver/terdut --watch'
  "${ARMATURE_PLANE:-bin/plane}" enter -- "$scratch/image/terdut-operator" tree terdutserver/terdut -n oncall --watch &
  "$@" >/dev/null
  kill $!
  wait $! || true
}

new_password() {
  password=$(od -An -N16 -tx1 /dev/urandom | tr -d ' ')
  secrets+=("$password")
}

step '1. Build the operator and the server, and start a cluster with PostgreSQL'
umask 022
go build -ldflags='-s -w' -o "$scratch/image/" ./operators/cmd/terdut-{operator,server}
[ -z "${ALERTMANAGER:-}" ] || install "$ALERTMANAGER" "$scratch/image/alertmanager"
images=("--image=postgres=/,stop-signal=SIGINT,env=PATH=${initdb%/*}:/usr/bin")
for name in terdut-operator terdut-server prom/alertmanager; do
  images+=("--image=$name=$scratch/image,entrypoint=/${name#*/},user=65532")
done
plane up --containers "${images[@]}" >/dev/null
kubectl create namespace oncall >/dev/null
new_password
kubectl create secret generic postgres --from-literal "password=$password" >/dev/null
run kubectl apply -f $here/demo/postgres.yaml
show met kubectl wait pod/postgres --for condition=Ready

step '2. The chart installs the operator, with rights in one namespace, and a TerdutServer'
run helm install terdut charts/terdut-operator -n terdut-system --create-namespace -f $here/demo/values.yaml
watch_tree await_rollout 1
show '5 of 5 ready' terdut-operator tree terdutserver/terdut >/dev/null
show 1/1 kubectl get deployments -n terdut-system
admin_key=$(curl -f terdut.oncall:8080/api/bootstrap -d '{"username": "admin"}' | sed -E 's/.*"api_key":"([^"]*)".*/\1/')

step '3. A team and an alert source'
run kubectl apply -f $here/examples/team.yaml
show met kubectl wait -f $here/examples/team.yaml --for condition=Ready
show prod-terdut-webhook kubectl get terdut
[ -z "${ALERTMANAGER:-}" ] || run kubectl apply -f $here/examples/alertmanager.yaml

step '4. An alert opens an incident'
show 'HTTP 200' send_alert DiskFull
show 'DiskFull.*triggered' list_incidents

step '5. Deleting the team waits until the incident is resolved'
run kubectl delete terdutteam platform --wait=false
show TeamHasOpenIncidents kubectl get terdutteams
show 'Deleting.*incident' terdut-operator tree terdutteam/platform
show resolved call_api incidents/1/resolve -X POST
kubectl annotate terdutteams --all retry=now >/dev/null || true # saves up to 30 seconds; the team may be gone already
show 'No resources' kubectl get terdutteams
show '^\[\]$' call_api teams

step '6. The team returns. A rotation and a change of kind each replace the webhook key'
run kubectl apply -f $here/examples/team.yaml
show met kubectl wait -f $here/examples/team.yaml --for condition=Ready
replace_webhook '{"rotationNonce": "1"}'
replace_webhook '{"kind": "grafana"}'

step '7. Deleting the operator key rotates it, and the pods roll once'
secrets+=("$(read_secret terdut-operator-key token)")
run kubectl delete secret terdut-operator-key
await_rollout 2

step '8. The database password changes, and the pods roll once. Alerts still arrive'
new_password
kubectl exec postgres -- psql -qc "ALTER ROLE terdut PASSWORD '$password'"
kubectl patch secret postgres -p "{\"stringData\": {\"password\": \"$password\"}}" >/dev/null
await_rollout 3
show 'HTTP 200' send_alert HighLatency
show 'HighLatency.*triggered' list_incidents
show '^3$' count_rollouts

step '9. No key has left its Secret, and the operator has lacked no right'
secrets+=("$(read_secret terdut-operator-key token)" "$(read_secret prod-terdut-webhook key)")
{ kubectl get terdut,all,events -o yaml && read_operator_log; } >"$scratch/public"
for text in "${secrets[@]}" 'is forbidden: User'; do
  if grep -F "$text" "$scratch/public"; then fail 'these lines must not exist'; fi
done
echo "  searched objects, events and the operator's log for ${#secrets[@]} keys and passwords"

step '10. Deleting the namespace ends, although an incident is open'
run plane kubectl delete namespace oncall --timeout 4m

step '11. Nothing is left'
cgroup=plane-$(printf %s "$PLANE_DIR/containers" | sha256sum | cut -c1-16)
count_leftovers() { echo "$(grep -ls "$cgroup" /proc/[0-9]*/cgroup | wc -l) processes, $(find /sys/fs/cgroup -name "$cgroup" 2>/dev/null | wc -l) cgroups"; }
show '^[1-9]' count_leftovers
run plane down
show '^0 processes, 0 cgroups' count_leftovers
