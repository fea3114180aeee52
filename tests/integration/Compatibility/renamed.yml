# The stack of sources.sh.
services:
  db:
    image: fixture:1
    command: [/bin/busybox, sleep, "1000000"]
    stop_signal: SIGKILL
    network_mode: none
    volumes: ["/bin/busybox:/bin/busybox:ro", { type: bind, source: "${SOURCE:-./after}", target: /m/data }]
    deploy:
      placement: { constraints: [node.role==worker] }
      update_config: { monitor: 1s }
