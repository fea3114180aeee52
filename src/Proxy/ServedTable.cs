using System.Net;
using Orchestrator.Proxy.Forwarding;
using Orchestrator.Proxy.Guards;
using Orchestrator.Proxy.Routing;
using Orchestrator.Proxy.Storage;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Proxy;

/// <summary>
/// Everything that the daemon has sent, in the forms in which connections and requests read it. One caller at a time changes it.
/// </summary>
internal sealed class ServedTable(ProxyOptions options)
{
    private volatile ProxySettings settings = new(new());

    internal Readiness Readiness { get; } = new();

    internal TableState State { get; } = new();

    internal RouteTable Routes { get; } = new();

    internal BackendTable Backends { get; } = new(options);

    internal CertificateTable Certificates { get; } = new();

    internal ProxySettings Settings => settings;

    /// <summary>None before the first change: the default ports may belong to another program.</summary>
    internal int[] Ports => State.Config is null ? [] : [settings.HttpPort, settings.HttpsPort, .. TcpPorts];

    /// <summary>The ports that only TCP routes use.</summary>
    internal IEnumerable<int> TcpPorts => Routes.Tcp.Published.Where(IsTcpPort);

    internal bool IsTcpPort(int port) => port != settings.HttpPort && port != settings.HttpsPort && Routes.Tcp.Published.Contains(port);

    /// <summary>Backends and certificates come first, so a new route never lacks them.</summary>
    /// <returns>Whether a TCP route was replaced or removed.</returns>
    /// <exception cref="InvalidDataException">A backend is invalid. Nothing has changed.</exception>
    internal bool Apply(ProxyChanges sent)
    {
        if (sent.Backends.SelectMany(service => service.Backends)
            .FirstOrDefault(backend => !AddressText.TryRead(backend.Address, out _) || backend.Port is < 1 or > 65535) is { } invalid)
            throw new InvalidDataException($"backend '{invalid.Address}' with port '{invalid.Port}' is invalid");
        var changes = State.Apply(sent);
        if (!ReferenceEquals(changes.Config, settings.Config))
            settings = new(changes.Config!);
        foreach (var backends in changes.Backends)
            Backends.Apply(backends);
        foreach (var certificate in changes.Certificates)
            Certificates.Apply(certificate);
        var hasChangedTcp = Routes.Apply(changes.Routes, Backends.GetBalancer);
        foreach (var service in changes.Routes.Select(routes => routes.ServiceId).Concat(changes.Backends.Select(b => b.ServiceId)))
        {
            if (!Routes.Has(service))
                Backends.Prune(service);
        }

        Readiness.Apply(sent);
        return hasChangedTcp;
    }

    /// <summary>
    /// Null refuses the handshake. A load balancer may name no host, and a CDN passes the authority's request for a first certificate on by
    /// HTTPS. Neither verifies the certificate.
    /// </summary>
    internal PresentedCertificate? FindCertificate(string serverName, IPAddress peer, DateTimeOffset now) => Certificates.Find(serverName)
        ?? (settings.Config.DefaultCertificate is not null || settings.Trusted.Contains(peer)
        || (State.HasChallenges && Routes.Serves(serverName))
            ? Certificates.FindDefault(now)
            : null);

    internal IEnumerable<RouteTraffic> ReadTraffic() =>
        from route in Routes.All.Where(route => route.Counters.HasRequests).DistinctBy(route => route.Counters)
        select route.Counters.Read() with
        {
            ServiceId = route.Balancer.ServiceId, ServiceName = route.Balancer.ServiceName, Host = route.Spec.Host,
            Path = route.Spec.PathOrPort(),
        };

    internal IEnumerable<string> FindProblems(MonotonicClock clock) =>
    [
        .. Routes.All.Where(route => route.Problem is not null).Select(route => $"route {route}: {route.Problem}"),
        .. Certificates.FindProblems(clock.Time.GetUtcNow()),
    ];
}

/// <summary>A <see cref="ProxyConfig"/> with its defaults filled in and its ranges parsed.</summary>
internal sealed class ProxySettings(ProxyConfig config)
{
    internal ProxyConfig Config => config;

    internal int HttpPort => config.HttpPort ?? ProxyConfig.DefaultHttpPort;

    internal int HttpsPort => config.HttpsPort ?? ProxyConfig.DefaultHttpsPort;

    internal AddressRanges Trusted { get; } = AddressRanges.Parse(config.TrustedProxies);

    internal AddressRanges ProxyProtocolFrom { get; } = AddressRanges.Parse(config.ProxyProtocolFrom);
}
