using System.Collections.Concurrent;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.PeerDownloads;

/// <summary>
/// The layers that other nodes can get from this one. A manager shares all that it has. Another node shares only what came to it from its
/// cluster, for as long as others may still need it.
/// </summary>
internal sealed class LayerShares(BlobStore blobs, TimeProvider time)
{
    private static readonly TimeSpan Retention = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<string, SharedLayer> all = new(StringComparer.Ordinal);

    /// <param name="any">Also what did not come from the cluster.</param>
    internal SharedLayer? Find(string digest, bool any)
    {
        if (!all.TryGetValue(digest, out var layer) || layer.IsComplete)
        {
            if (!blobs.Has(digest) || (layer is null && !any))
                return null;
            layer ??= all.GetOrAdd(digest, Create(digest, new(blobs.SizeOf(digest)), partialPath: null));
        }

        layer.LastUsed = time.GetTimestamp();
        return layer;
    }

    /// <summary>Begins to share a layer that this node is getting.</summary>
    internal SharedLayer Begin(string digest, ChunkGrid grid, string filePath) => all[digest] = Create(digest, grid, filePath);

    /// <summary>Ends the sharing of a layer that this node could not get.</summary>
    internal void GiveUp(string digest, SharedLayer layer) => all.TryRemove(KeyValuePair.Create(digest, layer));

    /// <summary>Records that a node gets the layer, and returns the ones that it can get chunks from.</summary>
    internal IReadOnlyList<string> RegisterPeer(SharedLayer layer, string node)
    {
        var now = time.GetTimestamp();
        return layer.RegisterPeer(node, now, now - (long)(Retention.TotalSeconds * time.TimestampFrequency));
    }

    /// <summary>Each new layer removes the expired and the deleted ones, so the table does not grow with a node's age.</summary>
    private SharedLayer Create(string digest, ChunkGrid grid, string? partialPath)
    {
        foreach (var (key, old) in all.Where(l => l.Value.IsComplete && (HasExpired(l.Value) || !blobs.Has(l.Key))))
            all.TryRemove(KeyValuePair.Create(key, old));
        return new(grid, blobs, digest, partialPath) { LastUsed = time.GetTimestamp() };
    }

    private bool HasExpired(SharedLayer layer) => time.GetElapsedTime(layer.LastUsed) > Retention;
}
