# shellcheck shell=bash
# Runs built test suites, and counts their results.
: "${root:?}"

# If more tests fail, chance is not the cause, and none runs again.
max_retried=10

# limited COMMAND… ends a program that hangs outside of all tests, which have limits of their own.
limited() { timeout --verbose --foreground --kill-after 10 "${step_limit:?}" "$@"; }

program_of() { # PROJECT
    local programs=("${parts:?}/bin/$1"/release_linux-*/"Orchestrator.Tests.$1")
    echo "${programs[0]}"
}

xunit() { # PROJECT [-OPTION[=VALUE]…]
    local option options=()
    for option in "${@:2}"; do
        [[ $option = *=* ]] && options+=("${option%%=*}" "${option#*=}") || options+=("$option")
    done
    # .NET counts calls only after a pause in which no new code runs, and a suite of small tests makes few such pauses.
    [[ $1 != Unit* ]] || local -x DOTNET_TC_CallCountingDelayMs=0 DOTNET_GCgen0size=8000000
    # Most of the CPU time of a short .NET program is compilation. It is faster if pages can be both writable and executable, and if a
    # method is optimised after 1,024 (0x400) calls instead of 30. Idle threads sleep at once, because other tests need the CPU.
    DOTNET_EnableWriteXorExecute=0 DOTNET_TC_CallCountThreshold=400 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0 \
        XUNIT_PRINT_MAX_STRING_LENGTH=2000 limited nice -n "${niceness:-0}" "$(program_of "$1")" -noLogo -noColor "${options[@]}"
}

list_methods() { xunit "${1^}" "${@:2}" -list=methods | grep '^Orchestrator\.'; }

# run_suite SUITE [-OPTION[=VALUE]…] runs a suite with xunit's options. $label names its log if the suite runs twice.
# Failed tests run once more if they are acceptance tests, or if $retries is set.
run_suite() {
    local name=${label:-$1} retries=${retries-} passed failed skipped errors
    if [ "$1" = acceptance ]; then
        local -x ORCH_TEST_TIMEOUT=${ORCH_TEST_TIMEOUT:-120}
        # The chaos test is one test, however long it is told to run.
        [ -z "${ORCH_CHAOS_MINUTES-}" ] || local -x ORCH_TEST_LIMIT=${ORCH_TEST_LIMIT:-$((ORCH_CHAOS_MINUTES * 60 + 2400))}
        local step_limit=$((4 * step_limit + ${ORCH_TEST_LIMIT:-0}))
        retries=yes
    fi
    run_once "$@"
    # A second run of a test that hung would hide that the rest of its collection has not run.
    ! grep -aqF '(ORCH_TEST_LIMIT)' "$root/build/test-$name.log" || retries=''
    [[ -z $retries || $errors -gt 0 || $failed -eq 0 || $failed -gt $max_retried ]] || retry_failed "$1"
    first_lines_of_failures >>"${failures:?}"
    echo "$passed $((failed + errors)) $skipped" >>"${counts:?}"
    [ $((failed + errors)) -eq 0 ]
}

# Sets the counts of run_suite. An error is a failure outside of all tests: of a fixture, or of the whole process.
run_once() {
    local log="$root/build/test-$name.log" results="$root/build/test-$name.xml" threads=default project projects
    mapfile -t projects < <(projects_of "$@")
    # These tests often wait for daemons, so more of them run at once than there are cores.
    [[ ! $1 =~ integration|acceptance ]] || threads=${ORCH_TEST_THREADS:-3x}
    if [ "$1" = unit ]; then
        begin_step "$name" ${#projects[@]} programs
    else
        begin_step "$name" "$(list_methods "$@" | wc -l)" methods
    fi
    passed=0 failed=0 skipped=0 errors=0
    echo '<assemblies>' >"$results"
    for project in "${projects[@]}"; do
        run_program "$project" "${@:2}"
    done
    echo '</assemblies>' >>"$results"
    [ $((passed + failed + skipped + errors)) -gt 0 ] || count_error "$name ran no test"
    record_failed "$1" "$results"
    record_skips "$results"
    list_times "$1" "$results" >"$root/build/test-$name.times"
    [ $((failed + errors)) -eq 0 ] || messages
    [ "$errors" -gt 0 ] || grep -aoE '[a-z-]+: measured [0-9,]+ budget [0-9,]+' "$results" | sort -u
    end_step "$name" "$passed passed, $((failed + errors)) failed, $skipped skipped"
}

# list_times SUITE XML prints the seconds of each class, or of each method of the acceptance tests, the slowest first.
list_times() {
    local name='\2'
    [ "$1" != acceptance ] || name='\2.\3'
    sed 's/<test /\n&/g' "$2" |
        sed -nE "s/^<test [^>]* time=\"([0-9.]+)\".* type=\"Orchestrator\.Tests\.[^.]*\.([^\"]*)\" method=\"([^\"]*)\".*/\1 $name/p" |
        awk '{ sum[$2] += $1 } END { for (name in sum) printf "%5.0f %s\n", sum[name], name }' | sort -rn
}

# run_program PROJECT OPTION… adds to the log, the results and the counts of run_once.
run_program() {
    local status total=0 outside=1 bad=0 left=0
    rm -f "$results.part"
    xunit "$@" -reporter=verbose -longRunning=300 -maxThreads="$threads" -result-xml="$results.part" >>"$log" 2>&1
    status=$?
    if [ -s "$results.part" ]; then
        total=$(total_of total) outside=$(total_of errors) bad=$(total_of failed) left=$(total_of skipped)
        sed -E '1s/^[^<]*(<\?xml[^>]*>)?//; s|</?assemblies[^>]*>||g' "$results.part" >>"$results"
        rm "$results.part"
    fi
    passed=$((passed + total - bad - left)) failed=$((failed + bad)) skipped=$((skipped + left))
    [[ $bad -gt 0 || $status -eq 0 ]] || outside=1
    [[ $outside -eq 0 ]] || count_error "$1 failed outside of its tests (exit code $status)"
}

total_of() { grep -aoE '<assembly [^>]*' "$results.part" | sed -nE "1s/.* $1=\"([0-9]+)\".*/\1/p"; } # ATTRIBUTE

count_error() { # MESSAGE
    errors=$((errors + 1))
    echo "    $1: see $log" >>"$failures"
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

first_lines_of_failures() { messages | grep -aE -A 6 '\[FAIL\]$|\[FATAL ERROR\]' | cut -c 1-1000; }

run_lint() {
    local output passed=0 failed=1
    begin_step lint
    limited "$root/scripts/test/lint/run" >"$root/build/test-lint.log"
    output=$(<"$root/build/test-lint.log")
    [[ ! $output =~ ([0-9]+)\ passed,\ ([0-9]+)\ failed$ ]] || passed=${BASH_REMATCH[1]} failed=${BASH_REMATCH[2]}
    sed -n 's/^left out: /lint /p' <<<"$output" >>"${skips:?}"
    rm -f "$root/build/failed/lint"
    [ "$failed" -eq 0 ] || tee -a "$failures" <<<"lint: $output" >"$root/build/failed/lint"
    echo "$passed $failed 0" >>"$counts"
    end_step lint "$passed passed, $failed failed"
}
