using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Orchestrator.Daemon.Identity;
using Orchestrator.Daemon.Roles;
using Orchestrator.Manager;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.Users;

/// <summary>The port at which a manager serves the Engine API to users. It is open while the cluster has a user.</summary>
internal sealed class UserPort(ManagerHost manager, IdentityHolder identity, SwarmParts parts)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan UpdateTimeout = TimeSpan.FromSeconds(5);

    private readonly AsyncSignal updated = new();
    private ulong updatedIndex;
    private volatile SslStreamCertificateContext? certificate;
    private string? issuedFor;
    private HttpHost? host;

    /// <summary>The identity with which the port was opened.</summary>
    private NodeIdentity own = identity.Current;

    private IPEndPoint Endpoint => ClusterEndpoints.Parse(own.ListenAddr) is IPEndPoint cluster
        ? new(cluster.Address, UserToken.PortFor(cluster.Port))
        : throw new DaemonException($"this node's stored listen address '{own.ListenAddr}' is not a valid address");

    internal async Task RunAsync(CancellationToken stop)
    {
        try
        {
            while (true)
            {
                var state = manager.Cluster.Current;
                var succeeded = await TryUpdateAsync(state, stop);
                Volatile.Write(ref updatedIndex, state.Index);
                updated.NotifyAll();
                await (succeeded ? manager.MembersChangedAsync(state, stop) : Task.Delay(RetryInterval, parts.Time, stop));
            }
        }
        finally
        {
            await CloseAsync();
        }
    }

    /// <summary>See <see cref="ISwarmNode.WaitForUserPortAsync"/>.</summary>
    internal Task WaitAsync(ulong index, CancellationToken stop) =>
        updated.UntilAsync(() => Volatile.Read(ref updatedIndex) >= index, UpdateTimeout, parts.Time, stop);

    private async Task<bool> TryUpdateAsync(ClusterState state, CancellationToken stop)
    {
        if (identity.Current.ListenAddr != own.ListenAddr)
            await CloseAsync();
        own = identity.Current;
        if (UserIssuer.FindPin(state) is not { } pin)
        {
            await CloseAsync();
            return true;
        }

        var hosts = UserIssuer.ListHosts(state, [own.Address, Environment.MachineName, "localhost", "127.0.0.1", "::1"]);
        var wanted = string.Join(' ', hosts.Prepend(pin));
        if (wanted != issuedFor)
        {
            var issued = UserIssuer.IssueServer(state, hosts, parts.Time.GetUtcNow());
            certificate = SslStreamCertificateContext.Create(issued, null, offline: true);
            issuedFor = wanted;
        }

        return host is not null || await TryOpenAsync(stop);
    }

    private async Task<bool> TryOpenAsync(CancellationToken stop)
    {
        try
        {
            host = await HttpHost.StartAsync(
                server =>
                {
                    ApiLimits.Apply(server);
                    server.Listen(Endpoint, Configure);
                },
                parts.ServeUser, parts.Logs, stop);
        }
        catch (Exception failure) when (failure is IOException or SocketException)
        {
            Report($"the port for users, {Endpoint}, can't be opened: {failure.GetBaseException().Message}; stop the program that uses it");
            return false;
        }

        Report(null);
        parts.Log.UserPortOpen(Endpoint.ToString());
        return true;
    }

    private void Configure(ListenOptions endpoint)
    {
        endpoint.Protocols = HttpProtocols.Http1;
        endpoint.Use(next => connection =>
        {
            if (connection.Features.Get<IConnectionSocketFeature>()?.Socket is { } socket)
                TcpKeepAlive.ForClients.Apply(socket);
            return next(connection);
        });
        endpoint.UseTls(() => new(Handshake(), () => null), parts.Time, parts.Log);
        endpoint.UseHijack();
    }

    /// <summary>TLS proves that the client has the key of its certificate. Each call then looks that certificate up in the state.</summary>
    private SslServerAuthenticationOptions Handshake() => new()
    {
        EnabledSslProtocols = PortableTls.Protocols,
        CipherSuitesPolicy = PortableTls.CipherSuites,
        AllowTlsResume = false,
        AllowRenegotiation = false,
        ApplicationProtocols = [MutualTls.Http11],
        ServerCertificateContext = certificate,
        ClientCertificateRequired = true, // asks for a certificate, but also accepts a client without one
        CertificateChainPolicy = CertificateTrust.Policy([], DateTimeOffset.UnixEpoch),
        RemoteCertificateValidationCallback = static (_, presented, chain, _) => presented is null || chain is not null,
    };

    private async Task CloseAsync()
    {
        if (issuedFor is not null)
            Report(null);
        issuedFor = null;
        if (host is not { } open)
            return;
        host = null;
        using var timeout = new CancellationTokenSource(ShutdownTimeout, parts.Time);
        await open.StopAsync(timeout.Token);
        await open.DisposeAsync();
    }

    private void Report(string? problem) =>
        parts.Worker.Conditions.Set(ConditionTypes.UserPortClosed, FormattableString.Invariant($"{Endpoint.Port}/tcp"), problem);
}
