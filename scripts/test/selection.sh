# shellcheck shell=bash
# Chooses tests. selected[SUITE] holds xunit's options, one a line; without options the whole suite runs.
: "${root:?}"
declare -A selected

# select_changed [COMMIT] chooses by the changed paths and by scripts/test/quick.txt.
select_changed() {
    local base=$1 path prefix globs glob chosen
    if [ -z "$base" ]; then
        [ -n "$(git status --porcelain)" ] && base=HEAD || base=HEAD~
    fi
    git rev-parse --quiet --verify "$base^{commit}" >/dev/null || abort "'$base' is no commit"
    selected[unit]=
    while read -r path; do
        [[ $path = *.cs || $path = *.md ]] || selected[lint]=
        chosen=
        while read -r prefix globs; do
            [[ -z $prefix || $path != "$prefix"* ]] || { chosen=$globs; break; }
        done <"$root/scripts/test/quick.txt"
        if [[ $path =~ ^tests/integration/(.*Tests)(\.[A-Za-z]+)?\.cs$ ]]; then
            [ -f "$path" ] && chosen=${BASH_REMATCH[1]//\//.} || chosen=
        fi
        read -r -a globs <<<"$chosen"
        for glob in "${globs[@]}"; do
            [ "$glob" = simulation ] && selected[simulation]= || selected[integration]+="-class=Orchestrator.Tests.Integration.$glob"$'\n'
        done
    done < <(git diff --name-only "$base" --; git ls-files --others --exclude-standard)
    say "for the changes since $base: ${!selected[*]}"
}

select_failed() {
    local list
    for list in "$root/build/failed"/*; do
        [ ! -s "$list" ] || selected[${list##*/}]=$(sed 's/^/-method=/' "$list")
    done
    if [ -z "${selected[*]+set}" ]; then
        say "no test has failed"
        echo "0 passed, 0 failed"
        exit 0
    fi
}

# select_acceptance [NAME…] chooses folders or classes, whatever the case of their letters: "what-if" is WhatIf.
select_acceptance() {
    local name paths
    selected[acceptance]=
    for name in "$@"; do
        paths=$(find tests/acceptance -maxdepth 2 \( -type d -iname "${name//-/}" -printf '%P/*\n' -o -iname "$name.cs" -printf '%P\n' \))
        [ -n "$paths" ] || abort "'$name' is no class of tests/acceptance, and none of its folders:" \
            "$(find tests/acceptance -name '*Tests.cs' | cut -d / -f 3 | sort -u | xargs)"
        selected[acceptance]+=$(sed -E 's/\.cs$//; s/^/-class=Orchestrator.Tests.Acceptance./' <<<"${paths//\//.}")$'\n'
    done
}

# The classes of the integration tests that run with the release binary, as patterns of xunit.
release_classes() { grep '^[A-Z]' "$root/scripts/test/release.txt" | tr ' ' '\n' | sed 's/^/Orchestrator.Tests.Integration./'; }

# The classes of the integration tests in a plain ./test: containers and their network, a cluster of two nodes, and a stack with HTTPS.
sample_classes() {
    printf 'Orchestrator.Tests.Integration.%sTests\n' Runtime.Container Network.Bridge Cli.Tutorial Cluster.Join Routes.FirstRoute
}

# projects_of SUITE [OPTION…] prints the projects that have the tests which xunit's options choose.
projects_of() {
    [ "$1" = unit ] || { echo "${1^}"; return; }
    local class folder
    shopt -s nocasematch # as in xunit
    for class in $(unit_classes); do
        is_chosen "Orchestrator.Tests.Unit.$class" "${@:2}" || continue
        folder=${class%%.*}
        if [ -e "tests/unit/$folder/Unit.$folder.csproj" ]; then echo "Unit.$folder"; else echo Unit; fi
    done | sort -u
    shopt -u nocasematch
}

# Prints FOLDER.CLASS. It reads the sources, because the answer decides what is built.
unit_classes() {
    grep -roE --include='*.cs' --exclude-dir={bin,obj} '^public [a-z ]*class \w+' tests/unit | sed -E 's|^tests/unit/||; s|[^/]*:.* ||; s|/|.|g'
}

is_chosen() { # CLASS OPTION…
    local option
    for option in "${@:2}"; do
        # shellcheck disable=SC2053 # it is a glob
        [[ "-class=$1" != $option && $option != "-method=$1."* ]] || return 0
    done
    [ $# = 1 ]
}

leave_privileged() { leave integration "the classes with containers, networks, daemons or PostgreSQL, which need root"; }

# The classes whose commands use the client's files, terminal, signals, ssh, TLS or web server.
client_classes() {
    printf 'Orchestrator.Tests.Integration.%sTests\n' Cli.{Dashboard,Foreground,Link,StandardStream,Terminal,Top} Cluster.{OneOff,User} \
        Hosts.{BuildEncoding,BuildFlag} Volumes.File
}

# results_of XML prints "Pass METHOD", "Fail METHOD" or "Skip METHOD" for each test.
results_of() {
    sed 's/<test /\n&/g' "$1" | sed -nE 's/^<test [^>]* result="([A-Za-z]*)".* type="([^"]*)" method="([^"]*)".*/\1 \2.\3/p'
}

# record_failed SUITE XML updates the suite's list of failed methods. A method stays on the list until it runs again.
record_failed() {
    local list="$root/build/failed/$1" results
    results=$(results_of "$2")
    touch "$list"
    {
        grep -vxFf <(cut -d ' ' -f 2 <<<"$results") "$list"
        sed -n 's/^Fail //p' <<<"$results"
    } | sort -u >"$list.new"
    mv "$list.new" "$list"
}
