# shellcheck shell=bash disable=SC2154
# For proofs that run commands in the lab $lab with the binary $orch, and print one line for each claim. VERBOSE=1 adds the outputs.
declare -A sockets
failed=0

on() { "$orch" lab exec --name "$lab" "$1" -- "${@:2}"; }
at() { "$orch" -H "${sockets[$1]}" "${@:2}"; }

report() {
    if [ "$1" = 0 ]; then echo "ok    $2"; else echo "FAIL  $2"; failed=$((failed + 1)); fi
    if [ -n "$3" ] && { [ "$1" != 0 ] || [ -n "${VERBOSE:-}" ]; }; then head -n 20 <<<"$3" | sed 's/^/        /'; fi
}

# shows CLAIM PATTERN COMMAND…: within half a minute, the command's output matches the pattern.
shows() {
    local output end=$((SECONDS + 30))
    until output=$("${@:3}" 2>&1); [[ $output =~ $2 ]] || ((SECONDS > end)); do sleep 1; done
    [[ $output =~ $2 ]]
    report $? "$1" "$output"
}

# refused CLAIM PATTERN COMMAND…: the command fails, and its output matches the pattern.
refused() {
    local output
    ! output=$("${@:3}" 2>&1) && [[ $output =~ $2 ]]
    report $? "$1" "$output"
}

# lab_up HOSTS FLAG…: starts the lab, with host1 as its only manager.
lab_up() {
    "$orch" lab up "$@" --managers 1 --name "$lab" >/dev/null || exit 1
    for host in $(seq -f host%g "$1"); do
        sockets[$host]=$(eval "$("$orch" lab env --name "$lab" "$host")" && echo "$ORCH_HOST")
    done
}
