using System.Net.Sockets;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Manager.Allocation;

/// <summary>Gives networks their first subnets, gateways and tunnel ids, and deletes removed networks that no task uses.</summary>
internal static class NetworkPlan
{
    internal static Decision Plan(ClusterState state, DateTimeOffset now)
    {
        if (state.Swarm is null)
            return Decision.Nothing;
        var commands = new List<Command>();
        var ranges = new Lazy<FreeRanges>(() => new(state), LazyThreadSafetyMode.None);
        var tunnels = state.Networks.Values.Concat(state.LeavingNetworks.Values).Select(VxlanId.From).OfType<int>().ToHashSet();
        foreach (var network in state.Networks.Values.OrderByDescending(n => n.Ingress))
        {
            var (given, tunnel) = (network.Ipam.Config, VxlanId.From(network));
            if (given.All(c => !string.IsNullOrEmpty(c.Subnet) && !string.IsNullOrEmpty(c.Gateway)) && tunnel is not null
                && NetworkFamilies.From(network).All(family => given.Any(c => NetworkFamilies.From(c.Subnet) == family)))
                continue;
            if (Settle(network, ranges) is not { } settled)
                continue; // the pools are used up, which AddressPlan reports for every task that waits
            tunnel ??= Enumerable.Range(VxlanId.First, VxlanId.Last - VxlanId.First + 1).First(id => !tunnels.Contains(id));
            tunnels.Add(tunnel.Value);
            commands.Add(new AllocateNetwork(network.Id, settled, tunnel.Value) { At = now });
        }

        var gone = state.LeavingNetworks.Keys.Where(id => state.Tasks.IndexFor(id).Count == 0).ToList();
        if (gone.Count > 0)
            commands.Add(new DeleteNetworks(gone) { At = now });
        return new(commands);
    }

    /// <summary>The range with its gateway, which is the first address that is not reserved unless another was requested.</summary>
    internal static IpamConfig WithGateway(IpamConfig config, IpSubnet subnet)
    {
        var reserved = (config.AuxiliaryAddresses?.Values ?? []).Select(InetAddress.Parse).ToHashSet();
        var first = Enumerable.Range(1, reserved.Count + 1).Select(i => subnet.Address.Plus((uint)i))
            .First(a => !reserved.Contains(a));
        return config with { Subnet = subnet.ToString(), Gateway = (InetAddress.Parse(config.Gateway) ?? first).ToString() };
    }

    /// <summary>The requested subnets, and a chosen one for each family without any, IPv4 first. Null if none is free.</summary>
    private static List<IpamConfig>? Settle(Network network, Lazy<FreeRanges> ranges)
    {
        var settled = new List<IpamConfig>();
        foreach (var family in NetworkFamilies.From(network))
        {
            var asked = network.Ipam.Config.Select(c => (Config: c, Subnet: IpSubnet.Parse(c.Subnet)))
                .Where(c => c.Subnet?.Family == family).Select(c => WithGateway(c.Config, c.Subnet!.Value))
                .Select(c => network.Ingress ? c : ChosenRanges.AskedFor(c)).ToList();
            if (asked.Count > 0)
                settled.AddRange(asked);
            else if ((family == AddressFamily.InterNetworkV6 ? ranges.Value.TakeUniqueLocal() : ranges.Value.Take()) is { } chosen)
                settled.Add(WithGateway(new(), chosen));
            else
                return null;
        }

        return settled;
    }
}
