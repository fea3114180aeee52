#!/usr/bin/env bash
# Writes src/Proxy/HotMethods.txt: the methods in which the proxy spends its time in the benchmark. Needs root, perf and Traefik.
# usage: list-hot-methods.sh PROGRAM, where PROGRAM is src/Server published with -p:StripSymbols=false
set -euo pipefail
root=$(cd -- "$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")/../../.." && pwd)
program=$(readlink -f -- "$1")
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT

ORCH_BINARY=$program perf record --quiet --no-buildid-cache -e cpu-clock:u -F 10000 -o "$folder/samples" -- \
    dotnet run -c Release --project "$root/tests/bench" -- proxy requests 1
# The compiler orders only .NET's methods, so the runtime's functions in C++ and assembly are left out.
perf script -i "$folder/samples" -F ip,sym,dso --no-demangle |
    awk -v program="($program)" '$3 == program && $2 ~ /__/ && $2 !~ /^_Z/ { samples[$2]++ }
        END { for (name in samples) print samples[name], name }' |
    sort -rn | awk 'NR <= 1200 { print $2 }' | LC_ALL=C sort >"$folder/methods"
mv "$folder/methods" "$root/src/Proxy/HotMethods.txt"
