using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>
/// BuildKit's protocol for <c>docker build</c>, buildx and compose. Both routes take their connection over for HTTP/2: on <c>POST /grpc</c>
/// the client calls the builder, on <c>POST /session</c> the builder calls the client.
/// </summary>
internal sealed class BuildKitApi
{
    private readonly ClientSessions sessions;
    private readonly Lazy<Task<HijackedHttp2Server>> server;

    internal BuildKitApi(BuilderDependencies parts)
    {
        sessions = new(parts.Time);
        var jobs = new BuildJobs(parts.Time);
        var frontend = new DockerfileFrontend(parts, sessions);
        var rpc = new RpcServer(parts.Time, parts.Logs.CreateLogger("Orchestrator.Worker.Images.BuildKit"));
        var files = new RemoteFiles(parts.Builds);
        var history = new BuildHistory(parts.HistoryRoot);
        new BuildKitControlService(parts, jobs, frontend, files, history).Map(rpc);
        new HistoryService(history, jobs, parts.Time).Map(rpc);
        new GatewayService(jobs, frontend, files).Map(rpc);
        Builds = new(parts, sessions);
        server = new(() => HijackedHttp2Server.StartAsync(
            RpcKestrel.Configure,
            async http =>
            {
                if (!await rpc.TryHandleAsync(http))
                    http.Response.StatusCode = StatusCodes.Status404NotFound;
            },
            parts.Logs));
    }

    /// <summary>The builds of older clients.</summary>
    internal SessionBuilds Builds { get; }

    internal void Map(ApiRouter router)
    {
        router.MapCancellable("POST", "/session", Permission.Admin, sessions.ServeAsync);
        router.MapCancellable("POST", "/grpc", Permission.Admin,
            async r => await (await server.Value).ServeAsync(await r.UpgradeAsync("h2c")));
    }
}
