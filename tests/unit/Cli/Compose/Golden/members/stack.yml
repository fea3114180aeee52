services:
  db:
    image: db
    hostname: db-{{.Task.Slot}}
    deploy: {replicas: 3}
    x-orch:
      addresses: stable
      readiness: {test: [CMD, old], interval: 2s, timeout: 1s, retries: "${COUNT}", start_period: 1m, start_interval: 500ms}
  dns:
    image: dns
    networks:
      default: {ipv4_address: 10.9.0.53}
    x-orch:
      readiness: {test: "true"}
networks:
  default:
    ipam: {config: [{subnet: 10.9.0.0/24}]}
