# scripts/with-patroni-env adds the member's name, its address and the passwords.
scope: postgres
log: {level: WARNING} # INFO writes a line each second
restapi: {listen: "0.0.0.0:8008"}
# Not "etcd3": there, Patroni 3.0.2 renews the leader's key without comparing it. A former leader with a stale view can then take the key
# back after a partition, without its successor's commits.
etcd: {hosts: ["etcd-1:2379", "etcd-2:2379", "etcd-3:2379"]}
watchdog: {mode: "off"}

bootstrap:
  initdb: [data-checksums, encoding: UTF8]
  post_bootstrap: create-app-database
  # Only a new database reads this. Later, use "patronictl edit-config".
  dcs:
    # A commit waits until a standby has it on disk, and only that standby can become the leader.
    synchronous_mode: true
    synchronous_mode_strict: true
    # A failover begins when the leader has been silent for ttl seconds. Keep loop_wait + 2 * retry_timeout below that.
    ttl: 15
    loop_wait: 1
    retry_timeout: 6
    # Without etcd, the leader goes on while it reaches all other members.
    failsafe_mode: true
    postgresql:
      parameters: {max_connections: 100, wal_keep_size: 1GB}

postgresql:
  listen: 0.0.0.0:5432
  data_dir: /data/postgres
  use_unix_socket: true
  # A former leader undoes the writes that it has never acknowledged. If that fails, it copies the new leader.
  use_pg_rewind: true
  remove_data_directory_on_rewind_failure: true
  basebackup: {checkpoint: fast}
  callbacks: {on_role_change: create-slots}
  pg_hba:
    - local all all trust
    - local replication all trust
    - host all all all scram-sha-256
    - host replication replicator all scram-sha-256
  parameters:
    unix_socket_directories: /tmp
    max_slot_wal_keep_size: 8GB
    # Commits wait this long for a silent standby, and then the other one takes its place.
    wal_sender_timeout: 10s
    wal_receiver_timeout: 10s
    wal_retrieve_retry_interval: 500ms
    # The sessions of a lost proxy release their locks.
    tcp_keepalives_idle: 10
    tcp_keepalives_interval: 2
    tcp_keepalives_count: 5
