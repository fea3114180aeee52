# shellcheck shell=bash
# The side of orch, from a laptop to a lab of three hosts. A case sets DETACH=1 for a deploy that must not wait.
export ORCH_MONITOR=2s ORCH_HOST=ssh://root@host1

cli() { timeout "$TIMEOUT" "$ORCH" "$@"; }
remove() { cli stack rm --detach=false "$NAME"; }

deploy() {
    local flags=("${@:2}")
    timeout "$1" "$ORCH" stack deploy --resolve-image never ${DETACH:+--detach} "${flags[@]/#-f/-c}" "$NAME"
}

in_service() {
    cli -H "unix://$SOCKET" exec "${NAME}_$1" sh -c "$2" 2>&1 |
        sed -zE "s/.*(no such (service|container:? $NAME)|no running task).*/no container\n/I"
    return "${PIPESTATUS[0]}"
}

enter() { env -C / "$ORCH" lab exec --root "$LAB_ROOT" --name "$LAB" "$1" -- busybox sh -c "$2"; }
server() { enter host1 "$1"; }
servers() { enter host1 "$1" && enter host2 "$1" && enter host3 "$1"; }
outside() { enter switch "$1"; }
