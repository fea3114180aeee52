# The stack that mounts.sh stops.
x-orch: { protected: true }
services:
  db:
    image: fixture:1
    command: [/bin/busybox, sleep, "1000000"]
    stop_signal: SIGKILL
    network_mode: none
    volumes: ["/bin/busybox:/bin/busybox:ro", "./seed:/m/seed"]
    deploy:
      replicas: 2
      placement: { constraints: [node.role==worker] }
      update_config: { monitor: 1s }
