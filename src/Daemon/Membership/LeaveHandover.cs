using Orchestrator.Daemon.Floating;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Stopping;

namespace Orchestrator.Daemon.Membership;

/// <summary>Hands the role, tasks and volumes of a leaving node over, as a shutdown does, and stops its agent.</summary>
internal static class LeaveHandover
{
    /// <summary>A demoted node takes its new role within this time, unless it has lost the leader.</summary>
    private static readonly TimeSpan DemotionTimeout = TimeSpan.FromSeconds(20);

    /// <summary><c>node demote</c> returns when the wish is stored, so the next command of a script can find a manager still.</summary>
    internal static async Task AwaitDemotionAsync(ActiveNode member, TimeProvider time, CancellationToken stop)
    {
        var began = time.GetTimestamp();
        while (IsBeingDemoted() && time.GetElapsedTime(began) < DemotionTimeout)
            await Task.Delay(TimeSpan.FromMilliseconds(100), time, stop);

        bool IsBeingDemoted() => member is { Identity.Current: { Worker: false } identity, Manager.Host: { } manager }
            && manager.Cluster.Current.Nodes.GetValueOrDefault(identity.NodeId)?.Spec.Role == NodeRole.Worker;
    }

    /// <exception cref="ApiException">A volume has not reached its standby. The node stays a member.</exception>
    internal static async Task RunAsync(
        ActiveNode member, StopSequence sequence, FloatingSupervisor floating, bool force, CancellationToken stop)
    {
        try
        {
            await floating.WithdrawAsync();
            if (member.Managers.Others.Count > 0) // else the cluster ends here
                await sequence.HandOverAsync(stop);
            if (!force && sequence.RemainingVolumes is [_, ..] names)
            {
                throw new ApiException(409,
                    $"This node has the newest data of volume {string.Join(", ", names.Order(StringComparer.Ordinal))}, which could not be "
                    + "moved to a standby: \"orch volume ls\" on a manager shows the copies. Drain the node first. A drain leaves a "
                    + "volume that no service uses: move or remove it with \"orch volume move\" or \"orch volume rm\". Or use the "
                    + "\"--force\" option to leave anyway.");
            }

            await sequence.StopTasksAsync(stop);
            await member.StopLoopsAsync();
        }
        finally
        {
            sequence.End();
            floating.Resume(); // without effect if the loops have stopped
        }
    }
}
