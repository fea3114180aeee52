using System.Net.Sockets;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Allocation;

/// <summary>
/// The free addresses of one network. Used for one plan. Addresses are given out in turn, so that a freed one is used again as late as
/// possible: a busy node, or a client that remembers a name, may still send to its last owner.
/// </summary>
internal sealed class AddressPool
{
    private readonly NumberSet ofTasks;
    private readonly NumberSet ofServices;
    private readonly NumberSet ofSlots;

    /// <summary>The other addresses that are in use: those of manually attached containers, and this plan's.</summary>
    private readonly HashSet<InetAddress> taken;

    /// <summary>For each family, the result of the last search; null: every address is used.</summary>
    private readonly Dictionary<AddressFamily, InetAddress?> found = [];

    private AddressAllocator allocator = AddressAllocator.Empty;

    private AddressPool(NetworkId network, ClusterState state)
    {
        ofTasks = state.Tasks.IndexFor(network).Held;
        ofServices = state.ServiceIndex.Endpoints.VirtualAddresses.GetValueOrDefault(network) ?? NumberSet.Empty;
        ofSlots = state.ServiceIndex.Endpoints.Reserved.GetValueOrDefault(network) ?? NumberSet.Empty;
        taken =
        [
            .. state.Attachments.Values.Where(a => a.Container.NetworkId == network)
                .SelectMany(a => a.Given.ToList()).Select(InetAddress.ParseHost).OfType<InetAddress>(),
        ];
    }

    /// <summary>The subnets that the addresses are in. Empty if the network has none yet.</summary>
    internal IEnumerable<IpSubnet> Subnets => allocator.Subnets;

    internal static AddressPool Build(Network network, ClusterState state)
    {
        var pool = new AddressPool(network.Id, state);
        foreach (var config in network.Ipam.Config)
            pool.Widen(config);
        foreach (var latest in state.Tasks.IndexFor(network.Id).Latest)
            pool.allocator = pool.allocator.After(latest);
        return pool;
    }

    internal void Widen(IpamConfig config)
    {
        if (IpSubnet.Parse(config.Subnet) is not { } subnet)
            return;
        string?[] reserved = [config.Gateway, .. config.AuxiliaryAddresses?.Values ?? []];
        allocator = allocator.With(subnet, IpSubnet.Parse(config.IpRange), reserved.Select(InetAddress.Parse).OfType<InetAddress>());
        found.Remove(subnet.Family);
    }

    /// <summary>The next free address of the family, which is not taken yet; null if every one is used.</summary>
    internal InetAddress? Peek(AddressFamily family)
    {
        if (found.TryGetValue(family, out var known))
        {
            if (known is not { } last || !taken.Contains(last))
                return known;
            allocator = allocator.After(last);
        }

        return found[family] = allocator.FindFree(family, SkipUsed);
    }

    /// <summary>An address of one of the subnets, in CIDR form.</summary>
    internal string Format(InetAddress address) => allocator.FindSubnet(address)!.Value.Format(address);

    /// <summary>Whether nothing has or reserves the address.</summary>
    internal bool IsFree(InetAddress address) => IsHeldOnlyBy(address, 0) && !ofSlots.Contains(address.Number);

    /// <summary>Marks an address as given out by this plan.</summary>
    internal void Take(InetAddress address) => taken.Add(address);

    /// <summary>Whether nothing has the address but reservations of slots and this number of tasks.</summary>
    internal bool IsHeldOnlyBy(InetAddress address, int tasks) =>
        allocator.IsHost(address) && !allocator.IsReserved(address) && !ofServices.Contains(address.Number) && !taken.Contains(address)
        && tasks == (ofTasks.Contains(address.Number) ? 1 + ofTasks.Repeats.GetValueOrDefault(address.Number) : 0);

    private InetAddress SkipUsed(InetAddress address) =>
        taken.Contains(address) ? address.Plus(1) : new(ofSlots.NextFree(ofServices.NextFree(ofTasks.NextFree(address.Number))));
}
