# shellcheck shell=bash
# Shows which steps run and which are left. Each unfinished step has a file: empty while it waits, then "START TOTAL UNIT".
steps="${root:?}/build/test-steps"
phases="$root/build/test-phases"

plan_steps() {
    local step
    for step in "$@"; do : >"$steps/$step"; done
}

# begin_step NAME [TOTAL projects|programs|methods]: the finished ones are counted in build/test-NAME.log.
begin_step() {
    : >"$root/build/test-$1.log"
    echo "$SECONDS ${*:2}" >"$steps/$1"
    say "$1: started at second $SECONDS"
}

end_step() { # NAME RESULT
    local started
    read -r started _ <"$steps/$1"
    rm "$steps/$1"
    say "$(tee -a "$phases" <<<"$1: $2 in $((SECONDS - started)) s, from second $started")"
}

start_progress() { in_background repeat_progress; }

repeat_progress() {
    while sleep 20 && [ -d /proc/$$ ]; do print_progress; done
}

print_progress() {
    local file name total unit running='' waiting=''
    for file in "$steps"/*; do
        name=${file##*/}
        if read -r _ total unit 2>/dev/null <"$file"; then
            running+=", $name${unit:+ ($("count_$unit" "$root/build/test-$name.log") of $total $unit)}"
        elif [ -e "$file" ]; then
            waiting+=", $name"
        fi
    done
    say "$SECONDS s${running:+; running:${running#,}}${waiting:+; left:${waiting#,}}"
}

count_projects() { grep -c ' -> ' "$1"; }

count_programs() { grep -ac 'TEST EXECUTION SUMMARY' "$1"; }

count_methods() { grep -aF '[FINISHED]' "$1" | cut -d '(' -f 1 | awk '!seen[$1]++' | wc -l; }
