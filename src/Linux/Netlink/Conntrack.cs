using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using static Orchestrator.Linux.Netlink.NetlinkReader;

namespace Orchestrator.Linux.Netlink;

/// <summary>Lists and deletes conntrack entries, <c>linux/netfilter/nfnetlink_conntrack.h</c>.</summary>
public static class Conntrack
{
    private const ushort Subsystem = 1 << 8;
    internal const ushort New = Subsystem | 0;
    internal const ushort Get = Subsystem | 1;
    internal const ushort Delete = Subsystem | 2;
    private const string Listing = "/proc/thread-self/net/nf_conntrack";
    private const ushort GetStatistics = Subsystem | 5;
    internal const ushort TupleOriginal = 1;
    internal const ushort TupleReply = 2;
    private const ushort Status = 3;
    private const ushort Filter = 25;
    private const uint FilterSource = 1;
    private const uint FilterProtocol = 8;
    private const ushort StatusMask = 26;
    private const uint SeenReply = 2;
    internal const int GenericHeader = 4;
    private const ushort NestedFlag = 0x8000;

    /// <summary>
    /// A conntrack entry: the protocol, the original destination port, the source of replies, and whether a reply was seen.
    /// </summary>
    public readonly record struct Flow(byte Protocol, int OriginalPort, IPAddress ReplySource, bool HasReply);

    /// <summary>
    /// Removes the flows that the predicate selects, so that the rules decide again about the next packet. UDP needs this: a flow that
    /// never pauses would otherwise keep its first backend for ever.
    /// </summary>
    public static int Flush(NetlinkSocket socket, Predicate<Flow> pick, AddressFamily family = AddressFamily.InterNetwork) =>
        Flush(socket, family, pick, static _ => { });

    /// <summary>
    /// The same, but only for flows that never had a reply. These are few, while the others may be many, so the kernel selects them if it
    /// can.
    /// </summary>
    public static int FlushUnreplied(NetlinkSocket socket, Predicate<Flow> pick, AddressFamily family = AddressFamily.InterNetwork) =>
        Flush(socket, family, flow => !flow.HasReply && pick(flow), FilterUnreplied);

    /// <summary>
    /// Removes the protocol's flows whose reply source is the address. Use it for many namespaces: to list one namespace's flows, the
    /// kernel searches those of the whole machine under their locks. Here it selects the flows itself, which is a hundred times as fast.
    /// </summary>
    public static void FlushTo(NetlinkSocket socket, byte protocol, IPAddress replySource) =>
        FlushTo(socket, protocol, replySource, static _ => true, static _ => { });

    /// <summary>The same, but only for flows that never had a reply from the address.</summary>
    public static void FlushUnrepliedTo(NetlinkSocket socket, byte protocol, IPAddress replySource)
        => FlushTo(socket, protocol, replySource, static flow => !flow.HasReply, FilterUnreplied);

    /// <summary>
    /// Returns those of the addresses to which flows of the calling thread's namespace may lead. The kernel searches its whole table for
    /// each address that is flushed, but only once for all addresses here, and most containers have no flows to them.
    /// </summary>
    public static IEnumerable<IPAddress> Known(NetlinkSocket socket, IReadOnlyCollection<IPAddress> addresses)
    {
        const int many = 1000;
        var flows = addresses.Count == 0 ? 0 : Count(socket);
        if (flows == 0)
            return [];
        if (flows > many || !File.Exists(Listing))
            return addresses;
        var listed = File.ReadAllText(Listing);
        return addresses.Where(address => listed.Contains($"src={Listed(address)} ", StringComparison.Ordinal));
    }

    /// <summary>The listing writes all digits of an IPv6 address.</summary>
    private static string Listed(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork
        ? address.ToString()
        : string.Join(':', address.GetAddressBytes().Chunk(2).Select(group => Convert.ToHexStringLower(group)));

    private static void FlushTo(
        NetlinkSocket socket, byte protocol, IPAddress replySource, Predicate<Flow> pick, Action<NetlinkBatch> filter)
    {
        // The kernel's filter inverts the comparison of IPv6 addresses, and would select all other flows.
        if (replySource.AddressFamily == AddressFamily.InterNetworkV6)
        {
            Flush(socket, replySource.AddressFamily, LeadsThere, filter);
            return;
        }

        var forget = new NetlinkBatch();
        forget.Begin($"forget tracked connections to {replySource}", Delete, NetlinkFlags.Request);
        forget.UInt32(replySource.AddressFamily.Number());
        using (forget.Open(TupleReply, flagged: true))
        {
            using (forget.Open(1, flagged: true))
                forget.Attribute(1, replySource);
            using (forget.Open(2, flagged: true))
                forget.Attribute8(1, protocol);
        }

        using (forget.Open(Filter, flagged: true))
            forget.Attribute(2, FilterSource | FilterProtocol);
        filter(forget);
        forget.End();
        if (socket.TryExecute(forget) is not { } error)
            return;
        if (error.Errno != Errno.EINVAL)
            throw error;
        // An older kernel, which only accepts complete tuples.
        Flush(socket, LeadsThere);

        bool LeadsThere(Flow flow) => flow.Protocol == protocol && flow.ReplySource.Equals(replySource) && pick(flow);
    }

    private static void FilterUnreplied(NetlinkBatch request)
    {
        request.AttributeBig32(Status, 0);
        request.AttributeBig32(StatusMask, SeenReply);
    }

    /// <summary>The number of flows in the namespace.</summary>
    private static uint Count(NetlinkSocket socket)
    {
        var ask = new NetlinkBatch();
        ask.Begin("count tracked connections", GetStatistics, NetlinkFlags.Request);
        ask.UInt32(0);
        ask.End();
        var count = 0u;
        socket.Query(ask, message =>
        {
            if (message.Body.Length >= GenericHeader && Find(message.Body[GenericHeader..], 1) is { Length: 4 } value)
                count = BinaryPrimitives.ReadUInt32BigEndian(value);
        });
        return count;
    }

    private static int Flush(NetlinkSocket socket, AddressFamily family, Predicate<Flow> pick, Action<NetlinkBatch> filter)
    {
        var list = new NetlinkBatch();
        list.Begin("list tracked connections", Get, NetlinkFlags.Request | NetlinkFlags.Dump);
        list.UInt32(family.Number());
        filter(list);
        list.End();
        var picked = new List<byte[]>();
        socket.Query(list, message =>
        {
            if (message.Type == New && message.Body.Length >= GenericHeader
                && Read(message.Body[GenericHeader..], out var tuple) is { } flow && pick(flow))
                picked.Add(tuple.ToArray());
        });
        foreach (var tuple in picked)
        {
            var forget = new NetlinkBatch();
            forget.Begin("forget tracked connection", Delete, NetlinkFlags.Request);
            forget.UInt32(family.Number());
            forget.Attribute(TupleOriginal | NestedFlag, tuple);
            forget.End();
            if (socket.TryExecute(forget) is { Errno: not Errno.ENOENT } error)
                throw error;
        }

        return picked.Count;
    }

    public static Flow? Read(ReadOnlySpan<byte> body, out ReadOnlySpan<byte> original)
    {
        original = default;
        var (protocol, port) = ((byte)0, 0);
        IPAddress? replySource = null;
        var hasReply = false;
        var attributes = new NetlinkReader(body);
        while (attributes.NextAttribute(out var type, out var value))
        {
            if (type == TupleOriginal)
            {
                original = value;
                var l4 = Find(value, 2);
                protocol = Find(l4, 1) is { Length: >= 1 } number ? number[0] : (byte)0;
                port = Find(l4, 3) is { Length: >= 2 } destination ? BinaryPrimitives.ReadUInt16BigEndian(destination) : 0;
            }
            else if (type == TupleReply)
            {
                replySource = Address(Find(Find(value, 1), 1)) ?? Address(Find(Find(value, 1), 3));
            }
            else if (type == Status && value.Length == 4)
            {
                hasReply = (BinaryPrimitives.ReadUInt32BigEndian(value) & SeenReply) != 0;
            }
        }

        return replySource is null || original.IsEmpty ? null : new Flow(protocol, port, replySource, hasReply);
    }
}
