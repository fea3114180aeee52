# PostgreSQL that fails over by itself and loses no commit: Patroni in strict synchronous mode, with etcd, behind HAProxy.
# It needs three nodes. docs/guide/databases.md explains it. BACKUP_TO names the place for the nightly backups.
#   orch stack env set --generate pg DB_PASSWORD ADMIN_PASSWORD BACKUP_PASSWORD
#   orch stack env set pg BACKUP_TO=/var/backups/pg
#   orch stack deploy -c examples/stacks/postgres-ha.yml pg
#   orch exec pg_postgres.1 patronictl list
# An application on the network pg_default has the password DB_PASSWORD, and one address:
#   postgresql://app@pg_db/app
# A backup now, and the way back to it:
#   orch volume backup pg_backup
#   orch volume cat pg_backup latest | orch exec -i pg_admin as-admin pg_restore -d app --clean --if-exists --single-transaction
x-common: &common
  build: ../images/patroni
  init: true
  networks: [members]

services:
  # The applications' host. It is the only service on their network.
  db:
    <<: *common
    command: [haproxy, -f, /etc/haproxy.cfg]
    networks: [default, members]
    healthcheck: {test: [CMD, curl, -fsS, "127.0.0.1:8080"], interval: 10s, start_period: 1m, start_interval: 1s}
    depends_on:
      postgres: {condition: service_healthy}
    # No max_replicas_per_node: the connections of a lost proxy are reset only when it is replaced.
    deploy:
      replicas: 2
      restart_policy: {condition: any, delay: 1s}
      update_config: {order: start-first}

  postgres:
    <<: *common
    command: [start-postgres]
    hostname: postgres-{{.Task.Slot}}
    volumes: [postgres:/data]
    secrets: [admin_password, db_password]
    shm_size: 256m
    pre_stop: [{command: [prepare-switchover]}]
    stop_grace_period: 1m
    depends_on:
      etcd: {condition: service_healthy}
    deploy: &members
      replicas: 3
      placement: {max_replicas_per_node: 1}
      restart_policy: {condition: any, delay: 2s}
    x-orch:
      addresses: stable
      # As a health check, it would kill the members during each failover.
      readiness: {test: [CMD, is-ready], start_period: 5m}

  etcd:
    <<: *common
    command: [start-etcd]
    hostname: etcd-{{.Task.Slot}}
    volumes: [etcd:/data]
    # A drain stops the node's two members together, and the switchover needs etcd.
    pre_stop: [{command: [sleep, "8"]}]
    stop_grace_period: 20s
    deploy: *members
    x-orch:
      addresses: stable
      readiness: {test: [CMD, etcdctl, endpoint, health]}

  # Runs the backups, and psql: orch exec -it pg_admin as-admin psql
  admin:
    <<: *common
    command: [sleep, infinity]
    volumes: [backup:/data]
    secrets: [admin_password]
    deploy:
      restart_policy: {condition: any}

networks:
  default:
  # Every task on this network can control etcd, and so the database.
  members: {internal: true}

volumes:
  postgres:
    name: "{{.Service.Name}}-{{.Task.Slot}}"
    x-orch: {data: follow}
  etcd:
    name: "{{.Service.Name}}-{{.Task.Slot}}"
    x-orch: {data: follow}
  # It stays empty: its snapshots are the dumps.
  backup:
    x-orch:
      backup:
        to: ${BACKUP_TO:?a directory that all nodes mount, or an sftp or s3 URL} # a URL needs the key "env" with its credentials
        schedule: "0 3 * * *"
        keep: {daily: 7, weekly: 4}
        password: backup_password
        dump: {command: [as-admin, pg_dump, --format=custom, --compress=0]}

secrets:
  db_password: {environment: DB_PASSWORD}
  admin_password: {environment: ADMIN_PASSWORD}
  backup_password: {environment: BACKUP_PASSWORD}
