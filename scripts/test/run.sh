# shellcheck shell=bash
# Sourced by ./test and .ci/run, which have set $root and say(): the start and the end of a run, and its other parts.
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
# shellcheck source=scripts/test/suites.sh
. "$root/scripts/test/suites.sh"

# Files, because suites also run in other processes. The counts are one line "PASSED FAILED SKIPPED" for each finished suite.
counts="$root/build/test-counts"
failures="$root/build/test-failures"
flaky="$root/build/test-flaky"

start_run() {
    rm -rf "$steps"
    mkdir -p "$root/build/failed" "$steps"
    truncate --size 0 "$counts" "$failures" "$flaky" "$phases"
    trap stop_jobs EXIT
}

# Starts a command in a process group of its own, which is killed when the run ends.
in_background() {
    set -m
    "$@" </dev/null &
    set +m
}

stop_jobs() {
    local job
    for job in $(jobs -pr); do
        disown "$job"
        kill -- "-$job"
    done
}

has_failures() { grep -q '^[0-9]* [1-9]' "$counts"; }

# Repeats the results at the end, where nobody has to search for them in the logs of daemons.
finish_run() {
    stop_jobs
    say "finished after $SECONDS s"
    sed 's/^/    /' "$phases"
    [ ! -s "$flaky" ] || { echo "FLAKY: these passed only in their second run. Fix them before any other work:"; cat "$flaky"; }
    [ ! -s "$failures" ] || { echo FAILED:; cat "$failures"; }
    awk '{ passed += $1; failed += $2; skipped += $3 }
        END { printf "%d passed, %d failed%s\n", passed, failed, skipped ? ", " skipped " skipped" : ""; exit failed || !passed }' "$counts"
}

abort() {
    echo "    $*" >>"$failures"
    echo 0 1 0 >>"$counts"
    finish_run
    exit 1
}
