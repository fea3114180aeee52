# PostgreSQL with point-in-time recovery. pgBackRest archives its write-ahead log (WAL), and makes a full backup each night.
#   orch stack env set --generate pg DB_PASSWORD
#   orch stack deploy -c examples/stacks/postgres-pitr.yml pg
# Recovery reaches back to the oldest full backup, so make the first one now. Until then, PostgreSQL keeps its WAL and logs archive errors.
#   orch service run pg_backup
# Copy a table back, as it was at a time. The database keeps running, and loses nothing:
#   orch service run pg_backup -- dump-at '2027-01-04 09:30:00+00' -t orders >orders.sql
#   orch exec -i pg_db psql -1 -v ON_ERROR_STOP=1 <orders.sql
# Or take the whole database back to a time. All later writes are undone:
#   orch exec pg_db pgbackrest check
#   orch service scale pg_db=0
#   orch service run pg_backup -- pgbackrest restore --delta --type=time --target='2027-01-04 09:30:00+00' --target-action=promote
#   orch service scale pg_db=1
#   orch service run pg_backup
x-postgres: &postgres
  build:
    context: .
    dockerfile_inline: |
      FROM postgres:17
      RUN apt-get update && apt-get install -y --no-install-recommends pgbackrest && install -d -o postgres -g postgres /archive
  user: postgres
  volumes: [data:/var/lib/postgresql/data, archive:/archive]
  secrets: [db_password]
  environment:
    POSTGRES_PASSWORD_FILE: /run/secrets/db_password
    PGBACKREST_STANZA: db
    PGBACKREST_PG1_PATH: /var/lib/postgresql/data
    PGBACKREST_LOG_LEVEL_FILE: "off"
    PGBACKREST_START_FAST: "y"
    PGBACKREST_REPO1_RETENTION_FULL_TYPE: time
    PGBACKREST_REPO1_RETENTION_FULL: "7"         # days
    # This volume is on the database's disk. To survive the loss of that disk, set PGBACKREST_REPO1_TYPE to s3, with its options.
    PGBACKREST_REPO1_PATH: /archive

services:
  db:
    <<: *postgres
    # A write reaches the archive within archive_timeout.
    command: [postgres, -c, archive_mode=on, -c, archive_command=pgbackrest archive-push %p, -c, archive_timeout=60]
    healthcheck: {test: [CMD, pg_isready, -h, 127.0.0.1], start_period: 1h, start_interval: 1s}
    restart: always
    stop_grace_period: 1m
  backup:
    <<: *postgres
    entrypoint: [sh, -ec, 'export PGHOST=db PGPASSWORD="$$(cat /run/secrets/db_password)"; exec "$$@"', sh]
    command: [sh, -ec, pgbackrest stanza-create && pgbackrest backup --type=full && pgbackrest info]
    configs: [{source: dump-at, target: /usr/local/bin/dump-at, mode: 0555}]
    deploy: {mode: replicated-job}
    x-orch: {schedule: "0 3 * * *"}

configs:
  # dump-at TIME [OPTION…] recovers a temporary copy of the database to that time, and runs pg_dump on it.
  dump-at:
    content: |
      #!/bin/sh -e
      target=$$1
      shift
      {
        pgbackrest check # archives the WAL up to now
        pgbackrest restore --pg1-path=/tmp/past --type=time --target="$$target" --target-action=promote --archive-mode=off
        export PGHOST=/tmp
        # Without hot_standby, the server accepts connections only when it has reached the target.
        pg_ctl start -D /tmp/past -l /tmp/past.log -o '-k /tmp -c listen_addresses= -c hot_standby=off' || true
        until pg_isready -q; do
          pg_ctl status -D /tmp/past >/dev/null || { cat /tmp/past.log; exit 1; }
          sleep 1
        done
      } >&2
      exec pg_dump "$$@"
volumes:
  data:
  archive:
secrets:
  db_password: {environment: DB_PASSWORD}
