using System.Collections.Immutable;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Worker.Network.Host;

/// <summary>The networks of one host: bridges, sandboxes with their endpoints, published ports and names.</summary>
public interface INetworks
{
    /// <summary>
    /// Creates the network or changes it as described, also for after a restart. Returns it with its subnet, which the host chooses if none
    /// is given.
    /// </summary>
    /// <exception cref="NetworkException">The network cannot be created on this host; the message says why.</exception>
    Task<HostNetwork> EnsureNetworkAsync(HostNetwork network, CancellationToken stop);

    /// <summary>Removes a network; does nothing if it does not exist.</summary>
    /// <exception cref="NetworkException">Endpoints are still attached.</exception>
    Task RemoveNetworkAsync(string id, CancellationToken stop);

    /// <summary>The networks this host has now.</summary>
    Task<IReadOnlyList<HostNetwork>> ListNetworksAsync(CancellationToken stop);

    /// <summary>
    /// Creates a container's network namespace, complete before the container starts. If a part of it fails, the rest is undone.
    /// </summary>
    /// <exception cref="NetworkException">An address or port is taken or a network is missing; the message names it.</exception>
    Task<Sandbox> AttachAsync(SandboxRequest request, CancellationToken stop);

    /// <summary>Connects a running container to another network. Returns its changed sandbox.</summary>
    /// <exception cref="NetworkException">The container is already connected, the address is taken, or the network is missing.</exception>
    Task<Sandbox> ConnectAsync(string sandboxId, EndpointRequest endpoint, CancellationToken stop);

    /// <summary>Disconnects a running container from a network; does nothing if it is not connected. Returns its sandbox.</summary>
    Task<Sandbox> DisconnectAsync(string sandboxId, string networkId, CancellationToken stop);

    /// <summary>Replaces a running container's <see cref="SandboxRequest.LinkTargets"/>.</summary>
    Task SetLinksAsync(string sandboxId, ImmutableArray<LinkTarget> targets, CancellationToken stop);

    /// <summary>Releases the sandbox's addresses and ports and deletes its namespace; does nothing if the sandbox does not exist.</summary>
    Task DetachAsync(string sandboxId, CancellationToken stop);

    /// <summary>The sandboxes this host has now, by container id.</summary>
    Task<IReadOnlyDictionary<string, Sandbox>> ListSandboxesAsync(CancellationToken stop);

    /// <summary>
    /// The ports on which a container's programs can be reached from outside; none if the container has no namespace of its own.
    /// </summary>
    Task<ImmutableHashSet<ContainerPort>> ListListeningPortsAsync(string sandboxId, CancellationToken stop);

    /// <summary>The ports on which a container's programs listen on its loopback, or only in the other family.</summary>
    Task<ImmutableHashSet<ContainerPort>> ListLocalOnlyPortsAsync(string sandboxId, CancellationToken stop);

    /// <summary>Whether clients are connected to a container's programs now, and whether one of them waits for a response.</summary>
    Task<ClientActivity> ReadClientsAsync(string sandboxId, CancellationToken stop);

    /// <summary>
    /// Sets published service ports, virtual addresses and names exactly as in the table. A table older than the last one is ignored, and
    /// of several waiting tables only the newest is applied. A port that is taken is reported, and the rest is applied.
    /// </summary>
    Task<ServiceTableResult> ApplyServicesAsync(ServiceTable table, CancellationToken stop);

    /// <summary>Sets up the tunnels to containers on other hosts exactly as in the table.</summary>
    Task ApplyTunnelsAsync(TunnelTable table, CancellationToken stop);

    /// <summary>Lets only those connect whom the table admits, and resets the connections of all others.</summary>
    /// <exception cref="NetworkException">The kernel refuses the rules.</exception>
    Task ApplyAccessAsync(AccessTable table, CancellationToken stop);

    /// <summary>
    /// Resets the TCP connections that exist now with these containers of other hosts. Connections that begin after the call's end stay.
    /// </summary>
    Task ResetConnectionsAsync(IReadOnlyList<TunnelEndpoint> endpoints, CancellationToken stop);

    /// <summary>The size of the largest packet that fits into the tunnels; null while there are no other hosts.</summary>
    Task<int?> TunnelMtuAsync(CancellationToken stop);

    /// <summary>Returns those of the ports that are already in use on this host, with the reason.</summary>
    Task<IReadOnlyList<PortInUse>> FindPortsInUseAsync(ImmutableArray<PortRequest> ports, CancellationToken stop);

    /// <summary>Sends a restarted shim everything that it holds for the networks: listeners, names and ports.</summary>
    Task ResyncAsync(CancellationToken stop);

    /// <summary>At the daemon's start: takes over what running containers use and removes what nothing uses any more.</summary>
    Task<CleanUpReport> RecoverAsync(IReadOnlySet<string> liveSandboxIds, CancellationToken stop);

    /// <summary>Removes everything that this instance has created on the host, and its state.</summary>
    Task<CleanUpReport> RemoveAllAsync(CancellationToken stop);
}
