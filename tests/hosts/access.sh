# shellcheck shell=bash disable=SC2154
# Who may connect, on a guest with ufw and one with firewalld. Sourced by scripts/prove-hosts.

matrix=$root/tests/acceptance/Access/matrix.py

part_access() {
    guests_start 12 13
    package_create first "$binary"
    require "debian12 has ufw" ufw_setup 12 && require "debian13 has firewalld" firewalld_setup 13 || return 0
    require "the package installs" both package_install first || return 0
    require "debian12 starts a swarm" swarm_init && require "debian13 joins it" swarm_join || return 0
    require "an image is imported" busybox_import && guest_share 12 || return 0
    require "four stacks are deployed" matrix_on_manager deploy 10.213.0.1 10.213.0.0/24 orch || return 0
    claim_matrix "every task reaches what the model says" matrix_on_manager inside orch
    claim_matrix "so does the office" matrix_outside office
    client ip route replace 10.213.0.0/24 dev lan src "$outside"
    claim_matrix "so does a stranger" matrix_outside stranger
    claim "both firewalls are reloaded" access_reload
    claim_matrix "every task still reaches what the model says" eventually 60 matrix_on_manager inside orch
    claim_matrix "so does a stranger" eventually 60 matrix_outside stranger
    claim "ufw denies an open port" on 12 ufw deny 8080
    claim "that closes it on debian12" eventually 30 not page_from 12
    claim "and not on debian13" page_from 13
    claim "firewalld denies it" on 13 firewall-cmd --add-rich-rule 'rule port port=8080 protocol=tcp drop'
    claim "that closes it on debian13" eventually 30 not page_from 13
    claim "ufw's rule is deleted" on 12 ufw delete deny 8080
    claim "that opens the port on debian12" eventually 30 page_from 12
}

page_from() { client curl -fsS -m 10 "http://10.213.0.$1:8080/hostname"; }

busybox_import() {
    local tree=$work/busybox
    mkdir -p "$tree/bin"
    cp /bin/busybox "$tree/bin/"
    chroot "$tree" /bin/busybox --install -s /bin
    tar -C "$tree" -c . | on_with_input 12 orch import - busybox:latest
}

access_reload() { ufw_reload 12 && firewalld_reload 13; }

matrix_on_manager() { ORCH_COMMAND_SECONDS=1200 on 12 env PATIENCE=20 PAUSE=60 python3 "$matrix" "$@"; }

matrix_outside() { client env PATIENCE=10 python3 "$matrix" outside "$1" 10.213.0.12 10.213.0.13; }

# A claim that holds prints no output, and the matrix is worth reading.
claim_matrix() { ! require "$@" || sed 's/^/        /' "$work/claim.log"; }
