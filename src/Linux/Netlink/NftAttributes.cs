using System.Buffers.Binary;

namespace Orchestrator.Linux.Netlink;

/// <summary>Finds attributes in the replies of nf_tables, whose numbers are in network order.</summary>
internal static class NftAttributes
{
    internal static uint? Number(ReadOnlySpan<byte> nested, ushort wanted) =>
        NetlinkReader.Find(nested, wanted) is { Length: 4 } value ? BinaryPrimitives.ReadUInt32BigEndian(value) : null;

    internal static string Text(ReadOnlySpan<byte> nested, ushort wanted) => NetlinkReader.Text(NetlinkReader.Find(nested, wanted));

    /// <summary>The bytes of a data attribute (NFTA_DATA_VALUE).</summary>
    internal static ReadOnlySpan<byte> Value(ReadOnlySpan<byte> nested, ushort wanted) =>
        NetlinkReader.Find(NetlinkReader.Find(nested, wanted), 1);

    /// <summary>The verdict of a data attribute (NFTA_DATA_VERDICT), and the chain of a jump or goto.</summary>
    internal static (NftVerdict? Verdict, string Target) Verdict(ReadOnlySpan<byte> nested, ushort wanted)
    {
        var verdict = NetlinkReader.Find(NetlinkReader.Find(nested, wanted), 2);
        return (Number(verdict, 1) is { } code ? (NftVerdict)unchecked((int)code) : null, Text(verdict, 2));
    }
}
