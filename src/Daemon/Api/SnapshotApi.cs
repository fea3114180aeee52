using Microsoft.AspNetCore.Http;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Daemon.Backups;
using Orchestrator.Daemon.Membership;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Backups.Api;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Daemon.Api;

/// <summary>
/// The routes that list and read the snapshots of a volume. A manager passes them on to the node that reaches the repository.
/// </summary>
internal sealed class SnapshotApi(NodeMembership membership, ResticHost restic)
{
    private const string ListRoute = "/orch/snapshots/list", ReadRoute = "/orch/snapshots/read";

    private RunningManager Manager => membership.Manager ?? throw Unavailable;

    private RemoteEngineClient Engines => membership.Engines ?? throw Unavailable;

    private ApiException Unavailable => new(StatusCodes.Status503ServiceUnavailable, membership.UnavailableReason);

    internal void Map(ApiRouter router)
    {
        router.MapFault(
            failure => failure is ResticException ? new(StatusCodes.Status502BadGateway, failure.Message, inner: failure) : null);
        router.MapCancellable("POST", ListRoute, Permission.Admin, async request =>
            await request.ReplyAsync(await ListHereAsync(await request.StrictBodyAsync<SnapshotListRequest>(), request.Stop)));
        router.MapCancellable("POST", ReadRoute, Permission.Admin, async request =>
            await ReadHereAsync(await request.StrictBodyAsync<SnapshotListRequest>(), request));
        router.Map("GET", "/orch/volumes/{name}/snapshots", Permission.Deploy, ListAsync);
        router.Map("GET", "/orch/volumes/{name}/snapshots/{id}/file", Permission.Deploy, ReadAsync);
    }

    /// <inheritdoc cref="ListSnapshots"/>
    internal async Task<IReadOnlyList<BackupSnapshot>> ListOnNodeAsync(ClusterState state, BackupQuery query, CancellationToken stop)
    {
        var (wanted, snapshots) = (Open(state, query), (IReadOnlyList<BackupSnapshot>)[]);
        try
        {
            await OnNodeAsync(query, async () => snapshots = await ListHereAsync(wanted, stop),
                async other => snapshots = await ListThereAsync(state, other, wanted, stop));
            return snapshots;
        }
        catch (ResticException failure)
        {
            throw new ApiException(StatusCodes.Status502BadGateway, failure.Message, inner: failure);
        }
    }

    private async Task<IReadOnlyList<BackupSnapshot>> ListThereAsync(
        ClusterState state, NodeId node, SnapshotListRequest wanted, CancellationToken stop) =>
        (await Engines.AskAsync(state, node, HttpMethod.Post, ListRoute, ModelJson.Write(wanted), stop))
            .ReadOrRefuse<IReadOnlyList<BackupSnapshot>>();

    private async Task ListAsync(ApiRequest request)
    {
        var state = await Manager.Cluster.FreshAsync(request.Stop);
        var source = BackupQuery.Parse(state, request);
        var wanted = Open(state, source) with { Snapshot = request.Query("id") is { Length: > 0 } id ? RequireId(id) : null };
        IReadOnlyList<BackupSnapshot> snapshots = [];
        var node = await OnNodeAsync(source, async () => snapshots = await ListHereAsync(wanted, request.Stop),
            async other => snapshots = await ListThereAsync(state, other, wanted, request.Stop));
        var volume = wanted.Snapshot is not null && snapshots is [var first, ..] ? first.Volume : source.Volume;
        BackupQuery.RequireRight(state, request, volume);
        await request.ReplyAsync(new BackupSnapshotList
        {
            Repository = source.Policy.To, NodeId = node, Hostname = state.Nodes.GetValueOrDefault(node)?.Description?.Hostname
                ?? node.Value,
            Source = state.Volumes.GetValueOrDefault(volume)?.Id, Lineage = BackupQuery.FindLineage(state, volume),
            Snapshots = [.. snapshots.Select(one => one with { Volume = volume })],
        });
    }

    private async Task ReadAsync(ApiRequest request)
    {
        var state = await Manager.Cluster.FreshAsync(request.Stop);
        var source = BackupQuery.Parse(state, request);
        var wanted = Open(state, source) with { Snapshot = RequireId(request.Argument("id")), Path = request.Query("path") };
        await OnNodeAsync(source, () => ReadHereAsync(wanted, request),
            other => Engines.RelayAsync(state, other, ReadRoute, ModelJson.Write(wanted), request));
    }

    /// <summary>If the volume's node is lost, this manager reads the repository itself. Returns the node that has read it.</summary>
    private async Task<NodeId> OnNodeAsync(BackupQuery source, Func<Task> here, Func<NodeId, Task> there)
    {
        var self = Manager.Self;
        try
        {
            if (source.Node is { } node && node != self)
            {
                await there(node);
                return node;
            }
        }
        catch (NodeUnreachableException lost)
        {
            if (source.IsNodeNamed)
                throw new ApiException(StatusCodes.Status503ServiceUnavailable, lost.Message, inner: lost);
        }

        await here();
        return self;
    }

    private static string RequireId(string text) => text != SnapshotChoice.Latest && SnapshotChoice.IsReference(text) ? text
        : throw new ApiException(400, "id: expected an id from \"orch volume snapshots\"");

    private static SnapshotListRequest Open(ClusterState state, BackupQuery source)
    {
        try
        {
            return new(source.Volume, SwarmRepository.AccessOf(state, source.Policy));
        }
        catch (ResticException invalid)
        {
            throw new ApiException(400, invalid.Message, inner: invalid);
        }
    }

    private async Task<IReadOnlyList<BackupSnapshot>> ListHereAsync(SnapshotListRequest wanted, CancellationToken stop)
    {
        using var client = new ResticClient(restic, wanted.Access);
        var reader = new BackupReader(client, wanted.Name);
        return await (wanted.Snapshot is { } id ? reader.ListByIdAsync(id, stop) : reader.ListAsync(stop))
            ?? throw new ApiException(404, BackupReader.DescribeMissing(wanted.Access.Repository));
    }

    /// <summary>The snapshot must be one of that volume: the user's right is for its name. A failure aborts the response.</summary>
    private async Task ReadHereAsync(SnapshotListRequest wanted, ApiRequest request)
    {
        var choice = SnapshotChoice.Make(await ListHereAsync(wanted with { Snapshot = null }, request.Stop), wanted.Snapshot, null);
        var snapshot = choice.Snapshot ?? throw new ApiException(404, $"volume {wanted.Name}: {choice.Notice}");
        var path = wanted.Path is { Length: > 0 } given ? given : snapshot.IsDump ? BackupSnapshot.DumpFile
            : throw new ApiException(400, $"snapshot {snapshot.ShortId} has the volume's files and no dump: name a path in it");
        if (path.Contains('\0', StringComparison.Ordinal))
            throw new ApiException(400, "path: must not contain a NUL character");
        if (snapshot.IsEmpty)
            throw new ApiException(404, $"snapshot {snapshot.ShortId} has no files: the volume was empty");
        using var client = new ResticClient(restic, wanted.Access);
        request.Http.Response.ContentType = "application/octet-stream";
        try
        {
            await new BackupReader(client, wanted.Name).ReadAsync(
                snapshot.Id, path, chunk => request.Http.Response.Body.WriteAsync(chunk, request.Stop).AsTask(), request.Stop);
        }
        catch (FileNotFoundException missing)
        {
            throw new ApiException(404, missing.Message, inner: missing);
        }
    }
}
