# The stack in the fixtures of two nodes. As in stack.yml, the host's busybox is mounted.
x-busybox: &busybox
  image: fixture:1
  stop_signal: SIGKILL
  volumes: ["/bin/busybox:/bin/busybox:ro"]
services:
  web:
    <<: *busybox
    command: [/bin/busybox, httpd, -f, -h, /run/secrets]
    secrets: [edition]
    deploy:
      placement: { constraints: [node.role==manager] }
    x-orch:
      routes: [{ host: shop.example, port: 80, certificate: certificate }]
  db:
    <<: *busybox
    command: [/bin/busybox, httpd, -f, -h, /data]
    volumes: ["/bin/busybox:/bin/busybox:ro", "data:/data", "log:/log"]
    x-orch:
      routes: [{ host: db.test, port: 80 }]
  report:
    <<: *busybox
    command: [/bin/busybox, echo, reported]
    deploy: { mode: replicated-job }
    x-orch: { schedule: "0 0 1 7 *" }
volumes:
  data:
    x-orch:
      copies: 1
      every: 3s
      # Each host of a lab has its own /run, so tests that run at the same time do not share the repository.
      backup: { to: /run/backups/volumes, password: backup_password, keep: { last: 5 } }
  log:
    x-orch: { copies: 1, every: 3s }
secrets:
  edition: { environment: EDITION }
  certificate: { external: true }
  backup_password: { external: true }
