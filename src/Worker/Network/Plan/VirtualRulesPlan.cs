using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>One virtual address before and after a change of its backends.</summary>
internal sealed record VirtualAddressChange(VirtualAddress Before, VirtualAddress After);

/// <summary>The changes to the virtual addresses in a container's rules.</summary>
/// <param name="Gone">Addresses to remove.</param>
/// <param name="Changed">Existing addresses whose backends have changed, each with its former entry.</param>
/// <param name="Fresh">New addresses.</param>
internal sealed record VirtualRulesPlan(
    ImmutableArray<VirtualAddress> Gone, ImmutableArray<VirtualAddressChange> Changed, ImmutableArray<VirtualAddress> Fresh)
{
    internal static bool Same(ImmutableArray<VirtualAddress> a, ImmutableArray<VirtualAddress> b) =>
        a == b || a.AsSpan().SequenceEqual(b.AsSpan(), Comparer);

    internal static ImmutableArray<VirtualAddress> InFamily(ImmutableArray<VirtualAddress> addresses, AddressFamily family) =>
        addresses.RemoveAll(address => address.Address.AddressFamily != family);

    internal static VirtualRulesPlan Diff(ImmutableArray<VirtualAddress> actual, ImmutableArray<VirtualAddress> desired)
    {
        var before = actual.ToDictionary(address => address.Address);
        var after = desired.Select(address => address.Address).ToHashSet();
        return new(
            [.. actual.Where(address => !after.Contains(address.Address))],
            [
                .. desired.Where(address => before.TryGetValue(address.Address, out var old) && !Comparer.Equals(old, address))
                    .Select(address => new VirtualAddressChange(before[address.Address], address)),
            ],
            [.. desired.Where(address => !before.ContainsKey(address.Address))]);
    }

    /// <summary>Leaves out the entries that are in both lists.</summary>
    internal static (ImmutableArray<VirtualAddress> Actual, ImmutableArray<VirtualAddress> Desired) WithoutCommon(
        ImmutableArray<VirtualAddress> actual, ImmutableArray<VirtualAddress> desired)
    {
        var diff = new ListDiff<VirtualAddress>(actual, desired);
        return ([.. diff.Removed], [.. diff.Added]);
    }

    /// <summary>The backends that no address leads to any more.</summary>
    internal static ImmutableArray<IPAddress> Lost(ImmutableArray<VirtualAddress> actual, ImmutableArray<VirtualAddress> desired)
    {
        var (before, after) = WithoutCommon(actual, desired);
        var plan = Diff(before, after);
        var lost = plan.Changed
            .SelectMany(one => Differing(one.Before.Backends, one.After.Backends).Select(position => one.Before.Backends[position]))
            .Concat(plan.Gone.SelectMany(address => address.Backends)).ToHashSet();
        for (var i = 0; i < desired.Length && lost.Count > 0; i++)
        {
            foreach (var backend in desired[i].Backends)
                lost.Remove(backend);
        }

        return [.. lost];
    }

    /// <summary>The positions of the first list at which the second one has another backend, or none.</summary>
    internal static IEnumerable<int> Differing(ImmutableArray<IPAddress> backends, ImmutableArray<IPAddress> others)
    {
        for (var position = 0; position < backends.Length; position++)
        {
            if (position >= others.Length || !backends[position].Equals(others[position]))
                yield return position;
        }
    }

    private static readonly EqualityBy<VirtualAddress> Comparer = new(static (a, b) =>
        ReferenceEquals(a, b) || (a.Address.Equals(b.Address) && a.Backends.AsSpan().SequenceEqual(b.Backends.AsSpan())));
}
