using System.Text;
using Orchestrator.Manager.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.ApiForwarding;

/// <summary>
/// A manager's routes for one-off commands and forwarded connections. It sends its order to the node, and then only copies bytes between
/// that node and the client.
/// </summary>
internal sealed class ServiceEntryApi(ISwarmNode node, Func<RemoteEngineClient?> engines, NodeEntryApi local, TimeProvider time)
{
    private readonly ServiceEntry entry = new(node, time);

    private RunningManager Manager => node.Manager ?? throw new ApiException(503, node.NoManagerReason);

    private RemoteEngineClient Engines => engines() ?? throw new ApiException(503, node.NoManagerReason);

    internal void Map(ApiRouter router)
    {
        router.MapCancellable("POST", "/orch/services/{id}/command", Permission.Exec, RunAsync);
        router.MapCancellable("POST", "/orch/services/{id}/forward", Permission.Exec, ForwardAsync);
        router.MapFault(failure => failure is NodeUnreachableException ? new(503, failure.Message, inner: failure) : null);
    }

    private async Task RunAsync(ApiRequest request)
    {
        request.DemandUpgrade(NodeEntryApi.Protocol);
        var order = await entry.PermitCommandAsync(request);
        await entry.RunCommandAsync(request, order, () => RelayAsync(request, order));
    }

    private async Task RelayAsync(ApiRequest request, OneOffOrder order)
    {
        if (order.Assignment.Task.NodeId == Manager.Self)
        {
            await local.RunAsync(request, order);
            return;
        }

        await using var connection = await Engines.Links.EngineAsync(Manager.Cluster.Current, order.Assignment.Task.NodeId, request.Stop);
        await SpliceAsync(request, connection, OneOffOrder.Route, ModelJson.Write(order));
    }

    private async Task ForwardAsync(ApiRequest request)
    {
        if (request.Flag("dry-run"))
        {
            await entry.FindServingAsync(request, isDryRun: true);
            await request.ReplyAsync(204);
            return;
        }

        request.DemandUpgrade(NodeEntryApi.Protocol);
        var orders = await entry.FindServingAsync(request, isDryRun: false);
        foreach (var order in orders)
        {
            try
            {
                if (order.Node == Manager.Self)
                {
                    await local.ForwardAsync(request, order);
                    return;
                }

                await using var connection = await Engines.Links.EngineAsync(Manager.Cluster.Current, order.Node, request.Stop);
                await SpliceAsync(request, connection, ForwardOrder.Route, ModelJson.Write(order));
                return;
            }
            catch (NodeUnreachableException) when (order != orders[^1])
            {
                // The cluster has not noticed the node's loss yet, and another task serves too.
            }
        }
    }

    /// <summary>The node's response goes to the client as it is, also a refusal.</summary>
    private async Task SpliceAsync(ApiRequest request, HalfCloseTlsStream connection, string route, byte[] order)
    {
        var stopping = Engines.Stopping;
        var hijack = request.Http.Features.Get<IHijackFeature>()
            ?? throw new ApiException(501, $"{request.Http.Request.Path} takes over its connection, which this socket does not allow");
        var head = $"POST {route} HTTP/1.1\r\nHost: orch\r\nConnection: close\r\nUpgrade: {NodeEntryApi.Protocol}\r\n"
            + FormattableString.Invariant($"Content-Length: {order.Length}\r\n\r\n");
        try
        {
            await connection.WriteAsync((byte[])[.. Encoding.ASCII.GetBytes(head), .. order], request.Stop);
        }
        catch (IOException broken)
        {
            throw new NodeUnreachableException($"the connection to the service's node broke: {broken.Message}", broken);
        }

        var client = hijack.Take();
        if (!await new Splice(client, connection, ClientEofMode.Disconnects).RunAsync(stopping))
            await client.Output.WriteAsync(ErrorResponse.Encode(503, "the connection to the service's node broke"), CancellationToken.None);
    }
}
