using System.Collections.Immutable;
using static Orchestrator.Linux.Netlink.NftAttributes;

namespace Orchestrator.Linux.Netlink;

/// <summary>An element of a set, or of a map of verdicts.</summary>
/// <param name="Key">Empty for the element that matches every other key.</param>
/// <param name="EndsInterval">The key is the first one after an interval.</param>
/// <param name="Target">The chain of a jump or goto.</param>
public sealed record NftElement(ImmutableArray<byte> Key, bool EndsInterval = false, NftVerdict? Verdict = null, string Target = "");

/// <summary>A set or a map of verdicts of any table, <c>linux/netfilter/nf_tables.h</c>.</summary>
public sealed record NftSet(bool HasIntervals, ImmutableArray<NftElement> Elements)
{
    private const ushort NewSet = NftDump.Subsystem | 9;
    private const ushort GetSet = NftDump.Subsystem | 10;
    private const uint Intervals = 4;
    private const uint TimeoutOrDynamic = 0x10 | 0x20;
    private const uint IntervalEnd = 1;

    /// <summary>Reads a set of the chain's table. Null: its elements come and go by themselves, or it no longer exists.</summary>
    public static NftSet? Read(NetlinkSocket socket, NftChainInfo chain, string name)
    {
        try
        {
            var flags = 0u;
            socket.Query(Request(GetSet, NetlinkFlags.Request, chain, name), message =>
            {
                if (message.Type == NewSet && message.Body.Length >= NftDump.GenericHeader)
                    flags = Number(message.Body[NftDump.GenericHeader..], 3) ?? 0;
            });
            return (flags & TimeoutOrDynamic) == 0 ? new((flags & Intervals) != 0, ReadElements(socket, chain, name)) : null;
        }
        catch (LinuxException removed) when (removed.Errno == Errno.ENOENT)
        {
            return null;
        }
    }

    /// <summary>Returns the element that the kernel finds for the key, or null if no element matches.</summary>
    public NftElement? Lookup(ReadOnlySpan<byte> key)
    {
        NftElement? nearest = null;
        foreach (var element in Elements)
        {
            if (element.Key.IsEmpty || element.Key.Length > key.Length)
                continue;
            var order = element.Key.AsSpan().SequenceCompareTo(key[..element.Key.Length]);
            if (order == 0 && !element.EndsInterval)
                return element;

            // Where one interval ends and the next begins, the beginning counts.
            var nearer = nearest is null ? 1 : element.Key.AsSpan().SequenceCompareTo(nearest.Key.AsSpan());
            if (HasIntervals && order <= 0 && (nearer > 0 || (nearer == 0 && !element.EndsInterval)))
                nearest = element;
        }

        return nearest is { EndsInterval: false } ? nearest : Elements.FirstOrDefault(element => element.Key.IsEmpty);
    }

    /// <summary>The keys of each element in ascending order, without the element that matches every other key.</summary>
    public IEnumerable<(NftRange Range, NftElement Element)> ListRanges()
    {
        // Where one interval ends and the next begins, the end comes first.
        var sorted = Elements.Where(element => !element.Key.IsEmpty)
            .OrderBy(element => Convert.ToHexString(element.Key.AsSpan()), StringComparer.Ordinal).ThenBy(element => !element.EndsInterval)
            .ToList();
        foreach (var (index, element) in sorted.Index().Where(one => !one.Item.EndsInterval))
        {
            // An interval without an end reaches the highest key, which precedes zero.
            var end = index + 1 < sorted.Count ? sorted[index + 1].Key : [.. new byte[element.Key.Length]];
            yield return (new(element.Key, HasIntervals ? Preceding(end) : element.Key), element);
        }
    }

    private static ImmutableArray<byte> Preceding(ImmutableArray<byte> key)
    {
        var bytes = key.ToArray();
        var borrows = true;
        for (var i = bytes.Length - 1; i >= 0 && borrows; i--)
            borrows = unchecked(bytes[i]--) == 0;
        return [.. bytes];
    }

    private static ImmutableArray<NftElement> ReadElements(NetlinkSocket socket, NftChainInfo chain, string name)
    {
        var found = ImmutableArray.CreateBuilder<NftElement>();
        socket.Query(Request(NftDump.GetElements, NetlinkFlags.Request | NetlinkFlags.Dump, chain, name), message =>
        {
            if (message.Type != NftDump.NewElements || message.Body.Length < NftDump.GenericHeader)
                return;
            var elements = new NetlinkReader(NetlinkReader.Find(message.Body[NftDump.GenericHeader..], 3));
            while (elements.NextAttribute(out _, out var element))
            {
                var (verdict, target) = Verdict(element, 2);
                found.Add(new([.. Value(element, 1)], ((Number(element, 3) ?? 0) & IntervalEnd) != 0, verdict, target));
            }
        });
        return found.ToImmutable();
    }

    private static NetlinkBatch Request(ushort type, NetlinkFlags flags, NftChainInfo chain, string name)
    {
        var batch = new NetlinkBatch();
        batch.Begin($"read nft set {chain.Table} {name}", type, flags);
        batch.UInt32((uint)chain.Family);
        batch.Attribute(1, chain.Table);
        batch.Attribute(2, name);
        batch.End();
        return batch;
    }
}
