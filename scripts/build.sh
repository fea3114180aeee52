# shellcheck shell=bash disable=SC2154
# Sourced by scripts that have set $root and say(). build_orch KIND builds build/KIND/orch if the sources have changed since the last build:
#   release   machine code, for hosts: takes some minutes
#   quick     code that is compiled while it runs: takes up to a minute
#   portable  one file with .NET's runtime and mostly compiled code, for hosts without .NET; portable_arm64 for arm64, built on x86-64
#   arm64     the release binary for arm64 hosts, built on x86-64
#   client    the client alone, as machine code for this system; portable_client as one file with .NET's runtime

# Settings of .NET for the compilers. They run too briefly to gain from profiling themselves, which costs a third of their time, and they
# allocate so much that few large garbage collections on one thread are the cheapest.
# They optimise a method only after 1,024 (0x400) calls, which saves a tenth of their CPU time.
# The native compiler keeps a table for each of its threads whose lookups get slower with every method, so it gets 16 (0x10) at once.
compile() {
    DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0 DOTNET_gcServer=0 DOTNET_gcConcurrent=0 DOTNET_GCgen0size=10000000 \
        DOTNET_TC_CallCountThreshold=400 DOTNET_ThreadPool_ForceMinWorkerThreads=10 \
        ${step_limit:+timeout --verbose --foreground "$step_limit"} dotnet "$@" -c Release -p:UseArtifactsOutput=true -v quiet -nologo \
        -p:NuGetAudit=false
}

# digest PATH… [FIND-EXPRESSION] hashes the names and contents of the files below the paths, and the settings of every build.
# It leaves out READMEs, so that a change of a design page causes no build.
digest() {
    (cd "$root" && find Directory.*.props Directory.Build.targets global.json packages.lock scripts/build.sh "$@" \
        \( -name bin -o -name obj -o -name README.md \) -prune -o -type f -print0 | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum)
}

# The digest of all files from which the binary is built.
fingerprint() {
    digest src packaging examples/stacks/hello.yml examples/stacks/hello.route.yml examples/images/hello \
        -path src/Journal -prune -o
}

is_built() { [ "$(cat "$root/build/$1/stamp" 2>/dev/null)" = "$(fingerprint)" ]; }

# Prints the path of the release binary of the present sources; fails if it is not built.
find_native() { is_built release && echo "$root/build/release/orch"; }

build_orch() {
    is_built "$1" && return
    mkdir -p "$root/build"
    (
        flock 9
        is_built "$1" || publish "$1"
    ) 9>"$root/build/$1.lock"
}

# Prints the kind that is the servers' program for a CPU.
server_kind() { # amd64|arm64 PORTABLE
    case $1,$(uname -m),${2:+portable} in
    amd64,x86_64, | arm64,aarch64,) echo release ;;
    amd64,x86_64,* | arm64,aarch64,*) echo portable ;;
    arm64,x86_64,*) echo "${2:+portable_}arm64" ;;
    *) say "the servers' program for $1 has to be built on x86-64"; return 1 ;;
    esac
}

# Installs the linker for a native program, and sets $options.
prepare_native() { # linux-x64|linux-arm64|host
    options=(-p:PublishAot=true -p:NativeDebugSymbols=false) # the symbols would be made, linked and removed again
    case $1,$(uname -m) in
    host,* | linux-x64,x86_64 | linux-arm64,aarch64) need_packages gcc libc6-dev ;;
    linux-arm64,x86_64)
        need_packages gcc-aarch64-linux-gnu libc6-dev-arm64-cross
        options+=(-p:CppCompilerAndLinker=aarch64-linux-gnu-gcc -p:ObjCopyName=aarch64-linux-gnu-objcopy)
        ;;
    *) say "a native program for $1 has to be built on x86-64"; exit 1 ;;
    esac
}

# Each name has its own folder for the compiler's files, so that several can be built at the same time.
write_program() { # NAME publish|pack PROJECT DIRECTORY OPTION…
    local log=$root/build/$1.log
    command -v dotnet >/dev/null || { say "the .NET 10 SDK is needed to build orch: no 'dotnet' on PATH"; exit 1; }
    compile "$2" "$root/src/$3/$3.csproj" -o "$4" -p:ArtifactsPath="$root/build/$1.parts" -p:Servers=none "${@:5}" \
        >"$log" 2>&1 </dev/null && return
    cat "$log" >&2
    say "the build failed; its output is above and in $log"
    exit 1
}

publish() {
    need_packages libsqlite3-0
    local project=Server stamp out options=()
    stamp=$(fingerprint)
    out="$root/build/$1-${stamp:0:16}"
    case $1 in
    release)
        prepare_native host
        say "building the release binary, which takes some minutes…"
        ;;
    client)
        project=Client
        prepare_native host
        say "building the native client, which takes some minutes…"
        ;;
    arm64)
        prepare_native linux-arm64
        options+=(-r linux-arm64)
        say "building the release binary for arm64, which takes some minutes…"
        ;;
    portable_client)
        project=Client
        say "building the portable client, which takes some minutes…"
        ;;
    portable*)
        options=(-p:Portable=true)
        [ "$1" = portable ] || options+=(-r linux-arm64)
        say "building, which takes some minutes…"
        ;;
    *)
        options=(-p:PublishAot=false --self-contained false)
        say "building, which takes up to a minute (scripts/release builds the faster binary for hosts)…"
        ;;
    esac
    rm -rf "$out"
    # A native build compacts its heap, which lowers its peak from 4.1 to 3.2 GB.
    [[ ${options[*]} != *PublishAot=true* ]] || local -x DOTNET_GCConserveMemory=${DOTNET_GCConserveMemory:-6}
    write_program "$1" publish $project "$out" "${options[@]}"
    printf '%s\n' "$stamp" >"$out/stamp"
    [ -L "$root/build/$1" ] || rm -rf "${root:?}/build/$1"
    ln -sfn "$(basename "$out")" "$root/build/$1.link"
    mv -T "$root/build/$1.link" "$root/build/$1"
    # Remove older builds, except those from which a daemon still runs: it reads some of their files later.
    local old
    for old in "$root/build/$1"-*; do
        # Only find's output counts. Its exit code also reports processes that ended during the search.
        [ "$old" = "$out" ] || [ -n "$(find /proc/[0-9]*/exe -lname "$old/*" 2>/dev/null)" ] || rm -rf "$old"
    done
}
