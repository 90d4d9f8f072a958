mkdir manifests
cp operators/webapp/{sample,deploy}.yaml manifests
# The commands of the hook and of the workflow accept a good file and reject a bad one.
verify() {
  sed -nE 's/.*(entry|run): (armature validate)/\2/p' docs/guides/validate.md >checks
  test "$(wc -l <checks)" = 2
  bash -e checks
  sed -i s/replicas/replikas/ manifests/sample.yaml
  while read -r check; do
    $check && status=0 || status=$?
    test $status = 1
  done <checks
}
