using System.Collections.Immutable;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Firewalls.Denials;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Firewalls;

/// <summary>
/// Lets the packets of bridges and tunnels pass other programs' firewalls. Every base chain has to accept a packet, so a firewall that
/// drops what it has no rule for also drops what this instance's table accepts. That table still decides what may pass. Only the network
/// thread uses this object; <c>FirewallMonitor</c> does the work that waits for other programs.
/// </summary>
internal sealed class ForeignForwarding(NetlinkSocket netfilter, LinkNames names)
{
    private const string LegacyTables = "/proc/thread-self/net/ip_tables_names";

    private readonly HashSet<string> logged = new(StringComparer.Ordinal);
    private bool hadFirewall;

    /// <summary>Set when other programs' rules, or the bridges that have to pass them, may have changed.</summary>
    internal FirewallSignal Changed { get; } = new();

    /// <summary>The firewall's rules that close published ports.</summary>
    internal DenialTable Denials { get; } = new(netfilter, names);

    /// <summary>Bridges whose names the user has chosen.</summary>
    internal ImmutableArray<string> Named { get; private set; } = [];

    /// <summary>Whether the host forwards IPv6 packets, which then have to pass too.</summary>
    internal bool HasIpv6 { get; set; }

    /// <param name="uplink">The interface that leads out of the host.</param>
    /// <param name="named">Bridges whose names the user has chosen.</param>
    internal void Admit(string uplink, ImmutableArray<string> named, ILogger log)
    {
        Named = named;
        List<Exemption> wanted = [.. named.Select(name => (Links: name, Bridge: name))
            .Prepend((Links: names.Prefix + "+", Bridge: names.Bridge("")))
            .SelectMany(link => new Exemption[]
            {
                new(NftField.InputName, link.Links, FirstPacket.Outbound(link.Bridge, uplink)),
                new(NftField.OutputName, link.Links, FirstPacket.Published(link.Bridge, uplink)),
            })];
        if (HasIpv6)
            wanted.AddRange(wanted.ConvertAll(one => one with { Packet = one.Packet with { Family = AddressFamily.InterNetworkV6 } }));
        var firewall = Firewall.Read(netfilter);
        Denials.Follow(firewall, named); // first: the exemptions open the published ports
        if (!firewall.IsEmpty && Reconcile(firewall, wanted, log) is not null)
        {
            // The firewall may have changed its rules since they were read.
            firewall = Firewall.Read(netfilter);
            if (Reconcile(firewall, wanted, log) is var (table, error))
                LogOnce(log, table, $"a rule for containers could not be added: {error.Message}");
        }

        if (hadFirewall || !firewall.IsEmpty)
        {
            Changed.Set(blocksContainers: wanted.Exists(exemption => firewall.Drops(NftHook.Forward, exemption.Packet)
                .Any(drop => drop.Chain.Table == Firewall.FirewalldTable && firewall.HasOwner(drop.Chain))));
        }

        hadFirewall = !firewall.IsEmpty;
        if (File.Exists(LegacyTables) && File.ReadLines(LegacyTables).Contains("filter", StringComparer.Ordinal))
            LogOnce(log, "iptables-legacy filter FORWARD",
                $"not checked; if it drops packets, run: iptables-legacy -I FORWARD -i {names.Prefix}+ -j ACCEPT (and -o)");
    }

    /// <summary>Deletes all rules of this instance from other programs' tables.</summary>
    internal void Withdraw() => Withdraw(NftDump.Chains(netfilter).Concat(Ipv6Chains()), static _ => true);

    /// <summary>Deletes the rules for the bridges from tables that see only IPv6 packets.</summary>
    internal void WithdrawIpv6()
    {
        HasIpv6 = false;
        Withdraw(Ipv6Chains(), rule => rule.Conditions.All(condition => condition.Field is NftField.InputName or NftField.OutputName));
    }

    private IEnumerable<NftChainInfo> Ipv6Chains() =>
        NftDump.Chains(netfilter, AddressFamily.InterNetworkV6).Where(chain => chain.Family == NftFamily.Ipv6);

    private void Withdraw(IEnumerable<NftChainInfo> chains, Predicate<NftRuleInfo> pick)
    {
        string[] comments = [names.Table, names.WireGuardTable, names.FloatingTable, names.BridgedComment];
        foreach (var chain in chains.Where(chain => !Firewall.IsOwn(chain.Table)))
        {
            var ours = NftDump.Rules(netfilter, chain).Where(rule => comments.Contains(rule.Comment) && pick(rule)).ToList();
            if (ours.Count == 0)
                continue;
            var batch = new NftBatch(chain.Table, chain.Family);
            ours.ForEach(rule => batch.DeleteRule(chain.Name, rule.Handle));
            netfilter.Execute(batch.Finish());
        }
    }

    /// <summary>Returns the last failure, if there was one.</summary>
    private (string Table, LinuxException Error)? Reconcile(Firewall firewall, List<Exemption> wanted, ILogger log)
    {
        (string, LinuxException)? failure = null;
        foreach (var chain in new Exemptions(netfilter, firewall, names.Table)
            .Reconcile(NftHook.Forward, wanted, (table, error) => failure = (table, error)))
            log.ForeignForwardPolicy($"{chain.Table} {chain.Name}", $"added a rule that accepts packets of {names.Prefix}*");
        new BridgedExemptions(netfilter, firewall, names, Named).Reconcile((table, error) => failure = (table, error));
        return failure;
    }

    private void LogOnce(ILogger log, string location, string advice)
    {
        if (logged.Add(location))
            log.ForeignForwardPolicy(location, advice);
    }
}
