namespace Orchestrator.Tests;

/// <summary>
/// Shell commands that delete or change each kind of object that orch makes in a host's kernel, and one that describes all of them. The
/// host needs a container on a network that reaches another host, and a published port.
/// </summary>
internal static class KernelFaults
{
    /// <summary>Prints the state of orch's objects, without numbers that the kernel chooses and without dynamic entries.</summary>
    internal const string Describe = """
        {
            ip -o link | awk '$2 ~ /^or/ {
                sub(/[@:].*/, "", $2); line = $2 " " ($3 ~ /[<,]UP[,>]/ ? "up" : "down") ($3 ~ /NOARP/ ? " noarp" : "")
                for (i = 4; i < NF; i++) if ($i == "mtu" || $i == "master" || ($i == "link/ether" && $2 !~ /^or......v/)) line = line " " $(i + 1)
                print line }'
            bridge -d -o link | awk '$2 ~ /^or/ {
                sub(/[@:].*/, "", $2); line = $2
                for (i = 3; i < NF; i++) if ($i ~ /^(hairpin|learning|flood|[mb]cast_flood|neigh_suppress|isolated)$/) line = line " " $i "=" $(i + 1)
                print line }'
            ip -o -4 address | awk '$2 ~ /^or/ { print $2, $4 }'
            ip -4 route show table all | awk '/ dev or/ && !/table local/ { if (/ via /) { sub(/ linkdown/, ""); print } else print $1, $3 }'
            ip -d rule | grep '^47'
            ip -4 neighbour show nud permanent | grep ' dev or'
            bridge fdb | grep ' dev or......x' | grep -v vlan
            for table in $(nft list tables ip | awk '/ orch-/ { print $3 }'); do nft -t list table ip "$table"; done
            for table in $(nft list tables bridge | awk '/ orch-/ { print $3 }'); do nft -t list table bridge "$table"; done
            nft list ruleset | grep -oE '(tcp|udp) \. [0-9]+ : goto [a-z0-9-]+'
            nft list sets | awk '/set members/, /}/'
            cd /proc/sys/net/ipv4/conf
            grep . or??????b*/rp_filter or??????b*/route_localnet or??????b*/forwarding or*x001000/route_localnet or*x001000/src_valid_mark
        } 2>&1 |
            grep -v 'Peer netns reference is invalid' | # from ip, while another test adds or deletes a named namespace
            sort
        """;

    private const string Functions = """
        pick() { awk -v n="$1" '{ all[NR] = $0 } END { if (NR) print all[n % NR + 1] }'; }
        link() { ip -o link | awk '{ sub(/[@:].*/, "", $2); print $2 }' | grep -E "^or[0-9a-f]{6}$1" | pick "$n"; }
        table() { nft list tables | awk '/ orch-/ { print $2, $3 }' | grep -E -e "$1" | pick "$n"; }
        route() { ip -4 route show table all | grep ' dev or' | grep -v 'table local' | grep -E "$1" | sed 's/ linkdown//' | pick "$n"; }
        rule() { ip rule | awk -F: '/^47/ { print $1 }' | pick "$n"; }
        neighbour() { ip -4 neighbour show nud permanent | awk '/ dev or/ { print $1, $2, $3 }' | pick "$n"; }
        fdb() { bridge fdb | grep ' dev or......x' | grep -v vlan | grep "$1" | awk '{ print $1, $2, $3 }' | pick "$n"; }
        conf=/proc/sys/net/ipv4/conf
        """;

    internal static IReadOnlyList<(string Kind, string Name, string Command)> All { get; } =
    [
        ("link", "delete a bridge", "ip link delete $(link b)"),
        ("link", "delete a tunnel", "ip link delete $(link x)"),
        ("link", "delete a container's link", "ip link delete $(link v)"),
        ("link", "set a link down", "ip link set $(link .) down"),
        ("link", "rename a link", "l=$(link .); ip link set $l down; ip link set $l name renamed"),
        ("link setting", "take a port off its bridge", "ip link set $(link v) nomaster"),
        ("link setting", "change an MTU", "ip link set $(link .) mtu 1000"),
        ("link setting", "change a MAC", "ip link set $(link '[bx]') address 02:00:00:00:00:07"),
        ("link setting", "switch ARP off", "ip link set $(link b) arp off"),
        ("link setting", "change a port's option", "bridge link set dev $(link v) hairpin off isolated on"),
        ("sysctl", "set a strict rp_filter", "echo 1 >$conf/$(link b)/rp_filter"),
        ("sysctl", "switch forwarding off", "echo 0 >/proc/sys/net/ipv4/ip_forward; echo 0 >$conf/$(link b)/forwarding"),
        ("sysctl", "switch route_localnet off", "echo 0 >$conf/$(link '(b|x001000)')/route_localnet"),
        ("sysctl", "switch src_valid_mark off", "echo 0 >$conf/$(link x001000)/src_valid_mark"),
        ("address", "delete a bridge's address", "ip -4 address flush dev $(link b)"),
        ("route", "delete a subnet's route", "ip route delete $(route 'scope link')"),
        ("route", "delete a route to another host", "ip route delete $(route via)"),
        ("route", "replace a route", "ip route replace blackhole $(route '^[0-9].* via' | cut -d' ' -f1)"),
        ("routing rule", "delete a routing rule", "ip rule delete priority $(rule)"),
        ("routing rule", "delete all routing rules", "while [ -n \"$(rule)\" ]; do ip rule delete priority $(rule); done"),
        ("neighbour", "delete a neighbour", "ip neighbour delete $(neighbour)"),
        ("neighbour", "change a neighbour", "ip neighbour replace $(neighbour) lladdr 02:00:00:00:00:07 nud reachable"),
        ("neighbour", "delete a tunnel's entry", "bridge fdb delete $(fdb dst) self"),
        ("neighbour", "redirect a tunnel's entry", "bridge fdb replace $(fdb dst) dst 127.0.0.9 self"),
        ("neighbour", "delete a bridge's entry", "bridge fdb delete $(fdb static) master"),
        ("packet rule", "delete a table", "nft delete table $(table .)"),
        ("packet rule", "flush a table", "nft flush table $(table .)"),
        ("packet rule", "make a table dormant", "nft add table $(table .) '{ flags dormant; }'"),
        ("packet rule", "insert a rule", "nft insert rule $(table '^ip orch-[0-9a-f]+$') forward drop"),
        ("packet rule", "flush the ports' map", "nft flush map $(table '^ip orch-[0-9a-f]+$') ports"),
        ("packet rule", "flush the members' set", "nft flush set $(table tunnels) members"),
    ];

    /// <summary>The script for <c>sh -ec</c> that causes a fault.</summary>
    /// <param name="choice">Selects one of the objects of the kind.</param>
    internal static string Script(string command, int choice) => $"n={choice}\n{Functions}\n{command}";
}
