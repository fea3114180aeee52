# shellcheck shell=sh
# Run on another host by the commands that install, upgrade and remove orch there. Changes nothing.
# Prints one KEY=VALUE a line, which RemoteHostFacts reads.
say() { printf '%s=%s\n' "$1" "$2"; }
sudo=
if [ "$(id -u)" = 0 ]; then say root yes; elif sudo -n true 2>/dev/null; then say root sudo && sudo="sudo -n"; else say root no; fi
say kernel "$(uname -r)"
say machine "$(uname -m)"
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
        dpkg-query -s orch | grep -q '^Status: .* ok installed$' || say unfinished yes
    elif rpm -qf "$program" >/dev/null 2>&1; then
        say package rpm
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
    # The program that runs, which a failed upgrade may have left behind the installed one.
    running=/proc/$(systemctl show -P MainPID orch.service)/exe
    say digest "$($sudo sha256sum "$running" 2>/dev/null | cut -c 1-64)"
    case $($sudo readlink "$running") in *' (deleted)') say replaced yes ;; esac
else
    # 2377 and 4789 in hexadecimal; 0A: a socket that listens
    if grep -qs ':0949 [0-9A-F:]* 0A ' /proc/net/tcp /proc/net/tcp6; then say busy 2377/tcp; fi
    if grep -qs ':12B5 [0-9A-F:]* 07 ' /proc/net/udp /proc/net/udp6; then say busy 4789/udp; fi
fi
