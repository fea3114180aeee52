# Three tiers: a web that answers from the database, a worker that fills it, a PostgreSQL with a volume. The database is healthy before
# 'migrate' makes its table, and that is done before worker and web start. Passwords are a secret, files are configs.
#   examples/images/postgres/make
#   orch stack deploy -c examples/stacks/shop.yml shop
#   curl localhost:8088/cgi-bin/page             # on a node; in a lab: orch lab exec host1 -- curl localhost:8088/cgi-bin/page
#   orch stack ps shop
# An update, some replicas at a time, no request lost:
#   VERSION=2 orch stack deploy -c examples/stacks/shop.yml shop
# One that is broken on purpose, and rolls itself back:
#   VERSION=3 orch stack deploy -c examples/stacks/shop.yml -c examples/stacks/shop.broken.yml shop
services:
  web:
    image: demo-postgres:15
    init: true
    hostname: "web-{{.Task.Slot}}"
    command: ["sh", "-c", "mkdir -p /tmp/www/cgi-bin && cp /page /tmp/www/cgi-bin/page && chmod 755 /tmp/www/cgi-bin/page && exec httpd -f -p 8080 -h /tmp/www"]
    stop_signal: SIGTERM
    stop_grace_period: 3s
    environment:
      VERSION: "${VERSION:-1}"
    ports: ["8088:8080"]
    networks: [front, back]
    secrets: [{ source: db-password, uid: "70", gid: "70", mode: 0400 }]
    configs:
      - source: page
        target: /page
        mode: 0555
    healthcheck:
      test: ["CMD", "sh", "-c", "wget -q -O - http://127.0.0.1:8080/cgi-bin/page | grep beats || { echo the page shows no beats; exit 1; }"]
      interval: 1s
      timeout: 5s
      retries: 3
      start_period: 10s
      start_interval: 300ms
    depends_on:
      db: { condition: service_healthy, restart: false }
      migrate: { condition: service_completed_successfully }
    deploy:
      replicas: 4
      resources:
        limits: { cpus: "0.50", memory: 64M, pids: 50 }
        reservations: { memory: 16M }
      update_config: { parallelism: 2, order: start-first, failure_action: rollback, monitor: 3s }
      rollback_config: { parallelism: 0, monitor: 2s }
  worker:
    image: demo-postgres:15
    init: true
    stop_signal: SIGTERM
    stop_grace_period: 3s
    command: ["sh", "-c", "while :; do PGPASSWORD=$$(cat /run/secrets/db-password) psql -h db -qX -c 'insert into beats default values' && touch /tmp/beat; sleep 1; done"]
    networks: [back]
    secrets: [{ source: db-password, uid: "70", gid: "70", mode: 0400 }]
    healthcheck:
      # Younger than ten seconds, or the database did not take it.
      test: ["CMD", "sh", "-c", "[ $$(( $$(date +%s) - $$(stat -c %Y /tmp/beat) )) -lt 10 ] || { echo no beat for ten seconds; exit 1; }"]
      interval: 2s
      start_period: 10s
      start_interval: 300ms
    depends_on:
      migrate: { condition: service_completed_successfully }
    deploy:
      resources:
        limits: { cpus: "0.25", memory: 64M, pids: 20 }
  migrate:
    image: demo-postgres:15
    command: ["sh", "-c", "PGPASSWORD=$$(cat /run/secrets/db-password) psql -h db -qX -v ON_ERROR_STOP=1 -c 'create table if not exists beats (id bigserial primary key, at timestamptz default now())'"]
    networks: [back]
    secrets: [{ source: db-password, uid: "70", gid: "70", mode: 0400 }]
    healthcheck: { disable: true }
    depends_on:
      db: { condition: service_healthy }
    deploy:
      restart_policy: { condition: on-failure, delay: 1s, max_attempts: 5 }
  db:
    image: demo-postgres:15
    stop_grace_period: 20s
    environment:
      HBA_FILE: /etc/postgresql/pg_hba.conf
    networks: [back]
    secrets:
      - source: db-password
        uid: "70"
        gid: "70"
        mode: 0400
    configs:
      - source: hba
        target: /etc/postgresql/pg_hba.conf
    volumes:
      - data:/var/lib/postgresql
    # The health check is the image's: pg_isready.
    deploy:
      resources:
        limits: { cpus: "1", memory: 256M, pids: 100 }
        reservations: { memory: 64M }
networks:
  front:
  back:
volumes:
  data:
    # The data moves with the database, and the database waits while its node is away: it never starts on an empty volume.
    # database.yml adds a standby copy and backups.
    x-orch: {data: follow}
secrets:
  db-password:
    file: ./shop/db-password
configs:
  hba:
    file: ./shop/pg_hba.conf
  page:
    file: ./shop/page
