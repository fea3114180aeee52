using Orchestrator.Daemon.Identity;
using Orchestrator.Daemon.Roles;
using Orchestrator.Daemon.Takeover;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Membership;

/// <summary>Makes the survivor of two machines the only manager of its cluster. The caller holds the membership's lock.</summary>
/// <param name="resume">Starts the member that is on the disk.</param>
internal sealed class TakeoverSteps(SwarmParts parts, NodeFiles files, NodeMembership membership, Func<CancellationToken, Task> resume)
{
    private readonly TakeoverFiles own = new(files.Identity);

    /// <param name="force">Does what <c>--force-new-cluster</c> does.</param>
    /// <exception cref="ApiException">The node cannot take over.</exception>
    /// <exception cref="BackupException">The worker's copy of the state cannot be opened.</exception>
    internal async Task<TakeoverReply> RunAsync(TakeoverRequest request, Func<ActiveNode, Task> force, CancellationToken stop)
    {
        if (membership.Node is not { Ready: true } member || member.Manager.UnavailableReason is not null)
            throw new ApiException(503, membership.UnavailableReason);
        var reply = new TakeoverReply { Addr = member.Identity.Current.ClusterAddr };
        if (member.Manager.Host is { } manager)
        {
            var other = FindLostManager(manager.Cluster.Current, manager.Managers.View);
            if (other is not null && !request.DryRun)
                await force(member);
            return reply with { Replaces = other };
        }

        var copy = ReadCopy(member);
        if (!request.DryRun)
            await RestoreAsync(member, copy, await StateCopies.OpenAsync(copy, request.UnlockKey, stop), stop);
        return reply with { Replaces = copy.Hostname, CopiedAt = copy.At, IsLocked = copy.IsLocked };
    }

    /// <summary>Null: this manager is the only one.</summary>
    private static string? FindLostManager(ClusterState state, ManagersView view) =>
        NodeLookup.Managers(state).Where(node => node.Id != view.Self).ToList() switch
        {
            [] => null,
            _ when view.Leader is not null => throw new ApiException(
                409, "the cluster has a leader, so no manager needs to take over. \"orch volume promote\" fails a volume over"),
            [var other] => NodeFaults.NameOf(other),
            _ => throw new ApiException(
                409, "this cluster has more than two managers, and the others may have a majority without this one. If they are lost "
                + "for good, run \"orch swarm init --force-new-cluster\""),
        };

    private StateCopy ReadCopy(ActiveNode member)
    {
        if (member.Managers.Dispatcher.Leader is { } leader)
        {
            throw new ApiException(409, $"this worker still has a session with its manager at {leader.Address}. If that manager has just "
                + "been lost, try again in a few seconds. To change roles while both run, use \"orch node promote\" and "
                + "\"orch node demote\"");
        }

        return own.ReadCopy() is { } copy && copy.Manager == member.StateCopy.OnlyManager?.NodeId ? copy : throw new ApiException(
            409, "this worker has no copy of the cluster's state, so it cannot take over. Start a manager, or restore a backup with "
            + "\"orch swarm restore\". The worker of a single manager gets a copy after "
            + $"\"{TakeoverLabel.Command(Environment.MachineName)}\"");
    }

    /// <remarks>
    /// In this order: the agent stops; journal; predecessor; certificate; identity. A start before the identity is written removes the
    /// journal, and goes on as a worker. The node keeps its id, so its containers and its standby copies stay its own.
    /// </remarks>
    private async Task RestoreAsync(ActiveNode worker, StateCopy copy, ClusterState backup, CancellationToken stop)
    {
        var (was, now) = (worker.Identity.Current, parts.Time.GetUtcNow());
        var peer = new ManagerPeer { NodeId = was.NodeId, Address = was.ClusterAddr, Member = NodeFiles.DrawNumber() };
        var identity = was with { Worker = false, Joined = false, Member = peer.Member, Managers = [peer] };
        var state = RestorePlan.TakeOver(backup, was.NodeId, new() { Addr = peer.Address, Member = peer.Member }, now);
        var (former, unlockKey) = (backup.Nodes[copy.Manager].ManagerStatus!, state.Security!.UnlockKey);
        var credentials = BootstrapCertificate.Issue(state.Security, identity, state.Swarm!.Spec.CaConfig.NodeCertExpiry, now);

        // The caller can no longer cancel.
        await worker.DisposeAsync();
        membership.Node = null;
        try
        {
            await worker.Manager.CreateJournalAsync(state, peer.Member, unlockKey, CancellationToken.None);
            own.WriteRecord(new() { Predecessor = new() { NodeId = copy.Manager, Address = former.Addr, Member = former.Member } });
            files.Credentials.Write(credentials);
            files.Identity.Write(identity);
            parts.Log.TookOver(copy.Hostname, copy.At);
        }
        finally
        {
            await resume(CancellationToken.None);
        }

        var manager = (membership.Node ?? throw new ApiException(503, membership.UnavailableReason)).Manager;
        if (manager.Locked)
            await manager.StartAsync(unlockKey, CancellationToken.None);
        if (manager.UnavailableReason is { } reason)
            throw new ApiException(503, reason);
        await manager.WaitForNodeReadyAsync(stop);
    }
}
