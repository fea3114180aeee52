# shellcheck shell=sh
# Functions with which "orch setup" tries the way from this server to others. They change nothing. ServerProbes appends the calls.
export LC_ALL=C

# shellcheck disable=SC2016  # bash expands the arguments
open_tcp() { timeout "$3" bash -c 'exec 3<>"/dev/tcp/$0/$1"' "$1" "$2" 2>&1; } # ADDRESS PORT SECONDS

# Finds out who has an address, although no port of the cluster is open yet: by the host key of its ssh server, and, if a firewall hides
# that server, by the hardware address that the attempt has left in the neighbour table.
identify() { # ADDRESS SSH-PORT
    from=$(ip -o route get "$1" 2>/dev/null | sed -n 's/.* src \([^ ]*\).*/\1/p')
    [ -n "$from" ] || return 0
    key=$(ssh-keyscan -T 4 -t ed25519 -p "$2" "$1" 2>/dev/null | grep -v '^#' | cut -d ' ' -f 3)
    command -v ssh-keyscan >/dev/null || open_tcp "$1" "$2" 2 >/dev/null
    echo "probe=$1 $from ${key:--} $(ip neighbour show to "$1" | sed -n 's/.* lladdr \([^ ]*\).*/\1/p' | head -n 1)"
}

# A refusal comes from the other host itself, where nothing listens before it has joined. A firewall drops or reports no route.
connect() { # ADDRESS PORT
    command -v bash >/dev/null || return 0
    error=$(open_tcp "$1" "$2" 8) || case $error in *'Connection refused'*) ;; *) echo "blocked=$1" ;; esac
}
