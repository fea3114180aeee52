using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Shared.Security;

namespace Orchestrator.Shared.Http;

/// <summary>Makes every handler of an HTTP client. A new handler follows no redirect and keeps no cookies.</summary>
public static class HttpHandlers
{
    /// <summary>Connects to the host of each URL, or to the proxy that this process's environment names for it.</summary>
    public static SocketsHttpHandler Create() => Create(new EnvironmentProxy(Environment.GetEnvironmentVariable));

    /// <param name="proxy">Null: every host is reached directly.</param>
    public static SocketsHttpHandler Create(IWebProxy? proxy)
    {
        var handler = Over(static async (to, stop) =>
            new NetworkStream(await TcpDialer.ConnectAsync(to.DnsEndPoint, stop), ownsSocket: true));
        (handler.UseProxy, handler.Proxy) = (proxy is not null, proxy);
        return handler;
    }

    /// <param name="roots">PEM roots for the servers' certificates; null: the host's.</param>
    public static SocketsHttpHandler Trusting(this SocketsHttpHandler handler, string? roots)
    {
        if (string.IsNullOrEmpty(roots))
            return handler;
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPem(roots);
        policy.ApplicationPolicy.Add(CertificateUsage.Server);
        handler.SslOptions.CertificateChainPolicy = policy;
        return handler;
    }

    /// <summary>Uses the caller's own connections, and no proxy.</summary>
#pragma warning disable RS0030 // the one place that makes a handler
    public static SocketsHttpHandler Over(Func<SocketsHttpConnectionContext, CancellationToken, ValueTask<Stream>> connect) => new()
    {
        ConnectCallback = connect, UseProxy = false, UseCookies = false, AllowAutoRedirect = false, ActivityHeadersPropagator = null,
    };
#pragma warning restore RS0030
}
