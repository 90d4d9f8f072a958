# A team, and a webhook for its alerts. The URL arrives in the Secret prod-terdut-webhook.
apiVersion: terdut.ryuvia.com/v1alpha1
kind: TerdutTeam
metadata: {name: platform}
spec:
  serverRef: {name: terdut}
  displayName: Platform
  escalation:
    repeatCount: 2
    fallbackTopic: platform-oncall
    levels:
    - {timeout: 5m, targets: [{kind: oncall}]}
  deadmanSwitches:
  - {name: watchdog, matcher: alertname=Watchdog, timeout: 1h}
---
apiVersion: terdut.ryuvia.com/v1alpha1
kind: TerdutAlertSource
metadata: {name: prod}
spec:
  teamRef: {name: platform}
