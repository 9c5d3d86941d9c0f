# The equivalent of config-files/monitoring/prometheus.yml, with the containers' host names.
global:
  scrape_interval: 10s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: espresso-operator
    metrics_path: /v0/status/metrics
    static_configs: [{targets: ["operator:8770"]}]
