# shellcheck shell=bash
# Measures with coverlet which lines of the product the unit tests run.
coverage="${root:?}/build/coverage"

test_coverage() { # [-class=GLOB…]
    local project projects log="$root/build/test-coverage.log"
    mapfile -t projects < <(projects_of unit "$@")
    [ ${#projects[@]} -gt 0 ] || abort "no unit test matches $*"
    prepare unit
    build_chosen unit "$@"
    rm -rf "$coverage"
    mkdir -p "$coverage"
    begin_step coverage
    for project in "${projects[@]}"; do
        measure "$project" "$@" >>"$log" 2>&1 || { cat "$log"; abort "the tests of $project failed"; }
    done
    sed -nE 's/.*Failed: +([0-9]+), Passed: +([0-9]+), Skipped: +([0-9]+).*/\2 \1 \3/p' "$log" >>"${counts:?}"
    cat "$coverage"/*/coverage*.info >"$coverage/lcov.info"
    grep -q '^DA:' "$coverage/lcov.info" || abort "coverlet has measured nothing: see $log"
    report_by_folder <"$coverage/lcov.info" | tee "$coverage/folders.txt"
    end_step coverage build/coverage/lcov.info
}

# The rules of the architecture are left out, because they would judge the code that coverlet adds.
measure() { # PROJECT [-class=GLOB…]
    local filter='FullyQualifiedName!~.Unit.Architecture.'
    local settings='Format=lcov;SingleHit=true;ExcludeAssembliesWithoutSources=None'
    settings+=';Include=[Orchestrator.*]*,[orch]*,[orch-journal]*;Exclude=[Orchestrator.Tests.*]*'
    [ $# = 1 ] || filter+="&($(xunit "$@" -list=classes | sed -n 's/^Orchestrator\..*/FullyQualifiedName~&./p' | paste -sd '|'))"
    DOTNET_CLI_UI_LANGUAGE=en compile test "$(find tests/unit -name "$1.csproj")" --no-build -p:ArtifactsPath="${parts:?}" \
        --filter "$filter" --results-directory "$coverage" --collect "XPlat Code Coverage;$settings"
}

# A line counts once, if any project's tests have run it. Generated code is not below src. A folder includes those below it.
report_by_folder() {
    printf '%-32s %7s %7s %7s\n' folder lines run share
    awk -F '[:,]' '
        $1 == "SF" { file = $2; if (!sub(/^\/orch\/src\//, "src/", file)) file = "" }
        $1 == "DA" && file != "" { hits[file ":" $2] += $3 }
        END {
            for (line in hits) {
                depth = split(line, names, "/")
                for (i = 1; i < depth && i <= 3; i++) {
                    folder = i == 1 ? names[i] : folder "/" names[i]
                    lines[folder]++
                    run[folder] += hits[line] > 0
                }
            }
            for (folder in lines) printf "%-32s %7d %7d %5.1f %%\n", folder, lines[folder], run[folder], 100 * run[folder] / lines[folder]
        }' | LC_ALL=C sort
}
