# shellcheck shell=bash disable=SC2154,SC2016
# The part "vpn": a cluster on the link of wg-quick reboots under PostgreSQL's writes. Sourced by scripts/prove-hosts.

part_vpn() {
    local writer
    need_packages postgresql
    guests_start 12 13
    package_create first "$binary"
    require "the package installs" both package_install first || return 0
    require "wg-quick joins the guests" vpn_start || return 0
    require "a swarm starts on that link" vpn_swarm || return 0
    require "PostgreSQL with a standby copy is deployed on debian13" deploy_postgres || return 0
    require "it takes rows" eventually 300 sql 'create table if not exists rows (id int)' || return 0
    write_rows &
    writer=$!
    claim "a reboot of debian13 hands the volume over" reboot_with_rows 13
    claim "that was a move" volume_is '.Origin.Kind == "move"'
    claim "both reboot at once" reboot_with_rows 12 13
    kill "$writer"
    claim "the database has every acknowledged row" has_all_rows
}

vpn_start() {
    local guest other
    for guest in 12 13; do on "$guest" wg genkey >"$work/key$guest" || return; done
    for guest in 12 13; do
        other=$((25 - guest))
        printf '%s\n' '[Interface]' "Address = 10.214.0.$guest/24" 'ListenPort = 51999' "PrivateKey = $(<"$work/key$guest")" '[Peer]' \
            "PublicKey = $(on_with_input "$guest" wg pubkey <"$work/key$other")" "Endpoint = 10.213.0.$other:51999" \
            "AllowedIPs = 10.214.0.$other/32" |
            on_with_input "$guest" sh -ec 'cat >/etc/wireguard/vpn.conf; ufw disable; systemctl enable --now wg-quick@vpn' || return
    done
}

vpn_swarm() {
    on 12 orch swarm init --advertise-addr 10.214.0.12 && on 12 orch swarm update --dispatcher-heartbeat 5s &&
        eventually 120 on 13 orch swarm join --token "$(on 12 orch swarm join-token -q worker)" 10.214.0.12:2377
}

# The example's script collects PostgreSQL's files, and passes their directory to this stand-in for "orch build".
postgres_archive() {
    local tree=$work/postgres
    printf '#!/bin/bash\ncp -a "${*: -1}/files" %q\n' "$tree" | install /dev/stdin "$work/collect"
    ORCH=$work/collect "$root/examples/images/postgres/make" >&2
    install -D /bin/busybox "$tree/bin/sh"
    install -D -m 644 /dev/stdin "$tree/etc/passwd" <<<'postgres:x:70:70::/data:/bin/sh'
    install -d -o 70 -m 700 "$tree/data"
    install -d -m 1777 "$tree/tmp"
    tar -C "$tree" -c .
}

postgres_programs() { printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1; }

deploy_postgres() {
    on 12 orch node update --availability pause debian12 && postgres_deploy '{copies: 1, every: 5m}' &&
        on 12 orch node update --availability active debian12
}

postgres_deploy() { # VOLUME'S-SETTINGS
    postgres_archive | on_with_input 12 orch import - postgres:1 || return
    stack_deploy /dev/stdin <<END
services:
  db:
    image: postgres:1
    user: postgres
    environment: {PGDATA: /data/pg, PATH: "$(postgres_programs):/bin"}
    command:
      - sh
      - -ec
      - "[ -d /data/pg ] || { initdb -A trust --locale=C; echo host all all all trust >>/data/pg/pg_hba.conf; }; exec postgres -h '*' -k /tmp"
    stop_signal: INT
    stop_grace_period: 1m
    ports: ["5432:5432"]
    volumes: [data:/data]
volumes:
  data:
    x-orch: $1
END
}

sql() { client timeout 20 "$(postgres_programs)/psql" -qXAt -h 10.213.0.12 -U postgres -c "$1"; }

write_rows() {
    local row=0
    while sleep 1; do ! sql "insert into rows values ($((++row)))" 2>/dev/null || echo "$row" >>"$work/rows"; done
}

has_new_rows() {
    local before
    before=$(wc -l <"$work/rows") && sleep 10 && [ "$(wc -l <"$work/rows")" -gt "$before" ]
}

# No copy is due between the last rows and the reboot, so only the shutdown can save them.
reboot_with_rows() { # GUEST…
    eventually 300 has_present_copy && eventually 120 has_new_rows && guests_reboot "$@" && eventually 300 has_new_rows
}

has_all_rows() {
    sql 'select id from rows' >"$work/found" && echo "$(wc -l <"$work/rows") rows" && ! grep -vxFf "$work/found" "$work/rows"
}
