using Microsoft.AspNetCore.Http;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Daemon.Backups;
using Orchestrator.Daemon.Membership;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Daemon.Api;

/// <summary>The routes that run restic: the snapshots of a volume, and those of the swarm.</summary>
internal sealed class SnapshotApi(NodeMembership membership, ResticHost restic, TimeProvider time)
{
    /// <summary>Managers call it on the node that can reach the repository.</summary>
    private const string ListRoute = "/orch/snapshots/list";

    private const string SwarmRoute = "/orch/swarm/snapshots";

    private RunningManager Manager =>
        membership.Manager ?? throw new ApiException(StatusCodes.Status503ServiceUnavailable, membership.UnavailableReason);

    internal void Map(ApiRouter router)
    {
        router.MapFault(
            failure => failure is ResticException ? new(StatusCodes.Status502BadGateway, failure.Message, inner: failure) : null);
        router.MapCancellable("POST", ListRoute, Permission.Admin, async request =>
            await request.ReplyAsync(await ListHereAsync(await request.StrictBodyAsync<SnapshotListRequest>(), request.Stop)));
        router.Map("GET", "/orch/volumes/{name}/snapshots", Permission.Admin, ListAsync);
        router.Map("POST", SwarmRoute, Permission.Admin, SaveSwarmAsync);
        router.MapCancellable("POST", "/orch/swarm/snapshots/read", Permission.Admin, async request => await request.ReplyAsync(
            await new SwarmRepository(restic, time).ReadAsync(await request.StrictBodyAsync<SwarmSnapshotRequest>(), request.Stop)));
    }

    private async Task SaveSwarmAsync(ApiRequest request)
    {
        var manager = Manager;
        var state = await manager.Cluster.FreshAsync(request.Stop);
        if (state.Swarm?.Spec.Backup is not { } policy || membership.Node is not { } member)
            throw new ApiException(400, "the swarm has no repository: name a file, or set one with \"orch swarm update --backup-to\"");
        // A success on another manager would leave the leader's fault, and its condition, as they are.
        if (manager.Managers.View.Leader is { } leader && leader != manager.Self && HasFailingBackups(state, leader))
        {
            try
            {
                await request.ReplyAsync(await AskAsync<SwarmSnapshotReply>(state, leader, SwarmRoute, null, request.Stop));
                return;
            }
            catch (NodeUnreachableException lost)
            {
                throw new ApiException(StatusCodes.Status503ServiceUnavailable, lost.Message, inner: lost);
            }
        }

        var creation = new RepositoryLock(member.Managers.Dispatcher, manager.Self, time);
        var saved = await new SwarmRepository(restic, time).SaveAsync(state, manager.Self, creation, request.Stop);
        if (HasFailingBackups(state, manager.Self))
            member.Backups?.NoteRequestedBackup();
        await request.ReplyAsync(new SwarmSnapshotReply { Repository = policy.To, Snapshot = saved.Snapshot!, Warning = saved.Error });
    }

    private static bool HasFailingBackups(ClusterState state, NodeId node) => state.Nodes.TryGetValue(node, out var known)
        && known.Status.Conditions.Any(c => c is { Type: ConditionTypes.BackupFailing, Subject: SwarmBackupLoop.Subject });

    /// <summary>
    /// A folder is on the primary's disk, so the primary is asked. If it is lost, this manager reads the repository itself. No other node
    /// gets the secrets unless the caller names it.
    /// </summary>
    private async Task ListAsync(ApiRequest request)
    {
        var (manager, name) = (Manager, request.Argument("name"));
        var state = await manager.Cluster.FreshAsync(request.Stop);
        var volume = state.Volumes.GetValueOrDefault(name);
        var policy = ReadPolicy(request) ?? volume?.Policy.Backup ?? throw (volume is null
            ? new ApiException(404, $"the cluster knows no volume {name}: name its repository with --from and --password")
            : new ApiException(400, $"volume {name} has no backups: set 'backup' in its x-orch, or name a repository with --from"));
        var wanted = new SnapshotListRequest(name, Open(state, policy));
        var named = request.Query("node") is { Length: > 0 } given ? FindNode(state, given) : (NodeId?)null;
        var node = named ?? (volume is not null && state.Nodes.GetValueOrDefault(volume.Primary)?.Status.State == NodeState.Ready
            ? volume.Primary
            : manager.Self);
        IReadOnlyList<BackupSnapshot> snapshots;
        try
        {
            snapshots = node == manager.Self
                ? await ListHereAsync(wanted, request.Stop)
                : await AskAsync<IReadOnlyList<BackupSnapshot>>(state, node, ListRoute, ModelJson.Write(wanted), request.Stop);
        }
        catch (NodeUnreachableException lost)
        {
            node = named is null
                ? manager.Self
                : throw new ApiException(StatusCodes.Status503ServiceUnavailable, lost.Message, inner: lost);
            snapshots = await ListHereAsync(wanted, request.Stop);
        }

        var hostname = state.Nodes.GetValueOrDefault(node)?.Description?.Hostname ?? node.Value;
        await request.ReplyAsync(
            new BackupSnapshotList { Repository = policy.To, NodeId = node, Hostname = hostname, Snapshots = snapshots });
    }

    private static VolumeBackupPolicy? ReadPolicy(ApiRequest request) => request.Query("from") is { } repository
        ? new() { To = repository, Password = request.Query("password") ?? "", Env = request.Query("env") }
        : null;

    private static BackupAccess Open(ClusterState state, VolumeBackupPolicy policy)
    {
        try
        {
            return SwarmRepository.AccessOf(state, policy);
        }
        catch (ResticException invalid)
        {
            throw new ApiException(400, invalid.Message, inner: invalid);
        }
    }

    private static NodeId FindNode(ClusterState state, string reference) => state.Nodes.ContainsKey(new(reference)) ? new(reference)
        : state.Nodes.Values.Where(node => node.Description?.Hostname == reference)
            .OrderByDescending(node => node.Status.State == NodeState.Ready).FirstOrDefault()?.Id
        ?? throw new ApiException(404, $"node {reference} not found");

    private async Task<IReadOnlyList<BackupSnapshot>> ListHereAsync(SnapshotListRequest wanted, CancellationToken stop)
    {
        using var repository = new ResticRepository(restic, wanted.Access, wanted.Name);
        return await repository.ListAsync(stop) ?? throw new ApiException(404, ResticRepository.DescribeMissing(wanted.Access.Repository));
    }

    private async Task<T> AskAsync<T>(ClusterState state, NodeId node, string route, byte[]? body, CancellationToken stop)
    {
        var proxy = membership.Engines ?? throw new ApiException(StatusCodes.Status503ServiceUnavailable, membership.UnavailableReason);
        var response = await proxy.AskAsync(state, node, HttpMethod.Post, route, body, stop);
        return response.Status == StatusCodes.Status200OK
            ? ModelJson.Read<T>(response.Body)
            : throw new ApiException(response.Status, ModelJson.Read<ErrorReply>(response.Body).Message);
    }
}
