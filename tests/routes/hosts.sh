# shellcheck shell=bash
# Sourced by prove: a lab that runs a copy of the program, so that an upgrade can replace it. Its names are in a file, and not in any DNS.
hosts=(host1 host2 host3)
away=none

lab() { "$work/program/orch" lab "$1" --root "$work" --name "routes$$" "${@:2}"; } # VERB ARGUMENTS…
outside() { lab exec switch -- "$@"; }
address() { echo "192.168.200.1${1#host}"; }

# A manager that is not cut off.
manager() { printf '%s\n' "${hosts[@]}" | grep -vxF -m 1 "$away"; }
orch() { timeout 300 "$work/program/orch" -H "${sockets[$(manager)]}" "$@"; }
leader() { orch node ls --format '{{.Hostname}} {{.ManagerStatus}}' | sed -n 's/ Leader$//p'; }
are_nodes_ready() { [ "$(orch node ls --format '{{.Status}}' | grep -c Ready)" = ${#hosts[@]} ]; }

until_true() {
    local end=$((SECONDS + 180))
    until "$@" 2>>"$work/errors"; do
        [ $SECONDS -lt $end ] || { echo "not within three minutes: $*" >&2; return 1; }
        sleep 0.2
    done
}

start_hosts() { # PROGRAM [OPTION…]
    local host
    work=$(mktemp -d /tmp/orch-routes-XXXXXX)
    chmod 755 "$work"
    declare -gA sockets
    mkdir "$work/program"
    [ ! -e "$1.dll" ] || cp -r "$(dirname "$1")/." "$work/program" # a build that is not native
    cp "$1" "$work/program/orch"
    trap stop_hosts EXIT
    lab up ${#hosts[@]} "${@:2}" >/dev/null
    echo "127.0.0.1 localhost" >"$work/hosts"
    for host in "${hosts[@]}"; do
        sockets[$host]=$(lab env "$host" | grep -o -m 1 "unix://[^\"' ]*" | head -n 1)
        echo "$(address "$host") $host shop.example $host.web.test $host.steady.test" >>"$work/hosts"
    done
    for host in switch "${hosts[@]}"; do lab exec "$host" -- mount --bind "$work/hosts" /etc/hosts; done
    until_true are_nodes_ready
}

stop_hosts() {
    local status=$?
    if [ $status != 0 ]; then
        { orch route ls; orch node ls; tail -n 5 "$work/errors"; } >&2 || true
        [ -z "${KEEP-}" ] || { say "the lab is kept: --root $work --name routes$$"; return; }
    fi
    lab down >/dev/null
    wait || true
    rm -rf "$work"
}
