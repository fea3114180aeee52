using System.Collections.Concurrent;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>
/// Blobs that were pushed or mounted to a repository and that no manifest there may reference yet. Only this node knows them, and only for
/// a while.
/// </summary>
internal sealed class PendingBlobs(TimeProvider time)
{
    private readonly ConcurrentDictionary<(string Repository, string Digest), long> all = new();

    internal void Add(string repository, string digest) => all[(repository, digest)] = time.GetTimestamp();

    internal bool Has(string repository, string digest) => all.ContainsKey((repository, digest));

    internal bool Remove(string repository, string digest) => all.TryRemove((repository, digest), out _);

    internal void Expire()
    {
        foreach (var (key, added) in all.Where(f => time.GetElapsedTime(f.Value) > CopyStore.Grace))
            all.TryRemove(KeyValuePair.Create(key, added));
    }
}
