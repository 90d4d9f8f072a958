apiVersion: examples.armature.dev/v1alpha1
kind: WebApp
metadata: {name: shop, namespace: team-a, uid: owner}
status:
  components: [{name: web, condition: WebReady}]
  conditions:
    - {type: Ready, status: "False", reason: Scaling, message: 0 of 1 ready, lastTransitionTime: "2025-12-31T21:00:00Z"}
    - {type: WebReady, status: "False", reason: Scaling, lastTransitionTime: "2025-12-31T23:45:00Z"}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: team-a, uid: web, labels: {armature.dev/component: web}, ownerReferences: [{uid: owner, controller: true}]}
spec: {replicas: 3}
status: {replicas: 2, updatedReplicas: 2, readyReplicas: 1}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: web-1, namespace: team-a, uid: rs, ownerReferences: [{uid: web, controller: true}]}
---
apiVersion: v1
kind: Pod
metadata: {name: a, namespace: team-a, uid: a, ownerReferences: [{uid: rs, controller: true}]}
status: {phase: Running, conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-01-01T00:00:03Z"}], containerStatuses: [{name: web, ready: true}]}
---
apiVersion: v1
kind: Pod
metadata: {name: b, namespace: team-a, uid: b, ownerReferences: [{uid: rs, controller: true}]}
status: {phase: Running, conditions: [{type: Ready, status: "False", lastTransitionTime: "2026-01-01T00:00:03Z"}], containerStatuses: [{name: web, ready: false}]}
---
{apiVersion: v1, kind: Event, involvedObject: {uid: owner}, type: Normal, reason: Scaling, message: a series of the newer API, eventTime: "2026-01-01T00:00:01.000000Z", series: {count: 4, lastObservedTime: "2026-01-01T00:00:08.000000Z"}}
---
{apiVersion: v1, kind: Event, involvedObject: {uid: former-owner}, type: Warning, reason: Error, message: not shown, lastTimestamp: "2026-01-01T00:00:09Z"}
---
{apiVersion: v1, kind: Event, involvedObject: {uid: rs}, type: Warning, reason: FailedCreate, message: pods are forbidden because the namespace has exceeded its quota, count: 12, lastTimestamp: "2026-01-01T00:00:09Z"}
---
{apiVersion: v1, kind: Event, involvedObject: {uid: a}, type: Warning, reason: FailedScheduling, message: not shown, lastTimestamp: "2026-01-01T00:00:02Z"}
---
{apiVersion: v1, kind: Event, involvedObject: {uid: a}, type: Normal, reason: Started, message: not shown, lastTimestamp: "2026-01-01T00:00:04Z"}
---
{apiVersion: v1, kind: Event, involvedObject: {uid: a}, type: Warning, reason: Unhealthy, message: after it became ready, lastTimestamp: "2026-01-01T00:00:05Z"}
---
{apiVersion: v1, kind: Event, involvedObject: {uid: b}, type: Warning, reason: Unhealthy, message: "two\nlines \e[2J", lastTimestamp: "2026-01-01T00:00:07Z"}
---
{apiVersion: v1, kind: Event, involvedObject: {uid: b}, type: Normal, reason: Scheduled, message: not shown, lastTimestamp: "2026-01-01T00:00:01Z"}
---
{apiVersion: v1, kind: Event, involvedObject: {uid: b}, type: Normal, reason: Pulled, message: the image, lastTimestamp: "2026-01-01T00:00:02Z"}
---
{apiVersion: v1, kind: Event, involvedObject: {uid: b}, type: Normal, reason: Started, message: the container, lastTimestamp: "2026-01-01T00:00:03Z"}
---
{apiVersion: v1, kind: Event, involvedObject: {uid: rs}, type: Warning, reason: FailedCreate, message: not shown, lastTimestamp: "2026-01-01T00:00:08Z"}
