#!/usr/bin/env bash
# Takes a real Trino through the life of a cluster, and fails if Trino does not confirm a step.
set -euo pipefail
cd "$(dirname "$0")/../../.."
plane=${ARMATURE_PLANE:-bin/plane}

if [ "${1:-}" != --inside ]; then
  [ -d "${ARMATURE_TRINO:-/nowhere}/bin" ] || { echo 'run make demo-trino, or set ARMATURE_TRINO to a directory with Trino 434' >&2 && exit 1; }
  for program in curl python3 openssl prometheus oauth2-proxy; do
    command -v $program >/dev/null || { echo "the demo needs the package $program" >&2 && exit 1; }
  done
  no_proxy='*' exec "$plane" run --containers --nodes 1 \
    --image "quay.io/zncdatadev/trino=$ARMATURE_TRINO:/opt/trino,env=PATH=/opt/trino/opt/trino-server/bin:/opt/trino/bin:/usr/bin:/bin" \
    --image "quay.io/oauth2-proxy/oauth2-proxy=$(dirname "$(command -v oauth2-proxy)"):/opt/proxy,entrypoint=/opt/proxy/oauth2-proxy" \
    --image host=/ -- operators/trino/demo/demo.sh --inside
fi

PATIENCE=600
. plane/demo/show.sh
kubectl() { "$plane" kubectl "$@"; }
sql() { python3 operators/trino/demo/sql.py "$1"; }
nodes() { sql "select node_id, state from system.runtime.nodes where state <> 'inactive' order by 1"; }
heap() { curl -sS -H 'X-Trino-User: demo' sales-coordinators-default:8080/v1/status | grep -o '"heapAvailable":[0-9]*'; }
condition() { kubectl get trinocluster sales -o "jsonpath={range .status.conditions[?(@.type=='$1')]}{.status} {.reason}: {.message}{end}"; }
patch() { echo "  \$ patch $1" && kubectl patch trinocluster sales --type merge -p "spec: $1" >/dev/null; }
await_ready() { kubectl wait trinocluster/sales --for condition=Ready --timeout "${PATIENCE}s" >/dev/null || { condition Ready && exit 1; }; }
metric() { promtool query instant http://127.0.0.1:9090 "$1"; }
token() { curl -fsS "issuer:8000/token/$1"; }
sql_as() { python3 operators/trino/demo/sql.py "$2" "$(token "$1")"; }
status_as() { curl -sS -o /dev/null -w '%{http_code}' ${1:+-H "Authorization: Bearer $(token "$1")"} sales-coordinators-default:4180/v1/info; }
last_log() { kubectl logs sales-coordinators-default-0 -c "$1" | grep 'is FINISHED' | tail -n 1; }
count='select count(*) from tpch.tiny.nation'

step '1. One coordinator and two groups of workers; each JVM takes half a minute'
bin/trino-operator crds | kubectl apply --server-side -f - >/dev/null
show created kubectl apply -f operators/trino/demo/cluster.yaml
bin/trino-operator run 2>"$PLANE_DIR/operator.log" &
trap 'kill $(jobs -p) 2>/dev/null' EXIT
await_ready
show 3/3 kubectl get trinoclusters
show 'spare-0 active' nodes
show 25 sql "$count"

step '2. Scale a group'
patch '{workers: {roleGroups: {spare: {replicas: 2}}}}'
await_ready
show 'spare-1 active' nodes
patch '{workers: {roleGroups: {spare: {replicas: 1}}}}'

step '3. Override a heap and a key of a file; only the coordinator restarts'
show 1073741824 heap
patch '{coordinators: {configOverrides: {config.properties: {query.max-run-time: 7m}}, roleGroups: {default: {jvmArgumentOverrides: {removeRegex: [-Xmx.*], add: [-Xmx1280m]}}}}}'
await_ready
show 1342177280 heap
show 7.00m sql "show session like 'query_max_run_time'"

step '4. Add a catalog'
patch '{catalogs: [{name: tpch, type: tpch}, {name: slow, type: blackhole}]}'
await_ready
show slow sql 'show catalogs'

step '5. Remove a group while it works on a query of one minute'
sql "create table slow.default.minute (n int) with (split_count = 4, pages_per_split = 60, rows_per_page = 1, page_processing_delay = '1s')"
sql 'select count(n) from slow.default.minute' >"$PLANE_DIR/answer" &
query=$!
show spare-0 sql "select distinct node_id from system.runtime.tasks join system.runtime.queries using (query_id) where query like 'select count(n)%' order by 1"
patch '{workers: {roleGroups: {spare: null}}}'
show 'spare-0 shutting_down' nodes
show 'pods to end' condition OrphanCleanupPending
show 25 sql "$count"
wait $query
show 240 cat "$PLANE_DIR/answer"
show Complete condition OrphanCleanupPending
show headless kubectl get events --field-selector reason=Deleted -o custom-columns=EVENT:.message

step '6. Break one role; the cluster says where, and goes on answering'
patch '{workers: {podOverrides: {spec: {nodeSelectr: {disk: fast}}}}}'
show nodeSelector condition Degraded
show True condition coordinators.default/Ready
show 25 sql "$count"
patch '{workers: {podOverrides: {spec: {nodeSelectr: null}}}}'

step '7. Stop and start'
patch '{clusterOperation: {stopped: true}}'
show Suspended kubectl get trinoclusters
show 'No resources' kubectl get pods
patch '{clusterOperation: {stopped: false}}'
await_ready
show 25 sql "$count"

step '8. Which layer set a key?'
show overrides bin/trino-operator explain configmap/sales-workers-default config.properties:shutdown.grace-period

step '9. Prometheus scrapes the JMX beans of both nodes'
prometheus --config.file operators/trino/demo/prometheus.yaml --storage.tsdb.path "$PLANE_DIR/prometheus" --web.listen-address 127.0.0.1:9090 2>"$PLANE_DIR/prometheus.log" &
scraper=$!
show '=> 2 ' metric 'sum(up)'
show '=>' metric '{__name__=~".*QueryManager_RunningQueries"}'
kill $scraper

step '10. A login in front: the coordinator waits for what is missing, and then admits only example.com'
kubectl run issuer --image host --port 8000 --expose --command -- python3 -c "$(cat operators/trino/demo/issuer.py)" >/dev/null
show patched kubectl patch trinocluster sales --type merge --patch-file operators/trino/demo/sidecars.yaml
show 'AuthenticationClass staff' condition coordinators.default/Ready
kubectl apply --server-side -f api/crd >/dev/null
show staff kubectl apply -f operators/trino/demo/references.yaml
await_ready
show 403 status_as
show 403 status_as user@example.org
show 25 sql_as user@example.com "$count"

step '11. The same patch has set log levels, and turned the log file on'
show DEBUG last_log trino
show '"level":"DEBUG"' last_log vector

step '12. Nothing is left'
show deleted kubectl delete trinocluster sales
show 'No resources' kubectl get all,configmaps,secrets,serviceaccounts,poddisruptionbudgets -l app.kubernetes.io/instance=sales
