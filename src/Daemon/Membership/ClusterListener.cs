using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.Extensions.Logging;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.Membership;

/// <summary>The cluster port, which is open while this node is a member. It accepts only mutual TLS.</summary>
internal sealed class ClusterListener : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private readonly HttpHost host;
    private readonly TimeProvider time;

    private ClusterListener(HttpHost host, TimeProvider time) => (this.host, this.time) = (host, time);

    /// <exception cref="DaemonException">The port can't be opened.</exception>
    internal static async Task<ClusterListener> StartAsync(
        IPEndPoint listen, CredentialHolder credentials, ClusterPortServices services, TimeProvider time, ILoggerFactory logs,
        CancellationToken stop)
    {
        try
        {
            var http = await HttpHost.StartInlineAsync(
                server =>
                {
                    RpcKestrel.Configure(server);
                    server.Listen(listen, endpoint =>
                    {
                        // Protocols is not set: both are the default, and setting it logs a warning that TLS is missing, because Kestrel
                        // does not know this project's TLS.
                        endpoint.Use(next => connection =>
                        {
                            if (connection.Features.Get<IConnectionSocketFeature>() is { Socket: var socket })
                                NodeLinks.KeepAlive.Apply(socket);
                            return next(connection);
                        });
                        MutualTls.Server(endpoint, credentials, time, logs.CreateLogger("ClusterListener"));
                        endpoint.UseThreadPoolForHttp11();
                        endpoint.UseHijack();
                    });
                },
                async http =>
                {
                    if (!await services.Rpc.TryHandleAsync(http))
                        await services.HandleAsync(http);
                },
                logs,
                stop);
            return new(http, time);
        }
        catch (Exception failure) when (failure is IOException or SocketException)
        {
            throw new DaemonException(
                $"the cluster port {listen} can't be opened: {failure.GetBaseException().Message.ToLowerInvariant()}; "
                + "choose another port with --listen-addr, or stop the program that uses this one", failure);
        }
    }

    /// <summary>Checks that the port can be opened, before a join creates a node that nobody could reach.</summary>
    /// <exception cref="DaemonException">The port can't be opened.</exception>
    internal static void Probe(IPEndPoint listen)
    {
        using var socket = new Socket(listen.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(listen);
            socket.Listen();
        }
        catch (SocketException failure)
        {
            throw new DaemonException(
                $"the cluster port {listen} can't be opened: {failure.Message.ToLowerInvariant()}; "
                + "choose another port with --listen-addr, or stop the program that uses this one", failure);
        }
    }

    public async ValueTask DisposeAsync()
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        await host.StopAsync(timeout.Token);
        await host.DisposeAsync();
    }
}
