using System.Globalization;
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
    private readonly List<Ipv4Subnet> subnets = [];
    private readonly NumberSet ofTasks;
    private readonly NumberSet ofServices;
    private readonly NumberSet ofSlots;

    /// <summary>The other addresses that are not free: reserved ones, those of manually attached containers, and this plan's.</summary>
    private readonly HashSet<uint> taken;

    /// <summary>The ranges to allocate from, each with the prefix length of its subnet.</summary>
    private readonly List<(Ipv4Range Range, int PrefixLength)> ranges = [];

    /// <summary>The parts of the ranges that are still to be searched, in their order.</summary>
    private List<Ipv4Range> ahead = [];

    private AddressPool(NetworkId network, ClusterState state)
    {
        ofTasks = state.Tasks.IndexFor(network).Held;
        ofServices = state.ServiceIndex.Endpoints.VirtualAddresses.GetValueOrDefault(network) ?? NumberSet.Empty;
        ofSlots = state.ServiceIndex.Endpoints.Reserved.GetValueOrDefault(network) ?? NumberSet.Empty;
        taken =
        [
            .. state.Attachments.Values.Where(a => a.Container.NetworkId == network)
                .Select(a => Ipv4Subnet.ParseHostAddress(a.Given.Address)).OfType<uint>(),
        ];
    }

    /// <summary>The subnets that the addresses are in. Empty if the network has none yet.</summary>
    internal IEnumerable<Ipv4Subnet> Subnets => subnets;

    internal static AddressPool Build(Network network, ClusterState state)
    {
        var pool = new AddressPool(network.Id, state);
        foreach (var config in network.Ipam.Config)
            pool.Widen(config);
        if (state.Tasks.IndexFor(network.Id).Latest is { } latest && Ipv4Range.Next(pool.ahead, latest) is { } next)
            pool.ahead = [.. Ipv4Range.Rotate(pool.ahead, next)];
        return pool;
    }

    internal void Widen(IpamConfig config)
    {
        if (Ipv4Subnet.Parse(config.Subnet) is not { } subnet)
            return;
        taken.UnionWith([subnet.Address, subnet.Last]);
        if (Ipv4Subnet.ParseAddress(config.Gateway) is { } gateway)
            taken.Add(gateway);
        taken.UnionWith((config.AuxiliaryAddresses?.Values ?? []).Select(Ipv4Subnet.ParseAddress).OfType<uint>());
        subnets.Add(subnet);
        var given = Ipv4Subnet.Parse(config.IpRange) ?? subnet;
        var range = new Ipv4Range(given.Address, given.Last);
        ranges.Add((range, subnet.PrefixLength));
        ahead.Add(range);
    }

    /// <summary>The next free address in CIDR form; null if the pool is full.</summary>
    internal string? Peek()
    {
        for (; ahead.Count > 0; ahead.RemoveAt(0))
        {
            if (FindFree(ahead[0]) is not { } free)
                continue;
            ahead[0] = ahead[0] with { First = free };
            var prefixLength = ranges.First(r => r.Range.Contains(free)).PrefixLength;
            return string.Create(CultureInfo.InvariantCulture, $"{Ipv4Subnet.Format(free)}/{prefixLength}");
        }

        return null;
    }

    /// <summary>Marks the address that <see cref="Peek"/> returned as taken.</summary>
    internal void Take() => Take(ahead[0].First);

    /// <summary>Takes a certain address. False if it is taken already.</summary>
    internal bool TryTake(uint address) =>
        !ofTasks.Contains(address) && !ofServices.Contains(address) && !ofSlots.Contains(address) && taken.Add(address);

    /// <summary>Marks an address as given out by this plan.</summary>
    internal void Take(uint address) => taken.Add(address);

    /// <summary>Whether nothing has the address but reservations and this number of tasks.</summary>
    internal bool IsHeldOnlyBy(uint address, int tasks) => !ofServices.Contains(address) && !taken.Contains(address)
        && tasks == (ofTasks.Contains(address) ? 1 + ofTasks.Repeats.GetValueOrDefault(address) : 0);

    private uint? FindFree(Ipv4Range range)
    {
        for (long at = range.First; at <= range.Last;)
        {
            var next = ofSlots.NextFree(ofServices.NextFree(ofTasks.NextFree(at)));
            if (next == at && !taken.Contains((uint)at))
                return (uint)at;
            at = Math.Max(next, at + 1);
        }

        return null;
    }
}
