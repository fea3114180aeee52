using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.State.Tables;

/// <summary>An immutable multiset of subnets that finds overlaps without a pass over its members.</summary>
internal sealed record SubnetSet(BTreeMap<(uint Address, int PrefixLength), int> Counts)
{
    internal static SubnetSet Empty { get; } = new(BTreeMap<(uint, int), int>.Empty);

    /// <param name="sign">1 to add the subnets, -1 to take them out.</param>
    internal SubnetSet With(IEnumerable<Ipv4Subnet> subnets, int sign) =>
        new(subnets.Aggregate(Counts, (counts, subnet) => counts.AddCount((subnet.Address, subnet.PrefixLength), sign, null)));

    /// <summary>The widest member around the subnet, or else the first one inside it: subnets overlap in no other way.</summary>
    internal Ipv4Subnet? FindOverlap(Ipv4Subnet subnet)
    {
        for (var length = 0; length < subnet.PrefixLength; length++)
        {
            if (Ipv4Subnet.Around(subnet.Address, length) is var wider && Counts.ContainsKey((wider.Address, length)))
                return wider;
        }

        return Counts.TryGetCeiling((subnet.Address, subnet.PrefixLength), out var next) && next.Key.Address <= subnet.Last
            ? new(next.Key.Address, next.Key.PrefixLength)
            : null;
    }
}
