using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>
/// Compares the routes that a node needs for published ports, on one network that is not meshed, with the checksums of its
/// <see cref="TableDigest"/>. Nodes have different ones, so these buckets are not shared like <see cref="RowBuckets"/>.
/// </summary>
internal static class PortRouteBuckets
{
    /// <returns>A flag for each bucket that the node may keep, and the routes in those buckets.</returns>
    internal static (byte[] Kept, List<RemoteEndpoint> Held) Compare(List<RemoteEndpoint> routes, byte[] checksums)
    {
        var sums = new ulong[TableDigest.CountBuckets(checksums)];
        if (sums.Length == 0)
            return ([], []);
        foreach (var route in routes)
        {
            var key = TableDigest.Hash(route.Key());
            sums[TableDigest.Bucket(key, sums.Length)] += key + TableDigest.Hash(route.Peer, key);
        }

        var kept = new byte[sums.Length];
        for (var at = 0; at < sums.Length; at++)
            kept[at] = sums[at] == TableDigest.Checksum(checksums, at) ? (byte)1 : (byte)0;
        return (kept, routes.FindAll(route => TableDigest.IsKept(kept, route.Key())));
    }
}
