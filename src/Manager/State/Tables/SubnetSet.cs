using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.State.Tables;

/// <summary>An immutable multiset of subnets that finds overlaps without a pass over its members.</summary>
internal sealed record SubnetSet(BTreeMap<(InetAddress Address, int PrefixLength), int> Counts)
{
    internal static SubnetSet Empty { get; } = new(BTreeMap<(InetAddress, int), int>.Empty);

    /// <param name="sign">1 to add the subnets, -1 to take them out.</param>
    internal SubnetSet With(IEnumerable<IpSubnet> subnets, int sign) =>
        new(subnets.Aggregate(Counts, (counts, subnet) => counts.AddCount((subnet.Address, subnet.PrefixLength), sign, null)));

    /// <summary>The widest member around the subnet, or else the first one inside it: subnets overlap in no other way.</summary>
    internal IpSubnet? FindOverlap(IpSubnet subnet)
    {
        for (var length = 0; length < subnet.PrefixLength; length++)
        {
            if (IpSubnet.Around(subnet.Address, length) is var wider && Counts.ContainsKey((wider.Address, length)))
                return wider;
        }

        return Counts.TryGetCeiling((subnet.Address, subnet.PrefixLength), out var next) && subnet.Contains(next.Key.Address)
            ? new(next.Key.Address, next.Key.PrefixLength)
            : null;
    }
}
