# The stack of books.sh. The cluster stores the variable TITLE.
x-busybox: &busybox
  image: fixture:1
  stop_signal: SIGKILL
  network_mode: none
  deploy:
    placement: { constraints: [node.labels.books==here] }
    restart_policy: { delay: 1s }
    update_config: { monitor: 1s }
x-backup: &backup
  to: /run/backups/books
  password: backup_password
services:
  ledger:
    <<: *busybox
    command: [/bin/busybox, sh, -c, "echo ${TITLE}; exec busybox sleep 1000000"]
    volumes: ["/bin/busybox:/bin/busybox:ro", "debit:/debit", "credit:/credit"]
  db:
    <<: *busybox
    command: [/bin/busybox, sleep, "1000000"]
    volumes: ["/bin/busybox:/bin/busybox:ro", "tables:/tables"]
  site.v2:
    image: books_site:1
    deploy: { replicas: 0 }
    x-orch:
      routes: [{ host: books.test, port: 80, compress: true, methods: [GET] }]
volumes:
  debit:
    x-orch: { backup: *backup }
  credit:
    x-orch: { backup: *backup }
  tables:
    x-orch:
      backup:
        <<: *backup
        dump: { service: db, command: [/bin/busybox, sed, "s/^/INSERT /", /tables/rows] }
        keep: { requested: 5 }
secrets:
  backup_password: { external: true }
