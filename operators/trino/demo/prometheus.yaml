scrape_configs:
- job_name: trino
  scrape_interval: 15s
  basic_auth: {username: prometheus} # Trino wants a name, and no password
  dns_sd_configs:
  - type: A
    port: 8080
    names: [sales-coordinators-default-metrics.default.svc.cluster.local, sales-workers-default-metrics.default.svc.cluster.local]
