using System.Collections.Concurrent;
using Orchestrator.Runtime.Disks;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>The registry's blobs on this node, each with the time of its last use. Thread-safe.</summary>
internal sealed class CopyStore
{
    /// <summary>
    /// The time that content stays after its last use if nothing names it or other nodes keep it. A push names its layers only at its end,
    /// so this is also the longest time that a push can take.
    /// </summary>
    internal static readonly TimeSpan Grace = TimeSpan.FromHours(2);

    private readonly ImageStorage images;
    private readonly TimeProvider time;
    private readonly long began;
    private readonly ConcurrentDictionary<string, long> used = new(StringComparer.Ordinal);

    internal CopyStore(ImageStorage images, TimeProvider time)
    {
        (this.images, this.time, began) = (images, time, time.GetTimestamp());
        Blobs.Prepare();
    }

    internal BlobStore Blobs => images.RegistryBlobs;

    internal Pins.Scope Protect() => images.RegistryPins.Open();

    /// <summary>The size of content on this node, which stays for now; null: it is not here.</summary>
    internal long? Find(string digest)
    {
        Use(digest); // first, so that it is not deleted in between
        var file = new FileInfo(Blobs.PathOf(digest));
        if (file.Exists)
            return file.Length;
        used.TryRemove(digest, out _);
        return null;
    }

    /// <summary>As <see cref="Find"/>, but also takes the content from this host's images.</summary>
    internal long? FindOrTake(string digest)
    {
        Use(digest); // so that it is not deleted before the caller has used it
        if (Digests.IsValid(digest))
            Blobs.TryTake(digest, images.Blobs);
        return Find(digest);
    }

    /// <summary>Whether nothing has needed the content for the whole <see cref="Grace"/>.</summary>
    internal bool IsIdle(string digest) => time.GetElapsedTime(used.GetValueOrDefault(digest, began)) > Grace;

    internal void Delete(string digest)
    {
        if (IsIdle(digest) && Blobs.TryDelete(digest))
            used.TryRemove(digest, out _);
    }

    /// <summary>Blocks while the clean-up frees space for the bytes.</summary>
    /// <exception cref="RegistryFault">They would go below the disk's floor.</exception>
    internal void EnsureFreeSpace(long bytes)
    {
        var disk = images.Space.FreeBlocking(Blobs.Root, bytes, inodes: 1);
        if (!DiskFloor.Fits(disk, bytes, inodes: 1))
            throw new RegistryFault(507, "SIZE_INVALID", FreeSpaceGuard.NoSpace("the blob", disk).Message);
    }

    private void Use(string digest) => used[digest] = time.GetTimestamp();
}
