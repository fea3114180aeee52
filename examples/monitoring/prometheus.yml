global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [/etc/prometheus/alerts.yml]
# The service of notify.yml. Without it, alerts are only shown on Prometheus' page.
alerting:
  alertmanagers:
    - dns_sd_configs: [{names: [tasks.alertmanager], type: A, port: 9093}]
scrape_configs:
  # Every node of the swarm, also those that join later.
  - job_name: orch
    dockerswarm_sd_configs:
      - host: unix:///run/orch.sock
        role: nodes
        port: 9323
    relabel_configs:
      - source_labels: [__meta_dockerswarm_node_hostname]
        target_label: instance
  # The tasks of services with the label prometheus.port that are connected to the network "measured".
  - job_name: services
    dockerswarm_sd_configs:
      - host: unix:///run/orch.sock
        role: tasks
    relabel_configs:
      - source_labels: [__meta_dockerswarm_task_desired_state, __meta_dockerswarm_network_name, __meta_dockerswarm_service_label_prometheus_port]
        regex: running;measured;.+
        action: keep
      - source_labels: [__address__, __meta_dockerswarm_service_label_prometheus_port]
        regex: ([^:]+)(?::\d+)?;(\d+)
        replacement: $1:$2
        target_label: __address__
      - source_labels: [__meta_dockerswarm_service_name]
        target_label: service
      - source_labels: [__meta_dockerswarm_service_name, __meta_dockerswarm_task_slot]
        separator: .
        target_label: instance
