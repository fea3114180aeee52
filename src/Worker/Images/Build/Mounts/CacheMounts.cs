using System.Globalization;
using Orchestrator.Linux;
using Orchestrator.Worker.Images.Build.Caches;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Build.Mounts;

/// <summary>
/// The folders of <c>RUN --mount=type=cache</c>. Each has the data root's <c>cache-mounts/KEY/files</c>, and its date is that of its last
/// use.
/// </summary>
internal sealed class CacheMounts(string root, TimeProvider time)
{
    private const string PreviewsPrefix = "previews-";

    private readonly Lock gate = new();
    private readonly Dictionary<string, int> users = new(StringComparer.Ordinal);
    private readonly Dictionary<string, SemaphoreSlim> locks = new(StringComparer.Ordinal);

    /// <summary>Every cache, the one that was used longest ago first.</summary>
    internal IReadOnlyList<CacheEntry> All =>
        Directory.Exists(root) ? [.. Directory.GetDirectories(root).Select(Describe).OrderBy(c => c.Used)] : [];

    /// <summary>Gives a step its cache until the result is disposed. Waits if another step has locked it.</summary>
    /// <param name="below">The key of the files that the cache begins with; empty: none.</param>
    internal async Task<Lease> TakeAsync(RunMount mount, string below, bool isForPreviews, CancellationToken stop)
    {
        var key = (isForPreviews ? PreviewsPrefix : "") + BuildCache.Key(
            below, mount.Id.Length > 0
                ? mount.Id
                : mount.Target, mount.Source, string.Create(CultureInfo.InvariantCulture, $"{mount.Uid}:{mount.Gid}:{mount.Mode}"));
        SemaphoreSlim? cacheLock = null;
        if (mount.Sharing == CacheSharing.Locked)
        {
            lock (gate)
                cacheLock = locks.TryGetValue(key, out var known) ? known : locks[key] = new(1);
            await cacheLock.WaitAsync(stop);
        }
        lock (gate)
        {
            var own = key;
            for (var i = 2; mount.Sharing == CacheSharing.Private && users.ContainsKey(own); i++)
                own = $"{key}-{i}";
            users[own] = users.GetValueOrDefault(own) + 1;
            return new(this, own, Prepare(own, mount), cacheLock);
        }
    }

    /// <summary>Deletes the caches that no step uses and that were last used until then. Returns their size.</summary>
    internal long Clear(DateTimeOffset until) => Clear(folder => UsedAt(folder) <= until);

    /// <summary>Deletes the caches of previews that no step uses. Returns their size.</summary>
    internal long ClearPreviews() => Clear(folder => Path.GetFileName(folder).StartsWith(PreviewsPrefix, StringComparison.Ordinal));

    private long Clear(Func<string, bool> goes)
    {
        var freed = 0L;
        lock (gate)
        {
            foreach (var folder in Directory.Exists(root) ? Directory.GetDirectories(root) : [])
            {
                if (users.ContainsKey(Path.GetFileName(folder)) || !goes(folder))
                    continue;
                freed += TreeSize.Measure(folder, default);
                FileTree.Delete(folder);
            }
        }
        return freed;
    }

    private CacheEntry Describe(string folder)
    {
        var (key, used) = (Path.GetFileName(folder), UsedAt(folder));
        var size = TreeSize.Measure(folder, default); // outside of the lock: builds must not wait for the walk
        lock (gate)
        {
            return new(key, "exec.cachemount", "a folder of RUN --mount=type=cache", size)
            {
                Created = used, Used = used, InUse = users.ContainsKey(key), Paths = [folder],
            };
        }
    }

    private static DateTimeOffset UsedAt(string folder) => new(Directory.GetLastWriteTimeUtc(folder), TimeSpan.Zero);

    private string Prepare(string key, RunMount mount)
    {
        PrivateFolder.Make(root);
        var folder = Directory.CreateDirectory(Path.Combine(root, key)).FullName;
        using var handle = FileOps.OpenDirectory(folder);
        if (FileOps.Status(handle, "files") is null)
        {
            FileOps.MakeDirectory(handle, "files", 0x1c0);
            FileOps.ChangeOwner(handle, "files", mount.Uid ?? 0, mount.Gid ?? 0);
            FileOps.ChangeMode(handle, "files", mount.Mode ?? 0x1ed);
        }
        Directory.SetLastWriteTimeUtc(folder, time.GetUtcNow().UtcDateTime);
        return Path.Combine(folder, "files");
    }

    /// <summary>A cache that a step uses.</summary>
    internal sealed class Lease(CacheMounts owner, string key, string path, SemaphoreSlim? cacheLock) : IDisposable
    {
        internal string Path { get; } = path;

        public void Dispose()
        {
            lock (owner.gate)
            {
                if (--owner.users[key] == 0)
                    owner.users.Remove(key);
            }
            cacheLock?.Release();
        }
    }
}
