# shellcheck shell=sh
# Runs the host's package manager without questions. Sourced by scripts that define note() and fail().

# Repeats the command while another program holds a lock of apt, dpkg or rpm, as unattended-upgrades does for minutes on a new server.
# apt's own DPkg::Lock::Timeout covers only one of its locks. The descriptors 7 to 9 are those of install-upload.sh.
when_unlocked() { # COMMAND…
    lock_attempts=0
    while :; do
        lock_status=0
        # Ubuntu's needrestart would restart other services.
        lock_output=$(LC_ALL=C DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 "$@" 2>&1 </dev/null 7>&- 8>&- 9>&-) || lock_status=$?
        [ $lock_status != 0 ] || break
        lock_holder=$(printf '%s\n' "$lock_output" |
            grep -m 1 -E "Could not get lock|locked by .* process|can't create transaction lock.*temporarily") || break
        [ $lock_attempts -lt 300 ] || fail "the package manager is still busy after 15 minutes: $lock_holder"
        [ $lock_attempts != 0 ] || note "waiting for another program that installs packages (${lock_holder#E: })"
        lock_attempts=$((lock_attempts + 1))
        sleep 3
    done
    printf '%s\n' "$lock_output" >&2
    return "$lock_status"
}

# Changed settings of other packages stay, and no package is removed.
apt_install() { # ARGUMENT…
    when_unlocked apt-get install -y -q --no-remove -o Dpkg::Use-Pty=0 -o APT::Sandbox::User=root \
        -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold "$@"
}

# One broken source need not stop the installation.
apt_update() { when_unlocked apt-get update -q -o Acquire::Retries=1 || true; }

# apt refuses to work after dpkg was interrupted. A package that was only half unpacked fails here, and is repaired when it is installed.
finish_dpkg() {
    [ -n "$(ls -A /var/lib/dpkg/updates 2>/dev/null)$(dpkg --audit 2>/dev/null)" ] || return 0
    when_unlocked dpkg --configure --pending --force-confdef --force-confold || true
}

# The program opens these libraries itself. Prints the missing ones: by file (1), or by the package for apt-get (2) or dnf (3).
missing_libraries() { # COLUMN
    known=$(ldconfig -p)
    for row in libsqlite3.so.0:libsqlite3-0:sqlite-libs libssl.so.3:libssl3:openssl-libs libzstd.so.1:libzstd1:libzstd; do
        case $known in *"${row%%:*} "*) ;; *) echo "$row" | cut -d: -f"$1" ;; esac
    done
}

# The caller checks whether it has what it needs afterwards.
# shellcheck disable=SC2086 # each word is a package
install_packages() { # FOR-APT FOR-DNF
    if command -v apt-get >/dev/null; then
        finish_dpkg
        apt_update
        apt_install --no-install-recommends $1 || true
    elif command -v dnf >/dev/null; then
        when_unlocked dnf install -y $2 || true
    fi
}

need_program() { # PROGRAM FOR-APT FOR-DNF
    command -v "$1" >/dev/null || install_packages "$2" "$3"
    command -v "$1" >/dev/null || fail "$1 cannot be installed"
}

install_libraries() {
    [ -n "$(missing_libraries 1)" ] || return 0
    install_packages "$(missing_libraries 2)" "$(missing_libraries 3)"
    [ -z "$(missing_libraries 1)" ] || fail "install these libraries first: $(missing_libraries 1 | xargs)"
}
