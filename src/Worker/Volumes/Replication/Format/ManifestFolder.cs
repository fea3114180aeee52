using System.IO.Hashing;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.Replication.Format;

/// <summary>The manifests of one received copy, named by their digests. The folder may also have those of other received copies.</summary>
/// <param name="key">
/// The received copy's random seed of all hashes. Containers do not know it, and so cannot prepare colliding blocks.
/// </param>
internal sealed class ManifestFolder(string folder, long key)
{
    internal const string StampSuffix = ".stamps", OutlineSuffix = ".outline";

    internal long Key => key;

    /// <summary>Stamps and outlines are never synced, so only a folder that lasts for one boot may read them.</summary>
    internal bool OutlastsBoot { get; init; }

    /// <summary>Nothing in the folder changes. A fetched manifest stays in memory, and that of a pass has only its digest.</summary>
    internal bool IsReadOnly { get; init; }

    internal string PathOf(string name) => Path.Combine(folder, $"{key:x16}-{name}");

    /// <summary>Null if the manifest is missing or damaged.</summary>
    internal TreeManifest? Find(UInt128 digest)
    {
        if (!File.Exists(PathOf(digest)))
            return null;
        var (manifest, hash) = (Open(digest), new XxHash128(key));
        manifest.Export(hash.Append);
        if (hash.GetCurrentHashAsUInt128() == digest)
            return manifest;
        manifest.Dispose();
        return null;
    }

    /// <summary>For a reader of the outline, whose cost must not grow with the files' sizes. Its chunks are still checked.</summary>
    internal TreeManifest? FindUnchecked(UInt128 digest) => File.Exists(PathOf(digest)) ? Open(digest) : null;

    /// <summary>Takes a finished file, with its stamps and its outline if it has them.</summary>
    internal TreeManifest Add(string path, UInt128 digest)
    {
        if (File.Exists(path + StampSuffix))
            FileOps.Rename(path + StampSuffix, PathOf(digest) + StampSuffix);
        if (File.Exists(path + OutlineSuffix))
            FileOps.Rename(path + OutlineSuffix, PathOf(digest) + OutlineSuffix);
        FileOps.Rename(path, PathOf(digest));
        return Open(digest);
    }

    /// <summary>Deletes the received copy's other manifests.</summary>
    internal void Retain(UInt128? digest)
    {
        foreach (var path in IsReadOnly ? [] : Directory.GetFiles(folder, $"{key:x16}-*"))
        {
            if (digest is not { } kept || !path.StartsWith(PathOf(kept), StringComparison.Ordinal))
                File.Delete(path);
        }
    }

    private string PathOf(UInt128 digest) => PathOf($"{digest:x32}");

    private TreeManifest Open(UInt128 digest)
    {
        var path = PathOf(digest);
        return new(KernelFile.Open(path, KernelFile.ReadOnly), TryOpen(path + StampSuffix), TryOpen(path + OutlineSuffix), digest);

        SafeFileHandle? TryOpen(string cache) => !OutlastsBoot && File.Exists(cache) ? KernelFile.Open(cache, KernelFile.ReadOnly) : null;
    }
}
