#!/bin/sh
# Installs orch from the folder of this script on a host with systemd, or upgrades it. Containers keep running over an upgrade.
#
#   ./install.sh            installs the program below /usr/local (or $PREFIX), the unit orch.service and, if there is none, /etc/orch/daemon.json;
#                           starts the daemon, or restarts it if something has changed
#   ./install.sh remove     stops the daemon and the containers, and removes the program; the data and the configuration stay
#   ./install.sh purge      removes the data and the configuration too, which cannot be undone
set -eu
cd "$(dirname "$0")"
prefix=${PREFIX:-/usr/local}
program=$prefix/bin/orch
unit=/etc/systemd/system/orch.service
manual=$prefix/share/man/man1

fail() { echo "install.sh: $*" >&2; exit 1; }
[ "$(id -u)" = 0 ] || fail "this needs root: sudo $0 ${1-}"
[ -d /run/systemd/system ] || fail "systemd does not run this host: copy the file orch into the PATH, and let the host's service manager run 'orch daemon'"

# A package has its own way to install and remove.
if [ -e /usr/bin/orch ] && command -v dpkg-query >/dev/null && dpkg-query -S /usr/bin/orch >/dev/null 2>&1; then
    fail "orch is installed here from its Debian package: upgrade or remove that with apt"
fi

# Replaces a file only if it differs, and by a rename, because the old program may be running. Sets $changed then.
changed=
put() { # FROM TO MODE
    if cmp -s "$1" "$2" 2>/dev/null; then return; fi
    mkdir -p "$(dirname "$2")"
    cp "$1" "$2.new"
    chmod "$3" "$2.new"
    mv "$2.new" "$2"
    changed=yes
}

# The libraries that the program opens by itself, by their Debian packages.
missing_libraries() {
    known=$(ldconfig -p)
    case $known in *libsqlite3.so.0*) ;; *) printf 'libsqlite3-0 ' ;; esac
    case $known in *libssl.so.3*) ;; *) printf 'libssl3 ' ;; esac
}

case ${1-install} in
install)
    missing=$(missing_libraries)
    if [ -n "$missing" ] && command -v apt-get >/dev/null; then
        # shellcheck disable=SC2086  # several names
        DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends $missing >&2 || fail "libraries are missing, and apt-get cannot install them: $missing"
        missing=$(missing_libraries)
    fi
    [ -z "$missing" ] || fail "libraries are missing; install what Debian calls $missing"
    getent group orch >/dev/null || groupadd --system orch
    put orch "$program" 755
    sed "s#/usr/bin/orch#$program#g" orch.service >orch.service.here
    put orch.service.here "$unit" 644
    rm -f orch.service.here
    [ -e /etc/orch/daemon.json ] || { before=$changed; put daemon.json /etc/orch/daemon.json 644; changed=$before; }
    if [ -n "$changed" ]; then
        "$program" system manual "$manual" 2>/dev/null || echo "install.sh: this release has no manual pages" >&2
        mkdir -p "$prefix/share/bash-completion/completions"
        "$program" completion bash >"$prefix/share/bash-completion/completions/orch"
        systemctl daemon-reload
    fi
    systemctl enable --quiet orch.service
    # A former run may have ended before it restarted the daemon.
    runs=$(readlink "/proc/$(systemctl show -P MainPID orch.service)/exe" || true)
    if [ -n "$runs" ] && { [ -n "$changed" ] || [ "$runs" != "$program" ]; }; then
        systemctl restart orch.service || fail "the new daemon does not start: 'journalctl -u orch' says why"
    else
        systemctl start orch.service || fail "the daemon does not start: 'journalctl -u orch' says why"
    fi
    echo "orch $("$program" --version | sed 's/.* //') runs. It starts at every boot."
    ;;
remove | purge)
    if [ -e "$unit" ]; then
        systemctl disable --quiet --now orch.service
    fi
    if [ -x "$program" ] && [ "$1" = purge ]; then
        "$program" system teardown --yes || fail "the data is not deleted; '$0 remove' removes only the program"
    elif [ -x "$program" ]; then
        # The teardown refuses a data root of others. That does not stop the removal, unless containers may be left running.
        "$program" system teardown --keep-data --yes || [ ! -S /run/orch/shim.sock ]
    fi
    rm -f "$unit" "$program" "$prefix/share/bash-completion/completions/orch"
    for page in "$manual"/orch.1 "$manual"/orch-*.1; do
        if grep -qs '^\.TH "ORCH[^"]*" 1 "" "orch ' "$page"; then rm "$page"; fi # other programs may have such names
    done
    systemctl daemon-reload
    if [ "$1" = purge ]; then
        rm -f /etc/orch/daemon.json
        rmdir /etc/orch 2>/dev/null || true # other files stay
        [ -n "$(getent group orch | cut -d: -f4)" ] || groupdel orch 2>/dev/null || true
        echo "orch is removed, with its data."
    else
        echo "orch is removed. Its data is in /var/lib/orch."
    fi
    ;;
*) fail "unknown word '$1': write nothing, remove or purge" ;;
esac
