using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using System.Net.NetworkInformation;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Host;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers;

internal sealed class FakeNetworks : INetworks
{
    private int nextAddress = 1;

    internal ConcurrentDictionary<string, SandboxRequest> Attached { get; } = new();
    internal ConcurrentDictionary<string, HostNetwork> Networks { get; } = new() { ["b"] = new HostNetwork { Id = "b", Name = "bridge" } };
    internal ConcurrentQueue<ServiceTable> Tables { get; } = new();

    /// <summary>The name of a network that cannot be made, for an unexpected reason.</summary>
    internal string? Refused { get; set; }

    /// <summary>The reason with which every further network is refused.</summary>
    internal string? NetworkRefusal { get; set; }

    public Task<HostNetwork> EnsureNetworkAsync(HostNetwork network, CancellationToken stop)
    {
        if (NetworkRefusal is { } reason)
            throw new NetworkException(reason) { RangeTaken = true };
        if (network.Name == Refused)
            throw new InvalidTimeZoneException($"the kernel refuses {network.Name}");
        Networks[network.Id] = network;
        return Task.FromResult(network);
    }

    public Task RemoveNetworkAsync(string id, CancellationToken stop)
    {
        if (Attached.Values.Any(s => s.Endpoints.Any(e => e.NetworkId == id)))
            throw new NetworkException($"network {id} has active endpoints");
        Networks.TryRemove(id, out _);
        return Task.CompletedTask;
    }

    public Task<IReadOnlyList<HostNetwork>> ListNetworksAsync(CancellationToken stop) =>
        Task.FromResult<IReadOnlyList<HostNetwork>>([.. Networks.Values]);

    public Task<Sandbox> AttachAsync(SandboxRequest request, CancellationToken stop)
    {
        if (!Attached.TryAdd(request.Id, request))
            throw new NetworkException($"sandbox {request.Id} exists already");
        return Task.FromResult(Made(request));
    }

    public Task<Sandbox> ConnectAsync(string sandboxId, EndpointRequest endpoint, CancellationToken stop) =>
        Task.FromResult(Made(Attached[sandboxId] = Attached[sandboxId] with { Endpoints = Attached[sandboxId].Endpoints.Add(endpoint) }));

    public Task SetLinksAsync(string sandboxId, ImmutableArray<LinkTarget> targets, CancellationToken stop)
    {
        if (Attached.TryGetValue(sandboxId, out var request))
            Attached[sandboxId] = request with { LinkTargets = targets };
        return Task.CompletedTask;
    }

    public Task<Sandbox> DisconnectAsync(string sandboxId, string networkId, CancellationToken stop) =>
        Task.FromResult(
            Made(Attached[sandboxId] = Attached[sandboxId] with
            {
                Endpoints = Attached[sandboxId].Endpoints.RemoveAll(e => e.NetworkId == networkId),
            }));

    private Sandbox Made(SandboxRequest request)
    {
        return new Sandbox
        {
            NetnsPath = "/run/netns/" + request.Id[..8],
            ResolvConf = "nameserver 127.0.0.11\n",
            Endpoints =
            [
                .. request.Endpoints.Select((e, i) => new EndpointInfo
                {
                    NetworkId = e.NetworkId,
                    InterfaceName = $"eth{i}",
                    Address = e.Address ?? new IPAddress(new byte[] { 10, 0, 0, (byte)Interlocked.Increment(ref nextAddress) }),
                    PrefixLength = 24,
                    Gateway = IPAddress.Parse("10.0.0.1"),
                    Mac = PhysicalAddress.Parse("02-42-0A-00-00-02"),
                }),
            ],
            Ports = [.. request.HostPorts.Select(
                p => new BoundPort(p.Protocol, p.HostIp, p.HostPort == 0 ? 32768 : p.HostPort, p.ContainerPort))],
        };
    }

    /// <summary>A sandbox is left when this has completed.</summary>
    internal Task Leaving { get; set; } = Task.CompletedTask;

    public async Task DetachAsync(string sandboxId, CancellationToken stop)
    {
        await Leaving;
        Attached.TryRemove(sandboxId, out _);
    }

    public Task<IReadOnlyDictionary<string, Sandbox>> ListSandboxesAsync(CancellationToken stop) =>
        Task.FromResult<IReadOnlyDictionary<string, Sandbox>>(ImmutableDictionary<string, Sandbox>.Empty);

    /// <summary>The ports that the containers' programs listen on.</summary>
    internal Func<string, ImmutableHashSet<ContainerPort>> Listened { get; set; } = _ => [new(PortProtocol.Tcp, 80)];

    public Task<ImmutableHashSet<ContainerPort>> ListListeningPortsAsync(string sandboxId, CancellationToken stop) =>
        Task.FromResult(Listened(sandboxId));

    internal ImmutableHashSet<ContainerPort> LocalOnly { get; set; } = [];

    public Task<ImmutableHashSet<ContainerPort>> ListLocalOnlyPortsAsync(string sandboxId, CancellationToken stop) =>
        Task.FromResult(LocalOnly);

    internal Func<ClientActivity> Clients { get; set; } = () => ClientActivity.None;

    public Task<ClientActivity> ReadClientsAsync(string sandboxId, CancellationToken stop) => Task.FromResult(Clients());

    public Task ApplyAccessAsync(AccessTable table, CancellationToken stop) => Task.CompletedTask;

    public Task<ServiceTableResult> ApplyServicesAsync(ServiceTable table, CancellationToken stop)
    {
        Tables.Enqueue(table);
        return Task.FromResult(new ServiceTableResult(table.Version, []));
    }

    public Task ApplyTunnelsAsync(TunnelTable table, CancellationToken stop) => Task.CompletedTask;

    public Task ResetConnectionsAsync(IReadOnlyList<TunnelEndpoint> endpoints, CancellationToken stop) => Task.CompletedTask;

    public Task<int?> TunnelMtuAsync(CancellationToken stop) => Task.FromResult<int?>(null);

    public Task<IReadOnlyList<PortInUse>> FindPortsInUseAsync(ImmutableArray<PortRequest> ports, CancellationToken stop) =>
        Task.FromResult<IReadOnlyList<PortInUse>>([]);

    public Task ResyncAsync(CancellationToken stop) => Task.CompletedTask;

    public Task<CleanUpReport> RecoverAsync(IReadOnlySet<string> liveSandboxIds, CancellationToken stop) =>
        Task.FromResult(new CleanUpReport());

    public Task<CleanUpReport> RemoveAllAsync(CancellationToken stop) => Task.FromResult(new CleanUpReport());
}
