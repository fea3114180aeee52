# shellcheck shell=bash
# Runs built test suites, and counts their results.
: "${root:?}"

# If more tests fail, chance is not the cause, and none runs again.
max_retried=10

xunit() { # SUITE [-OPTION[=VALUE]…]
    local option options=() programs=("${parts:?}/bin/${1^}"/release_linux-*/"Orchestrator.Tests.${1^}")
    for option in "${@:2}"; do
        [[ $option = *=* ]] && options+=("${option%%=*}" "${option#*=}") || options+=("$option")
    done
    # Most of the CPU time of a short .NET program is compilation. It is faster if pages can be both writable and executable, and if a
    # method is optimised after 1,024 (0x400) calls instead of 30. Idle threads sleep at once, because other tests need the CPU.
    DOTNET_EnableWriteXorExecute=0 DOTNET_TC_CallCountThreshold=400 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0 \
        nice -n "${niceness:-0}" "${programs[0]}" -noLogo -noColor "${options[@]}"
}

list_methods() { xunit "$@" -list=methods | grep '^Orchestrator\.'; }

# run_suite SUITE [-OPTION[=VALUE]…] runs a suite with xunit's options. $label names its log if the suite runs twice.
# Failed tests run once more if they are acceptance tests, or if $retries is set.
run_suite() {
    local name=${label:-$1} retries=${retries-} passed failed skipped errors
    if [ "$1" = acceptance ]; then
        local -x ORCH_TEST_TIMEOUT=${ORCH_TEST_TIMEOUT:-120}
        retries=yes
    fi
    run_once "$@"
    [[ -z $retries || $errors -gt 0 || $failed -eq 0 || $failed -gt $max_retried ]] || retry_failed "$1"
    first_lines_of_failures >>"${failures:?}"
    echo "$passed $((failed + errors)) $skipped" >>"${counts:?}"
    [ $((failed + errors)) -eq 0 ]
}

# Sets the counts of run_suite. An error is a failure outside of all tests: of a fixture, or of the whole process.
run_once() {
    local log="$root/build/test-$name.log" results="$root/build/test-$name.xml" threads=default status
    local summary='Total: ([1-9][0-9]*), Errors: ([0-9]+), Failed: ([0-9]+), Skipped: ([0-9]+)'
    # These tests often wait for daemons, so more of them run at once than there are cores.
    [[ ! $1 =~ integration|acceptance ]] || threads=${ORCH_TEST_THREADS:-3x}
    begin_step "$name" "$(list_methods "$@" | wc -l)" methods
    xunit "$@" -reporter=verbose -longRunning=300 -maxThreads="$threads" -printMaxStringLength=2000 -result-xml="$results" >"$log" 2>&1
    status=$?

    if [[ $(grep -aE "$summary" "$log" | tail -n 1) =~ $summary ]]; then
        errors=${BASH_REMATCH[2]} failed=${BASH_REMATCH[3]} skipped=${BASH_REMATCH[4]}
        passed=$((BASH_REMATCH[1] - failed - skipped))
        [ $((failed + errors)) -gt 0 ] || [ $status -eq 0 ] || errors=1
        record_failed "$1" "$results"
        record_skips "$results"
    else
        passed=0 failed=0 skipped=0 errors=1
    fi
    [ "$errors" -eq 0 ] || echo "    $name ran no test, or failed outside of its tests (exit code $status): see $log" >>"$failures"
    [ $((failed + errors)) -eq 0 ] || messages
    [ "$errors" -gt 0 ] || grep -aoE '[a-z-]+: measured [0-9,]+ budget [0-9,]+' "$results" | sort -u
    end_step "$name" "$passed passed, $((failed + errors)) failed, $skipped skipped"
}

# Runs the failed methods again. All cases of a theory run again, but each counts once.
retry_failed() {
    local methods method first ran=$((passed + failed)) first_skipped=$skipped
    mapfile -t methods < <(results_of "$root/build/test-$name.xml" | sed -n 's/^Fail //p' | sort -u)
    first=$(first_lines_of_failures)
    name+=-retry
    run_once "$1" "${methods[@]/#/-method=}"
    [ "$errors" -eq 0 ] || failed=${#methods[@]}
    failed=$((failed + skipped))
    passed=$((ran - failed)) skipped=$first_skipped
    [ "$errors" -eq 0 ] || return 0
    for method in "${methods[@]}"; do
        grep -qxE "(Fail|Skip) $method" <(results_of "$root/build/test-$name.xml") ||
            grep -aE -m 1 -A 2 "^ *${method}[ (].*FAIL\]$" <<<"$first" >>"${flaky:?}"
    done
}

messages() { grep -avE '\[(STARTING|FINISHED|PASS)\]' "$root/build/test-$name.log"; }

first_lines_of_failures() { messages | grep -a -A 6 '\[FAIL\]$' | cut -c 1-1000; }

run_lint() {
    local output passed=0 failed=1
    begin_step lint
    output=$("$root/scripts/test/lint/run")
    [[ ! $output =~ ([0-9]+)\ passed,\ ([0-9]+)\ failed$ ]] || passed=${BASH_REMATCH[1]} failed=${BASH_REMATCH[2]}
    sed -n 's/^left out: /lint /p' <<<"$output" >>"${skips:?}"
    rm -f "$root/build/failed/lint"
    [ "$failed" -eq 0 ] || tee -a "$failures" <<<"lint: $output" >"$root/build/failed/lint"
    echo "$passed $failed 0" >>"$counts"
    end_step lint "$passed passed, $failed failed"
}
