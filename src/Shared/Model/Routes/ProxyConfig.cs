using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model.Routes;

/// <summary>The cluster's settings for its proxies.</summary>
public sealed record ProxyConfig
{
    public const int DefaultHttpPort = 80, DefaultHttpsPort = 443;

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

    /// <summary>The ports in force: HTTP, then HTTPS.</summary>
    public int[] ListPorts() => [HttpPort ?? DefaultHttpPort, HttpsPort ?? DefaultHttpsPort];
}

/// <summary>The certificate authority that the operator has named for public host names.</summary>
public sealed record AcmeConfig
{
    /// <summary>The URL of the authority's directory (RFC 8555, section 7.1.1).</summary>
    public string Directory { get => field ?? ""; init; } = "";

    public string? Email { get; init; }

    /// <summary>PEM roots for the directory's own HTTPS certificate; null: the host's.</summary>
    public string? TrustedRoots { get; init; }

    /// <summary>The name of a program in the managers' folder of hooks that sets DNS-01 records; null: no wildcard certificates.</summary>
    public string? DnsHook { get; init; }
}
