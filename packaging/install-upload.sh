#!/bin/sh
# Run as root by "orch setup", "orch node add" and "orch node upgrade": installs a file that they have uploaded beside this script.
#
#   install-upload.sh orch.deb|orch.rpm|orch.tar.gz|orch SHA256 [SHA256-OF-THE-PROGRAM]
#
# The running daemon is restarted last, when all files are in place. Prints one line, with the version that runs.
set -eu
umask 022
cd "$(dirname "$0")"
PATH=$PATH:/usr/sbin:/sbin
# shellcheck source=packaging/lifecycle.sh
. ./lifecycle.sh
# shellcheck source=packaging/dependencies.sh
. ./dependencies.sh
file=$PWD/$1 checksum=$2 digest=${3-}

# The connection may be lost at any time, and a write to it would then kill dpkg. So programs write to a log, and only subshells write
# to the connection, which is at the descriptors 7 (errors) and 8 (output).
exec 7>&2 8>&1 >log 2>&1 </dev/null
note() { (echo "$(uname -n): $*" >&7) || true; }
fail() {
    tail -n 20 log | sed 's/^/    /' >&7 || true
    note "$*"
    exit 1
}

sha256() { sha256sum "$1" 2>/dev/null | cut -c 1-64; }

running_digest() { sha256 "/proc/$(systemctl show -P MainPID orch.service)/exe"; }

# All downloads come first, so that a mirror's failure changes nothing.
install_deb() {
    set -- --reinstall --allow-downgrades "$file"
    finish_dpkg
    # A new server has no package lists, or old ones. An upgrade seldom needs them.
    if [ ! -e $program ] || ! apt_install --download-only "$@"; then
        apt_update
        if ! apt_install --download-only "$@"; then
            set -- --no-install-recommends "$@"
            apt_install --download-only "$@" || fail "apt cannot install the package or what it depends on; its messages are above"
            note "apt cannot download the recommended packages, such as restic for backups: orch is installed without them"
        fi
    fi
    apt_install "$@" || fail "apt failed; its messages are above"
}

# dnf adds the dependencies, but skips a package whose version is installed, and needs its repositories.
install_rpm() {
    set -- rpm --upgrade --oldpackage --replacepkgs --replacefiles "$file"
    if [ ! -e $program ] || ! when_unlocked "$@" --test; then
        ! when_unlocked dnf install -y "$file" || return 0
    fi
    when_unlocked "$@" || fail "the RPM cannot be installed; the messages are above"
}

install_directory() { # DIRECTORY
    install_libraries
    sh "$1/install.sh" --quiet 7>&- 8>&- 9>&- || fail "install.sh failed; its messages are above"
}

install_file() {
    [ "$(sha256 "$file")" = "$checksum" ] || fail "the uploaded file is damaged, so nothing is installed: run the command again"
    case $file in
    *.deb) install_deb ;;
    *.rpm) install_rpm ;;
    *.tar.gz)
        mkdir unpacked
        build=$(tar -tzf "$file" | sed -n '1s/^orch-\(.*\)-linux-.*/\1/p')
        tar -xzmf "$file" -C unpacked --strip-components 1 --no-same-owner || fail "the tarball cannot be unpacked"
        install_directory unpacked
        echo "$build" >/usr/local/share/orch/build # for the next upgrade, because builds of one version print the same version
        ;;
    *) install_directory . ;;
    esac
}

case $file in
*.deb | *.rpm) program=/usr/bin/orch ;;
*) program=/usr/local/bin/orch ;;
esac

# A client that has lost its connection sees by this lock that the installation goes on, so nothing slow comes before it.
exec 9>/run/orch-install.lock
if flock -n 9; then
    install_file
else
    note "waiting for an earlier installation of orch, which is still running"
    flock 9
    [ "$(running_digest)" = "${digest:-unknown}" ] || install_file
fi

installed=$(sha256 $program)
[ "$installed" = "${digest:-$installed}" ] || fail "$program is not the release's program after the installation"
# A package's script ignores a daemon that does not start, and leaves a stopped daemon stopped.
if [ "$(running_digest)" != "$installed" ]; then
    systemctl reset-failed orch.service || true
    systemctl restart orch.service || fail "the daemon did not start: 'journalctl -u orch' there says why"
    [ "$(running_digest)" = "$installed" ] || fail "orch.service does not run $program: see 'systemctl cat orch' there"
fi
echo "orch $($program --version | sed 's/.* //') runs" >&8
