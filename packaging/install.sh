#!/bin/sh
# Installs orch from the directory of this script, or upgrades it. Containers keep running through an upgrade.
#
#   ./install.sh            installs the program and its manual below /usr/local (or $PREFIX), and the unit orch.service;
#                           starts the daemon, or restarts it if something has changed
#   ./install.sh --quiet    the same, without the next steps
#   ./install.sh remove     stops the daemon and the containers, and removes the program; the data and the settings stay
#   ./install.sh purge      removes the data and the settings too, which cannot be undone
set -eu
umask 022
cd "$(dirname "$0")"
# shellcheck source=packaging/lifecycle.sh
. ./lifecycle.sh
# shellcheck source=packaging/dependencies.sh
. ./dependencies.sh
PATH=$PATH:/usr/sbin:/sbin
prefix=${PREFIX:-/usr/local}
program=$prefix/bin/orch
unit=/etc/systemd/system/orch.service
containers_unit=/etc/systemd/system/orch-containers.service
pages=$prefix/share/man/man1
manual=$prefix/share/doc/orch
profiles=$prefix/share/orch
completion=$prefix/share/bash-completion/completions/orch
restart_scripts=/etc/needrestart/restart.d

fail() { echo "install.sh: $*" >&2; exit 1; }

# Files are replaced by a rename, because the old program may be running. Both functions set $changed.
changed=
install_program() {
    ! cmp -s orch "$program" || return 0
    mkdir -p "$prefix/bin"
    install -m 755 orch "$program.new"
    # It is tried there, because this directory may be mounted with noexec.
    if ! "$program.new" --version >/dev/null; then
        rm "$program.new"
        fail "this build of orch does not run here: it is for another CPU architecture, or needs .NET or a newer C library"
    fi
    if ! "$program.new" daemon --help 2>&1 | grep -q -e --data-root; then
        rm "$program.new"
        fail "this program has no daemon: a server needs the servers' program, not the client"
    fi
    mv "$program.new" "$program"
    changed=yes
}

install_unit() { # PATH
    mkdir -p "$(dirname "$1")"
    sed "s#/usr/bin/orch#$program#g" "$(basename "$1")" >"$1.new"
    if cmp -s "$1.new" "$1"; then rm "$1.new"; else mv "$1.new" "$1" && changed=yes; fi
}

install_drop_ins() {
    for template in $(vpn_templates); do
        cmp -s vpn.conf "/etc/systemd/system/$template.service.d/orch.conf" && continue
        install -D -m 644 vpn.conf "/etc/systemd/system/$template.service.d/orch.conf"
        changed=yes
    done
}

remove_drop_ins() {
    for template in $(vpn_templates); do
        rm -f "/etc/systemd/system/$template.service.d/orch.conf"
        rmdir "/etc/systemd/system/$template.service.d" 2>/dev/null || true
    done
}

remove_pages() {
    for page in "$pages"/orch.1 "$pages"/orch-*.1; do
        if grep -qs '^\.TH "ORCH[^"]*" 1 "" "orch ' "$page"; then rm "$page"; fi # other programs may have such names
    done
}

install_documents() {
    if [ -n "$changed" ]; then
        remove_pages
        "$program" system manual "$pages" 2>/dev/null || note "this version has no manual pages"
        mkdir -p "$(dirname "$completion")"
        "$program" completion bash >"$completion"
    fi
    mkdir -p "$profiles"
    install -m 644 orch.ufw orch.xml "$profiles/"
    if [ -d $restart_scripts ] && [ -e needrestart ]; then
        install -m 755 needrestart $restart_scripts/orch.service
        install -m 755 needrestart $restart_scripts/orch-proxy.service
    fi
    [ -d doc ] || return 0 # "orch node add" sends no manual
    rm -rf "$manual"
    mkdir -p "$(dirname "$manual")"
    cp -RP doc "$manual"
    chmod -R go+rX "$manual"
}

install_all() {
    first=
    [ -e "$program" ] || [ -e $unit ] || first=yes
    install_libraries
    install_program
    create_group
    [ -z "$first" ] || create_settings daemon.json
    install_unit $containers_unit
    install_unit $unit
    install_drop_ins
    install_documents
    ! command -v systemctl >/dev/null || systemctl enable --quiet orch.service
    if has_systemd; then
        # An earlier run may have ended before it restarted the daemon.
        running=$(readlink "/proc/$(systemctl show -P MainPID orch.service)/exe" || true)
        if [ -z "$changed" ] && [ "$running" = "$program" ]; then action=start; else action=restart; fi
        start_daemon systemctl $action
        echo "orch $("$program" --version | sed 's/.* //') runs. It starts at every boot."
    elif [ -z "$first" ] && [ -n "$changed" ]; then
        note "systemd is not running: restart the daemon yourself, so that it runs the new program"
    fi
}

remove_all() { # remove|purge
    [ ! -e $unit ] || stop_daemon systemctl "$program"
    if [ -x "$program" ] && [ "$1" = purge ]; then
        "$program" system teardown --yes || fail "the data is not deleted; '$0 remove' removes only the program"
    elif [ -x "$program" ]; then
        stop_containers "$program"
    elif [ -d $data ] && [ "$1" = purge ]; then
        delete_data
    fi
    if [ -e $unit ] && command -v systemctl >/dev/null; then systemctl disable --quiet orch.service; fi
    rm -rf $unit $containers_unit "$program" "$completion" "$manual" "$profiles/orch.ufw" "$profiles/orch.xml" "$profiles/build"
    rm -f $restart_scripts/orch.service $restart_scripts/orch-proxy.service
    rmdir "$profiles" 2>/dev/null || true
    remove_pages
    remove_drop_ins
    reload_units
    [ "$1" != purge ] || delete_settings
    if [ "$1" = remove ] || [ -e $data/orch-data-root ]; then
        echo "orch is removed. Its data is in $data."
    else
        echo "orch is removed, with its data."
    fi
}

[ $# -le 1 ] || fail "too many arguments: write nothing, --quiet, remove or purge"
[ "$(id -u)" = 0 ] || fail "this needs root: sudo $0 ${1-}"
case $(package_format) in
deb) fail "orch is installed here from its Debian package: upgrade or remove that with apt" ;;
rpm) fail "orch is installed here from its RPM: upgrade or remove that with dnf or rpm" ;;
esac
case ${1-install} in
install) install_all; [ -z "$first" ] || print_next_steps "$manual" ;;
--quiet) install_all ;;
remove | purge) remove_all "$1" ;;
*) fail "unknown argument '$1': write nothing, --quiet, remove or purge" ;;
esac
