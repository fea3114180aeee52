# Laid over monitoring.yml: Alertmanager posts each alert, and its end, to a URL. Alertmanager's other receivers, such as email_configs or
# slack_configs, go in the place of webhook_configs.
#   examples/monitoring/prometheus/make
#   export NOTIFY_URL=https://chat.example/hook
#   orch stack deploy -c examples/monitoring/monitoring.yml -c examples/monitoring/notify.yml monitoring
services:
  alertmanager:
    image: monitoring-prometheus:latest
    entrypoint: [/usr/bin/prometheus-alertmanager]
    command: [--config.file=/etc/alertmanager.yml, --storage.path=/prometheus, --cluster.listen-address=]
    configs:
      - {source: alertmanager, target: /etc/alertmanager.yml}
configs:
  alertmanager:
    content: |
      route: {receiver: operator, group_by: [alertname]}
      receivers:
        - name: operator
          webhook_configs: [{url: "${NOTIFY_URL:?the URL that receives the alerts}"}]
