# shellcheck shell=bash
# The phases of .ci/run and .ci/full. Each runs only if it is in $wanted, and takes what earlier runs have built otherwise.
: "${root:?}"
wanted=()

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

# Builds all with the analyzers. Meanwhile it installs the tests' packages and runs the linters.
build_sources() {
    local job=''
    # shellcheck disable=SC2034 # the suites run from there
    parts=${solution_parts:?}
    if wants build; then
        in_background build_solution
        job=$!
    fi
    prepare "${wanted[@]}"
    ! wants lint || run_lint
    [ -z "$job" ] || wait $job || abort "the build failed"
}

# The suites that need no release binary.
test_sources() {
    local job='' classes
    if wants simulation; then
        # The simulation runs in virtual time, so it can take whatever CPU time the other tests leave.
        niceness=19 in_background run_suite simulation
        job=$!
    fi
    ! wants unit || run_suite unit
    mapfile -t classes < <(release_classes)
    ! wants integration || run_suite integration "${classes[@]/#/-class-=}"
    [ -z "$job" ] || wait $job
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
        retries=yes label=integration-release run_suite integration "${classes[@]/#/-class=}"
    fi
    ! wants acceptance || run_suite acceptance "${methods[@]}"
}

# choose_acceptance ARGUMENT… passes the built tests to scripts/test/choose, and writes its choice to $plan.
plan="$root/build/test-plan"
choose_acceptance() {
    list_methods acceptance | cut -d . -f 4- | "$root/scripts/test/choose" "$@" >"$plan" ||
        abort "no acceptance tests were chosen: the phase build has to run first"
}
