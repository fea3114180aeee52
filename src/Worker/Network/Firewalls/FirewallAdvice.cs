using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.Firewalls;

/// <summary>The commands that let dropped traffic pass, in the words of the program that manages the rules.</summary>
internal static class FirewallAdvice
{
    private enum Tool
    {
        Nft,
        Iptables,
        Ufw,
        Firewalld,
    }

    /// <param name="links">A bridge's name, or a beginning of names and a plus sign.</param>
    internal static string Forwarding(Firewall firewall, FirewallDrop drop, string links) => ToolOf(firewall, drop) switch
    {
        Tool.Firewalld => $"firewall-cmd --permanent --zone={Firewalld.LinkZone} --change-interface={links} && firewall-cmd --reload",
        Tool.Ufw => $"ufw route prepend allow in on {links} && ufw route prepend allow out on {links}",
        Tool.Iptables => $"{Iptables(drop)} -i {links} -j ACCEPT && {Iptables(drop)} -o {links} -j ACCEPT",
        _ => $"{Nft(drop)} iifname '{links.Replace('+', '*')}' accept && {Nft(drop)} oifname '{links.Replace('+', '*')}' accept",
    };

    /// <param name="protocol"><c>tcp</c>, <c>udp</c> or <c>esp</c>.</param>
    /// <param name="port">Null for a protocol without ports.</param>
    internal static string Input(Firewall firewall, FirewallDrop drop, string protocol, int? port) => (ToolOf(firewall, drop), port) switch
    {
        (Tool.Firewalld, null) => $"firewall-cmd --permanent{ZoneFlag(drop)} --add-protocol={protocol} && firewall-cmd --reload",
        (Tool.Firewalld, _) => $"firewall-cmd --permanent{ZoneFlag(drop)} --add-port={port}/{protocol} && firewall-cmd --reload",
        (Tool.Ufw, null) => $"{Ufw(drop)} proto {protocol} from any to any",
        (Tool.Ufw, _) => $"{Ufw(drop)} {port}/{protocol}",
        (Tool.Iptables, null) => $"{Iptables(drop)} -p {protocol} -j ACCEPT",
        (Tool.Iptables, _) => $"{Iptables(drop)} -p {protocol} --dport {port} -j ACCEPT",
        (_, null) => $"{Nft(drop)} meta l4proto {protocol} accept",
        _ => $"{Nft(drop)} {protocol} dport {port} accept",
    };

    /// <summary>For a rule that denies; null if <see cref="Input"/> helps.</summary>
    /// <remarks>In firewalld, an added port comes after such a rule. ufw skips a new rule that differs only in its action.</remarks>
    internal static string? Undeny(FirewallDrop denial)
    {
        if (denial.Chain.Table == Firewall.FirewalldTable)
            return "remove the rich rule or the zone's source that denies it: \"firewall-cmd --list-all-zones\" shows them";
        return Firewall.IsOfUfw(denial.Chain, "user-")
            ? "find the rule that denies it with \"ufw status numbered\", and run \"ufw delete NUMBER\""
            : null;
    }

    /// <summary>The firewalld zone that an incoming packet has entered first; null if its chains do not show one.</summary>
    internal static string? ZoneOf(FirewallDrop drop)
    {
        const string zones = "filter_IN_";
        return drop.Path.Select(chain => chain.Name).FirstOrDefault(
            name => name.StartsWith(zones, StringComparison.Ordinal)
                && !name.StartsWith(zones + "policy_", StringComparison.Ordinal))?[zones.Length..];
    }

    private static Tool ToolOf(Firewall firewall, FirewallDrop drop) =>
        drop.Chain.Table == Firewall.FirewalldTable ? Tool.Firewalld
        : drop.Path.Any(chain => Firewall.IsOfUfw(chain)) ? Tool.Ufw
        : firewall.IsOfIptables(drop.Chain) ? Tool.Iptables
        : Tool.Nft;

    private static string ZoneFlag(FirewallDrop drop) => ZoneOf(drop) is { } zone ? $" --zone={zone}" : "";

    /// <summary>ufw appends a rule, which would come after the operator's rule that denies.</summary>
    private static string Ufw(FirewallDrop drop) =>
        Firewall.IsOfUfw(drop.Chain, "user-") ? "ufw prepend allow" : "ufw allow";

    private static string Iptables(FirewallDrop drop) =>
        (drop.Chain.Family == NftFamily.Ipv6 ? "ip6tables" : "iptables")
        + $"{(drop.Chain.Table == "filter" ? "" : $" -t {drop.Chain.Table}")} -I {drop.Path[0].Name}";

    private static string Nft(FirewallDrop drop) =>
        $"nft insert rule {Family(drop.Chain.Family)} {drop.Chain.Table} {drop.Path[0].Name}";

    private static string Family(NftFamily family) => family == NftFamily.Inet ? "inet" : family == NftFamily.Ipv6 ? "ip6" : "ip";
}
