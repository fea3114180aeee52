# shellcheck shell=sh
# Run by "orch node add" and "orch node rm --wipe" on the other host. Changes nothing.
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
if program=$(command -v orch); then
    say version "$("$program" --version)"
    program=$(readlink -f "$program")
    if dpkg-query -S "$program" >/dev/null 2>&1 || rpm -qf "$program" >/dev/null 2>&1; then say package yes; fi
fi
if systemctl is-active --quiet orch.service 2>/dev/null; then
    say active yes
    # The program that runs, which a failed upgrade may have left behind the installed one.
    say digest "$($sudo sha256sum "/proc/$(systemctl show -P MainPID orch.service)/exe" 2>/dev/null | cut -c 1-64)"
else
    # 2377 and 4789 in hexadecimal; 0A: a socket that listens
    if grep -qs ':0949 [0-9A-F:]* 0A ' /proc/net/tcp /proc/net/tcp6; then say busy 2377/tcp; fi
    if grep -qs ':12B5 [0-9A-F:]* 07 ' /proc/net/udp /proc/net/udp6; then say busy 4789/udp; fi
fi
