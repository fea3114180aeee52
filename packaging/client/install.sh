#!/bin/sh
# Installs the orch client for this user, on Linux or macOS, or upgrades it. Needs no root.
#
#   sh install.sh [DIRECTORY|URL]
#
# The argument names the release. The default is $ORCH_RELEASE, or the release that this script belongs to.
# The program goes to $ORCH_INSTALL_DIR, or to ~/.local/bin.
set -eu
own_url='@URL@' # scripts/dist fills it in; empty for a release without an address

fail() { echo "install.sh: $*" >&2; exit 1; }

choose_release() {
    release=${1:-${ORCH_RELEASE:-$own_url}}
    # Run from a copy of the release, the script uses that copy.
    if [ -z "${1:-${ORCH_RELEASE-}}" ] && [ -f "$0" ] && [ -f "$(dirname "$0")/SHA256SUMS" ] && [ -f "$(dirname "$0")/$name" ]; then
        release=$(dirname "$0")
    fi
    release=${release%/}
    case $release in
    '') fail "name the release's directory or URL: sh install.sh URL, or in a pipe: sh -s URL" ;;
    https://* | file://* | http://localhost | http://localhost[:/]* | http://127.0.0.1 | http://127.0.0.1[:/]*) ;;
    http://*) echo "WARNING: the release comes by plain HTTP: others on the way can replace its files and checksums" >&2 ;;
    *://*) fail "the release must be a directory or an https:// URL" ;;
    *) [ -d "$release" ] || fail "$release is not a directory"; release=$(CDPATH='' cd -- "$release" && pwd) ;;
    esac
    shown=$(printf '%s\n' "$release" | sed 's#://[^/]*@#://#') # without a login
}

choose_file() {
    case $(uname -m) in
    x86_64 | amd64) architecture=amd64 ;;
    aarch64 | arm64) architecture=arm64 ;;
    *) fail "orch has no client for the CPU $(uname -m)" ;;
    esac
    case $(uname -s) in
    Linux) system=linux ;;
    Darwin)
        system=macos
        # Under Rosetta, uname names the emulated CPU.
        [ "$(sysctl -n hw.optional.arm64 2>/dev/null)" != 1 ] || architecture=arm64
        ;;
    MINGW* | MSYS* | CYGWIN*) fail "on Windows, save the release's orch-client-windows-$architecture.exe as orch.exe" ;;
    *) fail "orch has no client for $(uname -s)" ;;
    esac
    name=orch-client-$system-$architecture
}

fetch() { # NAME
    case $release in
    *://*)
        command -v curl >/dev/null || fail "curl is missing"
        curl --fail --silent --show-error --location --proto-redir "=https,${release%%://*}" --retry 2 --connect-timeout 30 \
            --speed-limit 1 --speed-time 60 --output "$work/$1" "$release/$1" || fail "$shown/$1 cannot be downloaded"
        ;;
    *) cp "$release/$1" "$work/$1" || fail "the release $shown lacks the file $1" ;;
    esac
}

sha256() { if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi <"$1" | cut -c 1-64; }

fetch_verified() {
    fetch SHA256SUMS
    grep -Eq '^[0-9a-f]{64} ' "$work/SHA256SUMS" || fail "$shown/SHA256SUMS is not a list of checksums"
    expected=$(tr -d '\r' <"$work/SHA256SUMS" | sed -n "s#^\([0-9a-f]\{64\}\) [ *]$name\$#\1#p")
    [ -n "$expected" ] || fail "the release $shown has no $name"
    fetch "$name"
    [ "$(sha256 "$work/$name")" = "$expected" ] || fail "$shown/$name is damaged or was changed: its checksum is not that in SHA256SUMS"
}

# The shell reads a function to its end before it runs it, so a download of this script that breaks off does nothing.
main() {
    case $#${1-} in 0 | 1 | 1[!-]*) ;; *) fail "usage: sh install.sh [DIRECTORY|URL]" ;; esac
    choose_file
    choose_release "$@"
    directory=${ORCH_INSTALL_DIR:-$HOME/.local/bin}
    directory=${directory%/}
    ! grep -qsxF "ExecStart=$directory/orch daemon" /etc/systemd/system/orch.service /lib/systemd/system/orch.service ||
        fail "$directory/orch is this server's program, which has all commands of the client"
    # The rename from a directory beside the program is atomic, and macOS kills a signed program that was overwritten in place.
    { mkdir -p "$directory" && work=$(mktemp -d "$directory/.orch.XXXXXX"); } ||
        fail "$directory is not writable: name another directory in ORCH_INSTALL_DIR"
    trap 'rm -rf "$work"' EXIT
    trap 'exit 1' HUP INT TERM
    fetch_verified
    chmod 755 "$work/$name"
    version=$("$work/$name" --version) || fail "$name does not run here; on Linux it needs glibc 2.34 or later"
    [ ! -d "$directory/orch" ] || fail "$directory/orch is a directory"
    mv -f "$work/$name" "$directory/orch"

    echo "orch ${version##* } is installed as $directory/orch"
    case :$PATH: in
    *:"$directory":*) [ "$(command -v orch)" = "$directory/orch" ] || echo "Another orch comes first in your PATH: $(command -v orch)" ;;
    *) echo "Add its directory to your PATH, also in your shell's profile: export PATH=\"$directory:\$PATH\"" ;;
    esac
    if [ "$release" = "$own_url" ]; then option=''; else option=" --release $shown"; fi
    echo "Next, for an empty server: orch setup$option root@HOST"
}

main "$@"
