using System.Buffers.Binary;

namespace Orchestrator.Linux.Netlink;

/// <summary>Reads the counters in the rules of a table, <c>linux/netfilter/nf_tables.h</c>.</summary>
public static class NftCounters
{
    private const ushort NewRule = NftDump.Subsystem | 6;
    private const ushort GetRule = NftDump.Subsystem | 7;

    /// <summary>The packets that the rules of each chain have counted. A table that does not exist has no chains.</summary>
    public static Dictionary<string, long> ByChain(NetlinkSocket socket, NftFamily family, string table)
    {
        var batch = new NetlinkBatch();
        batch.Begin($"list nft counters of {table}", GetRule, NetlinkFlags.Request | NetlinkFlags.Dump);
        batch.UInt32((uint)family);
        batch.Attribute(1, table);
        batch.End();
        var found = new Dictionary<string, long>(StringComparer.Ordinal);
        socket.Query(batch, message =>
        {
            if (message.Type != NewRule || message.Body.Length < NftDump.GenericHeader)
                return;
            var rule = message.Body[NftDump.GenericHeader..];
            var expressions = new NetlinkReader(NetlinkReader.Find(rule, 4));
            while (expressions.NextAttribute(out _, out var expression))
            {
                if (NftAttributes.Text(expression, 1) != "counter")
                    continue;
                var chain = NftAttributes.Text(rule, 2);
                var packets = BinaryPrimitives.ReadInt64BigEndian(NetlinkReader.Find(NetlinkReader.Find(expression, 2), 2));
                found[chain] = found.GetValueOrDefault(chain) + packets;
            }
        });
        return found;
    }
}
