# shellcheck shell=bash
# A page of the guide sources this file with the name of another. That file gets "LABEL<tab>VALUE" for the exit code of each orch and curl
# of the page, and for the first line of each response. The number of a line is that in the page's script.
observations=$1
: >"$observations"

# The commands of a wait are left out, because their results depend on the time.
record() { # LABEL VALUE
    local number=${BASH_LINENO[1]}
    [[ $(sed -n "${number}p" "$0") =~ (until|while)\  ]] || printf 'line %s, %s\t%s\n' "$number" "$1" "$2" >>"$observations"
}

orch() {
    local code=0
    # The page ends a command in the background by its process id, so no shell may stay in between.
    [[ $(sed -n "${BASH_LINENO[0]}p" "$0") != *\& ]] || exec orch "$@"
    command orch "$@" || code=$?
    record "orch ${*:1:2}" "exit $code"
    return $code
}

curl() {
    local code=0
    command curl "$@" >"$observations.response" || code=$?
    record curl "exit $code"
    record response "$(head -n 1 "$observations.response")"
    cat "$observations.response"
    return $code
}
