# shellcheck shell=bash disable=SC2154
# Boots, uses and removes guests. Sourced by scripts/prove-hosts, which sets $work (the guests' files) and $lan (their network namespace).
# A guest's name is its Debian release N, its host name is debianN and its address 10.213.0.N. Guest 14 is a second Debian 13. The namespace
# has the guests' bridge, with the address 10.213.0.1, and no link to anything else.
#
#   guests_start N…     boots the guests that do not run, and waits until systemd has started everything
#   on N COMMAND…       runs a command as root in a guest, without input; on_with_input passes the standard input on
#   client COMMAND…     runs a command in the guests' network
#   guest_share N       shows the checkout and .NET in a guest, read-only and at the paths that they have here
#   guests_reboot N…
#   guests_remove       switches the guests off, and removes their disks and their network

outside=198.51.100.1 # a server beyond the guests' gateway
dotnet_root=$(! command -v dotnet >/dev/null || dirname "$(readlink -f "$(command -v dotnet)")")

client() { ip netns exec "$lan" "$@"; }

lan_create() {
    [ ! -e "/run/netns/$lan" ] || return 0
    mkdir -p "$work/share/jobs" "$work/outside"
    ip netns add "$lan"
    ip -n "$lan" -batch - <<END
link set lo up
address add $outside/32 dev lo
link add lan type bridge
address add 10.213.0.1/24 dev lan
link set lan up
END
    echo outside >"$work/outside/index.html"
    client setsid busybox httpd -p "$outside:80" -h "$work/outside" </dev/null >/dev/null 2>&1
}

# A process id alone could be another process's by now, so the process must also be in the guests' network.
guest_runs() { [ -s "$work/$1/pid" ] && [ "/proc/$(<"$work/$1/pid")/ns/net" -ef "/run/netns/$lan" ]; }

# Westmere has AES instructions but no AVX, which is slow to emulate.
processor=(-accel "tcg,tb-size=512" -cpu Westmere -smp 1)
[ ! -w /dev/kvm ] || [ -n "${ORCH_NO_KVM-}" ] || processor=(-accel kvm -cpu host -smp 2)

guest_power_on() { # N [QEMU-OPTION…]
    local folder=$work/$1 image
    image=$(image_folder "$1")
    client qemu-system-x86_64 -nodefaults -machine pc "${processor[@]}" -m 2048 -display none -daemonize -pidfile "$folder/pid" \
        -kernel "$image/kernel" -initrd "$image/initrd" -serial "file:$folder/console.log" -monitor "pipe:$folder/monitor" \
        -append "console=ttyS0 quiet mitigations=off nowatchdog cryptomgr.notests init_on_alloc=0 tsc=reliable no_timer_check \
            systemd.default_timeout_start_sec=600 ${ORCH_KERNEL_OPTIONS-}" \
        -drive "file=$folder/disk,if=virtio,cache=unsafe" -device virtio-rng-pci \
        -netdev "tap,id=lan,ifname=debian$1,script=no,downscript=no" -device "virtio-net-pci,netdev=lan,mac=52:54:00:00:00:$1,romfile=" \
        -chardev "pipe,id=jobs,path=$folder/jobs" -device virtio-serial-pci -device virtserialport,chardev=jobs,name=jobs \
        -virtfs "local,path=$work/share,mount_tag=share,security_model=none" \
        -virtfs "local,path=$root,mount_tag=checkout,security_model=none,readonly=on" \
        -virtfs "local,path=${dotnet_root:-$root},mount_tag=dotnet,security_model=none,readonly=on" "${@:2}" </dev/null
}

# The first boot takes minutes in an emulator. So its result is saved beside the image, and each new guest continues from there.
guest_create() {
    local folder=$work/$1 saved
    saved=$({ declare -f guest_power_on; qemu-system-x86_64 --version; echo "${processor[@]}" "${ORCH_KERNEL_OPTIONS-}"; } | digest)
    saved=$(image_folder "$1")/booted-$saved
    [ "$1" != 14 ] || [ -e "$saved.disk" ] || { say "guest 14 is a copy of guest 13: start that guest once before"; return 1; }
    mkdir "$folder"
    mkfifo "$folder"/{jobs,monitor}.{in,out}
    ip -n "$lan" tuntap add "debian$1" mode tap
    [ "$1" = 14 ] || ip -n "$lan" link set "debian$1" master lan up
    {
        flock 9
        [ -e "$saved.disk" ] || guest_save_first_boot "$1" "$saved" 9>&-
    } 9>"$saved.lock"
    qemu-img create -q -f qcow2 -F qcow2 -b "$saved.disk" "$folder/disk"
    guest_power_on "$1" -incoming "exec:cat '$saved.memory'"
    ORCH_COMMAND_SECONDS=120 on "$1" busybox hwclock --hctosys --utc
    [ "$1" != 14 ] || { guest_rename_copy && ip -n "$lan" link set debian14 master lan up; }
}

guest_rename_copy() {
    # shellcheck disable=SC2016
    on 14 sh -ec 'sed -i "s/debian13/debian14/; s|0\.13/|0.14/|" /etc/hostname /etc/hosts /etc/systemd/network/50-wired.network
        hostname debian14
        rm /etc/ssh/ssh_host_ed25519_key*
        ssh-keygen -A >/dev/null
        link=$(basename /sys/class/net/en*)
        ip link set "$link" address 52:54:00:00:00:14
        ip -4 address flush dev "$link"
        systemctl restart systemd-networkd'
}

guest_save_first_boot() { # N PATH
    local folder=$work/$1
    say "booting Debian $1 for the first time"
    qemu-img create -q -f qcow2 -F raw -b "$(image_folder "$1")/disk" "$folder/disk"
    guest_power_on "$1"
    guest_wait "$1"
    printf '%s\n' "migrate_set_parameter max-bandwidth 10G" "migrate \"exec:cat >'$2.memory'\"" quit >"$folder/monitor.in"
    eventually 300 not guest_runs "$1"
    mv "$folder/disk" "$2.disk"
}

guest_wait() {
    local console=$work/$1/console.log
    eventually 900 grep -aq 'proof-agent: the system is' "$console" && grep -aq 'the system is running' "$console" && return
    say "debian$1 has not started all its services; its console is in $console"
    return 1
}

guests_start() {
    local guest starting=() pid
    lan_create
    for guest in "$@"; do
        [ ! -d "$work/$guest" ] || guest_runs "$guest" || { say "debian$guest is off: remove the guests first, with 'down'"; return 1; }
        guest_runs "$guest" || { image_build "${guest/14/13}"; guest_create "$guest"; } &
        starting+=($!)
    done
    for pid in "${starting[@]}"; do wait "$pid"; done
}

# The guests switch themselves off and are switched on again: a command that is sent during a reboot could reach either boot.
guests_reboot() {
    local guest
    for guest in "$@"; do on "$guest" systemd-run --quiet --on-active=1 --timer-property=AccuracySec=1s systemctl poweroff || return; done
    for guest in "$@"; do eventually 120 not guest_runs "$guest" && guest_power_on "$guest" || return; done
    for guest in "$@"; do guest_wait "$guest" || return; done
}

on() { on_with_input "$@" </dev/null; }

# tests/hosts/files/agent is the other end.
on_with_input() {
    local guest=$1 job word status=124 end=$((SECONDS + ${ORCH_COMMAND_SECONDS:-600} * ${ORCH_SLOW:-1}))
    shift
    guest_runs "$guest" || { say "debian$guest does not run"; return 1; }
    job=$(mktemp -d "$work/share/jobs/XXXXXXXX")
    cat >"$job/in"
    : >"$job/out"
    : >"$job/err"
    for word in "$@"; do printf "'%s' " "${word//\'/\'\\\'\'}"; done >"$job/command"
    echo "${job##*/}" >"$work/$guest/jobs.in"
    until [ -s "$job/status" ] || [ $SECONDS -ge $end ] || ! guest_runs "$guest"; do sleep 0.1; done
    cat "$job/out"
    cat "$job/err" >&2
    if [ -s "$job/status" ]; then status=$(<"$job/status"); else say "debian$guest has not finished: $*"; fi
    rm -rf "$job"
    return "$status"
}

# The guest caches these files, so it forgets them here: a build may have replaced them.
guest_share() {
    # shellcheck disable=SC2016
    on "$1" bash -ec 'while [ -n "${2-}" ]; do
            mkdir -p "$2"
            mountpoint -q "$2" || mount -t 9p -o trans=virtio,version=9p2000.L,msize=512000,cache=loose,ro "$1" "$2"
            shift 2
        done
        echo 2 >/proc/sys/vm/drop_caches' share checkout "$root" dotnet "$dotnet_root"
}

# With these settings .NET compiles less, and writes its code in a way that an emulator follows quickly.
# shellcheck disable=SC2034  # for the callers
dotnet_environment=(env ORCH_TEST_TIMEOUT=600 "DOTNET_ROOT=$dotnet_root" DOTNET_EnableWriteXorExecute=0 DOTNET_TieredPGO=0
    DOTNET_TC_CallCountThreshold=10000 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1)

guests_remove() {
    if [ -e "/run/netns/$lan" ]; then
        ip netns pids "$lan" | xargs -r kill -KILL # only this script starts programs there
        ip netns delete "$lan"
    fi
    rm -rf "$work"
}
