using System.Net.Sockets;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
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
        var settled = waiting.OrderBy(a => a.Container.Address.Length == 0)
            .Select(a => new ContainerAddress(a.Key, Settle(state, a.Container, pools))).ToList();
        return new([.. pools.Changed, new AddressContainers(settled) { At = now }]);
    }

    private static AttachedAddress Settle(ClusterState state, AttachedContainer container, AddressPools pools)
    {
        if (!state.Networks.TryGetValue(container.NetworkId, out var network))
            return Refused($"network {container.NetworkId} not found");
        if (Attachment.Refuse(network) is { } refusal)
            return Refused(refusal);
        var pool = pools.For(network);
        if (container.Address.Length > 0 && pool.Subnets.Any())
            return TakeRequested(state, network, pool, container.Address);
        var (free, problem) = pools.Next(network, AddressFamily.InterNetwork);
        if (free is null)
            return Refused(problem!);
        pool.Take(free.Value);
        return new() { Address = free.Value.ToString() };
    }

    private static AttachedAddress TakeRequested(ClusterState state, Network network, AddressPool pool, string address)
    {
        if (InetAddress.Parse(address) is not { } number || !pool.Subnets.Any(s => s.Contains(number)))
            return Refused($"address {address} is not in {string.Join(" or ", pool.Subnets)}, the subnet of network {network.Name}");
        if (!pool.IsFree(number))
            return Refused($"address {address} of network {network.Name} is in use by {Holder(state, network, number)}");
        pool.Take(number);
        return new() { Address = address };
    }

    private static AttachedAddress Refused(string problem) => new() { Problem = problem };

    /// <summary>An address that has no holder in the state was given to another container by this plan.</summary>
    private static string Holder(ClusterState state, Network network, InetAddress address) =>
        AddressHolders.Find(state, network, address).FirstOrDefault()?.Name ?? "another container";
}
