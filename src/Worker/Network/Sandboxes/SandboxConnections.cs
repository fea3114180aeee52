using System.Collections.Immutable;
using System.Net;
using Orchestrator.Worker.Network.Bridge;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.Ports;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Sandboxes;

/// <summary>Connects running containers to networks and disconnects them. Only the network thread uses this object.</summary>
internal sealed class SandboxConnections(HostState state, HostKernel kernel, NetworkStore store, PortForwarding ports)
{
    private readonly SandboxLinks links = new(state, kernel);

    /// <summary>Chooses the new interface, and reserves its address until <see cref="Connect"/> or <see cref="ReleaseAddress"/>.</summary>
    internal EndpointInfo Choose(string sandboxId, EndpointRequest wanted)
    {
        var file = Running(sandboxId);
        var (request, sandbox) = (file.Request, file.Sandbox);
        var network = state.NetworkFor(request, wanted);
        if (file.Uses(wanted.NetworkId))
            throw new NetworkException($"container {request.Hostname} is already connected to network {network.Network.Name}");
        HostState.CheckPlugin(network.Network, wanted);
        var index = InterfaceNumberPlan.Choose(request, wanted, network.Network.Bridge.InterfacePrefix, sandbox.Endpoints);
        var (pool, endpoint) = AddressChoice.Choose(
            request.Hostname, wanted, network, index, address => state.Holder(wanted.NetworkId, address));
        state.Networks[wanted.NetworkId] = network with { Pool = pool };
        return endpoint;
    }

    /// <summary>Releases the address of an interface that was not made.</summary>
    internal void ReleaseAddress(EndpointInfo endpoint)
    {
        if (state.Networks.TryGetValue(endpoint.NetworkId, out var network))
            state.Networks[endpoint.NetworkId] = network with
            {
                Pool = endpoint.Addresses.Aggregate(network.Pool, (pool, address) => pool.Return(address)),
            };
    }

    /// <summary>Makes the interface that <see cref="Choose"/> returned.</summary>
    internal SandboxFile Connect(string sandboxId, EndpointRequest wanted, EndpointInfo endpoint)
    {
        var file = Running(sandboxId);
        var (request, sandbox) = (file.Request, file.Sandbox);
        using var ns = SandboxNamespace.Open(sandbox.NetnsPath, file.DnsPort);
        endpoint = links.Plug(request.Id, endpoint, ns);
        var next = file with
        {
            Request = request with { Endpoints = request.Endpoints.Add(wanted) },
            Sandbox = sandbox with { Endpoints = sandbox.Endpoints.Add(endpoint) },
        };
        try
        {
            links.Configure([endpoint], ns, NewGateways(file, next));
            store.SaveSandbox(next);
        }
        catch
        {
            links.Delete(request.Id, endpoint);
            throw;
        }

        return Store(next);
    }

    internal SandboxFile Disconnect(string sandboxId, string networkId)
    {
        var file = Running(sandboxId);
        var at = file.Sandbox.Endpoints.ToList().FindIndex(endpoint => endpoint.NetworkId == networkId);
        if (at < 0)
            return file;
        var gone = file.Sandbox.Endpoints[at];
        var next = file with
        {
            Request = file.Request with { Endpoints = file.Request.Endpoints.RemoveAt(at) },
            Sandbox = file.Sandbox with { Endpoints = file.Sandbox.Endpoints.RemoveAt(at) },
        };
        store.SaveSandbox(next); // first: the next daemon removes links that are on no record
        links.Delete(file.Request.Id, gone);
        if (NewGateways(file, next) is { Count: > 0 } gateways)
        {
            using var ns = SandboxNamespace.Open(file.Sandbox.NetnsPath, file.DnsPort);
            links.Configure([], ns, gateways);
        }

        if (state.Networks.TryGetValue(networkId, out var network))
            state.Networks[networkId] = network.Release(gone);
        return Store(next);
    }

    /// <summary>Does nothing if the container has no sandbox.</summary>
    internal void SetLinks(string sandboxId, ImmutableArray<LinkTarget> targets)
    {
        if (!state.Sandboxes.TryGetValue(sandboxId, out var file))
            return;
        file = file with { Request = file.Request with { LinkTargets = targets } };
        store.SaveSandbox(file);
        Store(file);
    }

    internal SandboxFile Running(string id)
        => state.Sandboxes.TryGetValue(id, out var file) && !state.Busy.Contains(id)
            ? file
            : throw new NetworkException($"container {Sandbox.Short(id)} cannot change its networks now: it is starting or stopping, or its network record is lost");

    private SandboxFile Store(SandboxFile file)
    {
        state.Sandboxes[file.Request.Id] = file;
        kernel.FollowContainers(state);
        ports.Apply(); // published ports lead to the address that has the default route
        ports.ApplyLinks();
        return file;
    }

    /// <summary>Leaves out the default gateways that do not change, because the container may have changed its routes itself.</summary>
    private List<IPAddress> NewGateways(SandboxFile before, SandboxFile after) =>
    [
        .. state.Gateways(after.Request.Endpoints, after.Sandbox.Endpoints)
            .Except(state.Gateways(before.Request.Endpoints, before.Sandbox.Endpoints)),
    ];
}
