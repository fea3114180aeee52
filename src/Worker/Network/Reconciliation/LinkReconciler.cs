using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Bridge;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.Sandboxes;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Reconciliation;

/// <summary>
/// The reconciler of bridges and of the host's ends of containers' links. The inside of a container's namespace belongs to the container,
/// which may run a VPN there. Only the network thread uses this object.
/// </summary>
internal sealed class LinkReconciler(HostState state, HostKernel kernel)
{
    private readonly SandboxLinks sandboxLinks = new(state, kernel);

    /// <summary>Bridges that networks use and another program has made. That program makes them again, too.</summary>
    private readonly HashSet<string> foreignBridges = new(StringComparer.Ordinal);

    /// <summary>The names of this instance's links in the last pass, by interface index.</summary>
    private Dictionary<int, string> names = [];

    internal void Reconcile(RepairReport report)
    {
        var links = RestoreNames(report).ToDictionary(link => link.Name, StringComparer.Ordinal);
        names = links.Values.Where(link => kernel.Names.IsOwn(link.Name, link.Alias)).ToDictionary(link => link.Index, link => link.Name);
        state.LacksIpv4 = kernel.Bridges.LacksIpv4([.. links.Values]);
        state.PruneFormerOwners(kernel.Names, links.ContainsKey);
        var withIpv6 = state.Bridged.Any(network => network.Network.Has(AddressFamily.InterNetworkV6));
        var addresses = kernel.Bridges.Addresses(withIpv6).ToHashSet();
        var routes = kernel.Bridges.Routes(withIpv6).Where(route => route.Gateway is null)
            .Select(r => (r.Link, r.Destination)).ToHashSet();
        var tunnelMtu = kernel.Tunnels.Mtu;
        var usable = new HashSet<string>(StringComparer.Ordinal);
        foreach (var known in state.Bridged.ToList())
        {
            // The link between the hosts may come after the network, or get another MTU.
            var mtu = kernel.Tunnels.Table.MtuOf(known.Network.Id, tunnelMtu) is { } max
                ? Math.Min(known.Network.Mtu ?? max, max)
                : known.Mtu;
            var network = known with { Mtu = mtu };
            report.Run($"bridge {network.Bridge} of network {network.Network.Name}", () =>
            {
                var link = links.GetValueOrDefault(network.Bridge);
                var isWrong = !IsForeignBridge(network, link) && (link is null || !IsRight(network, link, addresses, routes));
                var index = isWrong ? kernel.Bridges.RepairBridge(network.Bridge, network.Network, mtu) : link!.Index;
                state.Networks[network.Network.Id] = network with { BridgeIndex = index };
                usable.Add(network.Network.Id);
                return isWrong;
            });
        }

        foreach (var sandbox in state.Sandboxes.Values.Where(file => !state.Busy.Contains(file.Request.Id)))
        {
            foreach (var endpoint in sandbox.Sandbox.Endpoints.Where(endpoint => usable.Contains(endpoint.NetworkId)))
            {
                var name = kernel.Names.Veth(sandbox.Request.Id, endpoint.Index);
                report.Run(
                    $"interface {endpoint.InterfaceName} of container {sandbox.Request.Name}",
                    // A dump can miss a link while others are being deleted.
                    () => ReconcileVeth(sandbox, endpoint, links.GetValueOrDefault(name) ?? kernel.Bridges.FindLink(name)));
            }
        }
    }

    private static bool IsRight(
        NetworkState network, LinkInfo link, HashSet<AddressInfo> addresses, HashSet<(int, IPNetwork)> routes) =>
        link.IsEnabled && link.Mtu == network.Mtu && LinkNames.Mac(network.Network.Subnets[0].Gateway).Equals(link.Mac)
        && network.Network.BridgeSubnets.All(subnet => addresses.Contains(new(link.Index, subnet.Gateway, subnet.Prefix.PrefixLength))
            && routes.Contains((link.Index, subnet.Prefix)))
        && (!Ipv6Bridge.NeedsLinkLocal(network.Network)
            || addresses.Contains(new(link.Index, Ipv6Bridge.LinkLocal, Ipv6Bridge.LinkLocalPrefix)));

    /// <exception cref="NetworkException">The other program has deleted its bridge.</exception>
    private bool IsForeignBridge(NetworkState network, LinkInfo? link)
    {
        if (link is null && foreignBridges.Contains(network.Bridge))
            throw new NetworkException("it belongs to another program and no longer exists. Its containers are connected when it is back");
        if (link is not null && !kernel.Names.IsOwn(link.Name, link.Alias))
            foreignBridges.Add(link.Name);
        else
            foreignBridges.Remove(network.Bridge);
        return foreignBridges.Contains(network.Bridge);
    }

    private IReadOnlyList<LinkInfo> RestoreNames(RepairReport report)
    {
        var links = kernel.Bridges.Links();
        var renamed = links.Where(link => names.TryGetValue(link.Index, out var name) && name != link.Name).ToList();
        foreach (var link in renamed)
        {
            var name = names[link.Index];
            report.Run($"the name of link {name}", () => kernel.Bridges.Change(batch => batch.Rename(link.Index, name)));
        }

        foreignBridges.IntersectWith(state.NamedBridges);
        return renamed.Count == 0 ? links : kernel.Bridges.Links();
    }

    private bool ReconcileVeth(SandboxFile sandbox, EndpointInfo endpoint, LinkInfo? link)
    {
        var network = state.Networks[endpoint.NetworkId];
        var options = SandboxLinks.PortOptions(network.Network);
        if (link is { IsEnabled: true } && link.Master == network.BridgeIndex && link.Port == options && link.Mtu == network.Mtu)
            return false;
        if (link is null || link.Mtu != network.Mtu)
        {
            using var ns = SandboxNamespace.Open(sandbox.Sandbox.NetnsPath, sandbox.DnsPort);
            if (link is null)
            {
                var gateways = state.Gateways(sandbox.Request.Endpoints, sandbox.Sandbox.Endpoints)
                    .Where(gateway => gateway.Equals(endpoint.GatewayOf(gateway.AddressFamily)));
                sandboxLinks.Configure([sandboxLinks.Plug(sandbox.Request.Id, endpoint, ns)], ns, gateways);
                kernel.Ingress.Invalidate();
                return true;
            }

            ns.SetMtu(endpoint.InterfaceName, network.Mtu); // first: the host's end shows whether this is done
        }

        kernel.Bridges.Change(batch =>
        {
            batch.SetMtu(link.Name, network.Mtu);
            batch.SetMaster(link.Name, network.BridgeIndex);
            batch.SetPort(link.Name, options);
            batch.SetUp(link.Name);
        });
        return true;
    }
}
