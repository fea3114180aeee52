using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network.Bridge;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.Ports;
using Orchestrator.Worker.Network.Services;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Sandboxes;

/// <summary>Creates and removes containers' network namespaces, in steps. Only the network thread uses this object.</summary>
internal sealed class HostSandboxes(
    HostState state, HostKernel kernel, NetworkStore store, PortForwarding ports, ServiceAddresses addresses)
{
    private readonly SandboxLinks links = new(state, kernel);

    /// <summary>
    /// The listeners and ports that the shim holds for sandboxes that are being created. A shim that restarts during that gets them again.
    /// </summary>
    private readonly Dictionary<string, (DnsListen Listen, PortHold? Hold)> pending = new(StringComparer.Ordinal);

    internal required DefaultGateway DefaultGateway { get; init; }

    /// <summary>Makes all decisions: when this returns, the addresses are reserved and the namespace is pinned under its name.</summary>
    internal (ImmutableArray<EndpointInfo> Endpoints, DnsListen Listen) Reserve(SandboxRequest request, SandboxNamespace ns)
    {
        if (state.Sandboxes.ContainsKey(request.Id) || !state.Busy.Add(request.Id))
            throw new NetworkException($"container {request.Hostname} ({Sandbox.Short(request.Id)}) already has a network sandbox");
        var pools = new Dictionary<string, LocalAddressPool>(StringComparer.Ordinal);
        try
        {
            PortChoice.Check(request, state.PublishedBy);
            var endpoints = ImmutableArray.CreateBuilder<EndpointInfo>();
            foreach (var wanted in request.Endpoints)
            {
                var network = state.NetworkFor(request, wanted);
                HostState.CheckPlugin(network.Network, wanted);
                if (!pools.TryAdd(wanted.NetworkId, network.Pool))
                    throw new NetworkException($"container {request.Hostname}: network {network.Network.Name} is named twice");
                var index = InterfaceNumberPlan.Choose(request, wanted, network.Network.Bridge.InterfacePrefix, endpoints);
                var (pool, endpoint) = AddressChoice.Choose(
                    request.Hostname, wanted, network, index, address => state.Holder(wanted.NetworkId, address));
                pools[wanted.NetworkId] = pool;
                endpoints.Add(endpoint);
            }

            var listen = Listen(request, ns.DnsPort);
            Namespaces.Pin(ns.Handle, kernel.NetnsPath(request.Id));
            pending[request.Id] = (listen, null);
            foreach (var (id, pool) in pools)
                state.Networks[id] = state.Networks[id] with { Pool = pool };
            return (endpoints.ToImmutable(), listen);
        }
        catch
        {
            state.Busy.Remove(request.Id);
            throw;
        }
    }

    /// <summary>
    /// Creates the interfaces and rules inside the namespace. Returns the sandbox, and the ranges on its links besides its own.
    /// </summary>
    internal (SandboxFile File, ImmutableArray<LinkRange> Reached) Build(
        SandboxRequest request, ImmutableArray<EndpointInfo> endpoints, ReservedPorts reserved, SandboxNamespace ns)
    {
        pending[request.Id] = pending[request.Id] with { Hold = reserved.Hold };
        var reached = state.Beside(endpoints);
        endpoints = [.. endpoints.Select(endpoint => links.Plug(request.Id, endpoint, ns))];
        if (!endpoints.IsEmpty)
            links.Configure(endpoints, ns, state.Gateways(request.Endpoints, endpoints));
        addresses.Add(request, endpoints, ns);
        var sandbox = new Sandbox
        {
            NetnsPath = kernel.NetnsPath(request.Id),
            Endpoints = endpoints,
            Ports = reserved.Bound,
            ResolvConf = ResolverPlan.ResolvConf(request, ResolverFile.Read()),
        };
        return (new SandboxFile(request, sandbox, ns.DnsPort), reached);
    }

    /// <summary>Completes the sandbox. Returns whether its virtual addresses have changed since it was built.</summary>
    internal bool Commit(SandboxFile file, SandboxNamespace ns, ImmutableArray<LinkRange> reached)
    {
        var beside = state.Beside(file.Sandbox.Endpoints);
        if (beside.Length != reached.Length)
            ns.AddLinkRoutes(beside); // a network has got further ranges since the sandbox was built
        pending.Remove(file.Request.Id);
        state.Sandboxes.Add(file.Request.Id, file);
        kernel.FollowContainers(state);
        kernel.Access.Require(state, file);
        if (!file.Sandbox.Ports.IsEmpty)
            ports.Apply();
        ports.ApplyLinks();
        store.SaveSandbox(file);
        state.Busy.Remove(file.Request.Id);
        return addresses.IsOutdated(file.Request.Id, file.Sandbox.Endpoints);
    }

    /// <summary>Begins the removal of a sandbox. Null: it does not exist, or is being created or removed already.</summary>
    internal SandboxFile? BeginRemoval(string id) => state.Sandboxes.TryGetValue(id, out var found) && state.Busy.Add(id) ? found : null;

    /// <summary>
    /// Removes what exists of a sandbox. The kernel removes the links with the namespace, asynchronously and many at once. Deleting a
    /// single link holds the machine's rtnl lock for 20 ms.
    /// </summary>
    internal void Remove(string id, ImmutableArray<EndpointInfo> endpoints)
    {
        try
        {
            links.Return(id, endpoints);
        }
        finally
        {
            Drop(id, endpoints);
        }
    }

    private void Drop(string id, ImmutableArray<EndpointInfo> endpoints)
    {
        if (state.Sandboxes.Remove(id, out var file))
            endpoints = file.Sandbox.Endpoints;
        if (file is { Sandbox.Ports.IsEmpty: false })
            ports.Apply();
        ports.ApplyLinks();
        kernel.FollowContainers(state);
        addresses.Remove(id);
        Namespaces.Unpin(kernel.NetnsPath(id));
        store.DeleteSandbox(id);
        foreach (var endpoint in endpoints)
        {
            if (!state.Networks.TryGetValue(endpoint.NetworkId, out var network))
                continue;
            state.Networks[endpoint.NetworkId] = network.Release(endpoint);
            // Of an IPv6 subnet's countless addresses only a requested one is used again soon.
            foreach (var address in endpoint.Addresses.Where(address => network.Network.HasBridge && MayReturn(address)))
                state.FormerOwners[(endpoint.NetworkId, address)] = (id, endpoint.Index);
        }

        bool MayReturn(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork
            || file?.Request.Endpoints.Any(wanted => address.Equals(wanted.Address6)) == true;
    }

    /// <summary>Ends a removal, or the creation of a sandbox that failed.</summary>
    internal void End(string id)
    {
        pending.Remove(id);
        state.Busy.Remove(id);
    }

    /// <summary>Takes over the sandboxes of running containers and removes the records of the others.</summary>
    internal void Recover(IReadOnlySet<string> live, CleanUpWork work)
    {
        var pinned = Namespaces.PinnedBelow(kernel.NetnsFolder).ToHashSet(StringComparer.Ordinal);
        foreach (var sandbox in store.LoadSandboxes())
        {
            var id = sandbox.Request.Id;
            if (live.Contains(id) && pinned.Contains(kernel.NetnsPath(id)))
            {
                state.Sandboxes[id] = sandbox;
                addresses.Adopt(sandbox.Request);
                work.Adopted($"sandbox {id}");
            }
            else
            {
                work.Remove($"sandbox {id}", () =>
                {
                    if (pinned.Contains(kernel.NetnsPath(id)))
                        links.Return(id, sandbox.Sandbox.Endpoints);
                    store.DeleteSandbox(id);
                });
            }
        }
    }

    /// <summary>The endpoint that has the container's default route.</summary>
    internal EndpointInfo? DefaultRouteEndpoint(SandboxRequest request, ImmutableArray<EndpointInfo> endpoints) =>
        state.DefaultRouteEndpoint(request.Endpoints, endpoints);

    /// <summary>Gives a container that has just been created a default gateway, if its plugins leave that to orch.</summary>
    internal SandboxFile AddDefaultGateway(SandboxFile file) => DefaultGateway.Follow(file);

    /// <summary>The settings of the shim's resolver for a container.</summary>
    internal DnsListen Listen(SandboxRequest request, int port) =>
        ResolverPlan.Listen(request, kernel.NetnsPath(request.Id), port, state.Networks);

    /// <summary>The resolvers of all containers, also of those that are being created.</summary>
    internal IEnumerable<DnsListen> Listeners() =>
        state.Sandboxes.Values.Select(file => Listen(file.Request, file.DnsPort)).Concat(pending.Values.Select(sandbox => sandbox.Listen));

    /// <summary>The ports that the shim holds for containers that are being created.</summary>
    internal IEnumerable<PortHold> PendingHolds() => pending.Values.Select(sandbox => sandbox.Hold).OfType<PortHold>();
}
