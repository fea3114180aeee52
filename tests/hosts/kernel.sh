# shellcheck shell=bash disable=SC2154
# The part "kernel": the integration tests that need more of a kernel than a development machine may have: IPsec, AppArmor, cgroup v2 with
# all controllers. They are the classes whose source names scripts/prove-hosts, as the reason of a skip does. Sourced by scripts/prove-hosts.

part_kernel() {
    local file classes=()
    while read -r file; do
        file=${file#"$root"/tests/integration/}
        file=${file%.cs}
        classes+=("*.${file//\//.}")
    done < <(grep -rl --include='*Tests.cs' scripts/prove-hosts "$root/tests/integration")
    tests_build
    guests_start 13
    cp "$binary" "$work/share/orch"
    on 13 install /mnt/share/orch /opt/orch
    ORCH_BINARY=/opt/orch claim_tests 13 "${classes[@]}"
}

# The part "writes": every way of writing a file reaches a standby copy on the kernels of both guests, whose tracepoints differ.
part_writes() {
    local guest suite=acceptance
    tests_build
    for guest in 12 13; do
        guests_start "$guest"
        echo "Linux $(on "$guest" uname -r)"
        claim_tests "$guest" '*.WriteTrackingTests'
    done
}

claim_tests() { # N GLOB…
    local result test
    rm -f "$work/share/tests.xml"
    tests_run "$@" >"$cache/$name-tests.log" 2>&1 || true
    require "the tests run to their end; their output is in $cache/$name-tests.log" test -s "$work/share/tests.xml" || return 0
    claim "no fixture fails" grep 'Total: [1-9][0-9]*, Errors: 0,' "$cache/$name-tests.log"
    while read -r result test; do
        case $result in
        Skip) echo "skipped $test" ;;
        *) claim "$test" test_passed "$result" "$test" ;;
        esac
    done < <(sed 's/<test /\n&/g' "$work/share/tests.xml" |
        sed -n 's/^<test [^>]*name="Orchestrator.Tests.[A-Za-z]*.\([^"]*\)".* result="\([A-Za-z]*\)".*/\2 \1/p' | sort -k 2)
}

test_passed() { [ "$1" = Pass ] || { grep -aF -A 8 -- "${2%%(*}" "$cache/$name-tests.log"; return 1; }; }

suite=integration

# As "./test integration" builds, so that each finds the other's work.
tests_build() {
    dotnet build "$root/tests/$suite" -c Release -p:PublishAot=false -p:RunAnalyzers=false -p:EnforceCodeStyleInBuild=false \
        -p:UseArtifactsOutput=true -p:ArtifactsPath="$root/build/quick.parts" -p:NuGetAudit=false -v quiet -nologo >&2
}

tests_run() { # N GLOB…
    local glob filter=()
    for glob in "${@:2}"; do filter+=(-class "$glob"); done
    guest_share "$1"
    # Debian 13 keeps /tmp in memory, and the tests of block I/O need a disk.
    ORCH_COMMAND_SECONDS=7200 on "$1" "${dotnet_environment[@]}" TMPDIR=/var/tmp ${ORCH_BINARY:+"ORCH_BINARY=$ORCH_BINARY"} \
        "$root/build/quick.parts/bin/${suite^}/release_linux-x64/Orchestrator.Tests.${suite^}" \
        -noLogo -noColor -parallel none -result-xml /mnt/share/tests.xml "${filter[@]}"
}
