# shellcheck shell=bash disable=SC2154,SC2016
# The part "wireguard": the kernel's WireGuard, behind a firewall that admits only the other host's address. Sourced by scripts/prove-hosts.

part_wireguard() {
    guests_start 12 13
    package_create first "$binary"
    require "ufw allows the cluster's ports, from the other host alone" both ufw_setup_for_peer || return 0
    require "the package installs" both package_install first || return 0
    claim "system check finds WireGuard" both prints_wireguard
    start_stack || return 0
    claim_traffic "at first"
    claim "a capture shows the responses" captured '[1-9][0-9]*'
    require "the encryption is switched on, and no request fails" no_request_fails 12 13 on 12 orch swarm update --encrypt || return 0
    claim "both nodes use the kernel's WireGuard" both uses_kernel
    claim_traffic "with WireGuard"
    claim "a capture shows no response" captured 0
    claim "the keys are rotated, and no request fails" no_request_fails 12 13 rotates_keys
    claim "the heartbeat period is set for emulated hosts" on 12 orch swarm update --dispatcher-heartbeat 20s
    claim "the daemons restart, the keys stay, and no request fails" \
        keeps public_keys no_request_fails 12 13 replaces_daemons on systemctl restart orch
    claim "networkd restarts" both restart_networkd
    claim "ufw is reloaded" both ufw_reload
    claim_traffic "after that restart and reload"
    claim "the link of debian13 is deleted" on 13 sh -ec 'ip link del "$(ip -brief link show type wireguard | cut -d " " -f 1)"'
    claim_traffic "after its repair"
    require "both guests reboot" guests_reboot 12 13 || return 0
    claim_traffic "after the reboot" 240
    claim "a capture shows no response after the reboot" captured 0
    claim "node ls shows no conditions" eventually 60 no_conditions
    claim "the encryption is switched off, and no request fails" no_request_fails 12 13 on 12 orch swarm update --encrypt=false
    claim "no link of WireGuard is left" not prints . both on ip -brief link show type wireguard
}

ufw_setup_for_peer() {
    local port peer=10.213.0.$((25 - $1))
    for port in "${cluster_ports[@]}"; do on "$1" ufw allow proto "${port#*/}" from $peer to any port "${port%/*}" || return; done
    on "$1" ufw allow proto esp from $peer
}

prints_wireguard() { prints '^ok +WireGuard' on "$1" orch system check; }

uses_kernel() { prints '^kernel$' on 12 orch node inspect --format '{{.Description.WireGuard.Implementation}}' "debian$1"; }

public_keys() { on 12 orch node inspect --format '{{.Description.WireGuard.Current.PublicKey}}' debian12 debian13; }

rotates_keys() {
    local before
    before=$(public_keys) && on 12 orch swarm update --encrypt-rotate && ! public_keys | grep -F "$before"
}

# captured COUNT: the capture has packets, and the number of those with the response matches the pattern.
# The client asks debian12, so all that debian13 sends of the response is between the nodes.
# AppArmor lets tcpdump read only files with the suffix .pcap.
captured() {
    on 13 rm -f /tmp/capture.pcap || return # tcpdump may not overwrite its former file (fs.protected_regular)
    while_asking "ask 12 13" on 13 sh -c 'timeout 15 tcpdump -i "$(cd /sys/class/net; echo en*)" -U -w /tmp/capture.pcap udp; true' &&
        prints UDP on 13 tcpdump -qnr /tmp/capture.pcap && prints "^$1\$" on 13 sh -c 'grep -ac hello /tmp/capture.pcap; true'
}
