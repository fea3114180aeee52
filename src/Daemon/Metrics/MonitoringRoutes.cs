using System.Text;
using Orchestrator.Daemon.Membership;
using Orchestrator.Manager.Api;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Metrics;

namespace Orchestrator.Daemon.Metrics;

/// <summary>
/// The routes for monitoring and load balancers: <c>/metrics</c> for Prometheus, <c>/healthz</c> and <c>/readyz</c> with a status and a
/// message. They are on the API's sockets, and alone on <c>--metrics-addr</c>.
/// </summary>
internal sealed class MonitoringRoutes(DaemonReport report, NodeMembership membership)
{
    private const string Metrics = "/metrics";
    private const string Alive = "/healthz";
    private const string Ready = "/readyz";

    internal static (string Method, string Template)[] All { get; } =
        [.. from path in new[] { Metrics, Alive, Ready } from method in new[] { "GET", "HEAD" } select (method, path)];

    internal void Map(ApiRouter router)
    {
        foreach (var method in new[] { "GET", "HEAD" })
        {
            router.Map(method, Metrics, Permission.ReadCluster,
                async request => await TextAsync(request, MetricText.Format(await report.ReadAsync(request.Stop)), MetricText.ContentType));
            router.Map(method, Alive, Permission.Basic, request => TextAsync(request, $"orch {Release.Version} runs\n"));
            router.Map(method, Ready, Permission.Basic, request =>
            {
                var reason = NotReadyReason();
                return TextAsync(request, reason is null ? "ready\n" : $"{reason}\n", status: reason is null ? 200 : 503);
            });
        }
    }

    /// <summary>The reason why this node cannot do its part in its cluster; null: it can, or it is in no cluster.</summary>
    private string? NotReadyReason() => membership switch
    {
        { Damage: { } damage } => damage,
        { Node: { Ready: false } } => "this node is still joining its swarm",
        { Node.Manager.UnavailableReason: { } reason } => reason,
        { Manager: { } manager } when HealthApi.Build(manager).Problem is { Length: > 0 } problem => problem,
        _ => null,
    };

    private static async Task TextAsync(ApiRequest request, string text, string type = "text/plain; charset=utf-8", int status = 200)
    {
        var body = Encoding.UTF8.GetBytes(text);
        var response = request.Http.Response;
        response.StatusCode = status;
        response.ContentType = type;
        response.ContentLength = body.Length;
        response.Headers.CacheControl = "no-store";
        if (request.Http.Request.Method != "HEAD")
            await response.Body.WriteAsync(body, request.Stop);
    }
}
