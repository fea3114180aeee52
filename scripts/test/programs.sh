# shellcheck shell=bash
# Installs and builds what the tests run: Debian's packages, the suites, the release binary, and the last released version.
solution_parts="${root:?}/build/solution.parts"
released_commit=4f060e5a3838c30a5276dc9f18b2fd900c3bbf76 # 0.15.0
unused_packages=() # those of the folders of acceptance tests that a run does not install

# prepare SUITE… provides the packages of these suites. "sample" stands for the integration tests of a plain ./test.
prepare() {
    local packages=(libsqlite3-0)
    [[ $* != *unit* ]] || packages+=(binutils-{x86-64,aarch64}-linux-gnu)
    [[ $* != *acceptance* ]] || is_root || abort "acceptance tests create namespaces, mounts and links: run them as root"
    if is_root; then
        [[ ! $* =~ sample|integration|acceptance ]] || packages+=(busybox-static curl iproute2 iptables nftables openssl procps)
        [[ ! $* =~ integration|acceptance ]] || packages+=(zstd xz-utils bzip2 lzip ncompress e2fsprogs jq restic wireguard-go)
        [[ $* != *integration* ]] || packages+=(postgresql skopeo umoci docker-registry dbus-daemon rpm glusterfs-client keepalived)
    fi
    [[ ! $* =~ unit|integration|acceptance ]] || provide "${packages[@]}"
}

# provide PACKAGE… installs what it can. Only a strict run stops for the others: their tests skip.
provide() {
    local missing
    missing=$(try_packages "$@") || abort "packages could not be installed"
    [ -n "$missing" ] || return 0
    [ -z "${is_strict-}" ] || abort "these packages are missing: $missing"
    leave packages "the tests that need $missing, which only root can install from a distribution that has them"
}

# prepare_acceptance OPTION… provides what the chosen tests and their folders need.
prepare_acceptance() {
    local classes job
    mapfile -t classes < <(list_methods acceptance "$@" | sed -E 's/\.[^.]*$//' | cut -d . -f 4- | tr . / | sort -u)
    [ ${#classes[@]} -gt 0 ] || abort "no acceptance test matches $*"
    in_background provide_folders "${classes[@]%%/*}"
    job=$!
    [[ ${classes[*]} != *Clients/* || $parts = "$solution_parts" ]] || build_suites acceptance/Clients/DockerDotNet
    ! needs_released_version "${classes[@]}" || use_released_version
    await_job $job || exit
    use_release_binary
}

provide_folders() { # FOLDER…
    local packages
    mapfile -t packages < <(find "${@/#/tests/acceptance/}" -name packages.txt -exec grep -h '^[a-z0-9]' {} + | sort -u |
        grep -vxFf <(printf '%s\n' "${unused_packages[@]}"))
    provide "${packages[@]}"
}

# The tests in Upgrade and Oracle all need it, and others name it.
needs_released_version() { # FOLDER/CLASS…
    local class
    for class in "$@"; do
        [[ $class != Upgrade/* && $class != Oracle/* ]] || return 0
        ! grep -qs ReleasedBinary "tests/acceptance/$class".*cs || return 0
    done
    return 1
}

# With the analyzers.
build_solution() {
    begin_step build "$(grep -c '\.csproj"' Orchestrator.sln)" projects
    parts=$solution_parts build_project Orchestrator.sln
}

# build_suites SUITE… builds without the analyzers, as ./orch does, so that each finds the other's work.
build_suites() {
    local suite stamp settings options
    parts="$root/build/quick.parts"
    settings=$(digest src tests -type f ! -name '*.csproj' ! -name '*.props' -o)
    for suite in "$@"; do
        begin_step build
        # After a small edit, a restore and a second process of MSBuild would take longer than all of its other work.
        stamp=$parts/${suite//\//-}.restored options=()
        [ "$(cat "$stamp" 2>/dev/null)" != "$settings" ] || options=(--no-restore)
        [[ $suite != unit/* ]] || options+=(-maxCpuCount:1)
        rm -f "$stamp"
        build_project "tests/$suite" -p:PublishAot=false -p:RunAnalyzers=false "${options[@]}" || abort "the build failed"
        echo "$settings" >"$stamp"
    done
}

# build_chosen SUITE OPTION… builds what the chosen tests need. The project in tests/unit references those in its folders.
build_chosen() {
    if [[ $(projects_of "$@") =~ ^Unit\.([A-Za-z]+)$ ]]; then build_suites "unit/${BASH_REMATCH[1]}"; else build_suites "$1"; fi
}

build_project() { # PROJECT OPTION…
    local log="$root/build/test-build.log"
    compile build "$@" -p:ArtifactsPath="$parts" -clp:'Verbosity=minimal;NoSummary' >"$log" 2>&1 || { cat "$log"; return 1; }
    end_step build "$1"
}

start_release_build() {
    in_background build_release
    compiler=$!
}

# The kernel divides the CPUs evenly between sessions. With one of its own, the compiler's many threads do not starve the tests.
build_release() {
    begin_step release-binary
    setsid "$root/scripts/release" &
    trap stop_jobs TERM
    wait $! && end_step release-binary built
}

use_release_binary() {
    if [ -z "${ORCH_BINARY-}" ]; then
        [ -n "${compiler-}" ] || start_release_build
        await_job "$compiler" || abort "the release binary was not built"
        ORCH_BINARY=$(find_native) || abort "the sources changed during the build"
    fi
    [ -x "$ORCH_BINARY" ] || abort "ORCH_BINARY: $ORCH_BINARY is not a program"
    ORCH_BINARY=$(realpath "$ORCH_BINARY")
    export ORCH_BINARY
}

# use_client KIND builds that client of scripts/build.sh for the tests, unless ORCH_CLIENT names one.
use_client() {
    if [ -z "${ORCH_CLIENT-}" ]; then
        begin_step client
        (build_orch "$1") || abort "the client was not built"
        ORCH_CLIENT=$root/build/$1/orch
        end_step client built
    fi
    [ -x "$ORCH_CLIENT" ] || abort "ORCH_CLIENT: $ORCH_CLIENT is not a program"
    ORCH_CLIENT=$(realpath "$ORCH_CLIENT")
    export ORCH_CLIENT
}

# That version's own ./orch builds it, once and without the native compile.
use_released_version() {
    [ -z "${ORCH_RELEASED_BINARY-}" ] || return 0
    local tree="$root/build/released/$released_commit"
    export ORCH_RELEASED_BINARY=$tree/build/quick/orch
    [ ! -x "$ORCH_RELEASED_BINARY" ] || return 0
    begin_step released-version
    mkdir -p "$tree"
    git archive "$released_commit" | tar -x -C "$tree" ||
        abort "this clone lacks the commit $released_commit: run 'git fetch --unshallow', or set ORCH_RELEASED_BINARY"
    "$tree/orch" --version || abort "the released version was not built"
    end_step released-version built
}
