# shellcheck shell=bash disable=SC2154,SC2016
# The part "git". Sourced by tests/platforms/packaging/prove.

from_git() { step env -C /srv /tmp/install-from-git "$@"; }

installs() { from_git "${@:2}" && prints "^$1\$" on dpkg-query --show --showformat '${Version}' orch; } # VERSION ARGUMENT…

part_git() {
    local release feature main build='~[0-9]{8}\.[0-9]{6}\.'
    cp "$root/scripts/install-from-git" "$host/tmp/"
    release=$(in_repository git rev-parse HEAD)
    in_repository git switch --quiet --create feature/x
    commit_version 9.3.0
    feature=$(in_repository git rev-parse HEAD)
    commit_version 9.3.1
    in_repository git switch --quiet main
    commit_version 9.2.0
    main=$(in_repository git rev-parse HEAD)

    # Earlier versions of the script left a shallow copy.
    on sh -ec 'git init --quiet /var/cache/orch-build; git -C /var/cache/orch-build fetch --quiet --depth 1 file:///srv/orch HEAD'
    claim "a local URL installs its HEAD" installs "9.2.0$build${main:0:8}" file:///srv/orch
    claim "a tag gives the release's version" installs 9.1.0 /srv/orch v9.1.0
    claim "a relative path and a branch" installs "9.3.1$build.*" orch feature/x
    claim "a short hash within a branch" installs "9.3.0$build${feature:0:8}" ./orch/.git "${feature:0:7}"
    claim "the full hash of a release" installs 9.1.0 /srv/orch "$release"
    in_repository git switch --quiet --detach
    commit_version 9.4.0
    claim "a short hash on no branch" installs "9.4.0$build.*" orch "$(in_repository git rev-parse --short HEAD)"
    in_repository git switch --quiet main
    claim "an unknown reference is refused, with the tags" \
        refuses "no branch, tag or commit 'v9.9'; its latest tags are v9.1.0" /tmp/install-from-git /srv/orch v9.9
    claim "an unknown hash is refused" refuses "no branch, tag or commit 'abcdef12'" /tmp/install-from-git /srv/orch abcdef12
    claim "an unknown repository is refused" refuses "/srv/none cannot be read" /tmp/install-from-git /srv/none
    claim "a working checkout is not used for the build" \
        refuses "is a working checkout" env ORCH_BUILD=/srv/orch /tmp/install-from-git /srv/orch
    on dpkg --purge orch >/dev/null
    on git clone --quiet --depth 1 --no-tags file:///srv/orch /srv/shallow

    rm "$host"/usr/bin/{dpkg,dpkg-*,apt,apt-*}
    on mv /usr/bin/readelf /tmp/
    claim "without dpkg, a missing tool is named" refuses "package manager, and try again: binutils" /tmp/install-from-git /srv/orch
    on mv /tmp/readelf /usr/bin/
    claim "without dpkg, a shallow clone installs as a tarball" from_git shallow
    claim "the program is there" prints 9.2.0 on /usr/local/bin/orch --version
    require "the host gets RPMs" install_base_rpm || return 0
    claim "an upgrade keeps the tarball" from_git orch feature/x
    claim "the program is replaced" prints 9.3.1 on /usr/local/bin/orch --version
    on sh /srv/orch/packaging/install.sh remove >/dev/null
    claim "a new installation is the RPM" from_git orch v9.1.0
    claim "it has the release's version" prints '^orch-9.1.0-1\.' on rpm --query orch
    claim "the same version installs again" from_git orch v9.1.0
}
