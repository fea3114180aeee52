using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>The changes to the virtual addresses in a container's rules.</summary>
/// <param name="Gone">Addresses to remove.</param>
/// <param name="Changed">Existing addresses whose backends have changed.</param>
/// <param name="Fresh">New addresses.</param>
internal sealed record VirtualRulesPlan(
    ImmutableArray<IPAddress> Gone, ImmutableArray<VirtualAddress> Changed, ImmutableArray<VirtualAddress> Fresh)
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
            [.. before.Keys.Where(address => !after.Contains(address))],
            [.. desired.Where(address => before.TryGetValue(address.Address, out var old) && !Comparer.Equals(old, address))],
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
        var lost = before.SelectMany(address => address.Backends).Except(after.SelectMany(address => address.Backends)).ToHashSet();
        for (var i = 0; i < desired.Length && lost.Count > 0; i++)
        {
            foreach (var backend in desired[i].Backends)
                lost.Remove(backend);
        }

        return [.. lost];
    }

    /// <summary>
    /// Rotates the backends, so that each container begins with another one: many containers that send one request each must not all use
    /// the first.
    /// </summary>
    internal static IReadOnlyList<IPAddress> Rotate(ImmutableArray<IPAddress> backends, int next) =>
        [.. backends.Select((_, i) => backends[(int)(((uint)next + (uint)i) % (uint)backends.Length)])];

    private static readonly EqualityBy<VirtualAddress> Comparer = new(static (a, b) =>
        ReferenceEquals(a, b) || (a.Address.Equals(b.Address) && a.Backends.SequenceEqual(b.Backends)));
}
