using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.Registry;

/// <summary>The registry's port for clients outside of the cluster, with a certificate from the cluster's CA. One loop uses it.</summary>
internal sealed class RegistryPort(IRegistryCatalog catalog, CredentialHolder credentials, RequestDelegate handler, TimeProvider time,
    ILoggerFactory logs) : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private readonly ILogger log = logs.CreateLogger("Orchestrator.Daemon.Registry");
    private HttpHost? host;
    private int port;
    private (string For, DateTimeOffset Renew) issued;
    private volatile SslStreamCertificateContext? certificate;
    private volatile OpenFailure? openFailure;

    /// <summary>The port that is open; 0: none.</summary>
    internal int Open => host is null ? 0 : port;

    /// <summary>The reason why a port could not be opened; null: it was not tried, or it is open.</summary>
    internal string? ProblemOf(int wanted) => openFailure is { } found && found.Port == wanted ? found.Reason : null;

    /// <summary>Opens, moves or closes the port, and renews its certificate in time.</summary>
    internal async Task FollowAsync(RegistryTable table, CancellationToken stop)
    {
        if (host is not null && table.Spec?.Port != port)
            await CloseAsync();
        if (table.Spec is not { } spec)
            return;

        try
        {
            await RenewAsync(table, stop);
            if (host is null)
                await OpenAsync(spec.Port, stop);
            openFailure = null;
        }
        catch (Exception failure) when (failure is IOException or SocketException or RpcException or CryptographicException)
        {
            var reason = failure is RpcException refused ? $"no manager issues its certificate: {refused.Detail}"
                : failure is CryptographicException ? $"its certificate cannot be used: {failure.Message}"
                : $"port {spec.Port} can't be opened: {failure.GetBaseException().Message}; stop the program that uses it, or choose another port with \"orch registry enable --port\"";
            if (reason != ProblemOf(spec.Port))
                log.RegistryNotOpened(reason);
            openFailure = host is null ? new(spec.Port, reason) : null; // an open port goes on with the certificate that it has
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (host is not null)
            await CloseAsync();
    }

    private sealed record OpenFailure(int Port, string Reason);

    private async Task OpenAsync(int wanted, CancellationToken stop)
    {
        host = await HttpHost.StartAsync(
            server =>
            {
                server.Limits.MaxRequestBodySize = null; // layers have a limit of their own
                server.ListenAnyIP(wanted, endpoint => endpoint.UseTls(
                    () => new(new SslServerAuthenticationOptions
                    {
                        ServerCertificateContext = certificate, ApplicationProtocols = [MutualTls.Http11],
                    },
                        () => null),
                    time, log));
            },
            handler, logs, stop);
        port = wanted;
        log.RegistryOpened(port);
    }

    private async Task CloseAsync()
    {
        var open = host!;
        host = null;
        using var timeout = new CancellationTokenSource(Timeout, time);
        await open.StopAsync(timeout.Token);
        await open.DisposeAsync();
        log.RegistryClosed(port);
    }

    /// <summary>Gets a new certificate after half of the present one's lifetime, and when the CA or a name in it has changed.</summary>
    private async Task RenewAsync(RegistryTable table, CancellationToken stop)
    {
        var own = credentials.Current;
        var wanted = string.Join(
            ' ', [own.RootsPem, .. table.Spec!.Names, .. table.Nodes.Where(n => n.Id == own.NodeId).SelectMany(n => n.Hosts)]);
        var now = time.GetUtcNow();
        if (certificate is not null && issued.For == wanted && now < issued.Renew)
            return;
        using var request = SigningRequest.Create();
        var reply = await catalog.CertifyAsync(new() { Csr = request.Der }, own.Self, stop);
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(reply.CertificatePem);
        using var bare = chain[0];
        var next = bare.CopyWithPrivateKey(request.Key);
        certificate = SslStreamCertificateContext.Create(next, [.. chain.Skip(1)], offline: true);
        issued = (wanted, now + ((new DateTimeOffset(next.NotAfter) - now) / 2));
    }
}
