# The stack of failover.sh.
services:
  db:
    image: till_db:1
    command: [/bin/busybox, sleep, "1000000"]
    stop_signal: SIGKILL
    network_mode: none
    volumes: ["/bin/busybox:/bin/busybox:ro", "sales:/m/sales"]
    deploy:
      restart_policy: { delay: 1s }
      update_config: { monitor: 1s }
volumes:
  sales:
    x-orch: { copies: 1, every: 3s }
