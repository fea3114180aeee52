using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Bridge;

/// <summary>
/// The rules inside a container that send packets for a service's virtual address to one of the service's tasks. They are there, not on the
/// host, so that the task sees the client's address and answers directly, on this host or another. A connection keeps its backend when the
/// rules change.
/// <code>
/// output      destination -> chain of the address, which picks a backend from its map and rewrites the destination, or refuses
/// replies     drops the first refusal of a backend, if the address has others. See <see cref="OutlierRules.WriteRefusals"/>
/// datagrams   records the backends that get UDP or ICMP. See <see cref="WithDatagrams"/>
/// </code>
/// </summary>
internal static class VirtualRules
{
    internal const string Table = "orch-services";
    private const string Addresses = "addresses";
    private const string Shared = "shared";
    private const string Datagrams = "datagrams";

    /// <summary>Packets do not prolong an entry; the first one after it has expired makes a new one. So it has to expire seldom.</summary>
    private static readonly TimeSpan DatagramEntryTimeout = TimeSpan.FromDays(7);

    /// <summary>Changes the rules of a family in one transaction. A namespace without virtual addresses of it has no table.</summary>
    /// <param name="actual">The addresses in the rules now; null: unknown.</param>
    /// <param name="desired">Both lists have their backends in the order of <see cref="BackendOrderPlan"/>.</param>
    internal static NetlinkBatch Change(
        AddressFamily family, ImmutableArray<VirtualAddress>? actual, ImmutableArray<VirtualAddress> desired)
    {
        var batch = new NftBatch(Table, family);
        if (actual is { IsEmpty: false } existing && !desired.IsEmpty)
        {
            (existing, desired) = VirtualRulesPlan.WithoutCommon(existing, desired);
            Write(batch, VirtualRulesPlan.Diff(existing, desired));
            foreach (var address in Several(existing).Except(Several(desired)))
                batch.DeleteAddressElement(Shared, address);
            foreach (var address in Several(desired).Except(Several(existing)))
                batch.AddAddressElement(Shared, address, goTo: null);
            return batch.Finish();
        }

        if (actual is not { IsEmpty: true })
        {
            // Adding the table first prevents an error if it does not exist.
            batch.AddTable();
            batch.DeleteTable();
        }

        if (!desired.IsEmpty)
        {
            batch.AddTable();
            batch.AddAddressMap(Addresses);
            batch.AddBaseChain("output", "nat", NftHook.Output, -100);
            batch.AddRule("output", rule => rule.DestinationVerdict(Addresses));
            Write(batch, new([], [], desired));
            batch.AddAddressSet(Shared);
            batch.AddDynamicAddressPortSet(OutlierRules.Refused, TimeSpan.FromSeconds(30));
            foreach (var address in Several(desired))
                batch.AddAddressElement(Shared, address, goTo: null);
            batch.AddBaseChain("replies", "filter", NftHook.PreRouting, -150);
            OutlierRules.WriteRefusals(batch, "replies", rule => rule.OriginalAddressIn(Shared));
            WriteDatagrams(batch, actual is null ? desired.SelectMany(address => address.Backends) : []);
        }

        return batch.Finish();
    }

    /// <summary>
    /// Those of the backends, which have one family, to which the container may have sent datagrams. Only their flows have to be searched
    /// for, and each search goes through the tracked connections of the whole machine.
    /// </summary>
    internal static ImmutableArray<IPAddress> WithDatagrams(NetlinkSocket netfilter, ImmutableArray<IPAddress> backends) => backends.IsEmpty
        ? []
        : [.. backends.Intersect(NftDump.DynamicElements(netfilter, backends[0].AddressFamily.ToNft(), Table, Datagrams)
            .Select(noted => noted.Address))];

    /// <param name="unknown">Backends that may have got datagrams under former rules.</param>
    private static void WriteDatagrams(NftBatch batch, IEnumerable<IPAddress> unknown)
    {
        batch.AddDynamicAddressSet(Datagrams, DatagramEntryTimeout);
        foreach (var backend in unknown.Distinct())
            batch.AddAddressElement(Datagrams, backend, goTo: null);
        batch.AddBaseChain(Datagrams, "filter", NftHook.Output, 0);
        foreach (var protocol in (byte[])[NftExpressions.Udp, batch.Addresses.Icmp()])
        {
            batch.AddRule(Datagrams, rule =>
            {
                rule.Protocol(protocol);
                rule.DestinationWasRewritten();
                rule.RememberDestinationAddress(Datagrams);
            });
        }
    }

    /// <summary>The addresses that have several backends.</summary>
    private static IEnumerable<IPAddress> Several(ImmutableArray<VirtualAddress> addresses) =>
        addresses.Where(address => address.Backends.Length > 1).Select(address => address.Address).Distinct();

    private static void Write(NftBatch batch, VirtualRulesPlan plan)
    {
        foreach (var address in plan.Gone)
        {
            batch.DeleteAddressElement(Addresses, address.Address);
            batch.FlushChain(Chain(address.Address));
            batch.DeleteChain(Chain(address.Address));
            WriteMap(batch, Chain(address.Address), address.Backends, []);
        }

        foreach (var (before, address) in plan.Changed)
        {
            batch.FlushChain(Chain(address.Address));
            WriteMap(batch, Chain(address.Address), before.Backends, address.Backends);
            WriteBackends(batch, address);
        }

        foreach (var address in plan.Fresh)
        {
            batch.AddChain(Chain(address.Address));
            WriteMap(batch, Chain(address.Address), [], address.Backends);
            WriteBackends(batch, address);
            batch.AddAddressElement(Addresses, address.Address, Chain(address.Address));
        }
    }

    /// <summary>An address with several backends has a map with the name of its chain. No rule may use the map during this.</summary>
    private static void WriteMap(NftBatch batch, string map, ImmutableArray<IPAddress> before, ImmutableArray<IPAddress> after)
    {
        if (after.Length < 2)
        {
            if (before.Length > 1)
                batch.DeleteDataMap(map);
            return;
        }

        if (before.Length < 2)
        {
            batch.AddPositionMap(map);
            before = [];
        }

        foreach (var position in VirtualRulesPlan.Differing(before, after))
            batch.DeletePosition(map, position);
        foreach (var position in VirtualRulesPlan.Differing(after, before))
            batch.AddPosition(map, position, after[position]);
    }

    private static void WriteBackends(NftBatch batch, VirtualAddress address)
    {
        var chain = Chain(address.Address);
        if (address.Backends.IsEmpty)
        {
            batch.AddRule(chain, rule =>
            {
                rule.Protocol(NftExpressions.Tcp);
                rule.Reject(NftExpressions.Tcp);
            });
            batch.AddRule(chain, rule => rule.Reject(NftExpressions.Udp));
            return;
        }

        if (address.Backends.Length > 1)
            batch.AddRule(chain, rule => rule.BalanceTo(chain, mapId: null, address.Backends.Length, port: null));
        // Also after the balancing rule: a packet that the old rules process while a transaction commits may find its position deleted.
        batch.AddRule(chain, rule => rule.RewriteTo(address.Backends[0], port: null));
    }

    private static string Chain(IPAddress address) => $"to-{address}".Replace(':', '-');
}
