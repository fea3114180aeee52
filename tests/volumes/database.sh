# shellcheck shell=bash
# Sourced by prove: the database, its clients, and the comparison of the acknowledged rows with those that it has.
export PGOPTIONS=--client-min-messages=warning PGUSER=app PGPASSWORD=a-long-password PGDATABASE=postgres PGCONNECT_TIMEOUT=2 LC_ALL=C
programs=/usr/lib/postgresql/15/bin
clients=()

client() { lab exec switch -- timeout 300 "$programs/$1" -h "$(address "$(manager)")" "${@:2}"; } # PROGRAM ARGUMENTS…
sql() { client psql -qXAt -v ON_ERROR_STOP=1 -c "$1"; }
volume() { api /orch/volumes/proof_data | jq -er "$1"; } # FILTER
primary() { volume '.Names[.Volume.Primary]'; }
has_left() { volume ".Names[.Volume.Primary] != \"$1\" and .Volume.Status.ActiveEpoch == .Volume.Epoch" >/dev/null; }
is_final_or_on() { volume ".Volume.Move.IsFinal or .Names[.Volume.Primary] == \"$1\"" >/dev/null; }
# shellcheck disable=SC2016 # a variable of jq
has_standby() { volume '.Volume | .Epoch as $epoch | any(.Status.Standbys[]?; .Epoch == $epoch)' >/dev/null; }

make_image() {
    ORCH_HOST=${sockets[host1]:?} ORCH=${binary:?} "${root:?}/examples/images/postgres/make" >/dev/null 2>&1
    lab load --from host1 demo-postgres:15 >/dev/null
}

deploy_database() { # X-ORCH-OF-THE-VOLUME
    make_image
    printf %s "$PGPASSWORD" >"${work:?}/password"
    printf '%s\n' 'local all all trust' 'host all all all scram-sha-256' >"$work/pg_hba.conf"
    cat >"$work/stack.yml" <<END
services:
  db:
    image: demo-postgres:15
    environment: {HBA_FILE: /etc/pg_hba.conf}
    ports: ["5432:5432"]
    stop_grace_period: 60s
    secrets: [{source: db-password, uid: "70"}]
    configs: [{source: hba, target: /etc/pg_hba.conf}]
    volumes: [data:/var/lib/postgresql]
    deploy: {update_config: {monitor: 1ms}}
volumes:
  data: {x-orch: $1}
secrets:
  db-password: {file: ./password}
configs:
  hba: {file: ./pg_hba.conf}
END
    orch stack deploy --quiet -c "$work/stack.yml" proof >/dev/null
    client pgbench --initialize --quiet --scale 5 2>>"$work/errors"
    sql 'create table rows (id uuid primary key default gen_random_uuid(), at timestamptz default clock_timestamp())'
    : >"$work/spans"
    start_clients
    await_writes
}

# A client runs on each host and connects to that host, so a database that is cut off still has one. It prints a line for each
# acknowledged row: the time of the acknowledgement, the id, the time of the insert, and the start of the server. All hosts have one clock.
write_rows() { # HOST
    local row insert='insert into rows default values returning id, extract(epoch from at), extract(epoch from pg_postmaster_start_time())'
    until [ -e "$work/over" ]; do
        lab exec "$1" -- timeout 5 stdbuf -oL "$programs/psql" -h "$(address "$1")" -qXAt -F ' ' <<<"$insert \\watch 0.05" 2>/dev/null |
            while read -r row; do [ -z "$row" ] || echo "$EPOCHREALTIME $row"; done || sleep 0.2
    done
}

start_clients() {
    local host
    rm -f "$work/over"
    for host in "${hosts[@]:?}"; do
        write_rows "$host" >>"$work/acknowledged" &
        clients+=($!)
    done
}

stop_clients() {
    touch "$work/over"
    [ ${#clients[@]} = 0 ] || wait "${clients[@]}" || true
    clients=()
}

has_rows_since() { tail -n 20 "$work/acknowledged" | awk -v since="$1" '$3 > since { n++ } END { exit n < 20 }'; }
await_writes() { until_true has_rows_since "$EPOCHREALTIME"; }

# Records the span of writes that the cluster reports as missing.
await_failover() { # FORMER-PRIMARY
    local began=$SECONDS from to
    until_true has_left "$1"
    await_writes
    from=$(volume .Volume.Status.DataFrom) to=$(volume .Volume.Origin.FencedAt)
    echo "$(date -d "$from" +%s.%N) $(date -d "$to" +%s.%N) $((SECONDS - began))" >>"$work/spans"
}

# The former primary must have kept its copy. The disks of the lab have no room for twenty of them.
remove_diverged() { # HOST
    local filter=". as \$all | first(.Volume.FormerCopies[] | select(.Kind == \"diverged\" and \$all.Names[.Node] == \"$1\")).KeptAs"
    until_true volume "$filter" >/dev/null
    on "$1" volume rm "$(volume "$filter")" >/dev/null
    until_true volume '[.Volume.FormerCopies[]? | select(.Kind == "diverged")] == []' >/dev/null
}

check_rows() { # TITLE
    stop_clients
    sql 'select id from rows' >"$work/present"
    client pg_amcheck --install-missing --heapallindexed --parent-check
    sort -k 3,3n "$work/acknowledged" | awk -v title="$1" -f "$root/tests/volumes/compare.awk" "$work/spans" "$work/present" -
    : >"$work/acknowledged"
    : >"$work/spans"
    start_clients
}
