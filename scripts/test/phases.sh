# shellcheck shell=bash
# The phases of .ci/run and .ci/full. Each runs only if it is in $wanted, and takes what earlier runs have built otherwise.
: "${root:?}"
wanted=()
# The gate sets these: classes of the integration tests that it does not run, and NAME=VALUE for its acceptance tests.
omitted_classes=()
acceptance_variables=()

wants() { [[ " ${wanted[*]} " = *" $1 "* ]]; }

# want_phases "ALL…" [PHASE…] chooses the named phases, or all.
want_phases() {
    local phase
    read -r -a wanted <<<"$1"
    for phase in "${@:2}"; do
        wants "$phase" || { say "'$phase' is not one of the phases: $1"; exit 2; }
    done
    [ $# = 1 ] || wanted=("${@:2}")
    plan_steps "${wanted[@]}"
}

# Starts the build with the analyzers, and meanwhile installs the suites' packages.
begin_solution() {
    # shellcheck disable=SC2034 # the suites run from there
    parts=${solution_parts:?}
    builder=''
    if wants build; then
        in_background build_solution
        builder=$!
    fi
    begin_step packages
    prepare "${wanted[@]}"
    end_step packages installed
}

# The linters run beside that build.
finish_solution() {
    ! wants lint || run_lint
    [ -z "$builder" ] || await_job "$builder" || abort "the build failed"
}

# The suites that need no release binary.
test_sources() {
    begin_sources
    finish_simulation
}

finish_simulation() { [ -z "$simulator" ] || await_job "$simulator"; }

# As test_sources, but leaves the simulation running.
begin_sources() {
    local classes
    simulator=''
    if wants simulation; then
        # The simulation runs in virtual time, so it can take whatever CPU time the other tests leave.
        niceness=19 in_background run_suite simulation
        simulator=$!
    fi
    # The integration tests often wait, so they come first, while the native compiler can use that time.
    mapfile -t classes < <(release_classes)
    ! wants integration || run_suite integration "${classes[@]/#/-class-=}" "${omitted_classes[@]/#/-class-=}"
    ! wants unit || run_suite unit
}

# The native compiler uses one core for most of its time, so it runs beside the phases that need no release binary.
begin_release_binary() {
    if [ -n "${ORCH_BINARY-}" ]; then
        rm -f "${steps:?}/release-binary"
    elif wants release-binary; then
        start_release_build
    elif [ -x "$root/build/release/orch" ]; then
        is_built release || say "build/release/orch is older than the sources: the phase release-binary builds it again"
        ORCH_BINARY=$root/build/release/orch
    fi
}

# test_shipped TEST… has the phases with the release binary. It builds everything first, because no lab may run beside a compiler.
test_shipped() {
    local methods=("${@/#/-method=Orchestrator.Tests.Acceptance.}") classes
    ! wants acceptance || prepare_acceptance "${methods[@]}"
    ! wants integration-client || use_client client
    [[ ${wanted[*]} != *release* && ${wanted[*]} != *client* ]] || use_release_binary
    if wants integration-client; then
        mapfile -t classes < <(client_classes)
        retries=yes label=integration-client run_suite integration "${classes[@]/#/-class=}"
    fi
    unset ORCH_CLIENT
    # One suite after the other: the kernel gives each lab's cgroup as much CPU time as all daemons of the integration tests together.
    if wants integration-release; then
        mapfile -t classes < <(release_classes)
        retries=yes label=integration-release run_suite integration "${classes[@]/#/-class=}" "${omitted_classes[@]/#/-class-=}"
    fi
    [ ${#acceptance_variables[@]} = 0 ] || local -x "${acceptance_variables[@]}"
    ! wants acceptance || run_suite acceptance "${methods[@]}"
}
