# Prometheus watches every node of the swarm, and warns by the rules in alerts.yml. Each daemon needs "metrics-addr": "0.0.0.0:9323" in its
# /etc/orch/daemon.json; the address needs no certificate, so keep the port inside your own network. A host's firewall has to admit the
# other nodes and the host's own containers to that port.
#   examples/monitoring/prometheus/make
#   orch stack deploy -c examples/monitoring/monitoring.yml monitoring
#   examples/monitoring/check                    # every panel and every alert has data
# Its page is on port 9090 of every node. Import dashboard.json into Grafana, with this Prometheus as its data source.
services:
  prometheus:
    image: monitoring-prometheus:latest
    ports: ["9090:9090"]
    volumes:
      - ${ORCH_SOCKET:-/run/orch/orch.sock}:/run/orch.sock
      - data:/prometheus
    configs:
      - source: prometheus
        target: /etc/prometheus/prometheus.yml
      - source: alerts
        target: /etc/prometheus/alerts.yml
    networks: [default, measured]
    deploy:
      placement:
        constraints: [node.role == manager]    # only managers know the nodes
configs:
  prometheus:
    file: prometheus.yml
  alerts:
    file: alerts.yml
networks:
  # Services of other stacks join it to be measured: see prometheus.yml.
  measured:
    name: measured
    driver: overlay
    attachable: true
volumes:
  data: {}
