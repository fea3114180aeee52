using System.Collections.Immutable;
using System.Net;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Tracing;

/// <summary>A copy of the network thread's state, so that a probe can wait for replies without holding that thread.</summary>
internal sealed record HostView(LinkNames Names, ServiceTable Services, TunnelTable Tunnels)
{
    internal ImmutableDictionary<string, NetworkState> Networks { get; init; } = ImmutableDictionary<string, NetworkState>.Empty;

    internal ImmutableArray<SandboxFile> Sandboxes { get; init; } = [];

    internal ImmutableArray<LinkedPort> LinkedPorts { get; init; } = [];

    internal ImmutableHashSet<IPAddress> Ejected { get; init; } = [];

    internal required Access.AccessVerdictPlan Rules { get; init; }

    /// <summary>The tunnels' entries that the kernel should have and lacks.</summary>
    internal TunnelEntries MissingEntries { get; init; } = TunnelEntries.None;

    /// <summary>The address and port at which other nodes connect to this one.</summary>
    internal IPEndPoint? ClusterPort { get; init; }

    internal SandboxFile? ContainerWith(IPAddress address) => Sandboxes.FirstOrDefault(file => EndpointWith(file, address) is not null);

    internal static EndpointInfo? EndpointWith(SandboxFile file, IPAddress address) =>
        file.Sandbox.Endpoints.FirstOrDefault(endpoint => endpoint.Addresses.Contains(address));

    internal IPAddress? PeerWith(IPAddress address) => Tunnels.Endpoints.FirstOrDefault(remote => remote.Address.Equals(address))?.Peer;

    /// <summary>Null if the endpoint's network has no bridge of orch's own.</summary>
    internal NetworkState? BridgeOf(EndpointInfo endpoint) =>
        Networks.GetValueOrDefault(endpoint.NetworkId) is { Bridge.Length: > 0 } network ? network : null;

    internal ProbedContainer Describe(SandboxFile file) => new(file.Request.Id, file.Request.Name)
    {
        IsPreview = file.Request.IsPreview, Networks = [.. file.Sandbox.Endpoints.Select(Describe)],
    };

    internal ProbedNetwork Describe(EndpointInfo endpoint)
    {
        var network = Networks.GetValueOrDefault(endpoint.NetworkId)?.Network;
        return new(endpoint.NetworkId, network?.Name ?? endpoint.NetworkId)
        {
            IsInternal = network?.Internal == true,
            IsIsolated = network?.Bridge.Isolated == true,
            IsIngress = network?.IsIngress == true,
            IsEncrypted = Tunnels.Networks.Any(tunnel => tunnel.IsEncrypted && tunnel.NetworkId == endpoint.NetworkId),
            IsRouted = Tunnels.WireGuard is null
                && Tunnels.Networks.Any(tunnel => tunnel.IsRouted && tunnel.NetworkId == endpoint.NetworkId),
            IsMacvlan = endpoint.IsMacvlan,
            IsExternal = BridgeOf(endpoint) is null,
            Addresses = [.. endpoint.Addresses.Select(address => address.ToString())],
        };
    }

    internal ProbedBalancer Balancer(string? owner, IReadOnlyCollection<(IPAddress Address, int Port)> backends) => new(backends.Count)
    {
        Owner = owner,
        Backends =
        [
            .. backends.OrderByDescending(backend => Ejected.Contains(backend.Address)).Take(ProbedBalancer.MaxBackends)
                .Select(backend => new ProbedBackend(backend.Address.ToString(), backend.Port, Ejected.Contains(backend.Address))),
        ],
    };
}
