using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Allocation;

/// <summary>The ranges of the default address pools that no network has yet. Used for one plan.</summary>
/// <remarks>
/// A network in a range that a host uses itself would not work on every host. The ranges around the hosts' addresses are avoided too, if
/// possible: the next host, or another machine of the same network, is probably there, also if no host has a route to all of it.
/// </remarks>
internal sealed class FreeRanges(ClusterState state)
{
    private readonly int subnetSize = (int)state.Swarm!.SubnetSize;

    private SubnetSet taken = SubnetSet.Empty.With(
        state.Networks.Values.Concat(state.LeavingNetworks.Values).SelectMany(n => n.Ipam.Config).Select(c => Ipv4Subnet.Parse(c.Subnet))
            .OfType<Ipv4Subnet>(),
        1);

    /// <summary>
    /// Takes a range of the size that a network starts with. If hosts use a part of every free range, the network will work only on the
    /// other hosts.
    /// </summary>
    internal Ipv4Subnet? Take() => TakeUnused() ?? Take(subnetSize, []);

    /// <summary>As <see cref="Take()"/>, but only a range that every host can have.</summary>
    internal Ipv4Subnet? TakeUnused() => TakeUnused(subnetSize);

    /// <summary>Takes a further range for a network: twice the size of its largest one, or the largest that is free.</summary>
    internal Ipv4Subnet? TakeAfter(IEnumerable<Ipv4Subnet> have)
    {
        var widest = have.Min(s => s.PrefixLength);
        for (var length = Math.Max(widest - 1, 8); length <= subnetSize; length++)
        {
            if (TakeUnused(length) is { } found)
                return found;
        }

        return null;
    }

    private Ipv4Subnet? TakeUnused(int length) =>
        Take(length, [state.NodeIndex.Neighbourhoods, state.NodeIndex.UsedRanges]) ?? Take(length, [state.NodeIndex.UsedRanges]);

    private Ipv4Subnet? Take(int length, SubnetSet[] avoid)
    {
        var step = 1UL << (32 - length);
        foreach (var pool in ChosenRanges.Pools(state.Swarm!).Where(p => p.PrefixLength <= length))
        {
            for (ulong at = pool.Address; at <= pool.Last;)
            {
                var candidate = new Ipv4Subnet((uint)at, length);
                if (avoid.Append(taken).Select(set => set.FindOverlap(candidate)).FirstOrDefault(found => found is not null) is not { } met)
                {
                    taken = taken.With([candidate], 1);
                    return candidate;
                }

                at = Math.Max(at, met.Last / step * step) + step;
            }
        }

        return null;
    }
}
