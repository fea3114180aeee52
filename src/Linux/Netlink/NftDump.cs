using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Orchestrator.Linux.Netlink;

/// <summary>A chain of any table. Hook and policy are null for a chain that is not attached to a hook.</summary>
public sealed record NftChainInfo(NftFamily Family, string Table, string Name, NftHook? Hook, NftVerdict? Policy);

/// <summary>A table of any program.</summary>
/// <param name="IsDormant">Its chains see no packets.</param>
/// <param name="HasOwner">The kernel lets only the process that created it change it.</param>
public sealed record NftTableInfo(NftFamily Family, string Name, bool IsDormant, bool HasOwner);

/// <summary>Reads chains and rules in nf_tables, also those of other programs, <c>linux/netfilter/nf_tables.h</c>.</summary>
public static class NftDump
{
    internal const ushort Subsystem = 10 << 8;
    internal const ushort NewElements = Subsystem | 12;
    internal const ushort GetElements = Subsystem | 13;
    internal const int GenericHeader = 4;
    private const ushort NewTable = Subsystem;
    private const ushort GetTable = Subsystem | 1;
    private const ushort NewChain = Subsystem | 3;
    private const ushort GetChain = Subsystem | 4;
    private const ushort NewRule = Subsystem | 6;
    private const ushort GetRule = Subsystem | 7;
    private const ushort NewGeneration = Subsystem | 15;
    private const ushort GetGeneration = Subsystem | 16;
    private const uint AnyFamily = 0;

    public static IReadOnlyList<NftTableInfo> Tables(NetlinkSocket socket) => socket.List(
        batch =>
        {
            batch.Begin("list nft tables", GetTable, NetlinkFlags.Request | NetlinkFlags.Dump);
            batch.UInt32(AnyFamily);
            batch.End();
        },
        message => message.Type == NewTable && message.Body.Length >= GenericHeader ? Table(message.Body) : null);

    /// <summary>The chains that see packets of the family.</summary>
    public static IReadOnlyList<NftChainInfo> Chains(NetlinkSocket socket, AddressFamily family = AddressFamily.InterNetwork)
    {
        var batch = new NetlinkBatch();
        batch.Begin("list nft chains", GetChain, NetlinkFlags.Request | NetlinkFlags.Dump);
        batch.UInt32(AnyFamily);
        batch.End();
        var found = new List<NftChainInfo>();
        socket.Query(batch, message =>
        {
            if (message.Type == NewChain && message.Body.Length >= GenericHeader
                && ((NftFamily)message.Body[0] == NftFamily.Inet || message.Body[0] == family.Number()))
                found.Add(Chain((NftFamily)message.Body[0], message.Body[GenericHeader..]));
        });
        return found;
    }

    public static IReadOnlyList<NftRuleInfo> Rules(NetlinkSocket socket, NftChainInfo chain)
    {
        var batch = new NetlinkBatch();
        batch.Begin($"list nft rules of {chain.Table} {chain.Name}", GetRule, NetlinkFlags.Request | NetlinkFlags.Dump);
        batch.UInt32((uint)chain.Family);
        batch.Attribute(1, chain.Table);
        batch.Attribute(2, chain.Name);
        batch.End();
        var found = new List<NftRuleInfo>();
        socket.Query(batch, message =>
        {
            if (message.Type == NewRule && message.Body.Length >= GenericHeader)
                found.Add(Rule(message.Body[GenericHeader..], chain.Family));
        });
        return found;
    }

    /// <summary>The name of the table that a notification concerns; empty for one about a whole transaction.</summary>
    public static string TableOf(NetlinkReader.Message message) => message.Type == NewGeneration || message.Body.Length < GenericHeader
        ? ""
        : NetlinkReader.Text(NetlinkReader.Find(message.Body[GenericHeader..], 1));

    /// <summary>A number that grows with every change of any rule in the network namespace.</summary>
    public static uint Generation(NetlinkSocket socket)
    {
        var batch = new NetlinkBatch();
        batch.Begin("read the generation of the nft rules", GetGeneration, NetlinkFlags.Request);
        batch.UInt32(AnyFamily);
        batch.End();
        var generation = 0u;
        socket.Query(batch, message =>
        {
            if (message.Type != NewGeneration || message.Body.Length < GenericHeader)
                return;
            var attributes = new NetlinkReader(message.Body[GenericHeader..]);
            while (attributes.NextAttribute(out var type, out var value))
            {
                if (type == 1 && value.Length == 4)
                    generation = BinaryPrimitives.ReadUInt32BigEndian(value);
            }
        });
        return generation;
    }

    /// <summary>The addresses in a set whose elements expire, each with its remaining time.</summary>
    public static IReadOnlyList<(IPAddress Address, TimeSpan Left)> DynamicElements(
        NetlinkSocket socket, NftFamily family, string table, string set)
    {
        var batch = new NetlinkBatch();
        batch.Begin($"list nft set {table} {set}", GetElements, NetlinkFlags.Request | NetlinkFlags.Dump);
        batch.UInt32((uint)family);
        batch.Attribute(1, table);
        batch.Attribute(2, set);
        batch.End();
        var found = new List<(IPAddress, TimeSpan)>();
        socket.Query(batch, message =>
        {
            if (message.Type != NewElements || message.Body.Length < GenericHeader)
                return;
            var attributes = new NetlinkReader(message.Body[GenericHeader..]);
            while (attributes.NextAttribute(out var type, out var list))
            {
                if (type == 3)
                    Elements(list, found);
            }
        });
        return found;
    }

    private static void Elements(ReadOnlySpan<byte> list, List<(IPAddress, TimeSpan)> found)
    {
        var elements = new NetlinkReader(list);
        while (elements.NextAttribute(out _, out var element))
        {
            IPAddress? address = null;
            var left = 0UL;
            var attributes = new NetlinkReader(element);
            while (attributes.NextAttribute(out var type, out var value))
            {
                if (type == 1 && value.Length is 8 or 20)
                    address = new IPAddress(value[4..]); // one attribute with the value
                else if (type == 5 && value.Length == 8)
                    left = BinaryPrimitives.ReadUInt64BigEndian(value);
            }

            if (address is not null)
                found.Add((address, TimeSpan.FromMilliseconds(left)));
        }
    }

    private static NftTableInfo Table(ReadOnlySpan<byte> body)
    {
        var flags = NftAttributes.Number(body[GenericHeader..], 2) ?? 0;
        return new((NftFamily)body[0], NftAttributes.Text(body[GenericHeader..], 1), (flags & 1) != 0, (flags & 2) != 0);
    }

    private static NftChainInfo Chain(NftFamily family, ReadOnlySpan<byte> body)
    {
        var (table, name) = ("", "");
        NftHook? hook = null;
        NftVerdict? policy = null;
        var attributes = new NetlinkReader(body);
        while (attributes.NextAttribute(out var type, out var value))
        {
            switch (type)
            {
                case 1: table = NetlinkReader.Text(value); break;
                case 3: name = NetlinkReader.Text(value); break;
                case 4: hook = Hook(value); break;
                case 5 when value.Length == 4: policy = (NftVerdict)BinaryPrimitives.ReadInt32BigEndian(value); break;
                default: break;
            }
        }

        return new NftChainInfo(family, table, name, hook, policy);
    }

    private static NftHook? Hook(ReadOnlySpan<byte> nested)
    {
        var attributes = new NetlinkReader(nested);
        while (attributes.NextAttribute(out var type, out var value))
        {
            if (type == 1 && value.Length == 4)
                return (NftHook)BinaryPrimitives.ReadUInt32BigEndian(value);
        }

        return null;
    }

    private static NftRuleInfo Rule(ReadOnlySpan<byte> body, NftFamily family)
    {
        var (handle, comment) = (0UL, "");
        var expressions = default(ReadOnlySpan<byte>);
        var attributes = new NetlinkReader(body);
        while (attributes.NextAttribute(out var type, out var value))
        {
            if (type == 3 && value.Length == 8)
                handle = BinaryPrimitives.ReadUInt64BigEndian(value);
            else if (type == 4)
                expressions = value;
            // libnftnl's user data of a rule: type 0 is the comment, then its length, then text with a zero.
            else if (type == 7 && value.Length > 2 && value[0] == 0)
                comment = Encoding.UTF8.GetString(value.Slice(2, Math.Min(value[1], value.Length - 2))).TrimEnd('\0');
        }

        var rule = NftRuleReader.Read(expressions, family);
        return rule with { Handle = handle, Comment = comment.Length > 0 ? comment : rule.Comment };
    }
}
