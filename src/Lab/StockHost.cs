using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Lab;

/// <summary>
/// The network settings of a server as its distribution ships it, for the hosts of labs and of tests. A new network namespace has no
/// reverse path filter and no firewall, which hides faults. The size of the neighbour table is not among the settings: all namespaces
/// share the machine's.
/// </summary>
/// <param name="AllRpFilter">The value of <c>net.ipv4.conf.all.rp_filter</c>. For a link, the larger of this and its own counts.</param>
/// <param name="DefaultRpFilter">The value that each new link gets.</param>
public sealed record StockHost(int AllRpFilter, int DefaultRpFilter)
{
    /// <summary>The firewall's nf_tables table, in the family <c>ip</c>, and <c>ip6</c> on a host with IPv6.</summary>
    public const string FirewallTable = "firewall";

    private const string Input = "input";
    private const string Forward = "forward";
    private const byte Esp = 50;

    /// <summary>Ubuntu, RHEL and Debian 13.</summary>
    private static readonly ImmutableArray<StockHost> Distributions = [new(2, 2), new(0, 1), new(0, 2)];

    /// <summary>The ports that docs/reference/networking.md tells an operator to open.</summary>
    private static readonly ImmutableArray<(byte Protocol, int Port)> DocumentedPorts =
    [
        (NftExpressions.Tcp, 2376), (NftExpressions.Tcp, 2377), (NftExpressions.Tcp, 2378), (NftExpressions.Udp, 4789),
        (NftExpressions.Udp, 51820), (NftExpressions.Udp, 51821), (NftExpressions.Udp, 2377),
    ];

    /// <summary>Whether a firewall drops all that is forwarded, and all that comes in except to the documented ports.</summary>
    public bool HasFirewall { get; init; } = true;

    /// <summary>The addresses that may connect to every port, such as the administrator's machine or a private network.</summary>
    public IPNetwork? Trusted { get; init; }

    /// <summary>The same for IPv6; null: the firewall has no table for IPv6.</summary>
    public IPNetwork? Trusted6 { get; init; }

    /// <summary>The host with this index, from 0. Neighbours get different distributions.</summary>
    public static StockHost At(int index) => Distributions[index % Distributions.Length];

    /// <summary>Gives a network namespace these settings, before a daemon runs in it.</summary>
    public async Task ApplyAsync(SafeFileHandle ns)
    {
        using var thread = new NamespaceThread("lab network");
        await thread.RunAsync(() =>
        {
            Namespaces.EnterNetwork(ns);
            File.WriteAllText("/proc/sys/net/ipv4/ip_forward", "0"); // a new namespace inherits the machine's values
            File.WriteAllText("/proc/sys/net/ipv4/conf/default/forwarding", "0");
            File.WriteAllText("/proc/sys/net/ipv4/conf/all/rp_filter", $"{AllRpFilter}");
            File.WriteAllText("/proc/sys/net/ipv4/conf/default/rp_filter", $"{DefaultRpFilter}");
            if (!HasFirewall)
                return;
            using var netfilter = NetlinkSocket.Open(NetlinkFamily.Netfilter);
            netfilter.Execute(CreateFirewall(AddressFamily.InterNetwork, Trusted));
            if (Trusted6 is not null)
                netfilter.Execute(CreateFirewall(AddressFamily.InterNetworkV6, Trusted6));
        });
    }

    private static NetlinkBatch CreateFirewall(AddressFamily family, IPNetwork? trusted)
    {
        var batch = new NftBatch(FirewallTable, family);
        batch.AddTable();
        batch.AddBaseChain(Forward, "filter", NftHook.Forward, priority: 0, NftVerdict.Drop);
        batch.AddRule(Forward, NftVerdict.Accept, rule => rule.Established());
        batch.AddBaseChain(Input, "filter", NftHook.Input, priority: 0, NftVerdict.Drop);
        batch.AddRule(Input, NftVerdict.Accept, rule => rule.Established());
        batch.AddRule(Input, NftVerdict.Accept, rule => rule.InputName(NftExpressions.Equal, "lo"));
        batch.AddRule(Input, NftVerdict.Accept, rule => rule.Protocol(family.Icmp()));
        batch.AddRule(Input, NftVerdict.Accept, rule => rule.Protocol(Esp));
        foreach (var (protocol, port) in DocumentedPorts)
        {
            batch.AddRule(Input, NftVerdict.Accept, rule =>
            {
                rule.Protocol(protocol);
                rule.DestinationPort(port);
            });
        }

        if (trusted is { } network)
            batch.AddRule(Input, NftVerdict.Accept, rule => rule.SourceIn(network));
        return batch.Finish();
    }
}
