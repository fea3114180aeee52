using System.Globalization;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Rules;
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
    private readonly HashSet<uint> taken;

    /// <summary>The ranges to allocate from, each with the prefix length of its subnet.</summary>
    private readonly List<(Ipv4Range Range, int PrefixLength)> ranges = [];

    /// <summary>The parts of the ranges that are still to be searched, in their order.</summary>
    private List<Ipv4Range> ahead = [];

    private AddressPool(HashSet<uint> taken) => this.taken = taken;

    /// <summary>The subnets that the addresses are in. Empty if the network has none yet.</summary>
    internal IEnumerable<Ipv4Subnet> Subnets => subnets;

    internal static AddressPool Build(Network network, ClusterState state)
    {
        var pool = new AddressPool([.. Held(network.Id, state)]);
        foreach (var config in network.Ipam.Config)
            pool.Widen(config);
        if (Latest(network.Id, state) is { } latest && Ipv4Range.Next(pool.ahead, latest) is { } next)
            pool.ahead = [.. Ipv4Range.Rotate(pool.ahead, next)];
        return pool;
    }

    /// <summary>The network's addresses that tasks, services and manually attached containers have.</summary>
    internal static IEnumerable<uint> Held(NetworkId network, ClusterState state) =>
        state.Tasks.Scan().Where(HoldsAddresses).SelectMany(t => t.NetworksAttachments).Where(a => a.NetworkId == network)
            .SelectMany(a => a.Addresses)
            .Concat(state.Services.Values.SelectMany(s => s.Endpoint.VirtualIps).Where(v => v.NetworkId == network).Select(v => v.Addr))
            .Concat(state.Attachments.Values.Where(a => a.Container.NetworkId == network).Select(a => a.Given.Address))
            .Select(address => Ipv4Subnet.ParseAddress(address.Split('/')[0])).OfType<uint>();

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
            if (ahead[0].FindFree(taken) is not { } free)
                continue;
            ahead[0] = ahead[0] with { First = free };
            var prefixLength = ranges.First(r => r.Range.Contains(free)).PrefixLength;
            return string.Create(CultureInfo.InvariantCulture, $"{Ipv4Subnet.Format(free)}/{prefixLength}");
        }

        return null;
    }

    /// <summary>Marks the address that <see cref="Peek"/> returned as taken.</summary>
    internal void Take() => taken.Add(ahead[0].First);

    /// <summary>Takes a certain address. False if it is taken already.</summary>
    internal bool TryTake(uint address) => taken.Add(address);

    /// <summary>
    /// A task keeps its addresses until its container is gone. One that was never placed, and is not to run any more, keeps none.
    /// </summary>
    internal static bool HoldsAddresses(ServiceTask task) => !task.IsGone;

    /// <summary>
    /// The address that was given to a task last. Tasks of the same time got theirs in ascending order. Null if the state has none.
    /// </summary>
    private static uint? Latest(NetworkId network, ClusterState state)
    {
        (DateTimeOffset Created, uint Address)? latest = null;
        foreach (var task in state.Tasks.Scan())
        {
            foreach (var attachment in task.NetworksAttachments.Where(a => a.NetworkId == network && a.Addresses.Count > 0))
            {
                if (Ipv4Subnet.ParseAddress(attachment.Addresses[0].Split('/')[0]) is { } address
                    && (latest is not { } before || (task.CreatedAt, address).CompareTo(before) > 0))
                    latest = (task.CreatedAt, address);
            }
        }

        return latest?.Address;
    }
}
