# shellcheck shell=bash
# The verbs that the oracle's cases have beside those of tests/acceptance/BesideCompose/Scripts/run-case. A case has no expected results,
# so it waits for a state that comes with either behaviour, and then looks. Its stack stays until the lab is removed.
export ORCH_HOST=unix://$SOCKET ORCH_MONITOR=1s GIT_AUTHOR_NAME=test GIT_COMMITTER_NAME=test EMAIL=test@shop.example

# Commands that only look use today's client on both sides, because a released program is no native build and starts slowly.
observer() { ORCH=$OBSERVER cli "$@"; }
inside() { ORCH=$OBSERVER in_service "$1" "exec 2>&1; $2"; }

# try LABEL WORD… runs a command of orch. Its result is the exit code. A timeout is no result, because both sides could have one.
try() {
    local code=0
    TIMEOUT=$((3 * TIMEOUT)) cli "${@:2}" || code=$?
    [ $code != 124 ] || { echo "this did not end in time: $*"; exit 1; }
    report "$1" "exit $code"
}

# apply LABEL [FLAG…] deploys.
apply() { try "$1" stack deploy --resolve-image never "${@:2}" "$NAME"; }

commit() { git init -q && git add -A && git commit -qm release || exit; }

# each LABEL SERVICE SCRIPT gives a result for each line "KEY VALUE" that the script prints.
each() {
    local key value
    while read -r key value; do report "$1 $key" "$value"; done < <(inside "$2" "$3")
}

tasks() { observer service ps --format '{{.DesiredState}} {{.CurrentState}}' "${NAME}_$1"; }

# exited SERVICE waits until the leader has given a task up. In that same step it makes the successor, if there is one.
exited() { retry has_exited "$1"; }
has_exited() { tasks "$1" | grep -E '^Shutdown (Complete|Failed)'; }

# starts LABEL SERVICE says how often the program has started, once each task has started its program. The service "a" mounts /v.
starts() {
    await a "[ \$(wc -l </v/$2) -ge $(tasks "$2" | wc -l) ]"
    look "$1" a "wc -l </v/$2"
}

# end_worker SERVICE CODE makes the program "worker" exit.
end_worker() { inside a "echo $2 >/v/$1.next && mv /v/$1.next /v/$1.exit" || exit; }

# problem LABEL SERVICE waits until the service has a problem, and gives the codes.
problem() {
    retry list_problems "$2"
    see "$1" list_problems "$2"
}
list_problems() { observer problems --all --format '{{.Code}} {{.Subject}}' | sed -n "s/ ${NAME}_$1\$//p" | sort | grep .; }
