using System.Collections.Immutable;
using System.Net;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>
/// Decides the order in which one container takes the backends of a virtual address. Each container begins with another backend: many
/// containers that send one request each must not all use the first.
/// </summary>
/// <remarks>
/// The kernel takes about 8 µs for each position that is written, in every container on the network. So beyond a few backends an order
/// follows from the former one, and a backend that comes or goes changes two positions at most.
/// </remarks>
internal static class BackendOrderPlan
{
    /// <summary>Up to this many backends, containers with consecutive rotations begin with consecutive backends.</summary>
    internal const int MaxRotated = 8;

    /// <summary>The desired addresses, with the backends in the container's order. An unchanged entry stays the same instance.</summary>
    /// <param name="former">The addresses from which <paramref name="ordered"/> was made.</param>
    internal static ImmutableArray<VirtualAddress> Order(
        ImmutableArray<VirtualAddress> former, ImmutableArray<VirtualAddress> ordered, ImmutableArray<VirtualAddress> desired, int rotation)
    {
        var splices = new ListDiff<VirtualAddress>(former, desired).Splices;
        var replaced = new Dictionary<IPAddress, VirtualAddress>();
        foreach (var address in splices.SelectMany(splice => ordered.Slice(splice.Start, splice.Count)))
            replaced[address.Address] = address;
        return ListDiff<VirtualAddress>.Apply(splices, ordered, address => address.Backends.Length < 2 ? address : address with
        {
            Backends = Order(replaced.GetValueOrDefault(address.Address)?.Backends ?? [], address.Backends, rotation),
        });
    }

    internal static ImmutableArray<IPAddress> Order(ImmutableArray<IPAddress> former, ImmutableArray<IPAddress> backends, int rotation)
    {
        if (former.IsEmpty || backends.Length <= MaxRotated)
            return [.. backends.AsSpan()[(rotation % backends.Length)..], .. backends.AsSpan()[..(rotation % backends.Length)]];
        var unplaced = new HashSet<IPAddress>(backends.Length);
        foreach (var backend in backends)
            unplaced.Add(backend);
        var order = former.ToBuilder();
        for (var position = order.Count - 1; position >= 0; position--)
        {
            if (unplaced.Remove(order[position]))
                continue;
            order[position] = order[^1];
            order.Count--;
        }

        // One step of a Fisher-Yates shuffle each, with Knuth's multiplicative hash of the rotation as the random number.
        var random = (int)(unchecked((uint)(rotation + 1) * 2654435761) >> 8);
        foreach (var backend in unplaced)
        {
            order.Add(backend);
            var position = random % order.Count;
            (order[position], order[^1]) = (backend, order[position]);
        }

        return order.DrainToImmutable();
    }
}
