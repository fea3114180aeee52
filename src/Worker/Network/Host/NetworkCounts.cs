namespace Orchestrator.Worker.Network.Host;

/// <summary>The current counts of a host's networks, endpoints, ports and backends.</summary>
/// <param name="Endpoints">Connections of containers to networks.</param>
/// <param name="Ports">Published ports of containers and services.</param>
/// <param name="Backends">Addresses of service tasks to which this host can send connections.</param>
/// <param name="Ejected">Those that get no new connections, because they did not respond.</param>
internal readonly record struct NetworkCounts(int Networks, int Endpoints, int Ports, int Backends, int Ejected)
{
    /// <summary>The kernel objects that were wrong and have been repaired since the daemon started.</summary>
    internal long Repairs { get; init; }

    /// <summary>The packets that each rule about who may connect has refused.</summary>
    internal IReadOnlyList<(Access.AccessRule Rule, long Packets)> Refused { get => field ?? []; init; }
}
