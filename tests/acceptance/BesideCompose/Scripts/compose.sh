# shellcheck shell=bash
# The side of Compose, on the daemon of start-docker.
export DOCKER_BUILDKIT=0

cli() { timeout "$TIMEOUT" docker "$@"; }
deploy() { timeout "$1" "$COMPOSE" --progress quiet -p "$NAME" "${@:2}" up --detach; }
remove() { timeout "$TIMEOUT" "$COMPOSE" --progress quiet -p "$NAME" down; }

in_service() {
    local id
    id=$(cli ps -q -f "label=com.docker.compose.project=$NAME" -f "label=com.docker.compose.service=$1" | tail -1)
    [ -n "$id" ] || { echo no container; return 1; }
    cli exec "$id" sh -c "$2"
}

enter() { nsenter --target "$DOCKERD" --net --mount --ipc --uts --pid="/proc/$DOCKERD/ns/pid_for_children" "$@"; }
server() { enter busybox sh -c "$1"; }
servers() { server "$1"; }
outside() { enter ip netns exec outside busybox sh -c "$1"; }
