using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Protocol;

/// <summary>
/// The networks that belong to this host only (scope <c>local</c>), as the API shows them. Managers have the cluster's networks.
/// </summary>
public interface IHostNetworks
{
    Task<IReadOnlyList<Network>> ListAsync(CancellationToken stop);

    /// <summary>The cluster's networks that exist on this host. A worker knows no others.</summary>
    Task<IReadOnlyList<Network>> ListExistingAsync(CancellationToken stop);

    /// <summary>The containers of this host on a network, by container id. Also for the cluster's networks.</summary>
    Task<IReadOnlyDictionary<string, NetworkContainer>> ContainersAsync(NetworkId id, CancellationToken stop);

    /// <summary>The MTU of this host's tunnels to other hosts of its cluster; null when it is not in a cluster.</summary>
    Task<int?> TunnelMtuAsync(CancellationToken stop);

    /// <summary>The address settings with which a network was created; null if it had none.</summary>
    Ipam? FindRequestedIpam(NetworkId id);

    /// <summary>Returns the id of the new network.</summary>
    Task<NetworkId> CreateAsync(NetworkCreateRequest request, CancellationToken stop);

    Task RemoveAsync(NetworkId id, CancellationToken stop);

    /// <summary>
    /// Connects a container of this host to another network, given by name. Asks a manager for a network that does not exist on this host.
    /// </summary>
    Task ConnectAsync(string network, NetworkConnectRequest request, CancellationToken stop);

    Task DisconnectAsync(string network, NetworkDisconnectRequest request, CancellationToken stop);
}
