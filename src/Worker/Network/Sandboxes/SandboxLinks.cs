using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Bridge;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Macvlan;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Sandboxes;

/// <summary>The links between containers and bridges. Only the network thread uses this object.</summary>
internal sealed class SandboxLinks(HostState state, HostKernel kernel)
{
    /// <summary>The kernel's BR_MAX_PORTS without number 0, which no port gets.</summary>
    private const int MaxBridgePorts = 1023;

    /// <summary>All of 169.254.0.0/16 is on every link (RFC 3927).</summary>
    private const int LinkLocalPrefix = 16;

    private readonly MacvlanLinks macvlan = new(state, kernel);

    /// <summary>
    /// The options of a container's port on the bridge. A container that calls its own published port needs hairpin mode when bridged
    /// frames pass netfilter.
    /// </summary>
    internal static BridgePortOptions PortOptions(HostNetwork network) =>
        BridgePortOptions.Default | BridgePortOptions.Hairpin
        | (network.Bridge.Isolated ? BridgePortOptions.Isolated : BridgePortOptions.None);

    /// <summary>
    /// Creates the interface inside the container's namespace and connects it to the network's bridge, or moves a plugin's link there.
    /// Returns the interface.
    /// </summary>
    internal EndpointInfo Plug(string sandboxId, EndpointInfo endpoint, SandboxNamespace ns)
    {
        if (endpoint.IsMacvlan)
            return endpoint with { Mac = macvlan.Plug(sandboxId, endpoint, ns) };
        if (endpoint.HostLink is null)
            Create(sandboxId, endpoint, ns);
        return endpoint.HostLink is null
            ? endpoint
            : endpoint with { Mac = kernel.Bridges.MoveLink(endpoint.HostLink, endpoint.InterfaceName, ns.Handle, endpoint.Mac) };
    }

    /// <summary>Takes the interface away from a running container.</summary>
    internal void Delete(string sandboxId, EndpointInfo endpoint)
    {
        if (endpoint is { HostLink: null, IsMacvlan: false })
            kernel.Bridges.DeleteLink(kernel.Names.Veth(sandboxId, endpoint.Index));
        else
            Return(sandboxId, [endpoint]);
    }

    /// <summary>
    /// Moves plugins' links back to the host, under their former names, where the plugins expect them. They may have deleted them
    /// already. Deletes macvlan links, which would keep their addresses on the segment while a connection keeps the namespace.
    /// </summary>
    internal void Return(string sandboxId, IEnumerable<EndpointInfo> endpoints)
    {
        var links = endpoints.Where(endpoint => endpoint.HostLink is not null || endpoint.IsMacvlan).ToList();
        if (links.Count == 0)
            return;
        using var host = Namespaces.OpenCurrent();
        using var ns = SandboxNamespace.Open(kernel.NetnsPath(sandboxId), dnsPort: 0);
        foreach (var endpoint in links)
        {
            if (endpoint.HostLink is { } hostName)
                ns.Return(endpoint.InterfaceName, hostName, host);
            else
                ns.Delete(endpoint.InterfaceName);
        }
    }

    private void Create(string sandboxId, EndpointInfo endpoint, SandboxNamespace ns)
    {
        var network = state.Networks[endpoint.NetworkId];
        foreach (var address in endpoint.Addresses)
        {
            if (state.FormerOwners.Remove((endpoint.NetworkId, address), out var left) && !state.Sandboxes.ContainsKey(left.Sandbox)
                && !state.Busy.Contains(left.Sandbox))
                kernel.Bridges.Unplug(kernel.Names.Veth(left.Sandbox, left.Interface));
        }

        var link = kernel.Names.Veth(sandboxId, endpoint.Index);
        try
        {
            kernel.Bridges.CreateVeth(
                new(link, network.BridgeIndex, endpoint.InterfaceName, endpoint.Mac, network.Mtu), PortOptions(network.Network), ns.Handle);
        }
        catch (LinuxException full) when (full.Errno == Errno.EXFULL)
        {
            throw new NetworkException(
                $"network {network.Network.Name} already has {MaxBridgePorts} containers on this host, the maximum for a Linux bridge", full);
        }
    }

    /// <summary>Sets the addresses of plugged interfaces, and the default routes by way of the gateways. Other routes stay.</summary>
    internal void Configure(IReadOnlyCollection<EndpointInfo> endpoints, SandboxNamespace ns, IEnumerable<IPAddress> gateways)
    {
        foreach (var bare in endpoints.Where(endpoint => endpoint.Addresses.IsEmpty))
            ns.SetUp(bare.InterfaceName);
        ns.Configure(
            [.. endpoints.SelectMany(Addresses)], state.Beside(endpoints),
            [.. endpoints.SelectMany(endpoint => endpoint.Routes).Where(route => route.NextHop is not null)], gateways);
        ns.SetSysctls(
            [.. endpoints.SelectMany(one => one.Sysctls, (one, text) => EndpointOptions.ReadSysctl(text, one.InterfaceName)!.Value)]);
    }

    private static IEnumerable<SandboxInterface> Addresses(EndpointInfo endpoint)
    {
        if (endpoint.Address is { } address)
            yield return new(endpoint.InterfaceName, address, endpoint.PrefixLength);
        if (endpoint.Address6 is { } address6)
            yield return new(endpoint.InterfaceName, address6, endpoint.PrefixLength6);
        foreach (var local in endpoint.LinkLocal)
        {
            yield return new(
                endpoint.InterfaceName, local,
                local.AddressFamily == AddressFamily.InterNetworkV6 ? Ipv6Bridge.LinkLocalPrefix : LinkLocalPrefix);
        }
    }
}
