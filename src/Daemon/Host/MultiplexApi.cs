using System.Net.Sockets;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Daemon.Host;

/// <summary>
/// <c>POST /orch/multiplex</c>, with which a client needs only one ssh login. The response is a head and a line with the managers. It is
/// no route of the API: the calls inside have an admin's rights, so only a client of a unix socket without a token may make it.
/// </summary>
internal sealed class MultiplexApi(RequestDelegate next, Func<RunningManager?> manager, ILoggerFactory logs)
{
    private readonly Lazy<Task<HijackedHttp2Server>> server = new(() => Multiplexer.StartAsync(ApiLimits.Apply, next, logs));

    internal Task ServeAsync(HttpContext http) => IsRequested(http) ? MultiplexAsync(http) : next(http);

    private static bool IsRequested(HttpContext http) => http.Request is { Method: "POST", Path.Value: ManagerListing.Route }
        && http.Features.Get<IConnectionSocketFeature>()?.Socket.AddressFamily == AddressFamily.Unix
        && http.Request.Headers.Authorization.Count == 0 && !http.Request.Headers.ContainsKey(ApiRequest.RedactHeader);

    private async Task MultiplexAsync(HttpContext http)
    {
        var listing = manager() is { } running ? ManagerLists.Build(running, http.Request.Query["node"].ToString()) : new();
        var started = await server.Value;
        var connection = http.Features.GetRequiredFeature<IHijackFeature>().Take();
        await connection.SendHeadAsync((byte[])[.. "HTTP/1.1 101 Switching Protocols\r\n\r\n"u8, .. ModelJson.Write(listing), (byte)'\n']);
        await started.ServeAsync(connection, http.Features.Get<ICallerFeature>());
    }
}
