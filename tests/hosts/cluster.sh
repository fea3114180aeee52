# shellcheck shell=bash disable=SC2154,SC2016
# The parts "ufw", "firewalld" and "upgrade": a cluster of both guests runs a stack, through what happens to servers.
# Sourced by scripts/prove-hosts.

part_ufw() { prove_cluster ufw; }

part_firewalld() { prove_cluster firewalld; }

prove_cluster() { # FIREWALL
    guests_start 12 13
    package_create first "$binary" '~1'
    package_create later "$binary" '~2'
    require "$1 allows only the documented ports" both "$1_setup" || return 0
    require "the package installs, and systemd runs the daemon" both package_install first || return 0
    claim "system check finds nothing wrong" both on orch system check
    start_stack || return 0
    claim_traffic "at first"
    claim "that traffic is encrypted" both has_encrypted
    claim "the neighbour table is larger than the kernel's default" both has_large_neighbour_table
    claim "containers run under the AppArmor profile orch-default" both is_confined
    claim "node ls shows no conditions" eventually 60 no_conditions
    prove_socket
    prove_disturbances "$1"
    prove_return
    claim "node ls shows FirewallBlocks when the tunnels' port is closed" shows_closed_port "$1"
    claim "the condition ends when the port is open again" ends_condition "$1"
    # An emulated daemon is away for half a minute. Past three heartbeats its node is down and gets no clients (docs/guide/nodes.md).
    claim "the heartbeat period is set for emulated hosts" on 12 orch swarm update --dispatcher-heartbeat 20s
    claim "a later package upgrades both, the containers stay, and no request fails" \
        keeps containers no_request_fails 12 13 replaces_daemons package_install later
    claim_traffic "after the upgrade"
    require "both guests reboot" guests_reboot 12 13 || return 0
    claim_traffic "after the reboot" 240
    claim "node ls shows no conditions after all that" eventually 60 no_conditions
}

# The former release need not work on stock hosts. Its tasks must run on, and work once the daemons are new.
part_upgrade() {
    guests_start 12 13
    package_create former "$former"
    package_create later "$binary"
    require "ufw allows only the documented ports" both ufw_setup || return 0
    require "the former release installs" both package_install former || return 0
    sed '/docker.sock/d' "$root/tests/hosts/stack.yml" >"$work/stack.yml"
    start_stack "$work/stack.yml" || return 0
    claim "the worker is upgraded, and its container stays" keeps containers package_install 13 later
    claim "the former manager has both nodes" eventually 60 nodes_ready 2
    claim "the manager is upgraded, and its container stays" keeps containers package_install 12 later
    claim_traffic "after the upgrade from the former release"
    claim "node ls shows no conditions" eventually 60 no_conditions
}

start_stack() { # [FILE]
    start_swarm && require "a stack with published ports and an encrypted network is deployed" stack_deploy "$@"
}

prove_socket() {
    claim "/var/run/docker.sock leads to orch" prints shop_west on 12 curl -fsS --unix-socket /var/run/docker.sock http://orch/services
    claim "a task reaches the API through its mount of that socket" prints shop_west ask 12 12 cgi-bin/api
    claim "the daemons restart, and the containers stay" keeps containers replaces_daemons on systemctl restart orch
    claim "the task reaches the new daemon" eventually 60 prints shop_west ask 12 12 cgi-bin/api
}

prove_disturbances() { # FIREWALL
    claim "networkd restarts" both restart_networkd
    claim_traffic "after that restart"
    claim "$1 is reloaded" both "$1_reload"
    claim_traffic "after that reload"
    claim "the links go down and up" both on sh -ec 'cd /sys/class/net; ip link set en* down; sleep 3; ip link set en* up'
    claim_traffic "after the links are back"
}

# The other host has counted the packets of the old association. A new one that counts from 1 again would be dropped as a replay.
prove_return() {
    claim "the tasks exchange many packets" many_requests
    claim "debian13 leaves the encrypted network" leave_network
    claim "debian13 gets a task on it again" on 12 orch service scale shop_east=1
    claim "that task talks across the network at once" eventually 30 tasks_talk
}

many_requests() { for _ in {1..20}; do tasks_talk || return; done; }

# A host may keep its associations for a while, or for as long as its key lives. Both are right.
leave_network() {
    on 12 orch service scale shop_east=0 && eventually 60 not prints . on 13 orch ps -q || return
    eventually 20 not prints esp on 13 ip xfrm state || echo "debian13 keeps its associations"
}

restart_networkd() { on "$1" systemctl restart systemd-networkd && on "$1" /lib/systemd/systemd-networkd-wait-online --any; }

daemon_pid() { on "$1" systemctl show --property MainPID --value orch; }

replaces_daemons() { # FUNCTION [ARGUMENT…], as for "both"
    local west east
    west=$(daemon_pid 12) && east=$(daemon_pid 13) && both "$@" && [ "$(daemon_pid 12)" != "$west" ] && [ "$(daemon_pid 13)" != "$east" ]
}

has_encrypted() { prints '^\s+[1-9][0-9]*\(bytes\)' on "$1" ip -s xfrm state; }

has_large_neighbour_table() {
    on "$1" sh -exc 'cd /proc/sys/net/ipv4/neigh/default
        [ "$(cat gc_thresh1)" -gt 128 ]; [ "$(cat gc_thresh2)" -gt 512 ]; [ "$(cat gc_thresh3)" -gt 1024 ]'
}

is_confined() { prints '^orch-default \(enforce\)' ask "$1" "$1" cgi-bin/profile; }

no_conditions() {
    local types nodes
    types=$(sed -n 's/.*const string .* = "\(.*\)";/\1/p' "$root/src/Shared/Model/NodeCondition.cs")
    nodes=$(on 12 orch node ls) || return
    echo "$nodes"
    [ "$(grep -c Ready <<<"$nodes")" = 2 ] || return
    if grep -qF "$types" <<<"$nodes"; then on 12 orch node inspect --pretty debian12 debian13 | grep -F "$types"; return 1; fi
}

shows_closed_port() { "$1_close" 13 4789/udp && eventually 90 prints 'debian13.*FirewallBlocks' on 12 orch node ls; }

ends_condition() { "$1_open" 13 4789/udp && eventually 90 no_conditions; }
