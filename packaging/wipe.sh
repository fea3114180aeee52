#!/bin/sh
# Run by "orch node rm --wipe": removes orch with its data and settings, however it was installed.
set -eu
cd "$(dirname "$0")"
# shellcheck source=packaging/lifecycle.sh
. ./lifecycle.sh
# shellcheck source=packaging/dependencies.sh
. ./dependencies.sh
fail() { note "$*"; exit 1; }

case $(package_format) in
deb)
    echo 'orch orch/purge-data boolean true' | debconf-set-selections
    when_unlocked apt-get purge -y orch 2>&1
    ;;
rpm)
    stop_daemon systemctl /usr/bin/orch
    /usr/bin/orch system teardown --yes
    when_unlocked rpm --erase orch
    delete_settings
    echo "orch is removed, with its data."
    ;;
*) exec sh install.sh purge ;;
esac
