using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Linux.Netlink;

/// <summary>The address family of an nf_tables table, <c>linux/netfilter.h</c> NFPROTO_*.</summary>
public enum NftFamily : byte
{
    /// <summary>IPv4 and IPv6.</summary>
    Inet = 1,

    Ipv4 = 2,

    /// <summary>Frames at one link.</summary>
    Netdev = 5,

    /// <summary>Frames between the ports of a bridge, and between a port and the host.</summary>
    Bridge = 7,

    Ipv6 = 10,
}

/// <summary>One nf_tables transaction on one table, applied completely or not at all, <c>linux/netfilter/nf_tables.h</c>.</summary>
public sealed partial class NftBatch(string table, NftFamily family = NftFamily.Ipv4)
{
    private const ushort Subsystem = 10 << 8;
    private const uint SetMap = 8;
    private const uint SetTimeout = 0x10;
    private const uint SetDynamic = 0x20;
    private const uint MaxDynamicSetSize = 65536;
    internal const uint TimeoutObject = 7;
    private const uint TypeProtocol = 12;
    private const uint TypePort = 13;
    private const uint TypeIpv4 = 7;
    private const uint TypeIpv6 = 8;
    private const uint TypeInteger = 4;
    private const uint TypeLinkIndex = 20;
    private const uint TypeVerdict = 0xffffff00;
    private const NetlinkFlags Create = NetlinkFlags.Request | NetlinkFlags.Create;

    private readonly NetlinkBatch batch = Start();
    private uint maps;

    public NftBatch(string table, AddressFamily family)
        : this(table, family.ToNft())
    {
    }

    /// <summary>The family of the addresses in sets and rules. IPv4 in a table that sees both families.</summary>
    public AddressFamily Addresses => family == NftFamily.Ipv6 ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork;

    /// <summary>The protocol of the batch's rules, without which the kernel refuses iptables' matches of ports.</summary>
    public byte? IptablesProtocol { get; init; }

    /// <summary>Ends the transaction and returns its requests.</summary>
    public NetlinkBatch Finish()
    {
        batch.Begin("commit nft transaction", 17, NetlinkFlags.Request);
        Header(0, 10);
        batch.End();
        return batch;
    }

    public void AddTable()
    {
        Begin($"add nft table {table}", 0, Create);
        batch.End();
    }

    /// <summary>A table that only the sending socket can change, and that the kernel deletes when that socket is closed.</summary>
    public void AddOwnedTable()
    {
        const uint owner = 2;
        Begin($"add nft table {table}", 0, Create);
        batch.AttributeBig32(2, owner);
        batch.End();
    }

    public void DeleteTable()
    {
        Begin($"delete nft table {table}", 2, NetlinkFlags.Request);
        batch.End();
    }

    public void AddBaseChain(string name, string type, NftHook hook, int priority, NftVerdict? policy = null)
    {
        Begin($"add nft chain {table} {name}", 3, Create);
        batch.Attribute(3, name);
        using (batch.Open(4, flagged: true))
        {
            batch.AttributeBig32(1, (uint)hook);
            batch.AttributeBig32(2, (uint)priority);
        }

        if (policy is { } verdict)
            batch.AttributeBig32(5, (uint)verdict);
        batch.Attribute(7, type);
        batch.End();
    }

    /// <summary>
    /// A chain for the first packet of each connection that leaves, after its destination was rewritten. Later packets skip chains of the
    /// type "nat", so it costs them nothing. It runs early, because a chain that rewrites the source is the last one of that type to run.
    /// </summary>
    public void AddFirstPacketChain(string name) => AddBaseChain(name, "nat", NftHook.PostRouting, -190);

    public void AddChain(string name)
    {
        Begin($"add nft chain {table} {name}", 3, Create);
        batch.Attribute(3, name);
        batch.End();
    }

    public void DeleteChain(string name)
    {
        Begin($"delete nft chain {table} {name}", 5, NetlinkFlags.Request);
        batch.Attribute(3, name);
        batch.End();
    }

    /// <summary>Removes every rule of the chain.</summary>
    public void FlushChain(string name)
    {
        Begin($"flush nft chain {table} {name}", 8, NetlinkFlags.Request);
        batch.Attribute(2, name);
        batch.End();
    }

    public void AddRule(string chain, Action<NftExpressions> expressions) => Rule(chain, comment: null, expressions, NetlinkFlags.Append);

    /// <summary>A rule that gives the packets that match a verdict.</summary>
    public void AddRule(string chain, NftVerdict verdict, Action<NftExpressions> match) => AddRule(chain, rule =>
    {
        match(rule);
        rule.Verdict(verdict);
    });

    /// <summary>Puts the rule before the chain's other rules, with a comment by which <see cref="NftDump.Rules"/> can find it.</summary>
    /// <param name="before">The handle of the rule that comes next; null: the first one.</param>
    public void InsertRule(string chain, string comment, Action<NftExpressions> expressions, ulong? before = null)
        => Rule(chain, comment, expressions, NetlinkFlags.None, before);

    /// <summary>The same, but puts the rule after the chain's other rules.</summary>
    public void AppendRule(string chain, string comment, Action<NftExpressions> expressions) =>
        Rule(chain, comment, expressions, NetlinkFlags.Append);

    public void DeleteRule(string chain, ulong handle)
    {
        Begin($"delete nft rule {table} {chain}", 8, NetlinkFlags.Request);
        batch.Attribute(2, chain);
        batch.AttributeBig64(3, handle);
        batch.End();
    }

    /// <summary>A map from protocol and port to a chain.</summary>
    public void AddPortMap(string name) => AddSet(name, SetMap, (TypeProtocol << 6) | TypePort, 8);

    /// <summary>A set of protocol and port.</summary>
    public void AddPortSet(string name) => AddSet(name, 0, (TypeProtocol << 6) | TypePort, 8);

    /// <summary>A set of address, protocol and port.</summary>
    public void AddAddressPortSet(string name) =>
        AddSet(name, 0, (TypeOf(Addresses) << 12) | (TypeProtocol << 6) | TypePort, LengthOf(Addresses) + 8);

    /// <summary>A set of addresses that rules fill. Its elements stay until they are deleted.</summary>
    public void AddDynamicAddressSet(string name) => AddSet(name, SetDynamic, TypeOf(Addresses), LengthOf(Addresses));

    /// <summary>A set of addresses that rules fill. Each element expires after the timeout.</summary>
    public void AddDynamicAddressSet(string name, TimeSpan time, AddressFamily? of = null) =>
        AddSet(name, SetTimeout | SetDynamic, TypeOf(of ?? Addresses), LengthOf(of ?? Addresses), time);

    /// <summary>The same for addresses with a port.</summary>
    public void AddDynamicAddressPortSet(string name, TimeSpan time) =>
        AddSet(name, SetTimeout | SetDynamic, (TypeOf(Addresses) << 6) | TypePort, LengthOf(Addresses) + 4, time);

    /// <summary>The same for pairs of links.</summary>
    public void AddDynamicLinkPairSet(string name, TimeSpan time) =>
        AddSet(name, SetTimeout | SetDynamic, (TypeLinkIndex << 6) | TypeLinkIndex, 8, time);

    /// <summary>A set of source and destination, each with its port. Rules may remove its elements.</summary>
    public void AddConnectionSet(string name)
    {
        var endpoint = (TypeOf(Addresses) << 6) | TypePort;
        AddSet(name, SetDynamic, (endpoint << 12) | endpoint, 2 * (LengthOf(Addresses) + 4));
    }

    public void AddConnectionElement(string set, IPEndPoint source, IPEndPoint destination) =>
        Element(12, Create, set, [.. Key(source), .. Key(destination)], goTo: null);

    /// <summary>A set of addresses.</summary>
    public void AddAddressSet(string name, AddressFamily? of = null) => AddSet(name, 0, TypeOf(of ?? Addresses), LengthOf(of ?? Addresses));

    /// <summary>
    /// Timeouts for TCP connections whose one side has finished: they stay for the given time. By default the kernel forgets them after a
    /// silent minute, and what the other side still has to send is lost.
    /// </summary>
    public void AddTimeouts(string name, TimeSpan halfClosed)
    {
        const ushort closeWait = 5;
        Begin($"add nft timeouts {table} {name}", 18, Create);
        batch.Attribute(2, name);
        batch.AttributeBig32(3, TimeoutObject);
        using (batch.Open(4, flagged: true))
        {
            batch.Attribute(1, [0, Addresses.Number()]);
            batch.Attribute8(2, NftExpressions.Tcp);
            using (batch.Open(3, flagged: true))
                batch.AttributeBig32(closeWait, (uint)halfClosed.TotalSeconds);
        }

        batch.End();
    }

    /// <summary>A map from address to a chain.</summary>
    public void AddAddressMap(string name) => AddSet(name, SetMap, TypeOf(Addresses), LengthOf(Addresses));

    public void AddPortElement(string set, byte protocol, int port, string? goTo) => Element(12, Create, set, Key(protocol, port), goTo);

    public void DeletePortElement(string set, byte protocol, int port) =>
        Element(14, NetlinkFlags.Request, set, Key(protocol, port), goTo: null);

    public void AddAddressPortElement(string set, IPAddress address, byte protocol, int port) =>
        Element(12, Create, set, [.. address.GetAddressBytes(), .. Key(protocol, port)], goTo: null);

    public void DeleteAddressPortElement(string set, IPAddress address, byte protocol, int port) =>
        Element(14, NetlinkFlags.Request, set, [.. address.GetAddressBytes(), .. Key(protocol, port)], goTo: null);

    public void AddAddressElement(string set, IPAddress address, string? goTo) => Element(12, Create, set, address.GetAddressBytes(), goTo);

    public void DeleteAddressElement(string set, IPAddress address) =>
        Element(14, NetlinkFlags.Request, set, address.GetAddressBytes(), goTo: null);

    /// <summary>Removes every element of the set.</summary>
    public void FlushSet(string name)
    {
        Begin($"flush nft set {table} {name}", 14, NetlinkFlags.Request);
        batch.Attribute(2, name);
        batch.End();
    }

    private static uint TypeOf(AddressFamily addresses) => addresses == AddressFamily.InterNetworkV6 ? TypeIpv6 : TypeIpv4;

    private static uint LengthOf(AddressFamily addresses) => addresses.Bits() / 8u;

    private static NetlinkBatch Start()
    {
        var started = new NetlinkBatch();
        started.Begin("begin nft transaction", 16, NetlinkFlags.Request);
        WriteHeader(started, 0, 10);
        started.End();
        return started;
    }

    private void Rule(string chain, string? comment, Action<NftExpressions> expressions, NetlinkFlags position, ulong? before = null)
    {
        Begin($"add nft rule to {table} {chain}", 6, Create | position);
        batch.Attribute(2, chain);
        using (batch.Open(4, flagged: true))
            expressions(new NftExpressions(batch, Addresses));
        if (IptablesProtocol is { } protocol)
        {
            using (batch.Open(5, flagged: true))
            {
                batch.AttributeBig32(1, protocol);
                batch.AttributeBig32(2, 0);
            }
        }

        if (before is { } next)
            batch.AttributeBig64(6, next);
        if (comment is not null)
        {
            // libnftnl's user data: type 0 is a comment, then its length with the zero that ends it.
            byte[] text = [.. System.Text.Encoding.ASCII.GetBytes(comment), 0];
            batch.Attribute(7, [0, (byte)text.Length, .. text]);
        }

        batch.End();
    }

    private void AddSet(string name, uint flags, uint keyType, uint keyLength, TimeSpan? timeout = null)
    {
        Begin($"add nft set {table} {name}", 9, Create);
        batch.Attribute(2, name);
        batch.AttributeBig32(3, flags);
        batch.AttributeBig32(4, keyType);
        batch.AttributeBig32(5, keyLength);
        if ((flags & SetMap) != 0)
        {
            batch.AttributeBig32(6, TypeVerdict);
            batch.AttributeBig32(7, 0);
        }

        if (timeout is { } time)
        {
            using (batch.Open(9, flagged: true))
                batch.AttributeBig32(1, MaxDynamicSetSize);
            batch.AttributeBig64(11, (ulong)time.TotalMilliseconds);
        }

        batch.AttributeBig32(10, ++maps);
        batch.End();
    }

    private static byte[] Key(byte protocol, int port) => [protocol, 0, 0, 0, (byte)(port >> 8), (byte)port, 0, 0];

    private static byte[] Key(IPEndPoint end) => [.. end.Address.GetAddressBytes(), (byte)(end.Port >> 8), (byte)end.Port, 0, 0];

    private void Element(ushort type, NetlinkFlags flags, string set, ReadOnlySpan<byte> key, string? goTo) =>
        Element(type, flags, set, key, goTo is null ? null : (NftVerdict.Goto, goTo));

    private void Element(ushort type, NetlinkFlags flags, string set, ReadOnlySpan<byte> key, (NftVerdict Kind, string Chain)? verdict)
    {
        Begin($"change nft set {table} {set}", type, flags);
        batch.Attribute(2, set);
        using (batch.Open(3, flagged: true))
        using (batch.Open(1, flagged: true))
        {
            using (batch.Open(1, flagged: true))
                batch.Attribute(1, key);
            if (verdict is var (kind, chain))
            {
                using (batch.Open(2, flagged: true))
                using (batch.Open(2, flagged: true))
                {
                    batch.AttributeBig32(1, unchecked((uint)(int)kind));
                    batch.Attribute(2, chain);
                }
            }
        }

        batch.End();
    }

    private void Begin(string operation, ushort type, NetlinkFlags flags)
    {
        batch.Begin(operation, (ushort)(Subsystem | type), flags);
        Header((byte)family, 0);
        batch.Attribute(1, table);
    }

    private void Header(byte protocol, ushort resource) => WriteHeader(batch, protocol, resource);

    // struct nfgenmsg; its last field is in network order.
    private static void WriteHeader(NetlinkBatch target, byte family, ushort resource)
    {
        target.UInt8(family);
        target.UInt8(0);
        target.UInt8((byte)(resource >> 8));
        target.UInt8((byte)resource);
    }
}
