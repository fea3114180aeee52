namespace Orchestrator.Shared.Model;

/// <summary>
/// Addresses that a host uses itself, for a route or a network of its own. A network of the cluster cannot use them on that host.
/// </summary>
public sealed record UsedRange
{
    /// <summary>In CIDR form.</summary>
    public string Subnet { get => field ?? ""; init; } = "";

    /// <summary>The user of the addresses, as it appears in messages: <c>the host's route 10.0.0.0/16 on eth1</c>.</summary>
    public string By { get => field ?? ""; init; } = "";

    /// <summary>The name of the host's own network that has them; null for a route.</summary>
    public string? Network { get; init; }
}
