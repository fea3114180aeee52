using System.Net;

namespace Orchestrator.Linux.Netlink;

/// <summary>Round robin: a rule counts from 0, and a map gives the destination at that position.</summary>
public sealed partial class NftBatch
{
    private const string AnonymousMap = "__map%d";
    private const uint SetAnonymous = 1;
    private const uint SetConstant = 2;

    /// <summary>An attribute has at most 64 KiB.</summary>
    private const int MaxElementsInRequest = 1000;

    /// <summary>Appends a rule that sends connections to the addresses in turn, over an anonymous map of its own.</summary>
    public void AddBalanceRule(string chain, IReadOnlyList<IPAddress> addresses, int? port, Action<NftExpressions>? match = null)
    {
        var id = AddConstantMap(TypeOf(Addresses), [.. addresses.Select(address => address.GetAddressBytes())]);
        AddRule(chain, rule =>
        {
            match?.Invoke(rule);
            rule.BalanceTo(AnonymousMap, id, addresses.Count, port);
        });
    }

    /// <summary>The same for destinations whose ports differ.</summary>
    public void AddBalanceRule(string chain, IReadOnlyList<IPEndPoint> destinations, Action<NftExpressions>? match)
    {
        // Each part of a concatenation takes 6 bits of the type, and whole words of the value.
        var id = AddConstantMap(
            (TypeOf(Addresses) << 6) | TypePort,
            [.. destinations.Select(byte[] (to) => [.. to.Address.GetAddressBytes(), (byte)(to.Port >> 8), (byte)to.Port, 0, 0])]);
        AddRule(chain, rule =>
        {
            match?.Invoke(rule);
            rule.BalanceToEndpoints(AnonymousMap, id, destinations.Count);
        });
    }

    /// <summary>A map from positions to addresses whose elements can be changed. See <see cref="NftExpressions.BalanceTo"/>.</summary>
    public void AddPositionMap(string name) => AddPositionMap(name, TypeOf(Addresses), LengthOf(Addresses), constantSize: null);

    public void AddPosition(string map, int position, IPAddress address) =>
        AddDataElement(map, BitConverter.GetBytes(position), address.GetAddressBytes());

    public void DeletePosition(string map, int position) => DeleteDataElement(map, BitConverter.GetBytes(position));

    /// <summary>Adds an anonymous map with the values, which have one length. Returns its id in this batch.</summary>
    private uint AddConstantMap(uint type, byte[][] values)
    {
        AddPositionMap(AnonymousMap, type, (uint)values[0].Length, values.Length);
        for (var first = 0; first < values.Length; first += MaxElementsInRequest)
        {
            Begin($"fill nft map of {table}", 12, Create);
            batch.Attribute(2, AnonymousMap);
            batch.AttributeBig32(4, maps);
            using (batch.Open(3, flagged: true))
            {
                for (var position = first; position < Math.Min(first + MaxElementsInRequest, values.Length); position++)
                    WriteDataElement(BitConverter.GetBytes(position), values[position]);
            }

            batch.End();
        }

        return maps;
    }

    /// <param name="constantSize">With it the kernel takes a hash table that never has to grow, and that is filled sooner.</param>
    private void AddPositionMap(string name, uint valueType, uint valueLength, int? constantSize)
    {
        Begin($"add nft map {table} {name}", 9, Create);
        batch.Attribute(2, name);
        batch.AttributeBig32(3, constantSize is null ? SetMap : SetAnonymous | SetConstant | SetMap);
        batch.AttributeBig32(4, TypeInteger);
        batch.AttributeBig32(5, sizeof(int));
        batch.AttributeBig32(6, valueType);
        batch.AttributeBig32(7, valueLength);
        if (constantSize is { } size)
        {
            using (batch.Open(9, flagged: true))
                batch.AttributeBig32(1, (uint)size);
        }

        batch.AttributeBig32(10, ++maps);
        // libnftnl's user data: key byte order (type 0, length 4) is host order (1). Without it nft(8) shows the keys byte-swapped.
        batch.Attribute(13, [0, 4, 1, 0, 0, 0]);
        batch.End();
    }
}
