# shellcheck shell=sh
# Run as root on another host by the commands that install, upgrade and remove orch there. Changes nothing.
# Prints one KEY=VALUE a line, which RemoteHostFacts reads.
say() { printf '%s=%s\n' "$1" "$2"; }
for program in tar gzip flock setsid sha256sum; do command -v $program >/dev/null || say lacks $program; done
say kernel "$(uname -r)"
say machine "$(uname -m)"
say identity "$(uname -n) $(cat /proc/sys/kernel/random/boot_id)"
if [ -d /run/systemd/system ]; then say systemd yes; fi
folder=/var/lib/orch
[ -d "$folder" ] || folder=/var/lib
say free "$(df -Pk "$folder" | tail -n 1 | tr -s ' ' | cut -d ' ' -f 4)"
# This comes before the facts that an installation changes. One that has outlived its client ends soon after the daemon's start.
if [ -e /run/orch-install.lock ] && ! flock -w 20 -s /run/orch-install.lock true; then say installing yes; fi
if program=$(command -v orch); then
    say version "$("$program" --version)"
    program=$(readlink -f "$program")
    if dpkg-query -S "$program" >/dev/null 2>&1; then
        say package deb
        # shellcheck disable=SC2016 # a field of dpkg-query
        say build "$(dpkg-query -W -f '${Version}' orch)"
        dpkg-query -s orch | grep -q '^Status: .* ok installed$' || say unfinished yes
    elif rpm -qf "$program" >/dev/null 2>&1; then
        say package rpm
        say build "$(rpm -qf --queryformat '%{VERSION}-%{RELEASE}' "$program")"
    elif [ -e /usr/local/share/orch/build ] && [ -z "$(find -H "$program" -newer /usr/local/share/orch/build)" ]; then
        say build "$(cat /usr/local/share/orch/build)"
    fi
fi
# Either family can have the other's tools, so the package that owns the shell decides.
if command -v apt-get >/dev/null && dpkg-query -S '*/bin/sh' >/dev/null 2>&1; then
    say installer deb
elif command -v dnf >/dev/null && rpm -q --whatprovides /bin/sh >/dev/null 2>&1; then
    say installer rpm
fi
if systemctl is-active --quiet orch.service 2>/dev/null; then
    say active yes
    if [ "$(systemctl is-enabled orch.service 2>/dev/null)" = disabled ]; then say disabled yes; fi
    # The program that runs, which a failed upgrade may have left behind the installed one.
    running=/proc/$(systemctl show -P MainPID orch.service)/exe
    say digest "$(sha256sum "$running" 2>/dev/null | cut -c 1-64)"
    case $(readlink "$running") in *' (deleted)') say replaced yes ;; esac
else
    # 2377 and 4789 in hexadecimal; 0A: a socket that listens
    if grep -qs ':0949 [0-9A-F:]* 0A ' /proc/net/tcp /proc/net/tcp6; then say busy 2377/tcp; fi
    if grep -qs ':12B5 [0-9A-F:]* 07 ' /proc/net/udp /proc/net/udp6; then say busy 4789/udp; fi
fi
