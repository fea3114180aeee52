using System.Collections.Immutable;
using Orchestrator.Worker.Images.Build.Steps;

namespace Orchestrator.Worker.Images.Build.Context;

/// <summary>A cached build context: a folder that a client sent for an earlier build.</summary>
internal sealed record CachedContext(string Key, string Folder, long Size, DateTimeOffset Used)
{
    /// <summary>Identifies the files in the folder.</summary>
    public SentFiles? Sent { get; init; }

    /// <inheritdoc cref="BuildRequest.IsForPreviews"/>
    public bool IsForPreviews { get; init; }
}

/// <summary>The files that a client sent. They are the same if it sends the same digest again.</summary>
/// <param name="Digest">Of the client's description of all files; for a <see cref="SentArchive"/>, of what was sent.</param>
internal record SentFiles(string Digest)
{
    internal CopySummaryCache Copies { get; } = new();
}

/// <summary>Files that came as one archive.</summary>
/// <param name="Digest">Of the archive, of the Dockerfile's path, and of its text if that came separately.</param>
/// <param name="Dockerfile">Its text, because .dockerignore may exclude the file itself.</param>
/// <param name="Mark">The client's name for exactly these files; null: it gave none.</param>
internal sealed record SentArchive(string Digest, string Dockerfile, string? Mark) : SentFiles(Digest);

/// <summary>
/// Caches the contexts that clients sent for their last builds, so that they send only what has changed since. The ones that were used last
/// are kept, up to a number and a size. They are lost when the daemon starts.
/// </summary>
/// <param name="root">The folder of builds.</param>
/// <param name="maxBytes">The limit for the size of all of them.</param>
internal sealed class ContextCache(string root, TimeProvider time, long maxBytes = 2L << 30)
{
    private const int MaxEntries = 8;

    private readonly Lock gate = new();

    /// <summary>The last used one at the end.</summary>
    private ImmutableList<CachedContext> kept = [];

    internal ImmutableList<CachedContext> All => kept;

    /// <summary>Takes the folder that has this key, or a new one. Only one build at a time can have it; another gets a new one.</summary>
    internal Lease Take(string key)
    {
        lock (gate)
        {
            if (kept.Find(k => k.Key == key) is not { } known)
                return New(key);
            kept = kept.Remove(known);
            return new(this, key, known.Folder) { Sent = known.Sent };
        }
    }

    /// <summary>Takes the folder with these files, whatever its key. Null: no folder has them, or another build has it.</summary>
    internal Lease? TakeSame(Func<SentArchive, bool> isSame)
    {
        lock (gate)
        {
            if (kept.Find(k => k.Sent is SentArchive sent && isSame(sent)) is not { } known)
                return null;
            kept = kept.Remove(known);
            return new(this, known.Key, known.Folder) { Sent = known.Sent, Size = known.Size };
        }
    }

    /// <summary>A new folder. When it is kept, it replaces the one that has this key.</summary>
    internal Lease New(string key) => new(this, key, StageFolders.New(root, "kept"));

    /// <summary>Deletes those that no build uses and that were last used until then. Returns their size.</summary>
    internal long Clear(DateTimeOffset until) => Clear(context => context.Used <= until);

    /// <summary>Deletes those of previews that no build uses. Returns their size.</summary>
    internal long ClearPreviews() => Clear(context => context.IsForPreviews);

    private long Clear(Predicate<CachedContext> goes)
    {
        ImmutableList<CachedContext> old;
        lock (gate)
        {
            old = kept.FindAll(goes);
            kept = kept.RemoveRange(old);
        }
        return Delete(old);
    }

    private void Put(string key, string folder, long size, SentFiles? sent, bool isForPreviews)
    {
        ImmutableList<CachedContext> old;
        lock (gate)
        {
            // Another build of the same context may have ended in the meantime. The last one counts.
            var all = kept.Add(new(key, folder, size, time.GetUtcNow()) { Sent = sent, IsForPreviews = isForPreviews });
            kept = Within(all);
            old = all.RemoveRange(kept);
        }
        Delete(old);
    }

    /// <summary>Goes back from the last used one and takes those that fit into the limits.</summary>
    private ImmutableList<CachedContext> Within(ImmutableList<CachedContext> all)
    {
        var (fitting, left) = (new List<CachedContext>(), maxBytes);
        foreach (var context in all.Reverse().DistinctBy(k => k.Key).Where(k => k.Size <= maxBytes))
        {
            left -= context.Size;
            if (left < 0 || fitting.Count == MaxEntries)
                break;
            fitting.Insert(0, context);
        }
        return [.. fitting];
    }

    private static long Delete(ImmutableList<CachedContext> old)
    {
        foreach (var context in old)
            StageFolders.Delete(context.Folder);
        return old.Sum(c => c.Size);
    }

    /// <summary>A folder that one build uses until this is disposed.</summary>
    internal sealed class Lease(ContextCache all, string key, string folder) : IDisposable
    {
        internal string Folder => folder;

        /// <summary>The size of the files, once the folder holds everything that the client has. Null: the folder is deleted.</summary>
        internal long? Size { get; set; }

        /// <summary>Identifies the files in the folder.</summary>
        internal SentFiles? Sent { get; set; }

        internal bool IsForPreviews { get; set; }

        public void Dispose()
        {
            if (Size is { } size)
                all.Put(key, folder, size, Sent, IsForPreviews);
            else
                StageFolders.Delete(folder);
        }
    }
}
