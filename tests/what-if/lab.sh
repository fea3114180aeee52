# shellcheck shell=bash
# Sourced by proofs: one lab in the directory $work, and a client of its manager $manager.
manager=host1 passed=0 failed=0

lab() { "${binary:?}" lab "$1" --root "$work" --name "placement$lab_number" "${@:2}"; } # VERB ARGUMENTS…
orch() { timeout 300 "$binary" -H "${sockets[$manager]}" "$@"; }
api() { curl -fsS --max-time 20 --unix-socket "${sockets[$manager]#unix://}" "http://orch$1"; }
on() { local manager=$1; orch "${@:2}"; } # HOST ARGUMENTS…
inside() { lab exec "$1" -- "${@:2}"; }   # HOST PROGRAM…

check() { # CLAIM COMMAND…
    if "${@:2}"; then passed=$((passed + 1)); echo "ok: $1"; else failed=$((failed + 1)); echo "FAILED: $1"; fi
}

finish() {
    printf '\n%s\n' "$passed passed, $failed failed"
    [ $failed = 0 ]
}

start_lab() { # HOSTS [OPTION…]
    local number
    work=$(mktemp -d "${TMPDIR:-/tmp}/orch-placement-XXXXXX")
    lab_number=$BASHPID
    declare -gA sockets
    trap 'lab down >/dev/null; rm -rf "$work"' EXIT
    lab up "$@" >/dev/null
    for number in 1 2 3; do sockets[host$number]=$(lab env "host$number" | grep -o -m 1 "unix://[^\"' ]*" | head -n 1); done
}

until_true() { # SECONDS COMMAND…
    local end=$((SECONDS + $1))
    until "${@:2}" 2>>"$work/errors"; do
        [ $SECONDS -lt $end ] || return 1
        sleep 0.3
    done
}

# The tasks that are meant to run, oldest first, as {Name, Node, IsUp, Serves, Err}.
live_tasks() {
    jq -n --slurpfile nodes <(api /nodes) --slurpfile tasks <(api /tasks) '
        ($nodes[0] | INDEX(.ID)) as $byId
        | $tasks[0] | sort_by(.CreatedAt) | map(select(.DesiredState | IN("ready", "running")) | $byId[.NodeID // ""] as $node | {
            Name: "\(.ServiceName).\(.Slot // 0)", Node: $node.Description.Hostname, IsUp: ($node.Status.State != "down"),
            Serves: (.Status.State == "running" and (.Status.Err // "") == ""), Err: (.Status.Err // "") })'
}
