# shellcheck shell=bash disable=SC2154,SC2016
# The parts "contents", "deb", "rpm" and "tarball". Sourced by tests/platforms/packaging/prove.

settings=/etc/orch/daemon.json

part_contents() {
    local deb=/srv/orch/build/packages/orch_9.1.0_amd64.deb rpm=/srv/orch/build/packages/orch-9.1.0-1.x86_64.rpm
    local maintainer='A & B 100% <ab@example.org>'
    [ "$(uname -m)" = x86_64 ] || deb=${deb/amd64/arm64} rpm=${rpm/x86_64/aarch64}
    require "the packages are built under a strict umask" \
        step sh -c 'umask 077; ORCH_PACKAGE_MAINTAINER=$0 /srv/orch/scripts/package' "$maintainer" || return 0
    claim "they are a .deb, a tarball and an RPM, in this order" \
        prints '^deb gz rpm$' sh -c 'sed -n "s#^/.*\.##p" "$0" | xargs' "$work/output"
    claim "the .deb depends on the C library of its binary, and on those that it opens" \
        prints '^libc6 \(>= 2\.[0-9.]+\), libsqlite3-0, libssl3 \| libssl3t64, libzstd1,' on dpkg-deb --field "$deb" Depends
    claim "so does the RPM" prints 'GLIBC_2.*libsqlite3.so.0.*libssl.so.3.*libzstd.so.1' on sh -c 'rpm -qpR "$0" | xargs' "$rpm"
    claim "the .deb names its maintainer" prints "^$maintainer\$" on dpkg-deb --field "$deb" Maintainer
    claim "so does the RPM" prints "^$maintainer\$" on rpm -qp --queryformat '%{PACKAGER}' "$rpm"
    claim "everyone can read every file" not prints '^.{7}-' on sh -c 'dpkg-deb -c "$0"; rpm -qlvp "$1"' "$deb" "$rpm"
    claim "an unknown option is refused" refuses "unknown option '--arm'" /srv/orch/scripts/package --arm
    claim "an unknown format is refused" refuses "'apk' is not" env ORCH_PACKAGE_FORMATS=apk /srv/orch/scripts/package
    claim "a bad version is refused" refuses "'v1/2' is not a version" env ORCH_PACKAGE_VERSION=v1/2 /srv/orch/scripts/package
    claim "another program is refused" refuses "is not orch" /srv/orch/scripts/package /bin/true
}

claim_first_installation() { # MANUAL-DIRECTORY
    claim "it starts the daemon" called 'systemctl.* (re)?start .*orch.service'
    claim "it says what to do next" said 'orch swarm init'
    claim "it names the manual" said "$1/README.md"
    claim "the manual and the examples are complete" on sh -ec 'diff -r --no-dereference /srv/orch/docs "$0/docs"
        diff -r --no-dereference /srv/orch/examples "$0/examples"; [ -x "$0/examples/images/hello/serve" ]' "$1"
    claim "logs have a limit" prints '"max-size"' on cat $settings
    claim "the group exists" on getent group orch
    on sh -c 'echo "{\"debug\": true}" >"$0"' $settings
    data_create
}

claim_upgrade() {
    claim "it restarts the daemon" called 'systemctl.*restart .*orch.service'
    claim "it stops no container" not called 'teardown|systemctl.* stop '
    claim "it does not repeat the next steps" not said 'orch swarm init'
    claim "the settings stay" prints '^\{"debug": true\}$' on cat $settings
}

claim_removal() { # PREFIX
    claim "it stops the daemon, then the containers" \
        prints 'systemctl.* stop .*orch system teardown --keep-data --yes' xargs -a "$host/run/calls"
    claim "the program and the manual are gone" absent "$1/bin/orch" "$1/share/doc/orch" "$1/share/orch"
    claim "the data and the settings stay" exists /var/lib/orch/volumes $settings
}

claim_purge() {
    claim "the data and the settings are gone" absent /var/lib/orch/volumes /etc/orch
    claim "the operator's file stays" exists /var/lib/orch/mine
    claim "the group is gone" not on getent group orch
}

# Up to version 0.10.0, daemon.json was a conffile without settings.
install_conffile_package() {
    on sh -ec 'mkdir -p /tmp/old/DEBIAN /tmp/old/etc/orch; cd /tmp/old
        echo "{}" >etc/orch/daemon.json; echo /etc/orch/daemon.json >DEBIAN/conffiles
        printf "Package: orch\nVersion: 0.10.0\nArchitecture: all\nMaintainer: Test\nDescription: old\n" >DEBIAN/control
        dpkg-deb -Znone --build . ../old.deb; dpkg --install ../old.deb'
}

part_deb() {
    local first second
    first=$(package deb) second=$(package deb 9.1.1)
    require "the .deb installs" step dpkg --install "$first" || return 0
    claim_first_installation /usr/share/doc/orch
    claim "the tarball is refused beside it" refuses "from its Debian package" sh /srv/orch/packaging/install.sh
    claim "an upgrade installs" step dpkg --install "$second"
    claim_upgrade
    claim "it is removed" step dpkg --remove orch
    claim_removal /usr
    claim "it installs again" step dpkg --install "$second"
    claim "'node rm --wipe' purges it" step sh /srv/orch/packaging/wipe.sh
    claim_purge

    require "a package that owns daemon.json installs" install_conffile_package || return 0
    claim "its upgrade asks no question" step dpkg --install "$first"
    claim "its empty settings stay" prints '^\{\}$' on cat $settings
    on dpkg --purge orch >/dev/null
    require "that package installs again" install_conffile_package || return 0
    on sh -c 'echo "{\"debug\": true}" >"$0"' $settings
    claim "with changed settings, its upgrade asks no question either" step dpkg --install "$first"
    claim_upgrade
}

# Debian's rpm knows none of the installed packages. This one provides what they do, so that rpm checks the dependencies.
install_base_rpm() {
    cat >"$host/tmp/base.spec" <<END
Name: base
Version: 1
Release: 1
Summary: base
License: none
Provides: /bin/sh, /usr/sbin/groupadd, libsqlite3.so.0()(64bit), libssl.so.3()(64bit), libzstd.so.1()(64bit)
Provides: $(/usr/lib/rpm/elfdeps --provides "$(gcc -print-file-name=libc.so.6)" | xargs)
Provides: ld-linux-aarch64.so.1()(64bit)
%description
%files
END
    on sh -ec 'rpmbuild --quiet -bb --define "_rpmdir /tmp/base" /tmp/base.spec; rpm --install /tmp/base/*/*.rpm'
}

part_rpm() {
    local first second
    first=$(package rpm 9.1.0~20260101.000000.abc) second=$(package rpm)
    claim "without its libraries the RPM is refused" refuses 'libsqlite3.so.0.* is needed' rpm -i "$first"
    require "the libraries install" install_base_rpm && require "the RPM installs" step rpm -i "$first" || return 0
    claim "it starts at every boot" called 'systemctl enable'
    claim_first_installation /usr/share/doc/orch
    claim "the tarball is refused beside it" refuses "from its RPM" sh /srv/orch/packaging/install.sh
    claim "the release is an upgrade of a build before it" step rpm -U "$second"
    claim_upgrade
    claim "its files are unchanged" on rpm --verify orch
    claim "it is removed" step rpm -e orch
    claim_removal /usr
    on groupadd docker
    claim "it installs again" step rpm -i "$second"
    claim "the settings stay" prints '^\{"debug": true\}$' on cat $settings
    claim "on a host with the group docker, it names that group" said 'usermod -aG docker USER'
    claim "'node rm --wipe' removes it" step sh /srv/orch/packaging/wipe.sh
    claim "that deletes the data" called '^orch system teardown --yes$'
    claim "the program and the settings are gone" absent /usr/bin/orch /etc/orch
}

unpack() { on sh -ec 'mkdir "$0"; tar -xzf "$1" -C "$0" --strip-components 1' "$1" "$(package tar)"; }

part_tarball() {
    unpack /tmp/first
    commit_version 9.2.0
    unpack /tmp/second
    require "the tarball installs" step /tmp/first/install.sh || return 0
    claim_first_installation /usr/local/share/doc/orch
    claim "an upgrade installs" step /tmp/second/install.sh
    claim_upgrade
    on rm $settings
    claim "an upgrade of a host without settings creates none" on sh -ec '/tmp/second/install.sh; [ ! -e "$0" ]; echo {} >"$0"' $settings
    on sh -c 'printf "\177ELF\0\0" >/tmp/first/orch'
    claim "a program that does not run is refused" refuses "does not run here" /tmp/first/install.sh
    claim "the installed one stays" prints 9.2.0 on orch --version
    claim "a package installs beside it" step dpkg --install "$(package deb)"
    claim "it warns that it has no effect" said 'still runs /usr/local/bin/orch'
    on dpkg --remove orch >/dev/null
    claim "the tarball is removed" step /tmp/second/install.sh remove
    claim_removal /usr/local
    claim "it is purged after that" step /tmp/second/install.sh purge
    claim_purge

    rm -r "$host/run/systemd"
    claim "it installs without systemd" step /tmp/second/install.sh
    claim "it says how to start the daemon" said '^ +orch daemon '
    claim "'node rm --wipe' removes it" step sh /srv/orch/packaging/wipe.sh
    claim "the program and the settings are gone" absent /usr/local/bin/orch /etc/orch /etc/systemd/system/orch.service
    claim "'node add' installs it" step /tmp/second/install.sh --quiet
    claim "that names no next steps" not said 'swarm init'
    claim "logs have a limit" prints '"max-size"' on cat $settings
}
