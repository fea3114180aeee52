using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Daemon.ApiForwarding;

/// <summary>Lists, measures and removes volumes through the nodes' engines.</summary>
internal sealed class NodeVolumeClient(RemoteEngineClient engines, TimeProvider time) : INodeVolumes
{
    /// <summary>A node goes on with a removal when its caller has given up.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    /// <summary>Nobody waits for a size, and a volume may have millions of files.</summary>
    private static readonly TimeSpan MeasureTimeout = TimeSpan.FromMinutes(10);

    private readonly NodeFanOut calls = new(Timeout, time);

    public Task<IReadOnlyList<NodeStorage>> ListAsync(ClusterState state, IReadOnlyList<Node> nodes, CancellationToken stop) =>
        StorageApi.AskAsync(engines, calls, state, nodes, "type=volume&volume=&size=0", stop);

    public async Task<string?> RemoveAsync(ClusterState state, Node node, string name, CancellationToken stop)
    {
        var path = $"/volumes/{Uri.EscapeDataString(name)}";
        var errors = await calls.AskAsync(
            [node], async (_, ends) => ReadError(await engines.AskAsync(state, node.Id, HttpMethod.Delete, path, body: null, ends)),
            (_, problem) => problem, stop);
        return errors[0];
    }

    internal async Task<long?> MeasureAsync(ClusterState state, Node node, string name, CancellationToken stop)
    {
        var query = $"type=volume&volume={Uri.EscapeDataString(name)}";
        var disks = await StorageApi.AskAsync(engines, new(MeasureTimeout, time), state, [node], query, stop);
        return disks[0].Usage?.Volumes.FirstOrDefault(volume => volume.Name == name)?.UsageData?.Size;
    }

    private static string? ReadError(NodeResponse response) =>
        response.Status is StatusCodes.Status204NoContent or StatusCodes.Status404NotFound
            ? null
            : ModelJson.Read<ErrorReply>(response.Body).Message;
}
