using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Daemon.Identity;
using Orchestrator.Daemon.Roles;
using Orchestrator.Manager;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Daemon.Membership;

/// <summary>
/// Finds out whether this node can only call out, as behind a router that masquerades. A translated address alone does not prove that: the
/// router may forward the node's ports. So a manager that sees one tries to connect to the node.
/// </summary>
/// <param name="found">Receives each result.</param>
internal sealed class DialBack(IdentityHolder identity, ManagerLinks managers, Action<bool> found, TimeProvider time)
{
    /// <summary>Between checks while the node can only call out: the ports may be forwarded later, or an attempt was lost.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    /// <summary>The manager's side: whether the node responds at its advertised address.</summary>
    internal static async Task<bool> ConnectsAsync(ManagerHost? manager, NodeLinks links, NodeId node, CancellationToken stop)
    {
        if (manager?.Cluster.Current is not { } state || state.Nodes.GetValueOrDefault(node) is not { } known)
            throw new RpcException(RpcStatus.Unavailable, $"this node is not a manager that knows node {node}");
        try
        {
            await using var connection = await links.EngineAsync(state, node, known.ClusterAddr, stop);
            return true;
        }
        catch (NodeUnreachableException)
        {
            return false;
        }
    }

    /// <summary>Checks at the member's start, and again until the managers can connect.</summary>
    internal async Task RunAsync(CancellationToken stop)
    {
        while (identity.Current.Worker)
        {
            if (await CheckAsync(stop) is { } isBehindNat)
            {
                found(isBehindNat);
                if (!isBehindNat)
                    break;
            }

            await Task.Delay(Interval, time, stop);
        }

        await Task.Delay(Timeout.InfiniteTimeSpan, time, stop);
    }

    /// <summary>Returns whether any manager cannot connect; null if no manager has responded.</summary>
    internal async Task<bool?> CheckAsync(CancellationToken stop)
    {
        // The operator has named an address at which the other nodes reach the tunnels.
        if (identity.Current.DataPathAddr.Length > 0)
            return false;
        var results = await Task.WhenAll(managers.Others.Select(manager => AskAsync(manager, stop)));
        return results.Max();
    }

    private async Task<bool?> AskAsync(ManagerPeer manager, CancellationToken stop)
    {
        if (ClusterEndpoints.Parse(manager.Address) is not { } remote
            || await ClusterEndpoints.FindSourceAddressAsync(remote, time, stop) is not { } source)
            return null;
        using var channel = managers.Open(manager);
        try
        {
            return (await DialBackRpc.CallAsync(channel, source, stop)).IsBehindNat;
        }
        catch (RpcException) when (!stop.IsCancellationRequested)
        {
            return null; // the manager is down
        }
    }
}
