using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model;

/// <summary>The cluster's settings for its proxies.</summary>
/// <remarks>In an update, a null keeps the setting.</remarks>
public sealed record ProxyConfig
{
    public const int DefaultHttpPort = 80, DefaultHttpsPort = 443;

    /// <summary>The <see cref="DefaultCertificate"/> that each proxy makes itself.</summary>
    public const string SelfSigned = "self-signed";

    /// <summary>Null: 80.</summary>
    public int? HttpPort { get; init; }

    /// <summary>Null: 443.</summary>
    public int? HttpsPort { get; init; }

    /// <summary><c>KEY</c> or <c>KEY=VALUE</c>: only nodes with this label run a proxy. Null: all nodes do.</summary>
    public string? NodeLabel { get; init; }

    /// <summary>The addresses and CIDR ranges of load balancers, whose <c>X-Forwarded-*</c> headers are believed.</summary>
    public IReadOnlyList<string> TrustedProxies { get; init => field = value ?? []; } = [];

    /// <summary>The addresses and CIDR ranges of load balancers that begin their connections with a PROXY protocol header.</summary>
    public IReadOnlyList<string> ProxyProtocolFrom { get; init => field = value ?? []; } = [];

    /// <summary>Traefik's labels of services become routes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool TraefikLabels { get; init; }

    /// <summary>Null in a cluster that has read Traefik's labels since release 0.11.0, and has not been given any option.</summary>
    public TraefikConfig? Traefik { get; init; }

    /// <summary>
    /// For handshakes without a known name: the name of a secret with a PEM chain and its key, or <see cref="SelfSigned"/>. An empty text
    /// removes the setting.
    /// </summary>
    public string? DefaultCertificate { get; init; }

    /// <summary>Each proxy appends its requests to a file.</summary>
    public bool? AccessLog { get; init; }

    /// <summary>
    /// The host name at which the managers serve the dashboard. In an update, null keeps it, and an empty text removes it.
    /// </summary>
    public string? Dashboard { get; init; }

    /// <summary>The dashboard's host as in a URL, with a port other than 443.</summary>
    [JsonIgnore]
    public string? DashboardAddress =>
        Dashboard is [_, ..] host ? new UriBuilder(Uri.UriSchemeHttps, host, HttpsPort ?? DefaultHttpsPort).Uri.Authority : null;

    /// <summary>The name of the default certificate's secret; null if that certificate is off or self-signed.</summary>
    public string? FindCertificateSecret() => DefaultCertificate is null or "" or SelfSigned ? null : DefaultCertificate;

    /// <summary>The ports in force: HTTP, then HTTPS.</summary>
    public int[] ListPorts() => [HttpPort ?? DefaultHttpPort, HttpsPort ?? DefaultHttpsPort];

    /// <summary>The port on which a route takes TLS connections.</summary>
    public int FindTlsPort(HttpRoute route) => route.Published ?? HttpsPort ?? DefaultHttpsPort;
}

/// <summary>The parts of Traefik's own configuration that concern its labels.</summary>
public sealed record TraefikConfig
{
    /// <summary>By their paths in Traefik's files, as in <c>entryPoints.web.address</c>. Commas join the items of a list.</summary>
    public IReadOnlyDictionary<string, string> Options { get; init => field = value ?? Empty.Map; } = Empty.Map;
}

/// <summary>The certificate authority that the operator has named for public host names.</summary>
/// <remarks>In an update, a null keeps each of the settings after <see cref="DnsHook"/>, and an empty text removes it.</remarks>
public sealed record AcmeConfig
{
    /// <summary>The <see cref="DnsProvider"/> that needs no program: signed updates of the operator's own server.</summary>
    public const string Rfc2136 = "rfc2136";

    /// <summary>The values of <see cref="DnsRecords"/>. The second also takes over the records that name only nodes.</summary>
    public const string KeepRecords = "on", AdoptRecords = "adopt";

    /// <summary>The URL of the authority's directory (RFC 8555, section 7.1.1).</summary>
    public string Directory { get => field ?? ""; init; } = "";

    public string? Email { get; init; }

    /// <summary>PEM roots for the directory's own HTTPS certificate; null: the host's.</summary>
    public string? TrustedRoots { get; init; }

    /// <summary>The name of a program in the managers' folder of hooks that sets DNS-01 records.</summary>
    public string? DnsHook { get; init; }

    /// <summary><see cref="Rfc2136"/>, or a provider by its name in lexicon. It sets DNS-01 records in place of a hook.</summary>
    public string? DnsProvider { get; init; }

    /// <summary>The name of the secret with the provider's login, as lines <c>NAME=VALUE</c>.</summary>
    public string? DnsEnv { get; init; }

    /// <summary>The image in which lexicon runs; null: the managers' own lexicon.</summary>
    public string? DnsImage { get; init; }

    /// <summary>Set if the cluster keeps the address records of its routes at the provider.</summary>
    public string? DnsRecords { get; init; }

    /// <summary>The key identifier of an external account binding (RFC 8555, section 7.3.4).</summary>
    public string? EabKeyId { get; init; }

    /// <summary>The name of the secret with the binding's MAC key, in base64url.</summary>
    public string? EabKey { get; init; }
}
