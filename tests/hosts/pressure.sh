# shellcheck shell=bash disable=SC2154,SC2016
# The part "pressure": Redis, and PostgreSQL under pgbench, on a server with 1 GiB. Sourced by scripts/prove-hosts.
# Redis is larger than a leak can become, so the kernel alone would kill Redis.

part_pressure() {
    local ORCH_KERNEL_OPTIONS="${ORCH_KERNEL_OPTIONS-} mem=1G" database bench
    need_packages postgresql redis-tools
    guests_start 12
    package_create first "$binary"
    require "the data root gets a disk of 1 GiB" small_disk_create || return 0
    require "the package installs" package_install 12 first || return 0
    require "debian12 starts a swarm" swarm_init || return 0
    require "an image is imported" image_import || return 0
    require "PostgreSQL is deployed" postgres_deploy '{}' || return 0
    require "pgbench fills it" eventually 300 pgbench_run --initialize --scale 3 || return 0
    require "Redis holds 450 MiB" redis_deploy || return 0
    require "a file of 150 MiB is written" on 12 dd if=/dev/zero of=/index bs=1M count=150 oflag=direct || return 0
    database=$(postgres_process)
    pgbench_run --client 2 --rate 0.2 --time 7200 >"$work/pgbench.log" 2>&1 &
    bench=$!
    claim_alone "a peak that fits is not killed" peak_fits
    claim_alone "a container that thrashes at its own limit on a full node causes no kill" thrashing_kills_nothing
    claim_alone "a leak is killed and named" leak_is_killed leak 10
    claim "    and the leak is listed among the largest users" problems_say ' were .*service leak \('
    claim_alone "the node evicts a slow leak that makes a reader wait for its disk" leak_is_evicted
    claim_alone "a build that takes all memory fails, and says why" build_runs_out_of_memory
    require "the guest gets 512 MiB of swap" swap_create || return 0
    claim_alone "with swap, a leak is killed and named" leak_is_killed swapper 10
    claim_alone "a service that fills the disk is paused and named" writer_is_paused
    kill "$bench"
}

claim_alone() { # SENTENCE COMMAND…
    claim "$@"
    claim "    and PostgreSQL and Redis are untouched" databases_are_untouched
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

# Debian's server is a link to this program, which acts by its name.
redis_archive() {
    local tree=$work/redis
    install -D /usr/bin/redis-check-rdb "$tree/bin/redis-server"
    ldd /usr/bin/redis-check-rdb | grep -o '/[^ ]*' | xargs cp --parents --dereference --target-directory "$tree"
    tar -C "$tree" -c .
}

redis() { client timeout 300 redis-cli -h 10.213.0.12 "$@"; }

redis_deploy() {
    redis_archive | on_with_input 12 orch import - redis:1 &&
        on 12 orch service create --detach --name redis --publish 6379:6379 redis:1 \
            redis-server --save '' --protected-mode no --enable-debug-command yes &&
        eventually 120 prints PONG redis ping && prints OK redis debug populate 3600 job 131000
}

databases_are_untouched() {
    local before
    on 12 sh -c 'dmesg | grep -i "killed process"'
    prints '^3600$' redis dbsize || return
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

# A program that keeps its input in memory.
keep_input='busybox dd bs=900M count=1 iflag=fullblock of=/dev/null'

zeros() { echo "busybox dd if=/dev/zero bs=1M count=$1 status=none"; } # MiB

# A command in the guest takes the emulator's time from the programs under test.
slowly() { sleep 5 && "$@"; }

script_start() { # NAME SCRIPT FLAG…
    on 12 orch service create --detach --init --restart-condition none --name "$1" "${@:3}" web:1 sh -c "$2"
}

task_is() { prints "$2" on 12 orch service ps --no-trunc --format '{{.Name}} {{.CurrentState}} {{.Error}}' "$1"; } # SERVICE PATTERN

# removing 'SERVICE…' COMMAND…: the services are removed also if the command fails.
removing() {
    local names status=0
    read -ra names <<<"$1"
    "${@:2}" || status=$?
    on 12 orch service rm "${names[@]}" && sleep 10 && return $status
}

available_mib() { on 12 awk '$1 == "MemAvailable:" { print int($2 / 1024) }' /proc/meminfo; }

# The node's reserve is about 95 MiB.
is_below_reserve() { prints '^[0-8]?[0-9]$' available_mib; }

# The service "peak" grows until 70 MiB are available, and keeps its memory.
peak_start() {
    local full='busybox awk "/MemAvailable/ { exit \$2 > 70 * 1024 }" /proc/meminfo'
    script_start peak "{ until $full; do $(zeros 12); done; busybox sleep 1d; } | $keep_input" && eventually 200 slowly is_below_reserve
}

peak_lasts() { peak_start && sleep 40 && task_is peak Running; }

peak_fits() { removing peak peak_lasts; }

reader_start() { # MiB FLAG…
    script_start reader "while :; do busybox dd if=/index of=/dev/null bs=1M count=$1 status=none; busybox usleep 200000; done" \
        --mount type=bind,source=/index,target=/index,readonly "${@:2}" && eventually 120 task_is reader Running
}

# The guest's disk reads this many bytes a second; 0 is no limit.
disk_throttle() { echo "block_set_io_throttle virtio0 0 $1 0 0 0 0" >"$work/12/monitor.in"; }

thrashing_lasts() {
    reader_start 150 --limit-memory 30m && peak_start && sleep 40 || return
    prints '^some avg10=[1-9][0-9]' on 12 cat /proc/pressure/memory && task_is peak Running && task_is reader Running
}

thrashing_kills_nothing() { removing 'reader peak' thrashing_lasts; }

leak_start() { # NAME MiB-A-SECOND
    script_start "$1" "while $(zeros "$2"); do busybox sleep 1; done | $keep_input" --mount "source=$1,target=/uploads"
}

leak_ends() { # NAME MiB-A-SECOND
    leak_start "$@" && eventually 400 slowly task_is "$1" 'killed because its node ran out of memory' &&
        eventually 60 problems_say "service $1 had to give way"
}

leak_is_killed() { removing "$1" leak_ends "$@"; }

eviction_happens() {
    reader_start 80 && leak_ends slow 2 && task_is reader Running &&
        prints 'Evicted service slow' on 12 sh -c 'journalctl --unit orch | grep Evicted'
}

leak_is_evicted() {
    local status=0
    disk_throttle 20000000
    removing 'reader slow' eviction_happens || status=$?
    disk_throttle 0
    return $status
}

writer_pauses() {
    script_start filler "while :; do $(zeros 8) >>/cache; done" &&
        eventually 400 slowly prints filler on 12 orch ps --filter status=paused && eventually 60 problems_say filler
}

writer_is_paused() { removing filler writer_pauses; }

# "orch problems" fails when it lists a problem.
problems_say() { prints "$1" on 12 sh -c 'orch problems || true'; }
