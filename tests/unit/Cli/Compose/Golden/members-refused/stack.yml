services:
  a:
    image: db
    x-orch:
      addresses: stabel
      readiness: {test: [pg_isready], intervall: 2s}
  b:
    image: db
    deploy:
      update_config: {order: start-first}
    x-orch:
      addresses: stable
      readiness: {interval: 2s}
  c:
    image: db
    deploy: {mode: replicated-job}
    x-orch:
      addresses: stable
      readiness: {test: "true"}
  d:
    image: db
    network_mode: host
    deploy:
      labels: {orch.readiness.retries: many}
    x-orch:
      addresses: stable
      readiness: pg_isready
