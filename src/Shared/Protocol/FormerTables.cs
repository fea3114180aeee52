using System.Buffers.Binary;
using System.Numerics;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Protocol;

/// <summary>The tables of a node's last session. It describes them to the leader, and keeps the entries that are right.</summary>
public sealed record FormerTables(EndpointTable? Endpoints, OverlayTable? Overlay)
{
    /// <summary>One changed entry makes the leader send about so many.</summary>
    private const int EntriesPerBucket = 8;

    public static FormerTables None { get; } = new(null, null);

    private IReadOnlyList<NamedEndpoint> Names => Endpoints?.Names ?? [];

    private IReadOnlyList<RemoteEndpoint> Routes => Overlay?.Endpoints ?? [];

    public FormerTables After(Assignments assembled) => new(assembled.Endpoints ?? Endpoints, assembled.Overlay ?? Overlay);

    /// <summary>Null if there is nothing to keep.</summary>
    public TableDigest? Digest()
    {
        var (networks, name, route) = (new List<NetworkBuckets>(), 0, 0);
        while (name < Names.Count || route < Routes.Count)
        {
            var id = route == Routes.Count || (name < Names.Count && Names[name].NetworkId.CompareTo(Routes[route].NetworkId) < 0)
                ? Names[name].NetworkId
                : Routes[route].NetworkId;
            networks.Add(new() { NetworkId = id, Names = SumNames(id, ref name), Routes = SumRoutes(id, ref route) });
        }

        return networks.Count == 0 ? null : new() { Address = Overlay?.Address ?? "", Networks = networks };
    }

    /// <summary>Turns the entries that a session's first tables keep into additions.</summary>
    internal Assignments AddKept(Assignments message)
    {
        if (message is not { Kept.Count: > 0, EndpointChanges: { } endpoints, OverlayChanges: { } overlay })
            return message;
        var kept = message.Kept.ToDictionary(network => network.NetworkId);
        List<NamedEndpoint> names = [.. Names.Where(name => TableDigest.IsKept(kept.GetValueOrDefault(name.NetworkId)?.Names, name.Name))];
        List<RemoteEndpoint> routes =
            [.. Routes.Where(route => TableDigest.IsKept(kept.GetValueOrDefault(route.NetworkId)?.Routes, route.Key()))];
        return message with
        {
            Kept = [],
            EndpointChanges = endpoints with
            {
                Added = endpoints.Added with { Names = SortedLists.Union(names, endpoints.Added.Names, TableOrder.Names) },
            },
            OverlayChanges = overlay with
            {
                Added = overlay.Added with { Endpoints = SortedLists.Union(routes, overlay.Added.Endpoints, TableOrder.Endpoints) },
            },
        };
    }

    /// <param name="next">The position of the network's first entry, if it has any. It moves past the last.</param>
    private byte[] SumNames(NetworkId network, ref int next)
    {
        var first = next;
        while (next < Names.Count && Names[next].NetworkId == network)
            next++;
        var checksums = Allocate(next - first);
        for (var at = first; at < next; at++)
        {
            var (key, addresses) = (TableDigest.Hash(Names[at].Name), Names[at].Addresses);
            Add(checksums, key, key);
            for (var index = 0; index < addresses.Count; index++)
                Add(checksums, key, TableDigest.Hash(addresses[index], key));
        }

        return checksums;
    }

    /// <inheritdoc cref="SumNames"/>
    private byte[] SumRoutes(NetworkId network, ref int next)
    {
        var first = next;
        while (next < Routes.Count && Routes[next].NetworkId == network)
            next++;
        var (checksums, previous) = (Allocate(next - first), 0UL);
        for (var at = first; at < next; at++)
        {
            var key = TableDigest.Hash(Routes[at].Key());
            Add(checksums, key, TableDigest.Hash(Routes[at].Peer, key) + (key == previous ? 0 : key));
            previous = key;
        }

        return checksums;
    }

    private static byte[] Allocate(int entries)
    {
        var buckets = Math.Clamp(BitOperations.RoundUpToPowerOf2((uint)(entries / EntriesPerBucket)), 1, TableDigest.MaxBuckets);
        return entries == 0 ? [] : new byte[buckets * sizeof(ulong)];
    }

    private static void Add(byte[] checksums, ulong key, ulong hash)
    {
        var bucket = TableDigest.Bucket(key, checksums.Length / sizeof(ulong));
        BinaryPrimitives.WriteUInt64LittleEndian(checksums.AsSpan(bucket * sizeof(ulong)), TableDigest.Checksum(checksums, bucket) + hash);
    }
}
