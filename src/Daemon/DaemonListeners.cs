using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Orchestrator.Daemon.Members;
using Orchestrator.Daemon.Metrics;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon;

/// <summary>
/// The daemon's sockets for clients on this host and, with TLS, on others. The cluster port is opened by <see cref="ClusterListener"/>.
/// </summary>
/// <param name="parts">Receives what has to be stopped.</param>
internal sealed class DaemonListeners(DaemonOptions options, TlsParts? tls, StartedParts parts, TimeProvider time, ILoggerFactory logs)
{
    /// <summary>How long open calls may go on when the daemon stops. After that, streams are cut.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    /// <summary>Bytes of a request before its body.</summary>
    private const int LongestHead = 1 << 20;

    /// <summary>Opens the gRPC socket on which this node's agent calls this node's manager. Only root may use it.</summary>
    internal async Task ListenClusterAsync(string path, Membership membership, CancellationToken stop)
    {
        await ApiSocket.ClearAsync(path, stop);
        var rpc = new RpcServer(time, logs.CreateLogger("Orchestrator.Shared.Rpc")) { Local = () => membership.Self };
        DispatcherRpc.Map(rpc, () => membership.Dispatcher);
        var host = await HttpHost.StartAsync(
            server =>
            {
                RpcKestrel.Configure(server);
                server.ListenUnixSocket(path, RpcKestrel.Endpoint);
            },
            async http =>
            {
                if (!await rpc.TryHandleAsync(http))
                    http.Response.StatusCode = 404;
            },
            logs,
            stop);
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        parts.Add("cluster socket", () => StopAsync(host, [path]));
    }

    /// <summary>Opens the Engine API on every address in the options.</summary>
    internal async Task ListenApiAsync(ApiRouter router, NodeConditions conditions, CancellationToken stop)
    {
        var log = logs.CreateLogger("ApiTls");
        var secured = tls is null
            ? null
            : new ApiTls(new ApiCertificates(options.Tls!, tls, time, log) { Conditions = conditions }, time, log);
        var host = await HttpHost.StartAsync(
            server =>
            {
                // No limits: archives can be large and logs slow, and the API's clients have full control of this host anyway.
                server.Limits.MaxRequestBodySize = null;
                server.Limits.MinRequestBodyDataRate = null;
                server.Limits.MinResponseDataRate = null;
                // As in Docker: a build's arguments are in the query, and its credentials for every registry in a header.
                server.Limits.MaxRequestLineSize = LongestHead;
                server.Limits.MaxRequestHeadersTotalSize = LongestHead;
                foreach (var path in options.SocketPaths)
                {
                    server.ListenUnixSocket(path, endpoint =>
                    {
                        endpoint.Protocols = HttpProtocols.Http1;
                        ApiCaller.Use(endpoint);
                        endpoint.UseHijack();
                    });
                }

                foreach (var address in options.TcpEndpoints)
                {
                    server.Listen(address, endpoint =>
                    {
                        endpoint.Protocols = HttpProtocols.Http1;
                        secured!.Secure(endpoint);
                        ApiCaller.Use(endpoint);
                        endpoint.UseHijack();
                    });
                }
            },
            ApiTls.Guard(router.DispatchAsync),
            logs,
            stop);
        foreach (var path in options.SocketPaths)
            ApiSocket.Share(path, options.Group);
        parts.Add("API", () => StopAsync(host, options.SocketPaths));
    }

    /// <summary>Opens the address for monitoring, if there is one. It needs no certificate, so it has those routes only.</summary>
    internal async Task ListenMetricsAsync(ApiRouter router, CancellationToken stop)
    {
        if (options.MetricsEndpoint is not { } address)
            return;
        var host = await HttpHost.StartAsync(server => server.Listen(address, endpoint => endpoint.Protocols = HttpProtocols.Http1),
            router.Part(WatchRoutes.All).DispatchAsync, logs, stop);
        parts.Add("metrics", () => StopAsync(host, []));
    }

    private async ValueTask StopAsync(HttpHost host, IReadOnlyList<string> paths)
    {
        using var patience = new CancellationTokenSource(Patience, time);
        await host.StopAsync(patience.Token);
        await host.DisposeAsync();
        foreach (var path in paths)
            File.Delete(path);
    }
}
