# shellcheck shell=bash disable=SC2154
# Counts claims. Sourced by scripts/prove-hosts.
#
#   claim SENTENCE COMMAND…        prints "ok" or "FAILED" with the sentence, and the output of a command that failed
#   require SENTENCE COMMAND…      a claim on which the next ones depend: it also fails itself
#   eventually SECONDS COMMAND…    repeats a command until it succeeds; prints only the output of the last attempt
#   not COMMAND…
#   prints PATTERN COMMAND…        the command succeeds, and a line of its output matches the extended regular expression

passed=0 failed=0

claim() { require "$@" || true; }

require() {
    local sentence=$1 started=$SECONDS
    shift
    if "$@" >"$work/claim.log" 2>&1; then
        passed=$((passed + 1))
        echo "ok      $sentence ($((SECONDS - started)) s)"
    else
        failed=$((failed + 1))
        echo "FAILED  $sentence ($((SECONDS - started)) s)"
        tail -n 40 "$work/claim.log" | sed 's/^/        /'
        return 1
    fi
}

# ORCH_SLOW multiplies the times, for a machine that is busy with other work.
eventually() {
    local end=$((SECONDS + $1 * ${ORCH_SLOW:-1})) output status=1
    shift
    while :; do
        if output=$("$@" 2>&1); then status=0; fi
        if [ $status = 0 ] || [ $SECONDS -ge $end ]; then break; fi
        sleep 1
    done
    [ -z "$output" ] || printf '%s\n' "$output"
    return $status
}

not() { ! "$@"; }

prints() {
    local pattern=$1 output status=0
    shift
    output=$("$@") || status=$?
    printf '%s\n' "$output"
    [ $status = 0 ] && grep -qE -- "$pattern" <<<"$output"
}
