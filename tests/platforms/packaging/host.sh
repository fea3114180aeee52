# shellcheck shell=bash disable=SC2154,SC2016
# The private host of one part. Sourced by tests/platforms/packaging/prove.
#
#   on COMMAND…      runs a command in the host, whose files are below $host
#   /srv/orch        a git repository in it with this checkout's scripts and documents, at version 9.1.0 and with that tag

on() {
    chroot "$host" env -i HOME=/root PATH=/opt/stand-ins:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive \
        ORCH_PACKAGE_FAST=1 "$@" </dev/null 2>&1
}

host_create() {
    host=$work/host
    mount -t tmpfs tmpfs "$work"
    mkdir "$work"/{changes,overlay,host}
    mount -t overlay overlay -o "lowerdir=/,upperdir=$work/changes,workdir=$work/overlay" "$host"
    mount -t proc proc "$host/proc"
    for directory in dev run tmp srv var/tmp var/lib/apt/lists var/cache/apt; do mount -t tmpfs tmpfs "$host/$directory"; done
    cp -a /dev/{null,urandom} "$host/dev/"
    ln -s /proc/self/fd "$host/dev/fd"
    mkdir -p "$host"/{run/systemd/system,var/cache/apt/archives/partial}
    cp -r "$root/tests/platforms/packaging/stand-ins" "$host/opt/"
    ln -sf /opt/stand-ins/systemctl "$host/usr/bin/" # rpm sets its own PATH
    # The host has no orch and no Docker, installs documents, starts services, and does not spend time on the index of manual pages.
    rm -rf "$host"/{etc/orch,var/lib/orch,var/cache/orch-build,usr/local/bin/orch,etc/systemd/system/orch.service,root/.gitconfig} \
        "$host"/{etc/dpkg/dpkg.cfg.d/*,usr/sbin/policy-rc.d,var/lib/man-db/auto-update,var/lib/dpkg/info/orch.{prerm,postrm}}
    rm -f "$host"/etc/apt/{sources.list,sources.list.d/*} # nor does it wait for mirrors
    sed -i '/^\(docker\|orch\):/d' "$host"/etc/{group,gshadow}
    [ ! -e /usr/bin/orch ] || on dpkg --purge --force-all orch >/dev/null
    repository_create
}

repository_create() {
    local repository=$host/srv/orch
    mkdir -p "$repository/src"
    cp -a "$root"/{scripts,packaging,Directory.*,global.json,packages.lock,.gitignore} "$repository/"
    "$root/scripts/copy-manual" "$repository"
    touch "$repository/src/empty"
    in_repository git init --quiet --initial-branch main
    commit_version 9.1.0
    in_repository git -c user.name=Test -c user.email=test@example.org tag -m release v9.1.0
}

in_repository() { on env -C /srv/orch "$@"; }

commit_version() {
    sed -i "s#<VersionPrefix>.*<#<VersionPrefix>$1<#" "$host/srv/orch/Directory.Build.props"
    in_repository sh -c 'git add . && git -c user.name=Test -c user.email=test@example.org commit --quiet --allow-empty -m "$0"' "$1"
}

# Prints the package's path in the host.
package() { in_repository env ORCH_PACKAGE_FORMATS="$1" ORCH_PACKAGE_VERSION="${2-}" scripts/package | tail -n 1; }

# Runs a command in the host. "said" and "called" then look at its output and at its calls of the stand-ins.
step() {
    local status=0
    : >"$host/run/calls"
    on "$@" >"$work/output" || status=$?
    cat "$work/output"
    return $status
}
said() { prints "$1" cat "$work/output"; }
called() { prints "$1" cat "$host/run/calls"; }

refuses() { not step "${@:2}" && said "$1"; } # PATTERN COMMAND…

exists() { on ls -d "$@"; }
absent() { for path in "$@"; do not exists "$path" || return; done; }

# A data root as the daemon marks it, with a file of the operator's beside it.
data_create() { on sh -ec 'mkdir -p /var/lib/orch/volumes; echo volumes >/var/lib/orch/orch-data-root; touch /var/lib/orch/mine'; }
