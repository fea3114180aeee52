using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Networking;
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
        state.Networks.Values.Concat(state.LeavingNetworks.Values).SelectMany(n => n.Ipam.Config).Select(c => IpSubnet.Parse(c.Subnet))
            .OfType<IpSubnet>(),
        1);

    /// <summary>
    /// Takes a range of the size that a network starts with. If hosts use a part of every free range, the network will work only on the
    /// other hosts.
    /// </summary>
    internal IpSubnet? Take() => TakeUnused() ?? Take(subnetSize, []);

    /// <summary>As <see cref="Take()"/>, but only a range that every host can have.</summary>
    internal IpSubnet? TakeUnused() => TakeUnused(subnetSize);

    /// <summary>Takes an IPv6 subnet from the cluster's own prefix of unique local addresses.</summary>
    internal IpSubnet? TakeUniqueLocal()
    {
        for (var index = 0; index <= ushort.MaxValue; index++)
        {
            var candidate = IpSubnet.UniqueLocal(state.Swarm!.Id, (ushort)index);
            if (taken.FindOverlap(candidate) is not null)
                continue;
            taken = taken.With([candidate], 1);
            return candidate;
        }

        return null;
    }

    /// <summary>Takes a further range for a network: twice the size of its largest one, or the largest that is free.</summary>
    internal IpSubnet? TakeAfter(IEnumerable<IpSubnet> have)
    {
        var widest = have.Min(s => s.PrefixLength);
        for (var length = Math.Max(widest - 1, 8); length <= subnetSize; length++)
        {
            if (TakeUnused(length) is { } found)
                return found;
        }

        return null;
    }

    private IpSubnet? TakeUnused(int length) =>
        Take(length, [state.NodeIndex.Neighbourhoods, state.NodeIndex.UsedRanges]) ?? Take(length, [state.NodeIndex.UsedRanges]);

    private IpSubnet? Take(int length, SubnetSet[] avoid)
    {
        foreach (var pool in ChosenRanges.Pools(state.Swarm!).Where(p => p.PrefixLength <= length))
        {
            for (var at = pool.Address; pool.Contains(at);)
            {
                var candidate = new IpSubnet(at, length);
                if (avoid.Append(taken).Select(set => set.FindOverlap(candidate)).FirstOrDefault(found => found is not null) is not { } met)
                {
                    taken = taken.With([candidate], 1);
                    return candidate;
                }

                at = (met.Contains(candidate) ? met : candidate).Last.Plus(1);
            }
        }

        return null;
    }
}
