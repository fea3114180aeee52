using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>Copies blobs between the nodes that store their copies.</summary>
internal sealed class BlobReplicator(CopyStore content, RegistryDependencies parts) : IDisposable
{
    private const int ChunkSize = 256 * 1024;

    /// <summary>The maximum number of blobs that this node copies at the same time, for all callers together.</summary>
    private const int MaxFetches = 4;

    private readonly BlobDownloads fetches = new(MaxFetches);

    public void Dispose() => fetches.Dispose();

    /// <summary>Copies content from a node that has it, unless it is here already.</summary>
    /// <param name="first">The node that is asked first; null: the ones that should keep it.</param>
    /// <exception cref="RegistryFault">No node that answers has it.</exception>
    internal Task FetchAsync(RegistryBlob blob, NodeId? first, CancellationToken stop) => fetches.EnsureAsync(
        blob.Digest,
        () => content.FindOrTake(blob.Digest) is not null,
        async () =>
        {
            using var scope = content.Protect();
            using var writer = content.Blobs.Writer(scope);
            content.EnsureFreeSpace(blob.Size);
            await SendAsync(blob, 0, blob.Size, first, (chunk, _) =>
            {
                writer.Write(chunk.Span);
                return ValueTask.CompletedTask;
            }, stop);
            try
            {
                await Task.Run(() => writer.Commit(blob.Digest), stop);
            }
            catch (ImageException damaged)
            {
                throw RegistryFault.Unavailable(damaged.Message, damaged);
            }
        },
        stop);

    /// <summary>
    /// Reads a part of content that another node has. If that node stops answering, the next one continues at the same position.
    /// </summary>
    /// <param name="end">The position after the last byte.</param>
    /// <exception cref="RegistryFault">No node that answers has it.</exception>
    internal async Task SendAsync(
        RegistryBlob blob, long from, long end, NodeId? first, Func<ReadOnlyMemory<byte>, CancellationToken, ValueTask> take,
        CancellationToken stop)
    {
        var at = from;
        var failures = new List<string>();
        foreach (var node in Sources(blob.Digest, first))
        {
            if (at == end && from < end)
                return;
            try
            {
                await using var source = await parts.Peers.ReadAsync(node, blob.Digest, at, stop);
                if (source is null)
                    continue;
                var buffer = new byte[ChunkSize];
                while (at < end)
                {
                    var read = await source.ReadAsync(buffer.AsMemory(0, (int)Math.Min(ChunkSize, end - at)), stop);
                    if (read == 0)
                        throw new IOException("it ended too early");
                    await take(buffer.AsMemory(0, read), stop);
                    at += read;
                }

                return;
            }
            catch (IOException failure)
            {
                failures.Add($"node {node.Id}: {failure.Message}");
            }
        }

        throw RegistryFault.Unavailable(
            $"no node that answers has {blob.Digest}{(failures.Count > 0 ? $" ({string.Join("; ", failures)})" : "")}");
    }

    /// <summary>Completes when the stated number of nodes has all of the content, or as many as take it.</summary>
    internal async Task<CopyPlacement> SpreadAsync(IReadOnlyList<RegistryBlob> blobs, CancellationToken stop)
    {
        var nodes = Nodes().Where(n => n.Up || n.Id == parts.Self).ToDictionary(n => n.Id);
        var up = nodes.Count;
        var copies = parts.Table()?.Spec?.Copies ?? 1;
        var held = blobs.Select(b => (Node: parts.Self, b.Digest)).ToList();
        while (CopyPlacementPlan.Next(blobs, [.. nodes.Keys], copies, held.ToLookup(h => h.Node, h => h.Digest)) is { Count: > 0 } next)
        {
            var asked = next.Select(async to => (to.Key, Kept: await TryKeepAsync(nodes[to.Key], new() { Blobs = to.Value }, stop)))
                .ToList();
            foreach (var (node, kept) in await Task.WhenAll(asked))
            {
                if (kept)
                    held.AddRange(next[node].Select(b => (node, b.Digest)));
                else
                    nodes.Remove(node); // the next node in the order takes its part
            }
        }

        return new([.. nodes.Keys], up, copies);
    }

    private async Task<bool> TryKeepAsync(RegistryNode node, ReplicateRequest request, CancellationToken stop)
    {
        try
        {
            await parts.Peers.KeepAsync(node, request, stop);
            return true;
        }
        catch (IOException failure)
        {
            parts.Log.CopyFailed(node.Id.Value, failure.Message);
            return false;
        }
    }

    /// <summary>The other nodes, those first that should have the content.</summary>
    private IEnumerable<RegistryNode> Sources(string digest, NodeId? first)
    {
        var others = Nodes().Where(n => n.Id != parts.Self).ToDictionary(n => n.Id);
        return BlobReplicationPlan.Sources(digest, parts.Self, [.. Nodes().Select(n => n.Id)], parts.Table()?.Spec?.Copies ?? 1)
            .Select(id => others[id]).OrderByDescending(n => n.Id == first).ThenByDescending(n => n.Up);
    }

    private IReadOnlyList<RegistryNode> Nodes() => parts.Table()?.Nodes ?? [];
}
