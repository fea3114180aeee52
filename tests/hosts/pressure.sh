# shellcheck shell=bash disable=SC2154,SC2016
# The part "pressure": PostgreSQL under pgbench on a server with 1 GiB. Sourced by scripts/prove-hosts.

part_pressure() {
    local ORCH_KERNEL_OPTIONS="${ORCH_KERNEL_OPTIONS-} mem=1G" database bench
    need_packages postgresql
    guests_start 12
    package_create first "$binary"
    require "the data root gets a disk of 1 GiB" small_disk_create || return 0
    require "the package installs" package_install 12 first || return 0
    require "debian12 starts a swarm" swarm_init || return 0
    require "an image is imported" image_import || return 0
    require "PostgreSQL is deployed" postgres_deploy '{}' || return 0
    require "pgbench fills it" eventually 300 pgbench_run --initialize --scale 3 || return 0
    database=$(postgres_process)
    pgbench_run --client 4 --rate 10 --time 7200 >"$work/pgbench.log" 2>&1 &
    bench=$!
    claim_memory_pressure "without swap"
    require "the guest gets 512 MiB of swap" swap_create || return 0
    claim_memory_pressure "with swap"
    claim "a service that fills the disk is named" service_is_named filler 'while :; do busybox head -c 8m /dev/zero >>/cache; done'
    claim_postgres_untouched "after the full disk"
    kill "$bench"
}

claim_memory_pressure() { # WHEN
    claim "$1, a build that takes all memory fails, and says why" build_runs_out_of_memory
    claim_postgres_untouched "$1, after the build"
    claim "$1, a service that leaks is named" service_is_named leak \
        'busybox mkfifo /dev/shm/f; while :; do busybox dd if=/dev/zero bs=24M count=1 1<>/dev/shm/f & busybox sleep 1; done'
    claim_postgres_untouched "$1, after the leak"
}

claim_postgres_untouched() { # WHEN
    claim "$1, PostgreSQL has never been killed" postgres_is_untouched
}

small_disk_create() {
    on 12 sh -ec 'ufw disable
        truncate --size 1G /disk.img
        mkfs.ext4 -q -m 0 /disk.img
        mkdir -p /var/lib/orch
        mount -o loop /disk.img /var/lib/orch
        [ "$(stat -f -c %T /sys/fs/cgroup)" = cgroup2fs ]
        free -m'
}

swap_create() { on 12 sh -ec 'fallocate --length 512M /swap; chmod 600 /swap; mkswap /swap; swapon /swap'; }

pgbench_run() { client "$(postgres_programs)/pgbench" --host 10.213.0.12 --username postgres "$@" postgres; }

# The start time of the server, and of a process that it starts again after the death of any of its children.
postgres_process() { sql "select pg_postmaster_start_time(), backend_start from pg_stat_activity where backend_type = 'checkpointer'"; }

postgres_is_untouched() {
    local before
    on 12 orch problems
    on 12 sh -c 'dmesg | grep -i "killed process"'
    [ "$(eventually 60 postgres_process)" = "$database" ] && ! grep aborted "$work/pgbench.log" || return
    before=$(eventually 60 sql 'select count(*) from pgbench_history')
    eventually 60 prints '^t$' sql "select count(*) > $before from pgbench_history"
}

build_runs_out_of_memory() {
    local output
    ! output=$(on_with_input 12 orch build --no-cache - 2>&1 <<'END'
FROM web:1
RUN for i in 1 2 3 4 5 6 7 8; do busybox dd if=/dev/zero bs=200M count=1 | busybox sleep 240 & busybox sleep 2; done; wait
END
    ) || return
    printf '%s\n' "$output" | tee /dev/stderr | grep -q memory
}

service_is_named() { # NAME SCRIPT
    local status=0
    on 12 orch service create --detach --name "$1" web:1 sh -c "$2" || return
    eventually 400 problems_name "$1" || status=$?
    sleep 20
    on 12 orch service rm "$1" && return $status
}

# "orch problems" fails when it lists a problem.
problems_name() {
    local problems
    problems=$(on 12 orch problems) || true
    printf '%s\n' "$problems"
    grep -A 1 -E 'node .*(memory|disk)' <<<"$problems" | grep -w "$1" >/dev/null
}
