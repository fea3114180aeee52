services:
  db:
    image: postgres:17
    volumes: [data:/var/lib/postgresql/data, archive:/archive, cache:/cache]
  etcd:
    image: etcd:3
    deploy: {replicas: 3}
    volumes: [member:/data, cache:/cache]
volumes:
  data:
    labels: {team: shop}
    x-orch:
      copies: ${COUNT}
      every: 90s
      backup:
        to: "s3:https://s3.example/shop"
        schedule: "0 3 * * *"
        keep: {daily: 7, weekly: 4}
        password: backup_password
        env: s3_keys
        before: pg_dumpall >"$$PGDATA/dump.sql"
  archive:
    external: true
    x-orch:
      backup:
        to: /srv/backups
        password: backup_password
        before: [sync, /archive]
        dump: {service: db, command: [pg_dumpall, -U, postgres]}
        verify: "@weekly"
        keep: {requested: 3}
  member:
    name: etcd-{{.Task.Slot}}
    x-orch: {data: follow}
  cache:
    x-orch: {data: local}
secrets:
  backup_password: {environment: FROM_SHELL}
  s3_keys: {external: true}
