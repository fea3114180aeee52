# shellcheck shell=bash
# Sourced by ./test, .ci/run and .ci/full, which have set $root and say(): the start and the end of a run, and its other parts.
# shellcheck source=scripts/packages.sh
. "${root:?}/scripts/packages.sh"
# shellcheck source=scripts/build.sh
. "$root/scripts/build.sh"
# shellcheck source=scripts/test/progress.sh
. "$root/scripts/test/progress.sh"
# shellcheck source=scripts/test/programs.sh
. "$root/scripts/test/programs.sh"
# shellcheck source=scripts/test/selection.sh
. "$root/scripts/test/selection.sh"
# shellcheck source=scripts/test/skips.sh
. "$root/scripts/test/skips.sh"
# shellcheck source=scripts/test/phases.sh
. "$root/scripts/test/phases.sh"
# shellcheck source=scripts/test/suites.sh
. "$root/scripts/test/suites.sh"
# shellcheck source=scripts/test/coverage.sh
. "$root/scripts/test/coverage.sh"

# Files, because suites also run in other processes. The counts are one line "PASSED FAILED SKIPPED" for each finished suite.
counts="$root/build/test-counts"
failures="$root/build/test-failures"
flaky="$root/build/test-flaky"
succeeded="$root/build/test-jobs"

# A strict run needs root and all packages, and fails for a skip that it does not expect.
is_strict=''
fails_flaky=''

# The seconds after which a build, the linters or a program with tests are ended.
step_limit=$((3600 + ${ORCH_TEST_LIMIT:-0}))

is_root() { [ "$(id -u)" = 0 ]; }

start_run() {
    rm -rf "$steps" "$succeeded"
    mkdir -p "$root/build/failed" "$steps" "$succeeded"
    truncate --size 0 "$counts" "$failures" "$flaky" "$phases" "$skips"
    trap stop_jobs EXIT
    [ -z "$is_strict" ] || is_root || abort "this run needs root; ./test runs without it"
}

# Starts a command in a process group of its own, which is killed when the run ends.
in_background() {
    set -m
    { "$@" && : >"$succeeded/$BASHPID"; } </dev/null &
    set +m
}

# Bash may forget the status of a job that has ended long before, as when another process has had its pid since.
await_job() { # PID
    wait "$1" 2>/dev/null
    [ -e "$succeeded/$1" ]
}

stop_jobs() {
    local job
    for job in $(jobs -pr); do
        disown "$job"
        kill -- "-$job"
    done
}

# Repeats the results at the end, where nobody has to search for them in the logs of daemons.
finish_run() {
    stop_jobs
    say "finished after $SECONDS s"
    sed 's/^/    /' "$phases"
    print_skips
    [ -z "$is_strict" ] || fail_unexpected_skips
    [ -z "$fails_flaky" ] || [ ! -s "$flaky" ] || echo "0 $(grep -c 'FAIL\]$' "$flaky") 0" >>"$counts"
    [ ! -s "$flaky" ] || { echo "FLAKY: these passed only in their second run. Fix them before any other work:"; cat "$flaky"; }
    [ ! -s "$failures" ] || { echo FAILED:; cat "$failures"; }
    awk '{ passed += $1; failed += $2; skipped += $3 }
        END {
            printf "%d passed, %d failed%s\n", passed, failed, skipped ? ", " skipped " skipped" : ""
            exit failed || (NR && !passed)
        }' "$counts"
}

abort() {
    echo "    $*" >>"$failures"
    echo 0 1 0 >>"$counts"
    finish_run
    exit 1
}
