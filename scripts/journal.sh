# shellcheck shell=bash disable=SC2154
# Sourced by scripts that have set $root and say(). build_journal builds build/journal/orch-journal, which keeps a manager's journal on MySQL or MariaDB, if
# its sources have changed since the last build. It is an ordinary .NET program in one file that contains its runtime. It is not compiled ahead of time,
# because that compiler does not finish with LanguageExt.
build_journal() {
    # shellcheck source=scripts/build.sh
    . "$root/scripts/build.sh"
    local made="$root/build/journal" log="$root/build/journal.log" stamp
    stamp=$(digest src/Generator src/Journal src/Manager src/Shared)
    [ "$(cat "$made/stamp" 2>/dev/null || true)" != "$stamp" ] || return 0
    command -v dotnet >/dev/null || { say "the .NET 10 SDK is needed to build orch-journal: no 'dotnet' on PATH"; exit 1; }
    say "building orch-journal…"
    mkdir -p "$root/build"
    rm -rf "$made.new"
    if ! compile publish "$root/src/Journal/Journal.csproj" -o "$made.new" -p:ArtifactsPath="$made.parts" \
        -p:SelfContained=true -p:PublishSingleFile=true >"$log" 2>&1 </dev/null; then
        cat "$log" >&2
        say "the build of orch-journal failed; its output is above and in $log"
        exit 1
    fi
    printf '%s\n' "$stamp" >"$made.new/stamp"
    rm -rf "$made"
    mv "$made.new" "$made"
}
