using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.Routes;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Server.Demo;

/// <summary>The demo's route. Its proxy takes free ports from 8443 on, because a host's own server may have 80 and 443.</summary>
internal static class DemoRoute
{
    private const string Host = "hello.localhost";
    private const int FirstHttpsPort = 8443;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    /// <summary>Gives the proxy its ports, unless an earlier run has. Returns the route's address.</summary>
    /// <param name="pagePort">The published port of the page, which is not open yet.</param>
    internal static async Task<Uri> PrepareAsync(EngineClient client, int pagePort, CancellationToken stop)
    {
        var swarm = await client.GetAsync<Swarm>("/swarm", stop);
        var proxy = swarm.Spec.Proxy;
        if (proxy is null)
        {
            var free = Enumerable.Range(FirstHttpsPort, 1000).Where(port => port != pagePort && DemoHost.IsFree(port)).Take(2).ToList();
            proxy = free is [var https, var http]
                ? new() { HttpsPort = https, HttpPort = http }
                : throw new CommandException($"the demo needs two free ports from {FirstHttpsPort} on");
            await client.SendAsync(
                HttpMethod.Post, EngineClient.Query("/swarm/update", ("version", $"{swarm.Version.Index}")),
                swarm.Spec with { Proxy = proxy }, stop);
        }

        return new UriBuilder("https", Host, proxy.HttpsPort ?? ProxyConfig.DefaultHttpsPort).Uri;
    }

    /// <summary>Requests the page through the proxy, and verifies its certificate with the cluster's root.</summary>
    internal static async Task<string> FetchAsync(EngineClient client, Uri address, TimeProvider time, CancellationToken stop)
    {
        using var root = X509Certificate2.CreateFromPem(await client.PrivateRootAsync(stop));
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.Add(root);
        var handler = HttpHandlers.Over(ConnectAsync);
        handler.SslOptions.CertificateChainPolicy = trust;
        using var http = new HttpClient(handler);
        for (var began = time.GetTimestamp(); ; await Task.Delay(TimeSpan.FromMilliseconds(100), time, stop))
        {
            try
            {
                return await http.GetStringAsync(address, stop);
            }
            catch (HttpRequestException e)
            {
                // Until then, the proxy may still be starting.
                if (time.GetElapsedTime(began) > Timeout)
                    throw new CommandException($"{address} does not answer: {e.GetBaseException().Message}. See: orch route ls");
            }
        }
    }

    /// <summary>Browsers and curl take every name below localhost for this host (RFC 6761), and the C library may not.</summary>
    private static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken stop) =>
        new NetworkStream(await TcpDialer.ConnectAsync("127.0.0.1", context.DnsEndPoint.Port, stop), ownsSocket: true);
}
