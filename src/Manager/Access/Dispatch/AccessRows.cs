using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Access.Dispatch;

/// <summary>A <see cref="MemberAddress"/> as a key.</summary>
internal readonly record struct MemberRow(string Address, NetworkId Network, ServiceId Service) : IComparable<MemberRow>
{
    public int CompareTo(MemberRow other) => string.CompareOrdinal(Address, other.Address) is var order and not 0
        ? order
        : (Network, Service).CompareTo((other.Network, other.Service));
}

/// <summary>One version of the <see cref="AccessTable"/>. It is immutable, and all sessions share it.</summary>
/// <param name="Members">Each row has the number of its sources, because the tasks of a slot may share an address.</param>
internal sealed record AccessRows(
    BTreeMap<ServiceId, ServiceAccess> Services, BTreeMap<MemberRow, int> Members, BTreeMap<NodeId, AddressesOfNode> Nodes,
    IReadOnlyList<int> RoutePorts)
{
    internal IReadOnlyList<string> ConfinedStacks { get; init; } = [];

    internal static AccessRows Empty { get; } =
        new(BTreeMap<ServiceId, ServiceAccess>.Empty, BTreeMap<MemberRow, int>.Empty, BTreeMap<NodeId, AddressesOfNode>.Empty, []);

    /// <summary>Null if both versions have the same content.</summary>
    internal AccessChanges? CompareWith(AccessRows earlier)
    {
        if (ReferenceEquals(this, earlier))
            return null;
        var (services, nodes) = (Services.ChangesSince(earlier.Services).ToList(), Nodes.ChangesSince(earlier.Nodes).ToList());
        var members = Members.ChangesSince(earlier.Members).Where(row => row.Before == 0 || row.After == 0)
            .ToLookup(row => row.After != 0, row => new MemberAddress(row.Key.Address, row.Key.Network, row.Key.Service));
        var hasSameLists = RoutePorts.SequenceEqual(earlier.RoutePorts) && ConfinedStacks.SequenceEqual(earlier.ConfinedStacks);
        if (services.Count + nodes.Count + members.Count == 0 && hasSameLists)
            return null;
        return new()
        {
            Removed = new()
            {
                Services = [.. services.Where(one => one.After is null).Select(one => new ServiceAccess(one.Key, one.Before!.Name))],
                Members = [.. members[false]],
                Nodes = [.. nodes.Where(one => one.After is null).Select(one => one.Before!)],
            },
            Added = new()
            {
                Services = [.. services.Select(one => one.After).OfType<ServiceAccess>()],
                Members = [.. members[true]],
                Nodes = [.. nodes.Select(one => one.After).OfType<AddressesOfNode>()],
                RoutePorts = RoutePorts, ConfinedStacks = ConfinedStacks,
            },
        };
    }
}
