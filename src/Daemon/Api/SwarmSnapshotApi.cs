using Microsoft.AspNetCore.Http;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Daemon.Backups;
using Orchestrator.Daemon.Membership;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Daemon.Api;

/// <summary>The routes that save and read the swarm's snapshots in a repository.</summary>
internal sealed class SwarmSnapshotApi(NodeMembership membership, ResticHost restic, ImageStore images, TimeProvider time)
{
    private const string Route = "/orch/swarm/snapshots";

    private SwarmRepository Repository => new(restic, new(images, membership.Node?.Manager.Images, membership.Node?.Registry), time);

    internal void Map(ApiRouter router)
    {
        router.Map("POST", Route, Permission.Admin, SaveAsync);
        router.MapCancellable("POST", $"{Route}/read", Permission.Admin, async request => await request.ReplyAsync(
            await Repository.ReadAsync(await request.StrictBodyAsync<SwarmSnapshotRequest>(), membership.Node is null, request.Stop)));
    }

    private async Task SaveAsync(ApiRequest request)
    {
        var manager = membership.Manager ?? throw new ApiException(StatusCodes.Status503ServiceUnavailable, membership.UnavailableReason);
        var (state, isInit) = (await manager.Cluster.FreshAsync(request.Stop), request.Flag("init"));
        if (state.Swarm?.Spec.Backup is not { } policy || membership.Node is not { } member)
            throw new ApiException(400, "the swarm has no repository: name a file, or set one with \"orch swarm update --backup-to\"");
        if (state.IsPaused)
            throw new ApiException(StatusCodes.Status409Conflict, ProblemTypes.PausedRefusal);

        // A success on another manager would leave the leader's fault, and its condition, as they are.
        if (manager.Managers.View.Leader is { } leader && leader != manager.Self && HasFailingBackups(state, leader))
        {
            try
            {
                var path = isInit ? $"{Route}?init=1" : Route;
                await request.ReplyAsync(
                    (await member.Engines.AskAsync(state, leader, HttpMethod.Post, path, null, request.Stop))
                        .ReadOrRefuse<SwarmSnapshotReply>());
                return;
            }
            catch (NodeUnreachableException lost)
            {
                throw new ApiException(StatusCodes.Status503ServiceUnavailable, lost.Message, inner: lost);
            }
        }

        // The leader's next scheduled backup applies the retention.
        var saved = await Repository.SaveAsync(state, new(member.Managers.Dispatcher, manager.Self, time), isInit, request.Stop);
        if (HasFailingBackups(state, manager.Self))
            member.Backups?.NoteRequestedBackup();
        await request.ReplyAsync(new SwarmSnapshotReply
        {
            Repository = policy.To, Snapshot = saved.Result.Snapshot, Images = saved.Images, Warning = saved.Warning,
        });
    }

    private static bool HasFailingBackups(ClusterState state, NodeId node) => state.Nodes.TryGetValue(node, out var known)
        && known.Status.Conditions.Any(c => c is { Type: ConditionTypes.BackupFailing, Subject: SwarmBackupLoop.Subject });
}
