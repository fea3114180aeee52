# shellcheck shell=bash disable=SC2154,SC2016
# The part "volumes": the freezer of cgroup v2, and restic as a child of the daemon's unit. Sourced by scripts/prove-hosts.

part_volumes() {
    guests_start 12 13
    package_create first "$binary"
    require "ufw allows only the documented ports" both ufw_setup || return 0
    require "the package installs" both package_install first || return 0
    start_swarm || return 0
    require "a stack with a volume, a standby copy and a backup is deployed on debian13" deploy_counter || return 0
    claim "debian12 gets a standby copy" eventually 120 volume_is '.Status.Standbys | length == 1'
    claim "restic backs the volume up" on 12 orch volume backup shop_data
    claim "restic restores it" on 12 orch volume restore shop_data
    claim "the task counts on after the restore" eventually 120 is_counting 13
    claim "a drain moves the volume to debian12 and back" drain_both
    claim "a reboot of debian13 moves the volume to debian12" reboot_primary 13 12
    claim "a reboot of debian12, the only manager, moves it back" reboot_primary 12 13
    claim "debian12 gets a standby copy of the present epoch" eventually 120 has_present_copy
    claim "the daemon of debian13 stops for longer than a lease" on 13 sh -ec 'systemctl stop orch; sleep 20'
    claim "its task counts on" is_counting 13
    claim "the daemon of debian13 starts again" on 13 systemctl start orch
    claim "its failover is no longer suspended" eventually 60 not prints FailoverSuspended on 12 orch node ls
    claim "the daemon of debian13 crashes, and stays away" on 13 sh -ec 'kill -KILL "$(cat /run/orch/orch.pid)"; systemctl stop orch'
    claim "the task goes on from the copy on debian12" eventually 180 is_counting 12
    claim "the task on debian13 is frozen" not is_counting 13
    claim "the daemon of debian13 starts" on 13 systemctl start orch
    claim "debian13 keeps its diverged data" eventually 120 volume_is '.Epoch as $epoch | any(.FormerCopies[]; .Epoch == $epoch - 1 and .KeptAs)'
    claim "the frozen task is gone" eventually 60 not prints . on 13 orch ps -q
}

deploy_counter() {
    echo password | on_with_input 12 orch secret create password - || return
    on 12 orch node update --availability pause debian12 || return
    stack_deploy /dev/stdin <<'END' || return
services:
  counter:
    image: web:1
    command: [sh, -c, 'while :; do echo >>/data/count; busybox sleep 1; done']
    stop_signal: KILL
    volumes: [data:/data]
volumes:
  data:
    x-orch: {copies: 1, every: 10s, backup: {to: /var/backups/shop, password: password}}
secrets:
  password: {external: true}
END
    on 12 orch node update --availability active debian12
}

volume_is() { on 12 curl -fsS --unix-socket /var/run/docker.sock http://orch/orch/volumes/shop_data | jq -e ".Volume | (., ($1))"; }

count() { on "$1" stat --format %s /var/lib/orch/volumes/shop_data/_data/count; }

is_counting() {
    local before
    before=$(count "$1") && sleep 3 && [ "$(count "$1")" -gt "$before" ]
}

has_present_copy() { volume_is '.Epoch as $epoch | any(.Status.Standbys[]?; .Epoch == $epoch)'; }

reboot_primary() { # FROM TO
    eventually 240 has_present_copy && guests_reboot "$1" && eventually 180 is_counting "$2" &&
        eventually 120 volume_is '.Origin.Kind == "move"'
}

drain_both() { drain 13 12 && drain 12 13; }

drain() { # FROM TO
    local before
    before=$(count "$1") && on 12 orch node update --availability drain "debian$1" && eventually 180 is_counting "$2" &&
        [ "$(count "$2")" -gt "$before" ] && on 12 orch node update --availability active "debian$1"
}
