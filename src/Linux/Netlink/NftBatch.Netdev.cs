namespace Orchestrator.Linux.Netlink;

/// <summary>The type of the keys or values of a map, by the numbers of nft(8).</summary>
public enum NftDataType : uint
{
    Ipv4Address = 7,
    Ipv6Address = 8,
    Mac = 9,

    /// <summary>In host byte order.</summary>
    LinkIndex = 20,
}

/// <summary>Chains for tables of the family <see cref="NftFamily.Netdev"/>, and sets and maps of any key.</summary>
public sealed partial class NftBatch
{
    /// <summary>A chain for the frames that arrive at a link, before a bridge or the IP stack sees them.</summary>
    public void AddIngressChain(string name, string link)
    {
        Begin($"add nft chain {table} {name} on {link}", 3, Create);
        batch.Attribute(3, name);
        using (batch.Open(4, flagged: true))
        {
            batch.AttributeBig32(1, 0);
            batch.AttributeBig32(2, 0);
            batch.Attribute(3, link);
        }

        batch.Attribute(7, "filter");
        batch.End();
    }

    /// <summary>Deletes the chain with its rules, whether or not it exists: some kernels delete it with its link.</summary>
    public void DeleteIngressChain(string name)
    {
        AddChain(name);
        FlushChain(name);
        DeleteChain(name);
    }

    /// <summary>A map whose values are data, not verdicts.</summary>
    public void AddDataMap(string name, NftDataType key, NftDataType value)
    {
        Begin($"add nft map {table} {name}", 9, Create);
        batch.Attribute(2, name);
        batch.AttributeBig32(3, SetMap);
        batch.AttributeBig32(4, (uint)key);
        batch.AttributeBig32(5, Length(key));
        batch.AttributeBig32(6, (uint)value);
        batch.AttributeBig32(7, Length(value));
        batch.AttributeBig32(10, ++maps);
        // libnftnl's user data: the byte order of values (type 1, length 4) is host order (1) or network order (2).
        batch.Attribute(13, [1, 4, value == NftDataType.LinkIndex ? (byte)1 : (byte)2, 0, 0, 0]);
        batch.End();

        static uint Length(NftDataType type) => type switch { NftDataType.Mac => 6, NftDataType.Ipv6Address => 16, _ => 4 };
    }

    /// <summary>A map from address to address.</summary>
    public void AddRewriteMap(string name) => AddDataMap(name, (NftDataType)TypeOf(Addresses), (NftDataType)TypeOf(Addresses));

    /// <summary>A set of any key, for <see cref="NftKeyExpressions"/>.</summary>
    public void AddSet(NftKeySet set)
    {
        const uint maxFlows = 1 << 18;
        Begin($"add nft set {table} {set.Name}", 9, Create);
        batch.Attribute(2, set.Name);
        batch.AttributeBig32(3, (set.IsVerdictMap ? SetMap : 0) | (set.Timeout is null ? 0 : SetTimeout | SetDynamic));
        batch.AttributeBig32(4, set.Key.Aggregate(0u, (type, part) => (type << 6) | part.DataType(set.Family)));
        batch.AttributeBig32(5, (uint)set.Key.Sum(part => NftKeys.Padded(part.Length(set.Family))));
        if (set.IsVerdictMap)
        {
            batch.AttributeBig32(6, TypeVerdict);
            batch.AttributeBig32(7, 0);
        }

        if (set.Timeout is { } time)
        {
            using (batch.Open(9, flagged: true))
                batch.AttributeBig32(1, maxFlows);
            batch.AttributeBig64(11, (ulong)time.TotalMilliseconds);
        }

        batch.AttributeBig32(10, ++maps);
        if (set.Key is [NftKey.InputName or NftKey.OutputName])
            batch.Attribute(13, [0, 4, 1, 0, 0, 0]); // libnftnl's user data: the keys have host order, or nft prints no names
        batch.End();
    }

    /// <param name="jump">The chain of an element in a map of verdicts.</param>
    public void AddElement(string set, ReadOnlySpan<byte> key, string? jump) =>
        Element(12, Create, set, key, jump is null ? null : (NftVerdict.Jump, jump));

    /// <summary>Deletes a set or map that no rule uses, with its elements.</summary>
    public void DeleteDataMap(string name)
    {
        Begin($"delete nft map {table} {name}", 11, NetlinkFlags.Request);
        batch.Attribute(2, name);
        batch.End();
    }

    public void AddDataElement(string map, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        Begin($"change nft map {table} {map}", 12, Create);
        batch.Attribute(2, map);
        using (batch.Open(3, flagged: true))
            WriteDataElement(key, value);
        batch.End();
    }

    public void DeleteDataElement(string map, ReadOnlySpan<byte> key) => Element(14, NetlinkFlags.Request, map, key, goTo: null);

    private void WriteDataElement(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        using (batch.Open(1, flagged: true))
        {
            using (batch.Open(1, flagged: true))
                batch.Attribute(1, key);
            using (batch.Open(2, flagged: true))
                batch.Attribute(1, value);
        }
    }
}
