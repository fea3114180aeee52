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
