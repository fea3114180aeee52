using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Orchestrator.Daemon.Membership;
using Orchestrator.Daemon.Metrics;
using Orchestrator.Daemon.Settings;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Daemon.Host;

/// <summary>
/// The daemon's sockets for clients on this host and, with TLS, on others. The cluster port is opened by <see cref="ClusterListener"/>.
/// </summary>
/// <param name="parts">Receives what has to be stopped.</param>
internal sealed class DaemonListeners(
    DaemonOptions options, TlsCertificates? tls, StartedParts parts, TimeProvider time, ILoggerFactory logs)
{
    /// <summary>The time that open calls get to finish when the daemon stops. After that, streams are cut.</summary>
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Set by the systemd unit. A daemon that is started by hand, perhaps beside that one, creates no link.</summary>
    private const string LinkVariable = "ORCH_LINK_DOCKER_SOCKET";

    private const string RootGroup = "0";

    /// <summary>Opens the gRPC socket on which this node's agent calls this node's manager. Only root may use it.</summary>
    internal async Task ListenClusterAsync(string path, NodeMembership membership, CancellationToken stop)
    {
        ApiSocket.Clear(path);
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

    /// <summary>Creates the unix sockets of the Engine API, and the link from Docker's path if the service manager asks for it.</summary>
    internal IReadOnlyList<ApiSocket> OpenApiSockets(ILogger log)
    {
        new DockerSocket(Path.Combine(options.ExecRoot, DaemonOptions.SocketName)).Unlink(); // a crashed daemon may have left it
        var sockets = new List<ApiSocket>();
        foreach (var path in options.SocketPaths.DefaultIfEmpty(options.OwnSocketPath))
        {
            sockets.Add(ApiSocket.Open(path, options.SocketPaths.Count > 0 ? options.Group : RootGroup));
            parts.Add($"socket {path}", sockets[^1]);
        }

        if (Environment.GetEnvironmentVariable(LinkVariable) == "1" && options.SocketPaths is [var first, ..])
            Link(new DockerSocket(first), log);
        return sockets;
    }

    /// <summary>Opens the Engine API on every address in the options.</summary>
    internal async Task ListenApiAsync(
        RequestDelegate serve, IReadOnlyList<ApiSocket> sockets, NodeConditions conditions, CancellationToken stop)
    {
        var log = logs.CreateLogger("ApiTls");
        var secured = tls is null
            ? null
            : new ApiTls(new ApiCertificates(options.Tls!, tls, time, log) { Conditions = conditions }, time, log);
        var host = await HttpHost.StartAsync(
            server =>
            {
                ApiLimits.Apply(server);
                foreach (var socket in sockets)
                {
                    server.ListenHandle((ulong)socket.Listener.DangerousGetHandle(), endpoint =>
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
            ApiTls.Guard(serve),
            logs,
            stop);
        parts.Add("API", async () =>
        {
            await StopAsync(host, []);
            foreach (var socket in sockets)
                socket.Listener.Dispose(); // Kestrel does not close it, and clients would wait until the daemon has ended
        });
    }

    /// <summary>Opens the address for monitoring, if there is one. It needs no certificate, so it has those routes only.</summary>
    internal async Task ListenMetricsAsync(ApiRouter router, CancellationToken stop)
    {
        if (options.MetricsEndpoint is not { } address)
            return;
        var host = await HttpHost.StartAsync(server => server.Listen(address, endpoint => endpoint.Protocols = HttpProtocols.Http1),
            router.Part(MonitoringRoutes.All).DispatchAsync, logs, stop);
        parts.Add("metrics", () => StopAsync(host, []));
    }

    private void Link(DockerSocket docker, ILogger log)
    {
        try
        {
            if (docker.Link() is { } reason)
                log.DockerSocketNotLinked(reason);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            log.DockerSocketNotLinked(error.Message);
        }

        parts.Add("link to the socket", () =>
        {
            docker.Unlink();
            return ValueTask.CompletedTask;
        });
    }

    private async ValueTask StopAsync(HttpHost host, IReadOnlyList<string> paths)
    {
        using var timeout = new CancellationTokenSource(ShutdownTimeout, time);
        await host.StopAsync(timeout.Token);
        await host.DisposeAsync();
        foreach (var path in paths)
            File.Delete(path);
    }
}
