using System.Globalization;
using Microsoft.AspNetCore.Http;
using Orchestrator.Proxy;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Routes;

/// <summary><c>/orch/proxy</c>: the traffic and the access log of this node's proxy. Managers ask every node for them.</summary>
internal sealed class ProxyApi(ProxySupervisor proxy, TimeProvider time)
{
    internal const string TrafficPath = "/orch/proxy/traffic";
    private const string LogPath = "/orch/proxy/logs";

    internal void Map(ApiRouter router)
    {
        router.Map("GET", TrafficPath, Permission.ReadCluster,
            async request => await request.ReplyAsync((await proxy.TryStatusAsync(request.Stop))?.Traffic ?? []));
        router.Map("GET", LogPath, Permission.ReadCluster, LogAsync);
    }

    internal static AccessLogQuery ReadQuery(ApiRequest request, DateTimeOffset now) => new()
    {
        Tail = request.Query("tail") is null or "" or "all" ? null : int.CreateSaturating(request.Number("tail")),
        Since = request.Timestamp("since", now),
        Names = request.Queries("name"),
        Follow = request.Flag("follow"),
    };

    /// <summary>The request from which <see cref="ReadQuery"/> reads this query.</summary>
    internal static string LogPathOf(AccessLogQuery query) => LogPath + QueryString.Create(
    [
        new KeyValuePair<string, string?>("tail", query.Tail?.ToString(CultureInfo.InvariantCulture) ?? "all"),
        new("follow", query.Follow ? "1" : "0"),
        .. query.Since is { } since ? [new("since", ApiTimes.Fixed(since))] : Array.Empty<KeyValuePair<string, string?>>(),
        .. query.Names.Select(name => new KeyValuePair<string, string?>("name", name)),
    ]).ToUriComponent();

    private async Task LogAsync(ApiRequest request)
    {
        var query = ReadQuery(request, time.GetUtcNow());
        if (await proxy.TryStatusAsync(request.Stop) is null)
            throw new ApiException(StatusCodes.Status503ServiceUnavailable, "no proxy responds on this node");
        var lines = await request.LinesAsync();
        try
        {
            await foreach (var entry in proxy.Client.ReadLogAsync(query, request.Stop))
                await lines.WriteAsync(entry, request.Stop);
        }
        catch (ProxyNotRunningException)
        {
            // The log ends with its proxy.
        }
    }
}
