# The stack of media.sh. Its volumes are on two nodes, and each node has one of the repositories.
x-busybox: &busybox
  image: fixture:1
  command: [/bin/busybox, sleep, "1000000"]
  stop_signal: SIGKILL
  network_mode: none
  mem_limit: 32m
  cpus: 0.5
services:
  web:
    <<: *busybox
    volumes: ["/bin/busybox:/bin/busybox:ro", "uploads:/m/uploads"]
    deploy:
      mode: global
      restart_policy: { delay: 1s }
      update_config: { monitor: 1s }
  db:
    <<: *busybox
    volumes: ["/bin/busybox:/bin/busybox:ro", "index:/m/index"]
    deploy:
      restart_policy: { delay: 1s }
      update_config: { monitor: 1s }
volumes:
  uploads:
    x-orch: { data: shared, copies: 1, every: 3s, backup: { to: /run/backups/uploads, password: backup_password } }
  index:
    x-orch: { copies: 1, every: 3s, backup: { to: /run/backups/index, password: backup_password } }
secrets:
  backup_password: { external: true }
