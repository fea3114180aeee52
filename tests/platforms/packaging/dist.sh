# shellcheck shell=bash disable=SC2154,SC2016
# The part "dist". Sourced by tests/platforms/packaging/prove.

site=http://127.0.0.1:8059

dist() { step /srv/orch/scripts/dist "$@"; }

# Runs a script as a user without root, whose home is /tmp/home.
as_user() { step setpriv --reuid 65534 --regid 65534 --clear-groups env HOME=/tmp/home bash -o pipefail -c "$1" "$site"; }

user_is_refused() { not as_user "$2" && said "$1"; } # PATTERN SCRIPT

part_dist() {
    local cpu client release=$host/srv/www/v1 install='curl -fsS "$0/v1/install.sh" | sh'
    cpu=$(dpkg --print-architecture) client=orch-client-linux-$(dpkg --print-architecture)
    printf '\xcf\xfa\xed\xfe\x0c\x00\x00\x01' >"$host/tmp/unsigned"
    printf '\xcf\xfa\xed\xfe\x0c\x00\x00\x01\xfa\xde\x0c\xc0' >"$host/tmp/mac"
    require "a release is written" \
        dist --url "$site/v1/" --out /srv/www/v1 "server-$cpu" "linux-$cpu" macos-arm64=/tmp/mac || return 0
    claim "it has each file" prints "^LICENSE NOTICE SHA256SUMS SHA256SUMS.programs install.sh orch-9.1.0-1\.\S+\.rpm \
orch-9.1.0-linux-$cpu.tar.gz $client orch-client-macos-arm64 orch.rb orch_9.1.0_$cpu.deb\$" on sh -c 'ls /srv/www/v1 | xargs'
    claim "its checksums are right" prints '^10$' env -C "$release" sh -c 'sha256sum --check --strict SHA256SUMS | grep -c OK'
    claim "it states the program of each package" \
        prints '^3$' grep -c "^$(checksum /srv/orch/build/release/orch)  orch" "$release/SHA256SUMS.programs"
    claim "the formula has the address and the checksum of a client" \
        prints "on_macos do on_arm do url $site/v1/orch-client-macos-arm64 sha256 $(checksum /tmp/mac) end end" xargs -a "$release/orch.rb"
    ! command -v ruby >/dev/null || claim "the formula is Ruby" ruby -c "$release/orch.rb"

    claim "an unknown target is refused" refuses "'bsd' is not one of the targets" /srv/orch/scripts/dist bsd
    claim "an address with a login is refused" refuses "without a login" /srv/orch/scripts/dist --url https://me:secret@localhost/
    claim "a directory with files is refused" refuses "not a new or empty directory" /srv/orch/scripts/dist --out /srv/www
    claim "a program for another system is refused" refuses "not a program for linux-arm64" /srv/orch/scripts/dist server-arm64=/tmp/mac
    claim "an unsigned program for macOS is refused" refuses "has no signature" /srv/orch/scripts/dist macos-arm64=/tmp/unsigned
    claim "a program that needs a newer C library is refused" refuses "would not run with 2.16" /srv/orch/scripts/dist --glibc 2.16 "linux-$cpu"

    ip link set lo up
    busybox httpd -p "${site#http://}" -h "$host/srv/www"
    chmod 666 "$host/dev/null"
    require "a user installs the client from the web server" as_user "$install" || return 0
    claim "it says how to go on" said 'export PATH="/tmp/home/.local/bin:'
    claim "the program runs" prints 9.1.0 on /tmp/home/.local/bin/orch --version
    claim "a copy of the release installs by itself" prints 'orch setup --release /srv/www/v1 ' as_user 'sh /srv/www/v1/install.sh'
    claim "a missing release is an error" user_is_refused "v2/SHA256SUMS cannot be downloaded" "$install -s \$0/v2"
    mkdir "$host/srv/www/v2"
    echo '<html>Sign in</html>' >"$host/srv/www/v2/SHA256SUMS"
    claim "a web page is no list of checksums" user_is_refused "is not a list of checksums" "$install -s \$0/v2"
    echo >>"$release/$client"
    claim "a changed client is refused" user_is_refused "is damaged or was changed" "$install"
    claim "the installed one stays, and no other file" prints '^orch$' on sh -c 'ls -A /tmp/home/.local/bin | xargs'
    printf '#!/bin/sh\ncase $1 in -s) echo Darwin ;; *) echo x86_64 ;; esac\n' | install /dev/stdin "$host/opt/stand-ins/uname"
    claim "an Intel Mac asks for its own file" user_is_refused "has no orch-client-macos-amd64" "$install"
    printf '#!/bin/sh\necho 1\n' | install /dev/stdin "$host/opt/stand-ins/sysctl"
    rm "$host/usr/bin/sha256sum"
    claim "under Rosetta the file for arm64 is verified with shasum" user_is_refused "orch-client-macos-arm64 does not run here" "$install"
}
