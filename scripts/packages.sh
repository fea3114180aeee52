# shellcheck shell=bash
# Sourced by scripts that have set $root and say(). need_packages NAME… takes Debian's names. On Debian and its relatives it installs the
# packages that are missing, or says which ones to install. Elsewhere it looks for their contents, and stops if one is missing.
need_packages() {
    if command -v dpkg-query >/dev/null && command -v apt-get >/dev/null; then install_with_apt "$@"; else require_contents "$@"; fi
}

# try_packages NAME… installs those that this user can get from this distribution, and prints the others on one line.
try_packages() {
    local missing known
    command -v dpkg-query >/dev/null && command -v apt-get >/dev/null || return 0
    mapfile -t missing < <(missing_packages "$@")
    if [ ${#missing[@]} -gt 0 ] && [ "$(id -u)" = 0 ]; then
        run_apt update || return
        mapfile -t known < <(LC_ALL=C apt-cache policy "${missing[@]}" | awk '/^[^ ]/ { name = $1 } /Candidate: [0-9]/ { print name }')
        (install_with_apt "${known[@]%:}") || return
    fi
    missing_packages "$@" | xargs
}

missing_packages() {
    local name
    for name in "$@"; do
        [ "$(dpkg-query -W -f '${db:Status-Abbrev}' "$name" 2>/dev/null | cut -c2)" = i ] || echo "$name"
    done
}

install_with_apt() {
    local missing
    mapfile -t missing < <(missing_packages "$@")
    [ ${#missing[@]} -gt 0 ] || return 0
    if [ "$(id -u)" != 0 ]; then
        say "packages are missing; install them as root: apt-get install ${missing[*]}"
        exit 1
    fi
    say "installing ${missing[*]}"
    run_apt update && run_apt install -y --no-install-recommends "${missing[@]}" || exit 1
}

# Shows only that it waits, and why it failed. Our own scripts take turns also where apt's locks differ: in container images, an update
# deletes the packages that an installation has just downloaded.
run_apt() { # ARGUMENT…
    local log status=0
    log=$(mktemp)
    (
        set -o pipefail
        flock --verbose --close --timeout 1800 /var/lib/apt "${root:?}/scripts/apt-get" "$@" 2>&1 | tee "$log" |
            sed -un '/^apt-get: waiting/p' >&2
    ) || status=$?
    if [ "$status" != 0 ]; then
        tail -n 20 "$log" >&2
        say "apt-get $* failed; the end of its output is above"
    fi
    rm -f "$log"
    return "$status"
}

# Knows everything that building and packaging need. The tests' other packages are only named.
require_contents() {
    local absent='' unknown=() name
    for name in "$@"; do
        case $name in
        gcc) command -v gcc >/dev/null || absent+=", gcc" ;;
        libc6-dev) [ -e /usr/include/stdio.h ] || absent+=", the C library's headers (glibc-devel)" ;;
        binutils) command -v readelf >/dev/null || absent+=", binutils" ;;
        libsqlite3-0) [[ $(PATH=$PATH:/usr/sbin:/sbin ldconfig -p) = *libsqlite3.so.0* ]] || absent+=", libsqlite3.so.0 (sqlite-libs)" ;;
        rpm) command -v rpmbuild >/dev/null || absent+=", rpmbuild (rpm-build)" ;;
        dpkg) command -v dpkg-deb >/dev/null || absent+=", dpkg-deb (dpkg)" ;;
        gcc-aarch64-linux-gnu) command -v aarch64-linux-gnu-gcc >/dev/null || absent+=", aarch64-linux-gnu-gcc" ;;
        qemu-user) command -v qemu-aarch64 >/dev/null || absent+=", qemu-aarch64 (qemu-user)" ;;
        *) unknown+=("$name") ;;
        esac
    done
    [ ${#unknown[@]} = 0 ] || say "this host has no apt, so it is not checked for what Debian calls ${unknown[*]}"
    [ -z "$absent" ] || { say "install these with this host's package manager, and try again: ${absent#, }"; exit 1; }
}

# download_packages SUITE FOLDER NAME…: puts the packages of a Debian release into the folder. This host's lists stay as they are.
download_packages() {
    local mirror options
    # shellcheck disable=SC2016 # apt's own syntax
    mirror=${ORCH_MIRROR:-$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | head -n 1)}
    [ -n "$mirror" ] || { say "apt knows no mirror of Debian: run apt-get update, or set ORCH_MIRROR"; return 1; }
    mkdir -p "$2"/apt/{lists,archives}/partial
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg target=Packages] $mirror $1 main" >"$2/apt/sources.list"
    options=(-qq -o "Dir::Etc::SourceList=$2/apt/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$2/apt/lists"
        -o "Dir::Cache=$2/apt" -o Dir::State::Status=/dev/null -o APT::Sandbox::User=root)
    apt-get "${options[@]}" update && (cd "$2" && apt-get "${options[@]}" download "${@:3}") && rm -r "$2/apt"
}
