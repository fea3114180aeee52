using Orchestrator.Daemon.Identity;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Discovery;

/// <summary>Carries the calls of a search. One implementation uses the network, the other is the simulation's.</summary>
internal interface IDiscoveryNetwork
{
    /// <summary>Returns null if no node of this cluster responds there in time.</summary>
    Task<LocateResponse?> CallAsync(string address, NodeContact own, CancellationToken stop);

    /// <summary>Returns the addresses, with these ports, of the hosts on this node's link that claim to be managers.</summary>
    Task<IReadOnlyList<string>> QueryLinkAsync(IReadOnlyList<int> ports, CancellationToken stop);
}

/// <summary>The facts from which one round of a search begins.</summary>
/// <param name="Managers">The managers on other nodes, with their last known addresses.</param>
internal sealed record SearchView(NodeIdentity Own, bool HasSession, IReadOnlyList<ManagerPeer> Managers)
{
    /// <summary>See <see cref="HeartbeatReply.Spread"/>.</summary>
    internal TimeSpan Spread { get; init; }

    /// <summary>The cluster ports of the other nodes in this node's state. Empty on a worker.</summary>
    internal IEnumerable<string> Nodes { get; init; } = [];

    /// <summary>Those of them that have fallen silent.</summary>
    internal IEnumerable<string> SilentNodes { get; init; } = [];
}
