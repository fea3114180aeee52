using Orchestrator.Shared.Model;

namespace Orchestrator.Proxy;

/// <summary>The state of a running proxy.</summary>
public sealed record ProxyStatus
{
    /// <summary>The release of the proxy's binary.</summary>
    public string Version { get => field ?? ""; init; } = "";

    public int Pid { get; init; }

    /// <summary>The counters begin at this time. It changes with every restart and handover.</summary>
    public DateTimeOffset StartedAt { get; init; }

    /// <summary>Null: the proxy does not listen for HTTP.</summary>
    public int? HttpPort { get; init; }

    /// <summary>Null: the proxy does not listen for HTTPS.</summary>
    public int? HttpsPort { get; init; }

    /// <summary>The other ports on which the proxy listens, for TCP routes.</summary>
    public IReadOnlyList<int> TcpPorts { get; init => field = value ?? []; } = [];

    /// <summary>The ports of TCP routes on which it does not listen.</summary>
    public IReadOnlyList<int> ClosedTcpPorts { get; init => field = value ?? []; } = [];

    public int Routes { get; init; }

    public int Connections { get; init; }

    /// <summary>Sentences for the operator: ports that are taken, and routes and certificates that cannot be used.</summary>
    public IReadOnlyList<string> Problems { get; init => field = value ?? []; } = [];

    /// <summary>Only the routes that have had a request.</summary>
    public IReadOnlyList<RouteTraffic> Traffic { get; init => field = value ?? []; } = [];

    /// <summary>The services of which a task has been ejected for some time, each with the reason and without counts.</summary>
    public IReadOnlyList<RequestSample> Ejections { get; init => field = value ?? []; } = [];

    public IReadOnlyList<CanaryTraffic> Canaries { get; init => field = value ?? []; } = [];
}
