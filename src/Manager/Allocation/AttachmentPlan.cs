using System.Net.Sockets;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Allocation;

/// <summary>
/// Gives manually attached containers their addresses, from the same pools as tasks. A container that already has an address that the
/// cluster does not know of requests this address.
/// </summary>
internal static class AttachmentPlan
{
    internal static Decision Plan(ClusterState state, DateTimeOffset now)
    {
        var waiting = state.Attachments.Values.Where(a => a.IsWaiting).ToList();
        if (waiting.Count == 0)
            return Decision.Nothing;
        var pools = new AddressPools(state, now);

        // Containers that request a certain address come first: the others can take any.
        var settled = waiting.OrderBy(a => a.Container is { Address: "", Address6: null })
            .Select(a => new ContainerAddress(a.Key, Settle(state, a, pools, now))).ToList();
        return new([.. pools.Changed, new AddressContainers(settled) { At = now }]);
    }

    private static AttachedAddress Settle(ClusterState state, Attachment attachment, AddressPools pools, DateTimeOffset now)
    {
        var container = attachment.Container;
        if (!state.Networks.TryGetValue(container.NetworkId, out var network))
            return Refused($"network {container.NetworkId} not found");
        if (Attachment.Refuse(state, network, OneOffPermit.Admits(state, attachment.NodeId, container, now)) is { } refusal)
            return Refused(refusal);
        var (families, addresses) = (NetworkFamilies.From(network), new List<InetAddress>());
        foreach (var family in NetworkFamilies.Both)
        {
            var requested = family == AddressFamily.InterNetworkV6 ? container.Address6 ?? "" : container.Address;
            if (!families.Contains(family))
            {
                if (requested.Length > 0)
                    return Refused($"address {requested} cannot be used: network {network.Name} has no {NetworkFamilies.Name(family)}");
                continue;
            }

            var (address, problem) = CheckRequested(state, network, pools.For(network), requested, family) ?? pools.Next(network, family);
            if (address is null)
                return Refused(problem!);
            addresses.Add(address.Value);
        }

        // Only a container that got all its addresses takes any.
        addresses.ForEach(pools.For(network).Take);
        return new()
        {
            Address = addresses[0].IsV6 ? "" : addresses[0].ToString(), Address6 = addresses[^1].IsV6 ? addresses[^1].ToString() : null,
        };
    }

    /// <summary>The requested address, or why the container cannot have it. Null: any free one will do.</summary>
    private static (InetAddress? Address, string? Problem)? CheckRequested(
        ClusterState state, Network network, AddressPool pool, string requested, AddressFamily family)
    {
        var subnets = pool.Subnets.Where(subnet => subnet.Family == family).ToList();
        if (requested.Length == 0 || subnets.Count == 0)
            return null;
        if (InetAddress.Parse(requested) is not { } address || !subnets.Exists(s => s.Contains(address)))
            return (null, $"address {requested} is not in {string.Join(" or ", subnets)}, the subnet of network {network.Name}");
        if (!pool.IsFree(address))
            return (null, $"address {requested} of network {network.Name} is in use by {Holder(state, network, address)}");
        return (address, null);
    }

    private static AttachedAddress Refused(string problem) => new() { Problem = problem };

    /// <summary>An address that has no holder in the state was given to another container by this plan.</summary>
    private static string Holder(ClusterState state, Network network, InetAddress address) =>
        AddressHolders.Find(state, network, address).FirstOrDefault()?.Name ?? "another container";
}
