# shellcheck shell=bash
# Collects what a run has left out, as lines "NAME REASON". ./test prints them. In a strict run, scripts/test/skips.txt must expect each.
skips="${root:?}/build/test-skips"

# leave NAME REASON… notes something that this machine or user cannot run.
leave() { echo "$*" >>"$skips"; }

record_skips() { # XML
    tr '\n' ' ' <"$1" | sed 's/<test /\n&/g' |
        grep '^<test [^>]* result="Skip"' |
        sed -E 's/.* type="Orchestrator\.Tests\.([^"]*)" method="([^"]*)".*<reason>(.*)<\/reason>.*/\1.\2 \3/' |
        sed -E 's/<!\[CDATA\[|\]\]>//g' | cut -c 1-500 >>"$skips"
}

is_expected_skip() { # NAME REASON
    local glob beginning
    while read -r glob beginning; do
        # shellcheck disable=SC2053 # it is a glob
        [[ $1 != $glob || $2 != "$beginning"* ]] || return 0
    done < <(grep '^[A-Za-z]' "$root/scripts/test/skips.txt")
    return 1
}

fail_unexpected_skips() {
    local name reason
    while read -r name reason; do
        ! is_expected_skip "$name" "$reason" || continue
        printf '    %s\n' "An unexpected skip. Remove its cause, or add this line to scripts/test/skips.txt:" \
            "$name  $reason" >>"${failures:?}"
        echo 0 1 0 >>"${counts:?}"
    done < <(sort -u "$skips")
}

# One line for each reason.
print_skips() {
    [ -s "$skips" ] || return 0
    echo "LEFT OUT (all names are in build/test-skips):"
    sort -u "$skips" | awk '
        { name = $1; sub(/^[^ ]* /, ""); if (!count[$0]++) first[$0] = name }
        END { for (reason in count) print "    " first[reason] (count[reason] > 1 ? " and " count[reason] - 1 " more" : "") ": " reason }
        ' | sort
}
