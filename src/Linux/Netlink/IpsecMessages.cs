using System.Buffers.Binary;
using System.Net;
using System.Text;

namespace Orchestrator.Linux.Netlink;

/// <summary>
/// An IPsec security association: one direction of an encrypted connection between two hosts (RFC 4303). Compared by value, the key
/// included.
/// </summary>
/// <param name="Index">The number in each packet by which the receiver finds the key (SPI). Numbers up to 255 are reserved.</param>
/// <param name="Key">A key of 32 bytes for AES-GCM and 4 bytes of salt (RFC 4106), in hexadecimal digits.</param>
public sealed record SecurityAssociation(IPAddress Source, IPAddress Destination, uint Index, string Key)
{
    /// <summary>Without the key.</summary>
    public override string ToString() => $"{Source} to {Destination}";
}

/// <summary>An IPsec policy that requires encryption for datagrams to a UDP port. Without an association the kernel drops them.</summary>
/// <param name="Local">The source of outgoing datagrams; null: any.</param>
/// <param name="Peer">Their destination; null: any.</param>
public sealed record SecurityPolicy(int Port, bool IsOutbound, IPAddress? Local = null, IPAddress? Peer = null);

/// <summary>
/// Requests to the kernel's IPsec (NETLINK_XFRM, linux/xfrm.h): datagrams to one UDP port are encrypted between hosts, in transport mode.
/// </summary>
/// <remarks>
/// A new association counts its packets from 1, and the other host drops numbers that it has seen (RFC 4303, section 3.4.3). So an
/// association that was deleted must not be created again with the same key.
/// </remarks>
public static class IpsecMessages
{
    private const ushort NewAssociation = 0x10;
    private const ushort DeleteAssociation = 0x11;
    private const ushort GetAssociation = 0x12;
    private const ushort DeletePolicy = 0x14;
    private const ushort GetPolicy = 0x15;
    private const ushort NewPolicy = 0x13; // in replies only
    private const ushort UpdatePolicy = 0x19; // creates it, too

    private const ushort Templates = 5;
    private const ushort Aead = 18;
    private const ushort ReplayWindow = 23;

    private const ushort Ipv4 = 2;
    private const byte Udp = 17;
    private const byte Esp = 50;
    private const byte ExtendedNumbers = 128;
    private const int SelectorLength = 56;
    private const int LifetimeLength = 96;
    private const int NameLength = 64;
    private const int TagBits = 128;

    /// <summary>The packets that may arrive out of order, in words of 32.</summary>
    private const int WindowWords = 32;

    private const string Cipher = "rfc4106(gcm(aes))";

    /// <summary>Marks the entries of orch ("orch" in ASCII), so that it does not change those of other programs.</summary>
    private const uint Owner = 0x6f726368;

    /// <summary>Creates the policy, or replaces the one with the same selector.</summary>
    public static void Add(this NetlinkBatch batch, SecurityPolicy policy)
    {
        batch.Begin($"require encryption for UDP port {policy.Port}", UpdatePolicy, NetlinkFlags.Request);
        batch.Selector(policy);
        batch.Lifetime();
        batch.UInt32(0); // priority: before all others
        batch.UInt32(0);
        batch.UInt8(policy.IsOutbound ? (byte)1 : (byte)0);
        batch.Zeros(7); // allow, no flags, padding
        var template = new byte[64];
        template[20] = Esp;
        BinaryPrimitives.WriteUInt16LittleEndian(template.AsSpan(24), Ipv4);
        BinaryPrimitives.WriteUInt32LittleEndian(template.AsSpan(44), Owner);
        template.AsSpan(52).Fill(0xff); // any algorithm
        batch.Attribute(Templates, template);
        batch.End();
    }

    public static void Delete(this NetlinkBatch batch, SecurityPolicy policy)
    {
        batch.Begin($"no longer require encryption for UDP port {policy.Port}", DeletePolicy, NetlinkFlags.Request);
        batch.Selector(policy);
        batch.UInt32(0);
        batch.UInt8(policy.IsOutbound ? (byte)1 : (byte)0);
        batch.Zeros(3);
        batch.End();
    }

    public static void Add(this NetlinkBatch batch, SecurityAssociation association)
    {
        batch.Begin($"encrypt from {association}", NewAssociation, NetlinkFlags.Request | NetlinkFlags.Create | NetlinkFlags.Exclusive);
        batch.Zeros(SelectorLength); // the policies select the packets
        batch.Identity(association);
        batch.Address(association.Source);
        batch.Lifetime();
        batch.Zeros(12);
        batch.UInt32(0);
        batch.UInt32(Owner);
        batch.UInt16(Ipv4);
        batch.UInt8(0); // transport mode
        batch.UInt8(0); // the window is an attribute
        batch.UInt8(ExtendedNumbers);
        batch.Zeros(7);
        var key = Convert.FromHexString(association.Key);
        var cipher = new byte[NameLength + 8 + key.Length];
        Encoding.ASCII.GetBytes(Cipher, cipher);
        BinaryPrimitives.WriteInt32LittleEndian(cipher.AsSpan(NameLength), key.Length * 8);
        BinaryPrimitives.WriteInt32LittleEndian(cipher.AsSpan(NameLength + 4), TagBits);
        key.CopyTo(cipher, NameLength + 8);
        batch.Attribute(Aead, cipher);
        var window = new byte[(6 + WindowWords) * sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(window, WindowWords);
        BinaryPrimitives.WriteInt32LittleEndian(window.AsSpan(20), WindowWords * 32);
        batch.Attribute(ReplayWindow, window);
        batch.End();
    }

    public static void Delete(this NetlinkBatch batch, SecurityAssociation association)
    {
        batch.Begin($"stop encrypting from {association}", DeleteAssociation, NetlinkFlags.Request);
        batch.Address(association.Destination);
        batch.Number(association.Index);
        batch.UInt16(Ipv4);
        batch.UInt8(Esp);
        batch.Zeros(1);
        batch.End();
    }

    public static void DumpAssociations(NetlinkBatch batch)
    {
        batch.Begin("list the encrypted connections", GetAssociation, NetlinkFlags.Request | NetlinkFlags.Dump);
        batch.End();
    }

    public static void DumpPolicies(NetlinkBatch batch)
    {
        batch.Begin("list the ports that require encryption", GetPolicy, NetlinkFlags.Request | NetlinkFlags.Dump);
        batch.End();
    }

    /// <summary>Reads a policy that orch has made; null for those of others.</summary>
    public static SecurityPolicy? ReadPolicy(NetlinkReader.Message message)
    {
        const int source = 16, port = 32, prefixLengths = 42, direction = SelectorLength + LifetimeLength + 8, length = direction + 8;
        const int owner = 44;
        var body = message.Body;
        if (message.Type is not (NewPolicy or UpdatePolicy) || body.Length < length
            || NetlinkReader.Find(body[length..], Templates) is not { Length: >= owner + 4 } template
            || BinaryPrimitives.ReadUInt32LittleEndian(template[owner..]) != Owner)
            return null;
        return new(
            BinaryPrimitives.ReadUInt16BigEndian(body[port..]), IsOutbound: body[direction] == 1,
            body[prefixLengths + 1] == 0 ? null : new IPAddress(body.Slice(source, 4)),
            body[prefixLengths] == 0 ? null : new IPAddress(body[..4]));
    }

    /// <summary>
    /// Reads an association that orch has made; null for those of others. The key is empty if the kernel hides it (kernel_lockdown(7)).
    /// </summary>
    public static SecurityAssociation? ReadAssociation(NetlinkReader.Message message)
    {
        const int identity = SelectorLength, source = identity + 24, owner = source + 16 + LifetimeLength + 16, length = owner + 16;
        var body = message.Body;
        if (message.Type != NewAssociation || body.Length < length || BinaryPrimitives.ReadUInt32LittleEndian(body[owner..]) != Owner
            || NetlinkReader.Find(body[length..], Aead) is not { Length: > NameLength + 8 } cipher)
            return null;
        var key = cipher[(NameLength + 8)..];
        return new(
            new(body.Slice(source, 4)), new(body.Slice(identity, 4)), BinaryPrimitives.ReadUInt32BigEndian(body[(identity + 16)..]),
            key.ContainsAnyExcept((byte)0) ? Convert.ToHexString(key) : "");
    }

    /// <summary>struct xfrm_selector.</summary>
    private static void Selector(this NetlinkBatch batch, SecurityPolicy policy)
    {
        batch.Address(policy.Peer ?? IPAddress.Any);
        batch.Address(policy.Local ?? IPAddress.Any);
        batch.UInt16(BinaryPrimitives.ReverseEndianness((ushort)policy.Port));
        batch.UInt16(0xffff);
        batch.UInt32(0);
        batch.UInt16(Ipv4);
        batch.UInt8(policy.Peer is null ? (byte)0 : (byte)32);
        batch.UInt8(policy.Local is null ? (byte)0 : (byte)32);
        batch.UInt8(Udp);
        batch.Zeros(11);
    }

    /// <summary>struct xfrm_id.</summary>
    private static void Identity(this NetlinkBatch batch, SecurityAssociation association)
    {
        batch.Address(association.Destination);
        batch.Number(association.Index);
        batch.UInt8(Esp);
        batch.Zeros(3);
    }

    /// <summary>struct xfrm_lifetime_cfg and xfrm_lifetime_cur: no limit of bytes, packets or time.</summary>
    private static void Lifetime(this NetlinkBatch batch)
    {
        for (var i = 0; i < 8; i++)
            batch.UInt32(uint.MaxValue);
        batch.Zeros(LifetimeLength - 32);
    }

    private static void Address(this NetlinkBatch batch, IPAddress address)
    {
        foreach (var part in address.GetAddressBytes())
            batch.UInt8(part);
        batch.Zeros(12);
    }

    private static void Number(this NetlinkBatch batch, uint number) => batch.UInt32(BinaryPrimitives.ReverseEndianness(number));

    private static void Zeros(this NetlinkBatch batch, int count)
    {
        for (var i = 0; i < count; i++)
            batch.UInt8(0);
    }
}
