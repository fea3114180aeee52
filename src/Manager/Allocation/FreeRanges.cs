using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Allocation;

/// <summary>The ranges of the default address pools that no network has yet. Used for one plan.</summary>
/// <param name="swarm">Defines the pools and the size of a subnet.</param>
/// <param name="taken">Subnets of networks.</param>
/// <param name="used">Ranges that hosts use themselves: a network there would not work on every host.</param>
/// <param name="near">Ranges around the hosts' addresses. The next host, or another machine of the same network, is probably there, also if
/// no host has a route to all of it.</param>
internal sealed class FreeRanges(Swarm swarm, IEnumerable<Ipv4Subnet> taken, IEnumerable<Ipv4Subnet> used, IEnumerable<Ipv4Subnet> near)
{
    /// <summary>The usual size of a cloud's network.</summary>
    private const string Neighbourhood = "/16";

    private readonly List<Ipv4Subnet> taken = [.. taken];
    private readonly List<Ipv4Subnet> used = [.. used.Distinct()];
    private readonly List<Ipv4Subnet> near = [.. near.Distinct()];

    internal static FreeRanges Build(ClusterState state)
    {
        var hosts = state.Nodes.Values.SelectMany(n => new[] { n.Status.Addr, n.DataPathAddr })
            .Where(a => Ipv4Subnet.ParseAddress(a) is not null).Distinct(StringComparer.Ordinal).ToList();
        return new(
            state.Swarm!,
            state.Networks.Values.Concat(state.LeavingNetworks.Values).SelectMany(n => n.Ipam.Config)
                .Select(c => Ipv4Subnet.Parse(c.Subnet)).OfType<Ipv4Subnet>(),
            state.Nodes.Values.SelectMany(n => n.Description?.UsedRanges ?? []).Select(r => Ipv4Subnet.Parse(r.Subnet))
                .Concat(hosts.Select(a => Ipv4Subnet.Parse(a + "/32"))).OfType<Ipv4Subnet>(),
            hosts.Select(a => Ipv4Subnet.FromHostAddress(a + Neighbourhood)).OfType<Ipv4Subnet>());
    }

    internal bool IsUsed(Ipv4Subnet subnet) => used.Exists(u => u.Overlaps(subnet));

    /// <summary>
    /// Takes a range of the size that a network starts with. If hosts use a part of every free range, the network will work only on the
    /// other hosts.
    /// </summary>
    internal Ipv4Subnet? Take() => TakeUnused() ?? Take((int)swarm.SubnetSize, taken);

    /// <summary>As <see cref="Take()"/>, but only a range that every host can have.</summary>
    internal Ipv4Subnet? TakeUnused() => TakeUnused((int)swarm.SubnetSize);

    /// <summary>Takes a further range for a network: twice the size of its largest one, or the largest that is free.</summary>
    internal Ipv4Subnet? TakeAfter(IEnumerable<Ipv4Subnet> have)
    {
        var widest = have.Min(s => s.PrefixLength);
        for (var length = Math.Max(widest - 1, 8); length <= (int)swarm.SubnetSize; length++)
        {
            if (TakeUnused(length) is { } found)
                return found;
        }

        return null;
    }

    private Ipv4Subnet? TakeUnused(int length) => Take(length, [.. taken, .. used, .. near]) ?? Take(length, [.. taken, .. used]);

    private Ipv4Subnet? Take(int length, List<Ipv4Subnet> avoid)
    {
        var step = 1UL << (32 - length);
        foreach (var pool in ChosenRanges.Pools(swarm).Where(p => p.PrefixLength <= length))
        {
            for (ulong at = pool.Address; at <= pool.Last;)
            {
                var candidate = new Ipv4Subnet((uint)at, length);
                var met = avoid.FindIndex(t => t.Overlaps(candidate));
                if (met < 0)
                {
                    taken.Add(candidate);
                    return candidate;
                }

                at = Math.Max(at, avoid[met].Last / step * step) + step;
            }
        }

        return null;
    }
}
