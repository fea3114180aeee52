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
/// output      destination -> its only backend, or a chain
/// to-ADDRESS  picks one of several backends from its map, and rewrites the destination
/// refuse      for all addresses without a backend
/// replies     drops the first refusal of a backend, if the address has others. See <see cref="OutlierRules.WriteRefusals"/>.
///             Every packet passes it, so it exists only beside such an address
/// datagrams   records the backends that get UDP or ICMP. See <see cref="TakeWithDatagrams"/>
/// </code>
/// Every container has every address of its networks. So the usual address, with one backend, costs one element of a map and no chain.
/// </summary>
internal static class VirtualRules
{
    internal const string Table = "orch-services";
    private const string Addresses = "addresses";
    private const string SoleBackends = "sole-backends";
    private const string Refuse = "refuse";
    private const string Shared = "shared";
    private const string Datagrams = "datagrams";
    private const string Replies = "replies";

    /// <summary>Changes the rules of a family in one transaction. A namespace without virtual addresses of it has no table.</summary>
    /// <param name="actual">The addresses in the rules now; null: unknown.</param>
    /// <param name="desired">Both lists have their backends in the order of <see cref="BackendOrderPlan"/>.</param>
    internal static NetlinkBatch Change(
        AddressFamily family, ImmutableArray<VirtualAddress>? actual, ImmutableArray<VirtualAddress> desired)
    {
        var batch = new NftBatch(Table, family);
        if (actual is { IsEmpty: false } existing && !desired.IsEmpty)
        {
            ChangeReplies(batch, existing, desired);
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
            WriteOutput(batch);
            Write(batch, new([], [], desired));
            batch.AddAddressSet(Shared);
            batch.AddDynamicAddressPortSet(OutlierRules.Refused, TimeSpan.FromSeconds(30));
            foreach (var address in Several(desired))
                batch.AddAddressElement(Shared, address, goTo: null);
            ChangeReplies(batch, [], desired);
            WriteDatagrams(batch, actual is null ? desired.SelectMany(address => address.Backends) : []);
        }

        return batch.Finish();
    }

    /// <summary>
    /// Those of the backends, which have one family, to which the container may have sent datagrams. Only their flows have to be searched
    /// for, and each search goes through the tracked connections of the whole machine. The caller must delete those flows: their
    /// backends leave the set, and only a flow's first packet adds one.
    /// </summary>
    internal static ImmutableArray<IPAddress> TakeWithDatagrams(NetlinkSocket netfilter, ImmutableArray<IPAddress> backends)
    {
        if (backends is not [{ AddressFamily: var family }, ..])
            return [];
        ImmutableArray<IPAddress> found =
            [.. backends.Intersect(NftDump.DynamicElements(netfilter, family.ToNft(), Table, Datagrams).Select(noted => noted.Address))];
        if (found.IsEmpty)
            return [];
        var batch = new NftBatch(Table, family);
        foreach (var backend in found)
            batch.DeleteAddressElement(Datagrams, backend);
        netfilter.Execute(batch.Finish());
        return found;
    }

    private static void WriteOutput(NftBatch batch)
    {
        batch.AddAddressMap(Addresses);
        batch.AddRewriteMap(SoleBackends);
        batch.AddBaseChain("output", "nat", NftHook.Output, -100);
        // Twice: a packet would miss an address that a transaction moves to the other map between its two lookups.
        for (var pass = 0; pass < 2; pass++)
        {
            batch.AddRule("output", rule => rule.RewriteByMap(SoleBackends));
            batch.AddRule("output", rule => rule.DestinationVerdict(Addresses));
        }

        batch.AddChain(Refuse);
        batch.AddRule(Refuse, rule =>
        {
            rule.Protocol(NftExpressions.Tcp);
            rule.Reject(NftExpressions.Tcp);
        });
        batch.AddRule(Refuse, rule => rule.Reject(NftExpressions.Udp));
    }

    private static void ChangeReplies(NftBatch batch, ImmutableArray<VirtualAddress> actual, ImmutableArray<VirtualAddress> desired)
    {
        var (exists, isNeeded) = (Several(actual).Any(), Several(desired).Any());
        if (isNeeded && !exists)
        {
            batch.AddBaseChain(Replies, "filter", NftHook.PreRouting, -150);
            OutlierRules.WriteRefusals(batch, Replies, rule => rule.OriginalAddressIn(Shared));
        }
        else if (exists && !isNeeded)
        {
            batch.FlushChain(Replies);
            batch.DeleteChain(Replies);
        }
    }

    /// <param name="unknown">Backends that may have got datagrams under former rules.</param>
    private static void WriteDatagrams(NftBatch batch, IEnumerable<IPAddress> unknown)
    {
        batch.AddDynamicAddressSet(Datagrams);
        foreach (var backend in unknown.Distinct())
            batch.AddAddressElement(Datagrams, backend, goTo: null);
        batch.AddFirstPacketChain(Datagrams);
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
            Delete(batch, address);
        foreach (var (before, after) in plan.Changed)
        {
            var keepsChain = before.Backends.Length > 1 && after.Backends.Length > 1;
            if (keepsChain)
            {
                batch.FlushChain(Chain(after.Address));
                WriteBalancing(batch, before.Backends, after);
                continue;
            }

            Delete(batch, before);
            Add(batch, after);
        }

        foreach (var address in plan.Fresh)
            Add(batch, address);
    }

    private static void Add(NftBatch batch, VirtualAddress address)
    {
        switch (address.Backends)
        {
            case []:
                batch.AddAddressElement(Addresses, address.Address, Refuse);
                break;
            case [var backend]:
                batch.AddDataElement(SoleBackends, address.Address.GetAddressBytes(), backend.GetAddressBytes());
                break;
            default:
                batch.AddChain(Chain(address.Address));
                batch.AddPositionMap(Chain(address.Address));
                WriteBalancing(batch, [], address);
                batch.AddAddressElement(Addresses, address.Address, Chain(address.Address));
                break;
        }
    }

    private static void Delete(NftBatch batch, VirtualAddress address)
    {
        batch.DeleteAddressElement(address.Backends.Length == 1 ? SoleBackends : Addresses, address.Address);
        if (address.Backends.Length < 2)
            return;
        batch.FlushChain(Chain(address.Address));
        batch.DeleteChain(Chain(address.Address));
        batch.DeleteDataMap(Chain(address.Address));
    }

    /// <summary>Fills the address's empty chain, and changes its map, which has the chain's name.</summary>
    private static void WriteBalancing(NftBatch batch, ImmutableArray<IPAddress> before, VirtualAddress address)
    {
        var (chain, backends) = (Chain(address.Address), address.Backends);
        foreach (var position in VirtualRulesPlan.Differing(before, backends))
            batch.DeletePosition(chain, position);
        foreach (var position in VirtualRulesPlan.Differing(backends, before))
            batch.AddPosition(chain, position, backends[position]);
        batch.AddRule(chain, rule => rule.BalanceTo(chain, mapId: null, backends.Length, port: null));
        // A packet that the old rules process while a transaction commits may find its position deleted.
        batch.AddRule(chain, rule => rule.RewriteTo(backends[0], port: null));
    }

    private static string Chain(IPAddress address) => $"to-{address}".Replace(':', '-');
}
