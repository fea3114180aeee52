services:
  db:
    image: postgres:17
    volumes: [values:/a, both:/b, lone:/c, empty:/d, backup:/e, nfs:/f, plugin:/g, twice:/h, types:/i]
  web:
    image: web
    deploy: {replicas: 2, placement: {max_replicas_per_node: 1}}
    volumes: [shared:/a]
  agent:
    image: agent
    deploy: {mode: global}
    volumes: [state:/a]
volumes:
  values:
    x-orch: {data: folow, copies: 6, every: 10, copys: 1}
  both:
    x-orch: {data: local, copies: 1}
  lone:
    x-orch: {every: 1m}
  empty:
    x-orch:
      backup: {}
  backup:
    x-orch:
      backup:
        to: rclone:remote
        schedule: nightly
        keep: {dayly: 7, weekly: 0}
        password: hunter2
        env: s3_key
        before: []
  nfs:
    driver_opts: {type: nfs, device: ":/export", o: addr=10.0.0.1}
    x-orch: {copies: 1}
  plugin:
    driver: rclone
    x-orch: {data: follow}
  twice:
    labels: {orch.copies: "2"}
    x-orch: {copies: 1}
  types:
    x-orch:
      copies: [1]
      every: 1m
      backup: {to: [a], password: s3_keys}
  shared:
    x-orch: {copies: 1}
  state:
    x-orch: {data: follow}
  unused:
    x-orch: {copies: 1}
secrets:
  s3_keys: {external: true}
