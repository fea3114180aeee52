# shellcheck shell=bash
# Sourced by ./test: chooses tests. selected[SUITE] holds xunit's options, one a line; without options the whole suite runs.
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
            [[ $chosen != @(Clients|Dashboard).* ]] || chosen=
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

# record_failed SUITE XML updates the suite's list of failed methods. A method stays on the list until it runs again.
record_failed() {
    local list="$root/build/failed/$1" results
    results=$(sed 's/<test /\n&/g' "$2" | sed -nE 's/^<test [^>]* result="([A-Za-z]*)".* type="([^"]*)" method="([^"]*)".*/\1 \2.\3/p')
    touch "$list"
    {
        grep -vxFf <(cut -d ' ' -f 2 <<<"$results") "$list"
        sed -n 's/^Fail //p' <<<"$results"
    } | sort -u >"$list.new"
    mv "$list.new" "$list"
}
