# The stacks of deploys.sh. A new task becomes healthy, and a migration ends, only while its host has the file /run/gate/open.
x-orch: { on_failure: "${ON_FAILURE:-pause}" }
x-busybox: &busybox
  image: fixture:1
  stop_signal: SIGKILL
  network_mode: none
  volumes:
    - /bin/busybox:/bin/busybox:ro
    - { type: bind, source: /run/gate, target: /gate, read_only: true, bind: { create_host_path: true } }
x-gate: &gate
  test: [CMD, /bin/busybox, test, -e, /gate/open]
  start_period: 1h
  start_interval: 1s
  interval: 1h
x-manager: &manager
  constraints: [node.role==manager]
services:
  web:
    <<: *busybox
    command: ["${PROGRAM:-/bin/busybox}", sleep, "${DURATION:-1000000}"]
    labels: { edition: "${EDITION}" }
    healthcheck: *gate
    deploy:
      placement: *manager
      restart_policy: { delay: 1s }
      # The power cut fails the tasks of the updates that are under way.
      update_config: { monitor: 1s, max_failure_ratio: "${FAILURE_RATIO:-0}" }
      rollback_config: { monitor: 1s, max_failure_ratio: 1 }
  db:
    <<: *busybox
    profiles: [database]
    command: [/bin/busybox, sleep, "1000000"]
    healthcheck: *gate
    deploy:
      placement: *manager
      restart_policy: { delay: 1s }
  migrate:
    <<: *busybox
    profiles: [migration]
    command: [/bin/busybox, sh, -c, "until test -e /gate/open; do busybox sleep 1; done; echo migrated to ${EDITION}; exit ${CODE:-0}"]
    depends_on:
      db: { condition: service_healthy, required: false }
    deploy:
      placement: *manager
      restart_policy: { delay: 1s, max_attempts: 1 }
    x-orch: { run: before-deploy }
