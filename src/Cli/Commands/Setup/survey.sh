# shellcheck shell=sh
# Run as root by "orch setup" on each server, after look.sh. Changes nothing. Prints one KEY=VALUE a line, which ServerFacts reads.
export LC_ALL=C
say() { printf '%s=%s\n' "$1" "$2"; }
each() { sed "s/^/$1=/"; }

say hostname "$(uname -n)"
say boot "$(cat /proc/sys/kernel/random/boot_id)"
say login "${SSH_CONNECTION-}"
cut -d ' ' -f 2 /etc/ssh/ssh_host_ed25519_key.pub 2>/dev/null | each key

# The daemon gives its socket to the group docker if the host has that group.
group=$(stat -L -c %G /run/orch/orch.sock 2>/dev/null || { getent group docker >/dev/null && echo docker; } || echo orch)
if [ "${SUDO_UID:-0}" != 0 ] && ! id -nG "$SUDO_USER" | tr ' ' '\n' | grep -qx "$group"; then say group "$group"; fi
if command -v git >/dev/null && [ -e ~root/.ssh/id_ed25519.pub ]; then say deploykey yes; fi

if test -s /var/lib/orch/swarm/node.json 2>/dev/null; then say member yes; fi
if test -s /var/lib/docker/swarm/state.json 2>/dev/null && systemctl is-active --quiet docker.service; then say dockerswarm yes; fi

# A bridge without a card among its ports leads only to the host's containers and guests.
is_local_bridge() {
    [ -d "/sys/class/net/$1/bridge" ] || return 1
    for port in "/sys/class/net/$1"/lower_*/device "/sys/class/net/$1"/lower_*/lower_*; do [ ! -e "$port" ] || return 1; done
}
ip -o address show up scope global | grep -v ' temporary\| deprecated\| tentative' | while read -r _ link _ address _; do
    is_local_bridge "$link" || say address "${address%/*} $link $(ip -o link show dev "$link" | sed -n 's/.* link\/ether \([^ ]*\).*/\1/p')"
done
{ ip -4 route show default; ip -6 route show default; } 2>/dev/null | sed -n 's/.* dev \([^ ]*\).*/\1/p' | each uplink

# Ports in hexadecimal. 0A: a TCP socket that listens. 07: a UDP socket without a peer.
cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | sed -n 's/.*:\([0-9A-F]\{4\}\) 0*:0000 0A .*/\1/p' | sort -u | each tcp
cat /proc/net/udp /proc/net/udp6 2>/dev/null | sed -n 's/.*:\([0-9A-F]\{4\}\) 0*:0000 07 .*/\1/p' | sort -u | each udp

if ufw status 2>/dev/null | grep -qx 'Status: active'; then say firewall ufw; fi
sed -n 's/^### tuple ### //p' /etc/ufw/user.rules /etc/ufw/user6.rules 2>/dev/null | each ufw
if systemctl is-active --quiet firewalld.service 2>/dev/null; then
    say firewall firewalld
    firewall-cmd --get-default-zone | each defaultzone
    firewall-cmd --list-all-zones | each runtime
    firewall-cmd --permanent --list-all-zones | each permanent
fi

# Last, because the client compares the time with its own clock when this script has ended.
say time "$(date +%s)"
