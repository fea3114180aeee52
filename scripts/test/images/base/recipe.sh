# shellcheck shell=bash disable=SC2034
# The shells and tools that commands and health checks of Compose files expect, and the libraries that most of the programs share.
packages=(base-files bash coreutils dash findutils grep gzip hostname libc-bin libssl3 libstdc++6 mawk netbase sed tar tzdata util-linux)

finish() {
    write_accounts
    find usr/lib/*/gconv -name '*.so' ! -name 'UTF-*' ! -name 'ISO8859-1.so' -delete # 8 MB of rare character sets
    rmdir var/run var/lock
    ln -s ../run var/run
    ln -s mawk usr/bin/awk
    ln -s which.debianutils usr/bin/which
    ln -s /usr/share/zoneinfo/Etc/UTC etc/localtime
    echo 'hosts: files dns' >etc/nsswitch.conf
    install -D -m 644 "${files:?}/entrypoint.sh" usr/local/lib/entrypoint.sh
}
