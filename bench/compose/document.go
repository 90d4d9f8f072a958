package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing/fstest"
)

// parts is how many components an application has, and objects.
const parts = 4

// values are those of a document that may be mistaken.
type values struct{ strategy, mode, ensure, compression string }

// The mistakes are of the right type, so that no Go type refuses them: one in each component.
var (
	right    = values{"unsupervised", "transaction", "present", "gzip"}
	mistaken = values{"tomorrow", "sometimes", "perhaps", "rle"}
)

// application is document number n.
func (v values) application(n int) string {
	return fmt.Sprintf(`apiVersion: armature.dev/v1alpha1
kind: Application
metadata:
  name: shop-%[1]d
  namespace: team-%[2]d
spec:
  components:
    - name: db-%[1]d
      type: cnpg-cluster
      properties:
        instances: %[3]d
        imageName: ghcr.io/cloudnative-pg/postgresql:17.%[4]d
        primaryUpdateStrategy: %[5]s
        storage: {size: %[6]dGi}
        walStorage: {size: %[3]dGi}
        postgresql:
          parameters:
            max_connections: "%[7]d"
            work_mem: %[8]dMB
        resources:
          requests: {cpu: %[9]dm, memory: 1Gi}
          limits: {memory: %[3]dGi}
        managed:
          roles:
            - name: shop-%[1]d
              login: true
              connectionLimit: %[7]d
        plugins:
          - name: barman-cloud.cloudnative-pg.io
            isWALArchiver: true
            parameters: {barmanObjectName: store-%[1]d}
    - name: store-%[1]d
      type: cnpg-objectstore
      properties:
        configuration:
          destinationPath: s3://backups/shop-%[1]d
          wal: {compression: %[12]s, maxParallel: %[3]d}
        retentionPolicy: %[6]dd
    - name: pooler-%[1]d
      type: cnpg-pooler
      properties:
        cluster: {name: db-%[1]d}
        instances: %[3]d
        type: rw
        pgbouncer:
          poolMode: %[10]s
          parameters: {max_client_conn: "%[7]d"}
    - name: data-%[1]d
      type: cnpg-database
      properties:
        cluster: {name: db-%[1]d}
        name: shop-%[1]d
        owner: shop-%[1]d
        ensure: %[11]s
        extensions:
          - name: ext-%[4]d
`, n, n%50, n%3+1, n%7+1, v.strategy, n%90+10, n%400+100, n%60+4, n%900+100, v.mode, v.ensure, v.compression)
}

// write writes applications into a directory, a file for each, and returns the files.
func write(dir string, applications int, document func(n int) string) ([]string, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	var files []string
	for n := range applications {
		file := filepath.Join(dir, fmt.Sprintf("shop-%d.yaml", n))
		if err := os.WriteFile(file, []byte(document(n)), 0o600); err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return files, nil
}

// stackObjects is how many objects a stack has: Deployment, Service, ServiceAccount, HTTPRoute,
// Cluster, and four NetworkPolicies.
const stackObjects = 9

// stack is application number n with a web service, its route, its database and network policies.
func stack(n int) string {
	return fmt.Sprintf(`apiVersion: armature.dev/v1alpha1
kind: Application
metadata: {name: shop-%[1]d, namespace: team-%[2]d}
spec:
  components:
    - name: web-%[1]d
      type: webservice
      properties:
        image: example.com/shop:1.%[1]d
        port: 8080
        replicas: %[3]d
        env:
          - {name: PGHOST, value: db-%[1]d-rw}
          - {name: PGPASSWORD, valueFrom: {secretKeyRef: {name: db-%[1]d-app, key: password}}}
        probes: {readiness: {httpGet: {path: /ready, port: http}}}
      traits:
        - {type: expose, properties: {hostnames: [shop-%[1]d.example.com]}}
    - name: db-%[1]d
      type: postgresql
      properties: {distribution: trixie, replicas: %[3]d, storageSize: %[4]dGi}
  policies:
    - {name: network, type: network}
`, n, n%50, n%3+1, n%90+10)
}

// mistakenStack is a stack with a mistake in its HTTPRoute and one in its Cluster that only their
// definitions can tell.
func mistakenStack(n int) string {
	return strings.NewReplacer("hostnames: [", "rules: [{paths: [{path: /a//b}], host: ", ".com]", ".com}]", "storageSize:", "cluster: {logLevel: loud}, storageSize:").Replace(stack(n))
}

const profile = `apiVersion: armature.dev/v1alpha1
kind: ClusterProfile
metadata: {name: bench}
spec:
  capabilities:
    expose:
      rendering: {controllerType: gateway, gatewayName: public}
    network:
      rendering:
        peers:
          ingress: [{namespace: gateway-system}]
          monitoring: [{namespace: monitoring}]
          apiServer: [{cidr: 192.0.2.1/32, ports: [{port: 6443}]}]
`

// writePackage writes the objects as a kustomization, and as a chart within it. Helm limits the size
// of a file, so each template has the objects of about one application.
func writePackage(dir string, stream []byte) error {
	const separator = "\n---\n"
	files := fstest.MapFS{
		"kustomization.yaml": {Data: []byte("resources: [objects.yaml]\n")},
		"objects.yaml":       {Data: stream},
		"chart/Chart.yaml":   {Data: []byte("apiVersion: v2\nname: shops\nversion: 1.0.0\n")},
	}
	for objects := range slices.Chunk(bytes.Split(stream, []byte(separator)), stackObjects) {
		files[fmt.Sprintf("chart/templates/%d.yaml", len(files))] = &fstest.MapFile{Data: bytes.Join(objects, []byte(separator))}
	}
	return os.CopyFS(dir, files)
}
