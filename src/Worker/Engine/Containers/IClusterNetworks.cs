using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>The cluster's networks, for containers that are not tasks. As for tasks, managers assign the addresses.</summary>
public interface IClusterNetworks
{
    /// <summary>Finds a network. Null when there is no such network, or when this host is not in a cluster.</summary>
    /// <exception cref="NetworkException">The network is not attachable, or no manager answers.</exception>
    Task<HostNetwork?> FindAsync(string reference, CancellationToken stop);

    /// <summary>
    /// Gets the container an address from the managers. When this returns, the network exists on this host and the names on it are known.
    /// </summary>
    /// <exception cref="NetworkException">The managers refuse the address, or none of them answers.</exception>
    Task<AddressReservation> AttachAsync(StoredContainer container, EndpointRequest endpoint, CancellationToken stop);

    /// <summary>
    /// Called when <see cref="StoredState.Attached"/> of a container has changed. Soon after, the managers get the new list and free the
    /// addresses that it no longer has.
    /// </summary>
    void Changed();
}

/// <summary>
/// A new address that is not yet in the container's record. Until this is disposed, the agent reports to the managers that the container
/// has the address.
/// </summary>
/// <param name="address">Empty if the network has no IPv4.</param>
public sealed class AddressReservation(string address, string? address6, Action recorded) : IDisposable
{
    internal string Address { get; } = address;

    internal string? Address6 { get; } = address6;

    public void Dispose() => recorded();
}
