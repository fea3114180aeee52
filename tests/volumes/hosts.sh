# shellcheck shell=bash
# Sourced by prove: a lab whose hosts each have a file system of their own, so that a power cut loses what was not synced.
hosts=(host1 host2 host3 host4)
away=()

lab() { "${binary:?}" lab "$1" --root "$work" --name "volumes$$" "${@:2}"; } # VERB ARGUMENTS…
socket() { lab env "$1" | grep -o -m 1 "unix://[^\"' ]*" | head -n 1; }
on() { timeout 300 "$binary" -H "${sockets[$1]}" "${@:2}"; }
address() { echo "192.168.200.1${1#host}"; }
data_root() { echo "$work/volumes$$/hosts/$1/data"; }

# A manager that is neither off nor cut off.
manager() { printf '%s\n' host1 host2 host3 | grep -vxF -m 1 -f <(printf '%s\n' none "${away[@]}"); }
orch() { on "$(manager)" "$@"; }
api() { curl -fsS --max-time 20 --unix-socket "${sockets[$(manager)]#unix://}" "http://orch$1"; }
leader() { orch node ls --format '{{.Hostname}} {{.ManagerStatus}}' | sed -n 's/ Leader$//p'; }
are_nodes_ready() { [ "$(orch node ls --format '{{.Status}}' | grep -c Ready)" = ${#hosts[@]} ]; }

until_true() {
    local end=$((SECONDS + 180))
    until "$@" 2>>"$work/errors"; do
        [ $SECONDS -lt $end ] || { echo "not within three minutes: $*" >&2; return 1; }
        sleep 0.1
    done
}

format_disk() {
    rm -f "$work/$1.img"
    truncate -s 8G "$work/$1.img"
    mkfs.ext4 -q -E lazy_itable_init=1,lazy_journal_init=1 "$work/$1.img"
}

# A new device each time: another mount namespace may still hold the file system that was shut down.
mount_disk() {
    local device
    device=$(losetup --find --show "$work/$1.img")
    mount -o noinit_itable "$device" "$(data_root "$1")"
    losetup --detach "$device" # takes effect with the last unmount
}

start_hosts() {
    local host
    work=$(mktemp -d /tmp/orch-volumes-XXXXXX)
    declare -gA sockets
    trap stop_hosts EXIT
    # Shared, so that a disk that is unmounted here is unmounted in the other hosts too.
    mount --bind --make-shared "$work" "$work"
    lab up ${#hosts[@]} >/dev/null
    lab stop "${hosts[@]}" >/dev/null
    for host in "${hosts[@]}"; do
        format_disk "$host"
        mv "$(data_root "$host")" "$work/first"
        mkdir "$(data_root "$host")"
        mount_disk "$host"
        cp -a "$work/first/." "$(data_root "$host")"
        sync -f "$(data_root "$host")"
        rm -r "$work/first"
    done
    lab start >/dev/null
    for host in "${hosts[@]}"; do sockets[$host]=$(socket "$host"); done
    until_true are_nodes_ready
}

stop_hosts() {
    local status=$?
    stop_clients
    if [ $status != 0 ]; then
        { orch service ps --no-trunc proof_db; api /orch/volumes; } >&2 || true
        [ -z "${KEEP-}" ] || { say "the lab is kept: --root $work --name volumes$$"; return; }
    fi
    lab stop "${hosts[@]}" >/dev/null || true
    findmnt -rn -o TARGET | grep -F "$work/" | xargs -r umount --lazy
    lab down >/dev/null
    umount --lazy "$work"
    rm -rf "$work"
}

disconnect() {
    away=("$1")
    lab cut "$1" >/dev/null
}

reconnect() {
    lab heal >/dev/null
    until_true are_nodes_ready
    away=()
}

# The disk goes first, because the end of a host's mounts syncs it. The cut hides the I/O errors in between from the other hosts.
power_off() {
    local host
    away=("$@")
    for host; do lab cut "$host" >/dev/null; done
    for host; do xfs_io -x -c shutdown "$(data_root "$host")"; done
    lab stop "$@" >/dev/null
    for host; do until_true umount "$(data_root "$host")"; done
}

power_on() {
    local host
    for host; do mount_disk "$host"; done
    lab heal >/dev/null
    lab start "$@" >/dev/null
    away=()
    until_true are_nodes_ready
}
