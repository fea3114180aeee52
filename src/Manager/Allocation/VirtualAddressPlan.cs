using System.Net.Sockets;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Manager.Allocation;

/// <summary>
/// Gives each service of mode <c>vip</c> one address of each family on each of its networks, which it keeps through updates. Tasks come
/// first: on a full network the service gets none, and its name resolves to the addresses of its tasks.
/// </summary>
internal static class VirtualAddressPlan
{
    /// <param name="services">Services that are not being removed, in any order.</param>
    internal static Decision Plan(ClusterState state, IReadOnlyList<Service> services, DateTimeOffset now)
    {
        var pools = new AddressPools(state, now);
        var commands = new List<Command>();
        foreach (var service in services.Where(s => !IsSettled(state, s)).OrderBy(s => s.Id))
        {
            var wanted = Addresses(state, service, pools);
            if (!wanted.SequenceEqual(service.Endpoint.VirtualIps))
                commands.Add(new SetVirtualAddresses(service.Id, wanted) { At = now });
        }

        return new([.. pools.Changed, .. commands]);
    }

    /// <summary>Whether the service has exactly the addresses that it needs, so that it does not wait for one to become free.</summary>
    internal static bool IsSettled(ClusterState state, Service service) =>
        service.Endpoint.VirtualIps.All(v => IsKept(state, service, v)) && !Lacking(state, service, service.Endpoint.VirtualIps).Any();

    private static List<VirtualIp> Addresses(ClusterState state, Service service, AddressPools pools)
    {
        var addresses = service.Endpoint.VirtualIps.Where(v => IsKept(state, service, v)).ToList();
        foreach (var (network, family) in Lacking(state, service, addresses))
        {
            if (pools.Next(network, family).Address is not { } address)
                continue;
            pools.For(network).Take(address);
            addresses.Add(new() { NetworkId = network.Id, Addr = pools.For(network).Format(address) });
        }

        return addresses;
    }

    private static bool NeedsAddresses(Service service) => service.Spec.EndpointSpec?.Mode != "dnsrr";

    /// <summary>The service's networks, each with a family that these addresses lack there. The hosts' own networks need none.</summary>
    private static IEnumerable<(Network Network, AddressFamily Family)> Lacking(
        ClusterState state, Service service, IReadOnlyList<VirtualIp> addresses) =>
        (NeedsAddresses(service) ? service.Spec.TaskTemplate.Networks : []).Select(n => state.Networks.GetValueOrDefault(new(n.Target)))
            .OfType<Network>().Where(network => !network.Ingress && !DirectNetworks.Contains(network))
            .SelectMany(network => NetworkFamilies.From(network), (network, family) => (Network: network, Family: family))
            .Where(wanted => !addresses.Any(v => v.NetworkId == wanted.Network.Id && NetworkFamilies.From(v.Addr) == wanted.Family));

    /// <summary>
    /// An update takes the service's tasks from a network one by one. The service keeps its address there until the last of them is gone.
    /// </summary>
    private static bool IsKept(ClusterState state, Service service, VirtualIp address) => NeedsAddresses(service) && IsOn(state, address)
        && (service.Spec.TaskTemplate.Networks.Any(n => n.Target == address.NetworkId.Value)
            || state.Tasks.IndexFor(service.Id).ByNetwork.ContainsKey(address.NetworkId));

    /// <summary>Whether the network still has the range of the address.</summary>
    private static bool IsOn(ClusterState state, VirtualIp address) => !state.Networks.TryGetValue(address.NetworkId, out var network)
        || InetAddress.ParseHost(address.Addr) is not { } number
        || network.Ipam.Config.Any(c => IpSubnet.Parse(c.Subnet)?.Contains(number) == true);
}
