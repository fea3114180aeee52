# shellcheck shell=bash disable=SC2154,SC2016
# The part "upload". Sourced by tests/platforms/packaging/prove.

# Puts the scripts and the file where HostInstaller puts them, and sets $upload to its command.
prepare_upload() { # NAME FILE [PROGRAM]
    rm -rf "$host/var/tmp/upload"
    mkdir "$host/var/tmp/upload"
    cp "$root"/packaging/{*.sh,*.service,vpn.conf,daemon.json,firewall/*} "$host/var/tmp/upload/"
    install -m 644 "$host$2" "$host/var/tmp/upload/$1"
    upload=(sh /var/tmp/upload/install-upload.sh "$1" "$(checksum "$2")" ${3:+"$(checksum "$3")"})
}

checksum() { sha256sum <"$host$1" | cut -c 1-64; }

runs() { on sh -c 'cmp "/proc/$(cat /run/main-pid)/exe" "$0"' "$1"; } # PROGRAM

uploads() { prepare_upload "$@" && step "${upload[@]}" && said '^orch 9.1.0 runs$' && runs "$3"; } # NAME FILE PROGRAM

# Two builds of one version, each as /tmp/BUILD and /tmp/BUILD.FORMAT.
make_builds() { # FORMAT
    local build
    for build in first second; do
        on gcc -DVERSION='"9.1.0"' "-Wl,--defsym=$build=0" -o "/tmp/$build" /opt/stand-ins/orch.c
        on mv "$(on env ORCH_PACKAGE_FORMATS="$1" /srv/orch/scripts/package "/tmp/$build" | tail -n 1)" "/tmp/$build.$1"
    done
}

# Holds dpkg's lock, as unattended-upgrades does, until an installation says that it waits.
hold_dpkg_lock() {
    : >"$work/output"
    python3 -c 'import fcntl, sys, time
lock = open(sys.argv[1], "w")
fcntl.lockf(lock, fcntl.LOCK_EX)
open(sys.argv[2] + ".locked", "w")
while "waiting for" not in open(sys.argv[2]).read(): time.sleep(0.05)' "$host/var/lib/dpkg/lock-frontend" "$work/output" &
    until [ -e "$work/output.locked" ]; do sleep 0.05; done
}

part_upload() {
    mount -o remount,noexec "$host/var/tmp"
    make_builds deb
    prepare_upload orch.deb /tmp/first.deb
    echo >>"$host/var/tmp/upload/orch.deb"
    claim "a damaged upload is refused" refuses "the uploaded file is damaged" "${upload[@]}"

    hold_dpkg_lock
    touch "$host/var/lib/dpkg/updates/0000" # as dpkg leaves it when it is killed
    require "a .deb installs without package lists, after a lock and an interrupted dpkg" \
        uploads orch.deb /tmp/first.deb /tmp/first || return 0
    claim "it says that it waits" said 'waiting for another program that installs packages'
    prepare_upload orch.deb /tmp/second.deb /tmp/second
    : >"$host/run/calls"
    on "${upload[@]}" | true || true
    claim "another build of that version installs, although nobody reads the output" runs /tmp/second
    claim "the daemon is restarted once" prints '^1$' grep -c 'restart orch.service' "$host/run/calls"
    touch "$host/run/broken-daemon"
    prepare_upload orch.deb /tmp/first.deb /tmp/first
    claim "a daemon that does not start is an error" refuses "the daemon did not start" "${upload[@]}"
    rm "$host/run/broken-daemon"
    on dpkg --purge orch >/dev/null

    make_builds tar
    claim "a tarball installs from a directory with noexec" uploads orch.tar.gz /tmp/first.tar /tmp/first
    claim "a bare program replaces it" uploads orch /tmp/second /tmp/second
    on gcc -DVERSION='"9.1.0"' -DCLIENT -o /tmp/client /opt/stand-ins/orch.c
    prepare_upload orch /tmp/client
    claim "the client is refused in its place" refuses "has no daemon" "${upload[@]}"
    prepare_upload orch /tmp/second /tmp/second
    : >"$work/output"
    flock "$host/run/orch-install.lock" sh -c 'touch "$0.running"; until grep -q waiting "$0"; do sleep 0.05; done' "$work/output" &
    until [ -e "$work/output.running" ]; do sleep 0.05; done
    claim "a repeated attempt waits for the first" prints 'waiting for an earlier installation' step "${upload[@]}"
    claim "it restarts nothing" not called restart
    on sh /srv/orch/packaging/install.sh purge >/dev/null

    make_builds rpm
    require "the host gets RPMs" install_base_rpm || return 0
    claim "an RPM installs" uploads orch.rpm /tmp/first.rpm /tmp/first
    claim "another build of that version replaces it" uploads orch.rpm /tmp/second.rpm /tmp/second
}
