# Installs one TerdutServer with the operator.
terdutServer:
  enabled: false
  name: terdut
  namespace: "" # empty means the release's namespace
  spec: {} # see kubectl explain terdutserver.spec; database is required
