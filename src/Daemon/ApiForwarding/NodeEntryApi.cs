using Orchestrator.Shared.Http;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker;

namespace Orchestrator.Daemon.ApiForwarding;

/// <summary>A node's end of one-off commands and forwarded connections. A manager has checked the user's rights.</summary>
internal sealed class NodeEntryApi(WorkerHost worker, TimeProvider time)
{
    internal const string Protocol = "tcp";

    /// <summary>An order has the data of all secrets and configs of its service.</summary>
    private const long MaxOrderBytes = 256 << 20;

    internal void Map(ApiRouter router)
    {
        router.MapCancellable("POST", OneOffOrder.Route, Permission.Admin, async request =>
        {
            request.BodyLimit = MaxOrderBytes;
            await RunAsync(request, await request.StrictBodyAsync<OneOffOrder>());
        });
        router.MapCancellable(
            "POST", ForwardOrder.Route, Permission.Admin,
            async request => await ForwardAsync(request, await request.StrictBodyAsync<ForwardOrder>()));
    }

    internal Task RunAsync(ApiRequest request, OneOffOrder order) => worker.OneOffs is { IsOpen: true } runner
        ? ServeAsync(request, (client, stop) => runner.RunAsync(order, client, stop))
        : throw new ApiException(503, $"node {Environment.MachineName} is starting, shutting down or not in a cluster");

    internal async Task ForwardAsync(ApiRequest request, ForwardOrder order)
    {
        using var socket = await worker.Ports.ConnectAsync(order.Container, order.Port, request.Stop);
        await ServeAsync(request, async (client, stop) =>
        {
            var isComplete = await new SocketRelay(socket, client).RunAsync(stop);
            socket.Dispose();
            await client.ExitAsync(isComplete ? 0 : 1, null, time, stop);
        });
    }

    private static async Task ServeAsync(ApiRequest request, Func<RelayChannel, CancellationToken, Task> serve)
    {
        var taken = await request.UpgradeAsync(Protocol);
        await using (var stream = taken.OpenStream(out _))
        await using (var client = new RelayChannel(stream))
            await serve(client, taken.Stopping);
    }
}
