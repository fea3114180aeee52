using System.Collections.Immutable;
using System.Net.Sockets;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Model;

/// <summary>
/// Chooses the addresses of one network, for managers and hosts. It goes round-robin through the ranges of each family, so that a freed
/// address is used again as late as possible. The caller knows which addresses are in use. Immutable.
/// </summary>
public sealed record AddressAllocator
{
    public static AddressAllocator Empty { get; } = new();

    public ImmutableArray<IpSubnet> Subnets { get; private init; } = [];

    private ImmutableHashSet<InetAddress> Reserved { get; init; } = [];

    private Round V4 { get; init; } = new([], null);

    private Round V6 { get; init; } = new([], null);

    /// <summary>Adds a subnet.</summary>
    /// <param name="range">The part that is given out without a request; null: all of it.</param>
    /// <param name="reserved">The gateway, and other addresses that are never given out.</param>
    public AddressAllocator With(IpSubnet subnet, IpSubnet? range, IEnumerable<InetAddress> reserved)
    {
        var (first, last) = subnet.Hosts;
        if (range is { } part)
            (first, last) = (part.Address > first ? part.Address : first, part.Last < last ? part.Last : last);
        var wider = this with { Subnets = Subnets.Add(subnet), Reserved = Reserved.Union(reserved) };
        var round = RoundOf(subnet.Family);
        return first > last ? wider : wider.With(subnet.Family, round with { Ranges = round.Ranges.Add((first, last)) });
    }

    public bool Has(AddressFamily family) => Subnets.Any(subnet => subnet.Family == family);

    public IpSubnet? FindSubnet(InetAddress address)
    {
        foreach (var subnet in Subnets)
        {
            if (subnet.Contains(address))
                return subnet;
        }

        return null;
    }

    /// <summary>Whether a host can have the address, if it is not reserved.</summary>
    public bool IsHost(InetAddress address) => FindSubnet(address)?.IsHost(address) == true;

    public bool IsReserved(InetAddress address) => Reserved.Contains(address);

    /// <summary>The first free address of one round; null if every one is used.</summary>
    /// <param name="skipUsed">Returns a free address unchanged, and for a used one a higher address, up to the next free one.</param>
    public InetAddress? FindFree(AddressFamily family, Func<InetAddress, InetAddress> skipUsed)
    {
        var round = RoundOf(family);
        if (round.Ranges.IsEmpty)
            return null;
        var start = round.Start ?? round.Ranges[0].First;
        var at = round.IndexOf(start);
        var found = Search(start, round.Ranges[at].Last, skipUsed);
        for (var i = 1; found is null && i <= round.Ranges.Length; i++)
        {
            var (first, last) = round.Ranges[(at + i) % round.Ranges.Length];
            found = Search(first, i < round.Ranges.Length ? last : start, skipUsed);
        }

        return found;
    }

    /// <summary>Continues after an address that was given out. An address outside the ranges changes nothing.</summary>
    public AddressAllocator After(InetAddress address) => RoundOf(address.Family) is var round && round.Next(address) is { } next
        ? With(address.Family, round with { Start = next })
        : this;

    /// <summary>Goes back to an address that was not used after all, if it is the last that was given out.</summary>
    public AddressAllocator Undo(InetAddress address) =>
        RoundOf(address.Family) is { Start: { } start } round && round.Next(address) == start
            ? With(address.Family, round with { Start = address })
            : this;

    private Round RoundOf(AddressFamily family) => family == AddressFamily.InterNetworkV6 ? V6 : V4;

    private AddressAllocator With(AddressFamily family, Round round) =>
        family == AddressFamily.InterNetworkV6 ? this with { V6 = round } : this with { V4 = round };

    private InetAddress? Search(InetAddress first, InetAddress last, Func<InetAddress, InetAddress> skipUsed)
    {
        // The number after the highest address is 0.
        for (var at = first; at >= first && at <= last;)
        {
            var next = Reserved.Contains(at) ? at.Plus(1) : skipUsed(at);
            if (next == at)
                return at;
            at = next;
        }

        return null;
    }

    /// <summary>The ranges of one family, with both of their ends.</summary>
    /// <param name="Start">The address in one of them at which the next search begins; null: the first.</param>
    private readonly record struct Round(ImmutableArray<(InetAddress First, InetAddress Last)> Ranges, InetAddress? Start)
    {
        internal InetAddress? Next(InetAddress address) => IndexOf(address) is not (>= 0 and var at) ? null
            : address < Ranges[at].Last ? address.Plus(1)
            : Ranges[(at + 1) % Ranges.Length].First;

        internal int IndexOf(InetAddress address)
        {
            for (var i = 0; i < Ranges.Length; i++)
            {
                if (address >= Ranges[i].First && address <= Ranges[i].Last)
                    return i;
            }

            return -1;
        }
    }
}
