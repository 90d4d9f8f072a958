apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    release: prometheus
  name: webapp-operator
  namespace: monitoring
spec:
  groups:
  - name: webapp-operator.conditions
    rules:
    - alert: ResourceNotReady
      annotations:
        description: It has not been ready for half an hour. The message of its condition
          Ready says why.
        summary: '{{ $labels.owner_kind }} {{ $labels.exported_namespace }}/{{ $labels.name
          }} is not ready'
      expr: max by (controller, owner_kind, exported_namespace, name) (armature_condition{controller="webapp-operator",condition="Ready"}
        == 0 and topk by (controller, owner_kind, exported_namespace, name) (1, armature_condition_since_timestamp_seconds{controller="webapp-operator",condition="Ready"}))
      for: 30m
      labels:
        severity: warning
    - alert: ResourceStuck
      annotations:
        description: It has not become ready for six hours. The message of its condition
          Ready says why.
        summary: '{{ $labels.owner_kind }} {{ $labels.exported_namespace }}/{{ $labels.name
          }} has not been ready for hours'
      expr: time() - max by (controller, owner_kind, exported_namespace, name) (topk
        by (controller, owner_kind, exported_namespace, name) (1, armature_condition_since_timestamp_seconds{controller="webapp-operator",condition="Ready"})
        and armature_condition{controller="webapp-operator",condition="Ready"} ==
        0) > 21600 unless on (controller, owner_kind, exported_namespace, name) max_over_time(armature_paused{controller="webapp-operator"}[21600s])
      labels:
        severity: critical
    - alert: ComponentBlocked
      annotations:
        description: It has waited for more than an hour for something that has to
          be there first. The message of its condition names it.
        summary: Component {{ $labels.component }} of {{ $labels.owner_kind }} {{
          $labels.exported_namespace }}/{{ $labels.name }} waits for something
      expr: time() - max by (controller, owner_kind, exported_namespace, name, component)
        (armature_component_blocked_since_timestamp_seconds{controller="webapp-operator"})
        > 3600
      labels:
        severity: warning
    - alert: PodNotRunning
      annotations:
        description: The condition of component {{ $labels.component }} has the details.
        summary: '{{ if $labels.pod }}Pod {{ $labels.pod }}{{ else }}A pod{{ end }}
          of {{ $labels.owner_kind }} {{ $labels.exported_namespace }}/{{ $labels.name
          }} does not run: {{ $labels.reason }}{{ if $labels.container }} in container
          {{ $labels.container }}{{ end }}'
      expr: max by (controller, owner_kind, exported_namespace, name, component, pod,
        container, reason) (max_over_time(armature_component_pod_problem{controller="webapp-operator"}[5m]))
      for: 15m
      labels:
        severity: warning
  - name: webapp-operator.resources
    rules:
    - alert: ComponentNotConverging
      annotations:
        description: Something has kept undoing the operator's writes for half an
          hour. The message of its condition names the object and the other writer.
        summary: Component {{ $labels.component }} of {{ $labels.owner_kind }} {{
          $labels.exported_namespace }}/{{ $labels.name }} is written again and again
      expr: max by (controller, owner_kind, exported_namespace, name, component) (armature_component_contested{controller="webapp-operator"})
      for: 30m
      labels:
        severity: warning
    - alert: ComponentFailing
      annotations:
        description: More than half of its passes fail. The conditions of the resources
          and the log say why.
        summary: Component {{ $labels.component }} of {{ $labels.owner_kind }} fails
      expr: sum by (controller, owner_kind, component) (increase(armature_component_errors_total{controller="webapp-operator",component!=""}[15m]))
        > 1 and sum by (controller, owner_kind, component) (increase(armature_component_errors_total{controller="webapp-operator",component!=""}[15m]))
        / sum by (controller, owner_kind, component) (increase(armature_component_duration_seconds_count{controller="webapp-operator"}[15m]))
        > 0.5
      for: 20m
      labels:
        severity: warning
    - alert: RightMissing
      annotations:
        description: The API server forbids it. webapp-operator rbac prints the roles
          that it needs; /readyz and the log name the missing rule.
        summary: webapp-operator may not {{ $labels.verb }} {{ $labels.resource }}
      expr: max by (controller, verb, group, resource) (armature_permission_missing{controller="webapp-operator"}
        or increase(armature_api_requests_denied_total{controller="webapp-operator"}[10m])
        > 0 or (armature_api_requests_denied_total{controller="webapp-operator"} unless
        last_over_time(armature_api_requests_denied_total{controller="webapp-operator"}[1h]
        offset 10m)))
      labels:
        severity: warning
  - name: webapp-operator.controller
    rules:
    - alert: ReconcileErrors
      annotations:
        description: More than a quarter of its passes end with an error. The log
          says which.
        summary: Many passes of {{ $labels.controller }} fail
      expr: sum by (controller) (rate(controller_runtime_reconcile_errors_total{controller=~"webapp-operator-.+"}[10m]))
        / sum by (controller) (rate(controller_runtime_reconcile_total{controller=~"webapp-operator-.+"}[10m]))
        > 0.25
      for: 10m
      labels:
        severity: warning
    - alert: Panic
      annotations:
        description: Its code has a mistake. The log has the stack.
        summary: '{{ $labels.controller }} has panicked'
      expr: sum by (controller) (increase(armature_panics_total{controller="webapp-operator"}[10m])
        > 0 or (armature_panics_total{controller="webapp-operator"} unless last_over_time(armature_panics_total{controller="webapp-operator"}[1h]
        offset 10m))) or sum by (controller) (increase(controller_runtime_reconcile_panics_total{controller=~"webapp-operator-.+"}[10m]))
        > 0
      labels:
        severity: critical
    - alert: QueueSlow
      annotations:
        description: One of a hundred waits for more than 100 seconds. More workers
          may help, or fewer changes.
        summary: Resources of {{ $labels.controller }} wait long for their turn
      expr: histogram_quantile(0.99, sum by (controller, le) (rate(workqueue_queue_duration_seconds_bucket{controller=~"webapp-operator-.+"}[10m])))
        > 100
      for: 10m
      labels:
        severity: warning
    - alert: ReconcileSlow
      annotations:
        description: One of a hundred takes more than 30 seconds.
        summary: Passes of {{ $labels.controller }} take long
      expr: histogram_quantile(0.99, sum by (controller, le) (rate(controller_runtime_reconcile_time_seconds_bucket{controller=~"webapp-operator-.+"}[10m])))
        > 30
      for: 10m
      labels:
        severity: warning
    - alert: LeaderMissing
      annotations:
        description: Instances run, and none holds the lease, so nothing is done.
          The log of each says why.
        summary: No instance of webapp-operator leads
      expr: max by (name) (leader_election_master_status{name!=""} and on (job, instance)
        armature_api_requests_total{controller="webapp-operator"}) == 0
      for: 5m
      labels:
        severity: critical
    - alert: OperatorMissing
      annotations:
        description: 'Prometheus has no metrics of it: it does not run, or is not
          scraped. The conditions of its resources may be out of date, and its other
          alerts cannot fire.'
        summary: No instance of webapp-operator runs
      expr: absent(armature_api_requests_total{controller="webapp-operator"})
      for: 5m
      labels:
        severity: critical
---
apiVersion: v1
data:
  webapp-operator-conditions.json: |
    {
      "uid": "webapp-operator-conditions",
      "title": "webapp-operator: resources",
      "description": "How the resources of webapp-operator are.",
      "tags": [
        "armature",
        "webapp-operator"
      ],
      "schemaVersion": 39,
      "editable": true,
      "refresh": "30s",
      "time": {
        "from": "now-6h",
        "to": "now"
      },
      "templating": {
        "list": [
          {
            "label": "Prometheus",
            "name": "datasource",
            "query": "prometheus",
            "type": "datasource"
          },
          {
            "allValue": ".*",
            "current": {
              "text": "All",
              "value": "$__all"
            },
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "includeAll": true,
            "label": "kind",
            "multi": true,
            "name": "kind",
            "query": {
              "query": "label_values(armature_condition{controller=\"webapp-operator\"}, owner_kind)",
              "refId": "kind"
            },
            "refresh": 2,
            "type": "query"
          },
          {
            "allValue": ".*",
            "current": {
              "text": "All",
              "value": "$__all"
            },
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "includeAll": true,
            "label": "namespace",
            "multi": true,
            "name": "namespace",
            "query": {
              "query": "label_values(armature_condition{controller=\"webapp-operator\"}, exported_namespace)",
              "refId": "namespace"
            },
            "refresh": 2,
            "type": "query"
          }
        ]
      },
      "panels": [
        {
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "description": "The conditions of each resource.",
          "fieldConfig": {
            "defaults": {},
            "overrides": [
              {
                "matcher": {
                  "id": "byType",
                  "options": "number"
                },
                "properties": [
                  {
                    "id": "unit",
                    "value": "bool"
                  }
                ]
              }
            ]
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 0
          },
          "id": 1,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (owner_kind, exported_namespace, name, condition) (armature_condition{controller=\"webapp-operator\",owner_kind=~\"$kind\",exported_namespace=~\"$namespace\"})",
              "format": "table",
              "instant": true,
              "refId": "A"
            }
          ],
          "title": "Conditions",
          "transformations": [
            {
              "id": "organize",
              "options": {
                "excludeByName": {
                  "Time": true,
                  "Value": false
                },
                "indexByName": {
                  "Value": 7,
                  "category": 5,
                  "component": 3,
                  "condition": 4,
                  "exported_namespace": 1,
                  "name": 2,
                  "owner_kind": 0,
                  "reason": 6
                },
                "renameByName": {
                  "Value": "Status",
                  "category": "Category",
                  "component": "Component",
                  "condition": "Condition",
                  "exported_namespace": "Namespace",
                  "name": "Name",
                  "owner_kind": "Kind",
                  "reason": "Reason"
                }
              }
            }
          ],
          "type": "table"
        },
        {
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "description": "Why a component is as it is.",
          "fieldConfig": {
            "defaults": {},
            "overrides": [
              {
                "matcher": {
                  "id": "byType",
                  "options": "number"
                },
                "properties": [
                  {
                    "id": "unit",
                    "value": "none"
                  }
                ]
              }
            ]
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 0
          },
          "id": 2,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (owner_kind, exported_namespace, name, component, category, reason) (armature_component_reason{controller=\"webapp-operator\",owner_kind=~\"$kind\",exported_namespace=~\"$namespace\"})",
              "format": "table",
              "instant": true,
              "refId": "A"
            }
          ],
          "title": "Reasons of components",
          "transformations": [
            {
              "id": "organize",
              "options": {
                "excludeByName": {
                  "Time": true,
                  "Value": true
                },
                "indexByName": {
                  "Value": 7,
                  "category": 5,
                  "component": 3,
                  "condition": 4,
                  "exported_namespace": 1,
                  "name": 2,
                  "owner_kind": 0,
                  "reason": 6
                },
                "renameByName": {
                  "Value": "",
                  "category": "Category",
                  "component": "Component",
                  "condition": "Condition",
                  "exported_namespace": "Namespace",
                  "name": "Name",
                  "owner_kind": "Kind",
                  "reason": "Reason"
                }
              }
            }
          ],
          "type": "table"
        },
        {
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "description": "How long each resource has not been ready.",
          "fieldConfig": {
            "defaults": {},
            "overrides": [
              {
                "matcher": {
                  "id": "byType",
                  "options": "number"
                },
                "properties": [
                  {
                    "id": "unit",
                    "value": "s"
                  }
                ]
              }
            ]
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 8
          },
          "id": 3,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "time() - max by (owner_kind, exported_namespace, name) (armature_condition_since_timestamp_seconds{controller=\"webapp-operator\",owner_kind=~\"$kind\",exported_namespace=~\"$namespace\",condition=\"Ready\"} and armature_condition{controller=\"webapp-operator\",owner_kind=~\"$kind\",exported_namespace=~\"$namespace\",condition=\"Ready\"} == 0)",
              "format": "table",
              "instant": true,
              "refId": "A"
            }
          ],
          "title": "Not ready since",
          "transformations": [
            {
              "id": "organize",
              "options": {
                "excludeByName": {
                  "Time": true,
                  "Value": false
                },
                "indexByName": {
                  "Value": 7,
                  "category": 5,
                  "component": 3,
                  "condition": 4,
                  "exported_namespace": 1,
                  "name": 2,
                  "owner_kind": 0,
                  "reason": 6
                },
                "renameByName": {
                  "Value": "Not ready for",
                  "category": "Category",
                  "component": "Component",
                  "condition": "Condition",
                  "exported_namespace": "Namespace",
                  "name": "Name",
                  "owner_kind": "Kind",
                  "reason": "Reason"
                }
              }
            }
          ],
          "type": "table"
        },
        {
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "description": "How long each component has been held back.",
          "fieldConfig": {
            "defaults": {},
            "overrides": [
              {
                "matcher": {
                  "id": "byType",
                  "options": "number"
                },
                "properties": [
                  {
                    "id": "unit",
                    "value": "s"
                  }
                ]
              }
            ]
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 8
          },
          "id": 4,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "time() - max by (owner_kind, exported_namespace, name, component) (armature_component_blocked_since_timestamp_seconds{controller=\"webapp-operator\",owner_kind=~\"$kind\",exported_namespace=~\"$namespace\"})",
              "format": "table",
              "instant": true,
              "refId": "A"
            }
          ],
          "title": "Waiting since",
          "transformations": [
            {
              "id": "organize",
              "options": {
                "excludeByName": {
                  "Time": true,
                  "Value": false
                },
                "indexByName": {
                  "Value": 7,
                  "category": 5,
                  "component": 3,
                  "condition": 4,
                  "exported_namespace": 1,
                  "name": 2,
                  "owner_kind": 0,
                  "reason": 6
                },
                "renameByName": {
                  "Value": "Waiting for",
                  "category": "Category",
                  "component": "Component",
                  "condition": "Condition",
                  "exported_namespace": "Namespace",
                  "name": "Name",
                  "owner_kind": "Kind",
                  "reason": "Reason"
                }
              }
            }
          ],
          "type": "table"
        },
        {
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "description": "How long each component still has until it counts as failed.",
          "fieldConfig": {
            "defaults": {},
            "overrides": [
              {
                "matcher": {
                  "id": "byType",
                  "options": "number"
                },
                "properties": [
                  {
                    "id": "unit",
                    "value": "s"
                  }
                ]
              }
            ]
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 16
          },
          "id": 5,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (owner_kind, exported_namespace, name, component) (armature_component_grace_end_timestamp_seconds{controller=\"webapp-operator\",owner_kind=~\"$kind\",exported_namespace=~\"$namespace\"}) - time() \u003e 0",
              "format": "table",
              "instant": true,
              "refId": "A"
            }
          ],
          "title": "Grace periods",
          "transformations": [
            {
              "id": "organize",
              "options": {
                "excludeByName": {
                  "Time": true,
                  "Value": false
                },
                "indexByName": {
                  "Value": 7,
                  "category": 5,
                  "component": 3,
                  "condition": 4,
                  "exported_namespace": 1,
                  "name": 2,
                  "owner_kind": 0,
                  "reason": 6
                },
                "renameByName": {
                  "Value": "Time left",
                  "category": "Category",
                  "component": "Component",
                  "condition": "Condition",
                  "exported_namespace": "Namespace",
                  "name": "Name",
                  "owner_kind": "Kind",
                  "reason": "Reason"
                }
              }
            }
          ],
          "type": "table"
        },
        {
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "description": "",
          "fieldConfig": {
            "defaults": {
              "unit": "none"
            },
            "overrides": []
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 16
          },
          "id": 6,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "count by (category, reason) (max by (owner_kind, exported_namespace, name, component, category, reason) (armature_component_reason{controller=\"webapp-operator\",owner_kind=~\"$kind\",exported_namespace=~\"$namespace\"}))",
              "legendFormat": "{{category}} {{reason}}",
              "refId": "A"
            }
          ],
          "title": "Components by reason",
          "type": "timeseries"
        }
      ]
    }
kind: ConfigMap
metadata:
  labels:
    grafana_dashboard: "1"
  name: webapp-operator-conditions
  namespace: monitoring
---
apiVersion: v1
data:
  webapp-operator-overview.json: |
    {
      "uid": "webapp-operator-overview",
      "title": "webapp-operator",
      "description": "What webapp-operator does.",
      "tags": [
        "armature",
        "webapp-operator"
      ],
      "schemaVersion": 39,
      "editable": true,
      "refresh": "30s",
      "time": {
        "from": "now-6h",
        "to": "now"
      },
      "templating": {
        "list": [
          {
            "label": "Prometheus",
            "name": "datasource",
            "query": "prometheus",
            "type": "datasource"
          }
        ]
      },
      "panels": [
        {
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "description": "Resources that are ready.",
          "fieldConfig": {
            "defaults": {
              "unit": "none"
            },
            "overrides": []
          },
          "gridPos": {
            "h": 8,
            "w": 6,
            "x": 0,
            "y": 0
          },
          "id": 1,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (owner_kind) (max by (owner_kind, exported_namespace, name) (armature_condition{controller=\"webapp-operator\",condition=\"Ready\"}))",
              "legendFormat": "{{owner_kind}}",
              "refId": "A"
            }
          ],
          "title": "Ready",
          "type": "stat"
        },
        {
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "description": "Resources that are not.",
          "fieldConfig": {
            "defaults": {
              "unit": "none"
            },
            "overrides": []
          },
          "gridPos": {
            "h": 8,
            "w": 6,
            "x": 6,
            "y": 0
          },
          "id": 2,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "count by (owner_kind) (max by (owner_kind, exported_namespace, name) (armature_condition{controller=\"webapp-operator\",condition=\"Ready\"}) == 0)",
              "legendFormat": "{{owner_kind}}",
              "refId": "A"
            }
          ],
          "title": "Not ready",
          "type": "stat"
        },
        {
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "description": "Components that are held back by something that has to be there first.",
          "fieldConfig": {
            "defaults": {
              "unit": "none"
            },
            "overrides": []
          },
          "gridPos": {
            "h": 8,
            "w": 6,
            "x": 12,
            "y": 0
          },
          "id": 3,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "count by (owner_kind) (max by (owner_kind, exported_namespace, name, component) (armature_component_blocked_since_timestamp_seconds{controller=\"webapp-operator\"}))",
              "legendFormat": "{{owner_kind}}",
              "refId": "A"
            }
          ],
          "title": "Waiting components",
          "type": "stat"
        },
        {
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "description": "1 is right.",
          "fieldConfig": {
            "defaults": {
              "unit": "none"
            },
            "overrides": []
          },
          "gridPos": {
            "h": 8,
            "w": 6,
            "x": 18,
            "y": 0
          },
          "id": 4,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (name) (leader_election_master_status{name!=\"\"} and on (job, instance) armature_api_requests_total{controller=\"webapp-operator\"})",
              "legendFormat": "{{name}}",
              "refId": "A"
            }
          ],
          "title": "Leading instances",
          "type": "stat"
        },
        {
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "description": "Writes to objects. At rest there are none.",
          "fieldConfig": {
            "defaults": {
              "unit": "ops"
            },
            "overrides": []
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 8
          },
          "id": 5,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (component, action) (rate(armature_changes_total{controller=\"webapp-operator\"}[$__rate_interval]))",
              "legendFormat": "{{component}} {{action}}",
              "refId": "A"
            }
          ],
          "title": "Changes",
          "type": "timeseries"
        },
        {
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "description": "Passes in which a component failed.",
          "fieldConfig": {
            "defaults": {
              "unit": "ops"
            },
            "overrides": []
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 8
          },
          "id": 6,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (component, reason) (rate(armature_component_errors_total{controller=\"webapp-operator\"}[$__rate_interval]))",
              "legendFormat": "{{component}} {{reason}}",
              "refId": "A"
            }
          ],
          "title": "Failures",
          "type": "timeseries"
        },
        {
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "description": "Of one pass: the median, and what one of a hundred exceeds.",
          "fieldConfig": {
            "defaults": {
              "unit": "s"
            },
            "overrides": []
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 16
          },
          "id": 7,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "histogram_quantile(0.5, sum by (component, le) (rate(armature_component_duration_seconds_bucket{controller=\"webapp-operator\"}[$__rate_interval])))",
              "legendFormat": "{{component}}, median",
              "refId": "A"
            },
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "histogram_quantile(0.99, sum by (component, le) (rate(armature_component_duration_seconds_bucket{controller=\"webapp-operator\"}[$__rate_interval])))",
              "legendFormat": "{{component}}, one of a hundred",
              "refId": "B"
            }
          ],
          "title": "Time for a component",
          "type": "timeseries"
        },
        {
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "description": "By the status code of the answer. 403 is a missing right, a quota or a policy.",
          "fieldConfig": {
            "defaults": {
              "unit": "reqps"
            },
            "overrides": []
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 16
          },
          "id": 8,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (verb, code) (rate(armature_api_requests_total{controller=\"webapp-operator\"}[$__rate_interval]))",
              "legendFormat": "{{verb}} {{code}}",
              "refId": "A"
            }
          ],
          "title": "Requests to the API server",
          "type": "timeseries"
        },
        {
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "description": "By how they ended.",
          "fieldConfig": {
            "defaults": {
              "unit": "ops"
            },
            "overrides": []
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 24
          },
          "id": 9,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (controller, result) (rate(controller_runtime_reconcile_total{controller=~\"webapp-operator-.+\"}[$__rate_interval]))",
              "legendFormat": "{{controller}} {{result}}",
              "refId": "A"
            }
          ],
          "title": "Passes",
          "type": "timeseries"
        },
        {
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "description": "What one of a hundred exceeds.",
          "fieldConfig": {
            "defaults": {
              "unit": "s"
            },
            "overrides": []
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 24
          },
          "id": 10,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "histogram_quantile(0.99, sum by (controller, le) (rate(controller_runtime_reconcile_time_seconds_bucket{controller=~\"webapp-operator-.+\"}[$__rate_interval])))",
              "legendFormat": "{{controller}}",
              "refId": "A"
            }
          ],
          "title": "Time for a pass",
          "type": "timeseries"
        },
        {
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "description": "",
          "fieldConfig": {
            "defaults": {
              "unit": "none"
            },
            "overrides": []
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 32
          },
          "id": 11,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (controller) (workqueue_depth{controller=~\"webapp-operator-.+\"})",
              "legendFormat": "{{controller}}",
              "refId": "A"
            }
          ],
          "title": "Resources that wait for their turn",
          "type": "timeseries"
        },
        {
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "description": "What one of a hundred exceeds.",
          "fieldConfig": {
            "defaults": {
              "unit": "s"
            },
            "overrides": []
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 32
          },
          "id": 12,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "histogram_quantile(0.99, sum by (controller, le) (rate(workqueue_queue_duration_seconds_bucket{controller=~\"webapp-operator-.+\"}[$__rate_interval])))",
              "legendFormat": "{{controller}}",
              "refId": "A"
            }
          ],
          "title": "Time until their turn",
          "type": "timeseries"
        },
        {
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "description": "Each is a mistake in the code of the operator.",
          "fieldConfig": {
            "defaults": {
              "unit": "none"
            },
            "overrides": []
          },
          "gridPos": {
            "h": 8,
            "w": 24,
            "x": 0,
            "y": 40
          },
          "id": 13,
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (component) (increase(armature_panics_total{controller=\"webapp-operator\"}[$__rate_interval]))",
              "legendFormat": "{{component}}",
              "refId": "A"
            },
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (controller) (increase(controller_runtime_reconcile_panics_total{controller=~\"webapp-operator-.+\"}[$__rate_interval]))",
              "legendFormat": "{{controller}}",
              "refId": "B"
            }
          ],
          "title": "Panics",
          "type": "timeseries"
        }
      ]
    }
kind: ConfigMap
metadata:
  labels:
    grafana_dashboard: "1"
  name: webapp-operator-overview
  namespace: monitoring
