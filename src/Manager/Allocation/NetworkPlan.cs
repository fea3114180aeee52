using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Allocation;

/// <summary>Gives networks their first subnets, gateways and tunnel ids, and deletes removed networks that no task uses.</summary>
internal static class NetworkPlan
{
    internal static Decision Plan(ClusterState state, DateTimeOffset now)
    {
        if (state.Swarm is null)
            return Decision.Nothing;
        var commands = new List<Command>();
        FreeRanges? ranges = null;
        var tunnels = state.Networks.Values.Concat(state.LeavingNetworks.Values).Select(VxlanId.From).OfType<int>().ToHashSet();
        foreach (var network in state.Networks.Values.OrderByDescending(n => n.Ingress))
        {
            var (given, tunnel) = (network.Ipam.Config, VxlanId.From(network));
            if (given.Count > 0 && given.All(c => !string.IsNullOrEmpty(c.Subnet) && !string.IsNullOrEmpty(c.Gateway))
                && tunnel is not null)
                continue;
            IReadOnlyList<IpamConfig> settled =
            [
                .. given.Select(c => (Config: c, Subnet: IpSubnet.Parse(c.Subnet))).Where(c => c.Subnet is not null)
                    .Select(c => WithGateway(c.Config, c.Subnet!.Value))
                    .Select(c => network.Ingress ? c : ChosenRanges.AskedFor(c)),
            ];
            if (settled.Count == 0)
            {
                if ((ranges ??= new(state)).Take() is not { } chosen)
                    continue; // the pools are used up, which AddressPlan reports for every task that waits
                settled = [WithGateway(given is [var only, ..] ? only : new(), chosen)];
            }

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
            .First(a => !reserved.Contains(a)).ToString();
        return config with { Subnet = subnet.ToString(), Gateway = string.IsNullOrEmpty(config.Gateway) ? first : config.Gateway };
    }
}
