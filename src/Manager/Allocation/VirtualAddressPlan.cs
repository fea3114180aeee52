using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Allocation;

/// <summary>
/// Gives each service of mode <c>vip</c> one address on each of its networks, which it keeps through updates. Tasks come first: on a full
/// network the service gets none, and its name resolves to the addresses of its tasks.
/// </summary>
internal static class VirtualAddressPlan
{
    internal static Decision Plan(ClusterState state, DateTimeOffset now)
    {
        var pools = new AddressPools(state, now);
        var commands = new List<Command>();
        foreach (var service in state.Services.Values.Where(s => !s.PendingDelete))
        {
            var wanted = Addresses(state, service, pools);
            if (!wanted.SequenceEqual(service.Endpoint.VirtualIps))
                commands.Add(new SetVirtualAddresses(service.Id, wanted) { At = now });
        }

        return new([.. pools.Changed, .. commands]);
    }

    private static List<VirtualIp> Addresses(ClusterState state, Service service, AddressPools pools)
    {
        if (service.Spec.EndpointSpec?.Mode == "dnsrr")
            return [];
        var named = service.Spec.TaskTemplate.Networks.Select(n => new NetworkId(n.Target)).ToList();
        var addresses = service.Endpoint.VirtualIps
            .Where(v => (named.Contains(v.NetworkId) || HasTasksOn(state, service, v.NetworkId)) && IsOn(state, v)).ToList();
        foreach (var id in named.Where(id => !addresses.Exists(v => v.NetworkId == id)))
        {
            if (!state.Networks.TryGetValue(id, out var network) || network.Ingress)
                continue; // one of the host's own networks
            if (pools.Next(network).Address is not { } address)
                continue;
            pools.For(network).Take();
            addresses.Add(new() { NetworkId = id, Addr = address });
        }

        return addresses;
    }

    /// <summary>Whether the network still has the range of the address.</summary>
    private static bool IsOn(ClusterState state, VirtualIp address) => !state.Networks.TryGetValue(address.NetworkId, out var network)
        || Ipv4Subnet.ParseAddress(address.Addr.Split('/')[0]) is not { } number
        || network.Ipam.Config.Any(c => Ipv4Subnet.Parse(c.Subnet)?.Contains(number) == true);

    /// <summary>
    /// An update takes the service's tasks from a network one by one. The service keeps its address there until the last of them is gone.
    /// </summary>
    private static bool HasTasksOn(ClusterState state, Service service, NetworkId network) =>
        state.Tasks.Scan().Any(
            t => t.ServiceId == service.Id && AddressPool.HoldsAddresses(t) && t.NetworksAttachments.Any(a => a.NetworkId == network));
}
