# The cluster of the demo and of the tests. Its overrides make Trino start quickly on a small machine.
apiVersion: trino.kubedoop.dev/v1alpha1
kind: TrinoCluster
metadata:
  name: sales
spec:
  image: {productVersion: "434"}
  catalogs:
  - {name: tpch, type: tpch}
  coordinators:
    config: &config
      heapPercent: 50
    configOverrides:
      config.properties: {plugin.dir: /tmp/plugin}
    jvmArgumentOverrides: &jvm
      add: ["-XX:TieredStopAtLevel=1", "-XX:ReservedCodeCacheSize=256M"]
    podOverrides: &pod
      spec:
        initContainers:
        - name: choose-plugins
          image: quay.io/zncdatadev/trino:434-kubedoop0.0.0-dev
          command: [bash, -ec, 'mkdir -p /tmp/plugin; ln -sf "$(dirname "$(command -v launcher)")"/../plugin/{tpch,blackhole} /tmp/plugin']
          volumeMounts: [{name: tmp, mountPath: /tmp}]
    roleGroups:
      default: {replicas: 1}
  workers:
    config: *config
    configOverrides:
      config.properties: {plugin.dir: /tmp/plugin, shutdown.grace-period: 8s}
    jvmArgumentOverrides: *jvm
    podOverrides: *pod
    roleGroups:
      default: {replicas: 1}
      spare: {replicas: 1}
