using Orchestrator.Manager.State.Replay;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.State.Networking;

/// <summary>Gives a number to a node that cannot use its data address as one.</summary>
internal static class NodeNumberPlan
{
    /// <summary>240.0.0.0/8 is reserved (RFC 1112), so no client and no host has such an address.</summary>
    private const uint First = 0xf0000001;
    private const uint Count = 0x00fffffe;

    /// <summary>The <see cref="Node.Number"/> of a node that registers.</summary>
    /// <param name="stored">The node as the state has it.</param>
    /// <param name="node">The node with its new addresses and description.</param>
    /// <param name="index">The log entry's index. The search begins there, so that the number of a removed node stays unused.</param>
    internal static string? Choose(ClusterState state, Node stored, Node node, ulong index)
    {
        if (TunnelAddress.DataAddress(node) is not { } address || !ApplyChanges.NodeNumbers.IsKnownTo(node)
            || !(address.IsV6 || node.BoundAddr is not null || IsShared(state, stored, node, address)))
            return null;
        if (stored.Number is { } kept)
            return kept;
        while (state.NodeIndex.Numbers.ContainsKey(At(index)))
            index++;
        return At(index).ToString();
    }

    private static InetAddress At(ulong index) => InetAddress.FromV4(First + (uint)(index % Count));

    private static bool IsShared(ClusterState state, Node stored, Node node, InetAddress address)
    {
        var isHolder = TunnelAddress.NumberOf(stored) == address;
        if (state.NodeIndex.Numbers.GetValueOrDefault(address) <= (isHolder ? 1 : 0)
            || (isHolder && stored.Status.State == NodeState.Ready))
            return false;
        // A host that joins again has the address and the name of its former node, which may not have been found down yet.
        return stored.Number is not null || state.Nodes.Values.Any(other => other.Id != node.Id && other.Status.State == NodeState.Ready
            && TunnelAddress.NumberOf(other) == address && other.Description?.Hostname != node.Description?.Hostname);
    }
}
