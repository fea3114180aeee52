# shellcheck shell=bash
# Sourced by ./test: builds test suites, runs them, and counts their results.
: "${root:?}"

# One line "PASSED FAILED SKIPPED" for each finished suite. A file, because suites also run in other processes.
counts="$root/build/test-counts"
failures="$root/build/test-failures"
phases="$root/build/test-phases"

start_run() {
    mkdir -p "$root/build/failed"
    : >"$counts"
    : >"$failures"
    : >"$phases"
    trap stop_jobs EXIT
}

# Each background job leads a process group.
stop_jobs() {
    local job
    for job in $(jobs -pr); do kill -- "-$job"; done
}

finish_run() {
    # Repeated at the end, where nobody has to search for them in the logs of daemons.
    [ ! -s "$failures" ] || { cat "$phases"; echo failed:; cat "$failures"; }
    say "finished after $SECONDS s"
    awk '{ passed += $1; failed += $2; skipped += $3 }
        END { printf "%d passed, %d failed%s\n", passed, failed, skipped ? ", " skipped " skipped" : ""; exit failed || !passed }' "$counts"
}

report_phase() {
    say "$*"
    echo "$*" >>"$phases"
}

abort() {
    say "$*"
    echo 0 1 0 >>"$counts"
    finish_run
    exit 1
}

# Starts a command in a process group of its own, which is killed when ./test ends.
in_background() {
    set -m
    "$@" </dev/null &
    set +m
}

# prepare SUITE… checks and installs what the suites need.
prepare() {
    [[ $* != *integration* ]] || [ "$(id -u)" = 0 ] || abort "the integration tests create namespaces, mounts and links: run them as root"
    [[ $* != *unit* ]] || need_packages libsqlite3-0 zstd xz-utils bzip2 lzip ncompress binutils-{x86-64,aarch64}-linux-gnu
    [[ $* != *integration* ]] || need_packages libsqlite3-0 postgresql-15 mariadb-{server,client}-core busybox-static iproute2 nftables \
        procps skopeo umoci docker-registry zstd iptables dbus-daemon xz-utils bzip2 lzip ncompress restic wireguard-go
}

build_with_analyzers() { # PROJECT
    parts="$root/build/solution.parts"
    build_projects "$1"
}

# build_suites SUITE… builds without the analyzers, as ./orch does, so that each finds the other's work.
build_suites() {
    local suite
    parts="$root/build/quick.parts"
    for suite in "$@"; do
        build_projects "tests/$suite" -p:PublishAot=false -p:RunAnalyzers=false -p:EnforceCodeStyleInBuild=false
    done
}

build_projects() {
    local log="$root/build/test-build.log" started=$SECONDS
    compile build "$@" -p:ArtifactsPath="$parts" >"$log" 2>&1 || { cat "$log"; abort "$1 does not build"; }
    report_phase "built $1 in $((SECONDS - started)) s"
}

# run_suite SUITE [-OPTION[=VALUE]…] runs a built suite with xunit's options. $label names its log if the suite runs twice.
run_suite() {
    local suite=$1 name=${label:-$1} started=$SECONDS threads=default option options=() status summary
    local log="$root/build/test-$name.log" programs=("$parts/bin/${suite^}"/release_linux-*/"Orchestrator.Tests.${suite^}")
    for option in "${@:2}"; do
        [[ $option = *=* ]] && options+=("${option%%=*}" "${option#*=}") || options+=("$option")
    done
    # Integration tests often wait for daemons, so more of them run at once than there are cores.
    [ "$suite" != integration ] || threads=${ORCH_TEST_THREADS:-3x}
    # Most of the CPU time of a short .NET program is compilation. It is faster if pages can be both writable and executable, and if a
    # method is optimised after 1,024 (0x400) calls instead of 30. Idle threads sleep at once, because other tests need the CPU.
    DOTNET_EnableWriteXorExecute=0 DOTNET_TC_CallCountThreshold=400 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0 \
        "${programs[0]}" -noLogo -noColor -diagnostics -longRunning 300 \
        -maxThreads "$threads" -printMaxStringLength 2000 -result-xml "${log%.log}.xml" "${options[@]}" >"$log" 2>&1
    status=$?

    summary=$(grep -aE 'Total: [0-9]+, Errors: [0-9]+, Failed: [0-9]+, Skipped: [0-9]+' "$log" | tail -n 1)
    if [[ ! $summary =~ Total:\ ([0-9]+),\ Errors:\ ([0-9]+),\ Failed:\ ([0-9]+),\ Skipped:\ ([0-9]+) ]]; then
        tail -n 60 "$log"
        say "$name ran no test, or ended without a summary (exit code $status)"
        echo 0 1 0 >>"$counts"
        return 1
    fi
    local failed=$((BASH_REMATCH[2] + BASH_REMATCH[3])) skipped=${BASH_REMATCH[4]}
    local passed=$((BASH_REMATCH[1] - BASH_REMATCH[3] - skipped))
    [ "$failed" -gt 0 ] || [ "$status" -eq 0 ] || failed=1
    if [ "$failed" -gt 0 ]; then
        cat "$log"
        grep -a '\[FAIL\]$' -A 6 "$log" | grep -av '\[\(PASS\|SKIP\)\]$' | cut -c 1-1000 >>"$failures"
    fi
    [ "$skipped" -eq 0 ] || grep -a '\[SKIP\]' -A 1 "$log"
    sed -nE 's/^ *Orchestrator\.Tests\.Integration\.(.*) \[OUTPUT\] ([0-9]+ steps were right, .*)/\1: \2/p' "$log"
    record_failed "$suite" "${log%.log}.xml"
    echo "$passed $failed $skipped" >>"$counts"
    report_phase "$name: $passed passed, $failed failed, $skipped skipped in $((SECONDS - started)) s"
    [ "$failed" -eq 0 ]
}

run_lint() {
    local output started=$SECONDS passed=0 failed=1
    output=$("$root/scripts/test/lint/run")
    [[ ! $output =~ ([0-9]+)\ passed,\ ([0-9]+)\ failed$ ]] || passed=${BASH_REMATCH[1]} failed=${BASH_REMATCH[2]}
    rm -f "$root/build/failed/lint"
    [ "$failed" -eq 0 ] || tee -a "$failures" <<<"lint: $output" >"$root/build/failed/lint"
    echo "$passed $failed 0" >>"$counts"
    report_phase "lint: $passed passed, $failed failed in $((SECONDS - started)) s"
}
