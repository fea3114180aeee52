# PostgreSQL that loses no committed write with its server: a commit returns only when a second server has it.
# The price: commits wait while the standby is away, and a person decides on a failover.
# It needs three nodes. A lab has no registry: run examples/images/postgres/make, and set POSTGRES_IMAGE=demo-postgres:15.
#   orch node update --label-add pg=primary host2
#   orch node update --label-add pg=standby host3
#   orch stack env set --generate pg DB_PASSWORD
#   orch stack deploy -c examples/stacks/postgres-sync.yml pg
# Clients find the server that takes writes:
#   postgresql://postgres@primary,standby/postgres?target_session_attrs=read-write
# When the primary's server is lost, keep the primary from coming back, and promote the standby:
#   orch service rm pg_primary
#   orch exec pg_standby psql -c 'select pg_promote()'
# It then commits alone. For a new standby, remove pg_standby too, and deploy this file with the labels swapped, the volume "second" for the
# primary, and a new volume for the standby.
x-postgres: &postgres
  image: ${POSTGRES_IMAGE:-postgres:17}
  user: postgres
  entrypoint: [sh, -ec]
  environment: {PGDATA: /var/lib/postgresql/pg, PGUSER: postgres, PGHOST: /tmp}
  secrets: [db_password]
  healthcheck: {test: [CMD, pg_isready, -q], start_period: 1h, start_interval: 1s}
  stop_signal: SIGINT
  stop_grace_period: 1m

services:
  primary:
    <<: *postgres
    command:
      - |
        if [ ! -d "$$PGDATA" ]; then
          rm -rf "$$PGDATA.new"
          initdb -D "$$PGDATA.new" --pwfile=/run/secrets/db_password --auth-local=trust --auth-host=scram-sha-256
          printf 'host %s all all scram-sha-256\n' all replication >>"$$PGDATA.new/pg_hba.conf"
          sync && mv "$$PGDATA.new" "$$PGDATA"
        fi
        exec postgres -h '*' -k /tmp -c synchronous_standby_names='*' -c wal_keep_size=1GB
    volumes: [first:/var/lib/postgresql]
    deploy:
      placement: {constraints: [node.labels.pg==primary]}
  standby:
    <<: *postgres
    command:
      - |
        export PGPASSWORD="$$(cat /run/secrets/db_password)"
        if [ ! -d "$$PGDATA" ]; then
          rm -rf "$$PGDATA.new"
          pg_basebackup -h primary -D "$$PGDATA.new" --write-recovery-conf --checkpoint=fast
          mv "$$PGDATA.new" "$$PGDATA"
        fi
        exec postgres -h '*' -k /tmp
    volumes: [second:/var/lib/postgresql]
    deploy:
      placement: {constraints: [node.labels.pg==standby]}
      restart_policy: {condition: any, delay: 2s}
    depends_on:
      primary: {condition: service_healthy, required: false}

volumes:
  first:
  second:
secrets:
  db_password: {environment: DB_PASSWORD}
