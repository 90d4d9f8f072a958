# A server with two pods. It needs the database of ../demo/postgres.yaml, or your own.
apiVersion: terdut.ryuvia.com/v1alpha1
kind: TerdutServer
metadata: {name: terdut}
spec:
  networking: {hostname: terdut.example.com}
  database:
    dsn: postgres://terdut@postgres/terdut?sslmode=disable
    passwordSecretRef: {name: postgres}
  pod:
    disruptionBudget: {minAvailable: 1}
