using System.Net;
using System.Net.Security;
using Orchestrator.Shared.Http;

namespace Orchestrator.Dashboard;

/// <summary>The dashboard's options: its listen address, and the access that its users have.</summary>
public sealed record DashboardOptions
{
    /// <summary>Port 0: any free port.</summary>
    public IPEndPoint Listen { get; init; } = new(IPAddress.Loopback, 0);

    /// <summary>Refuses every call that changes something or reads the files of a container.</summary>
    public bool ReadOnly { get; init; }

    /// <summary>The server's certificate with its key; null: plain HTTP, which only loopback may have.</summary>
    public SslStreamCertificateContext? Certificate { get; init; }

    /// <summary>The login password; null: only the one-time key opens the page.</summary>
    public string? Password { get; init; }

    /// <summary>Shows the login page even without a <see cref="Password"/>. That page always accepts a user's token.</summary>
    public bool AsksForToken { get; init; }

    /// <summary>
    /// Set if the managers serve the dashboard behind the cluster's proxies. Its cookies are then valid on all of them, and it has no
    /// rights of its own.
    /// </summary>
    public DashboardCluster? Cluster { get; init; }

    /// <summary>Browsers reach it by HTTPS.</summary>
    public bool IsSecure => Certificate is not null || Cluster is not null;

    public bool HasLogin => Password is not null || AsksForToken;
}
