using System.Collections.Concurrent;
using System.Security.Cryptography;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Content;

/// <summary>Content by digest in an OCI image layout (image-spec image-layout.md): <c>blobs/sha256/…</c> under the root.</summary>
/// <param name="layers">Has the same pins. A blob whose tar it provides has no file here; <see cref="Open"/> reads both kinds.</param>
internal sealed class BlobStore(string root, Pins pins, SpaceRequests? space = null, LayerStore? layers = null)
{
    /// <summary>The size of the largest manifest that registries accept (distribution-spec, "Pushing Manifests").</summary>
    private const long MaxManifestBytes = 4 << 20;

    private const string LayoutFile = """{"imageLayoutVersion":"1.0.0"}""";

    private readonly string blobs = Path.Combine(root, "blobs", "sha256");
    private readonly string ingest = Path.Combine(root, "ingest");
    private readonly ConcurrentDictionary<string, bool> damaged = new(StringComparer.Ordinal);
    private int next;

    internal string Root { get; } = root;

    /// <summary>Null for a store outside the data root.</summary>
    internal SpaceRequests? Space => space;

    /// <summary>Creates the folders and removes incomplete content from a daemon that died.</summary>
    internal void Prepare()
    {
        PrivateFolder.Make(Root);
        Directory.CreateDirectory(blobs);
        if (Directory.Exists(ingest))
            Directory.Delete(ingest, recursive: true);
        Directory.CreateDirectory(ingest);
        var layout = Path.Combine(Root, "oci-layout");
        if (!File.Exists(layout))
            DurableFile.Write(layout, System.Text.Encoding.ASCII.GetBytes(LayoutFile));
    }

    internal string PathOf(string digest) => Path.Combine(Root, "blobs", Digests.PathOf(digest));

    /// <summary>Asks for the file first, because it is deleted only after the layer has appeared.</summary>
    internal bool Has(string digest) => !IsDamaged(digest) && (File.Exists(PathOf(digest)) || layers?.HasTar(digest) == true);

    /// <summary>
    /// The blob counts as missing until a download, a load or a build stores it again. Its bytes stay, and the mark ends with the daemon:
    /// the catalog would drop an image with a missing blob at the next start.
    /// </summary>
    internal void MarkDamaged(string digest) => damaged[digest] = true;

    internal void MarkSound(string digest) => damaged.TryRemove(digest, out _);

    private bool IsDamaged(string digest) => damaged.ContainsKey(digest);

    /// <exception cref="ImageException">The content is missing.</exception>
    internal long SizeOf(string digest)
    {
        using var content = Open(digest);
        return content.Length;
    }

    /// <summary>Deletes the file of a blob that its unpacked layer provides. The store still has the blob.</summary>
    internal void DeleteIfUnpacked(string digest)
    {
        if (IsDamaged(digest) || layers?.HasTar(digest) != true || !File.Exists(PathOf(digest)))
            return;
        layers.Sync();
        File.Delete(PathOf(digest));
    }

    /// <summary>
    /// Takes a blob from another store, as a second name of the same file, so that it needs no space and stays when the other store deletes
    /// it. Pin it before.
    /// </summary>
    /// <returns>False: the other store has no such file, or is on another file system.</returns>
    internal bool TryTake(string digest, BlobStore from)
    {
        if (Has(digest))
            return true;
        try
        {
            var target = PathOf(digest);
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            FileOps.MakeHardLink(from.PathOf(digest), target);
            FileOps.SyncDirectory(Path.GetDirectoryName(target)!);
            return true;
        }
        catch (LinuxException e) when (e.Errno is Errno.ENOENT or Errno.EXDEV or Errno.EMLINK or Errno.EPERM or Errno.EEXIST)
        {
            return e.Errno == Errno.EEXIST;
        }
    }

    /// <summary>Puts a pinned blob into a folder that is being backed up: as a hard link, or a copy where that is not possible.</summary>
    /// <returns>False: this store does not have it.</returns>
    internal bool TryExport(string digest, BlobStore to)
    {
        if (!Has(digest))
            return false;
        Directory.CreateDirectory(Path.GetDirectoryName(to.PathOf(digest))!);
        try
        {
            FileOps.MakeHardLink(PathOf(digest), to.PathOf(digest));
        }
        catch (LinuxException e) when (e.Errno is Errno.EXDEV or Errno.EMLINK or Errno.EPERM)
        {
            File.Copy(PathOf(digest), to.PathOf(digest));
        }
        catch (LinuxException e) when (e.Errno == Errno.ENOENT && layers is not null)
        {
            using var scope = pins.Open();
            using var tar = Open(digest);
            to.Put(tar, digest, scope);
        }

        return true;
    }

    /// <summary>Copies the content of a folder that was restored, and compares each blob with its digest.</summary>
    internal void Import(BlobStore from, Pins.Scope scope, CancellationToken stop)
    {
        foreach (var blob in from.All())
        {
            stop.ThrowIfCancellationRequested();
            scope.Add(blob.Digest);
            using var file = from.Open(blob.Digest);
            if (!Has(blob.Digest))
                Put(file, blob.Digest, scope);
        }
    }

    /// <summary>Every blob that is small enough for a manifest.</summary>
    internal IEnumerable<Descriptor> Small() => new DirectoryInfo(blobs).GetFiles().Where(f => f.Length <= MaxManifestBytes)
        .Select(f => new Descriptor { MediaType = MediaTypes.Manifest, Digest = Digests.Sha256 + f.Name, Size = f.Length });

    /// <summary>A name for a temporary file or folder; <see cref="Prepare"/> removes leftovers.</summary>
    internal string TemporaryPath(string kind) => Path.Combine(ingest, $"{kind}-{Interlocked.Increment(ref next)}");

    internal BlobWriter Writer(Pins.Scope scope) => new(this, TemporaryPath("blob"), scope);

    /// <summary>Refuses a download before its first byte if its announced size is too large.</summary>
    /// <exception cref="ImageException">It exceeds the limit for layers.</exception>
    /// <exception cref="IOException">The disk has too little free space.</exception>
    internal void EnsureFreeSpace(long bytes, string what) => new FreeSpaceGuard(Root, space).Demand(
        bytes <= FreeSpaceGuard.MaxLayerBytes ? bytes : throw FreeSpaceGuard.TooLarge($"{what} ({bytes} bytes)"));

    /// <summary>The stream can seek.</summary>
    /// <exception cref="ImageException">The content is missing.</exception>
    internal Stream Open(string digest) => TryOpen(digest) ?? throw ImageException.Bad($"content {digest} is missing");

    /// <summary>Null: the content is missing.</summary>
    internal Stream? TryOpen(string digest) =>
        TryOpenFile(PathOf(digest)) is { } file ? new FileStream(file, FileAccess.Read, CopyBuffer.Size) : layers?.OpenTar(digest);

    /// <summary>Stays readable if the blob is deleted. So a blob that its layer provides is copied into a nameless file.</summary>
    /// <exception cref="ImageException">The content is missing.</exception>
    internal SafeFileHandle OpenHandle(string digest)
    {
        if (TryOpenFile(PathOf(digest)) is { } file)
            return file;
        using var tar = Open(digest);
        EnsureFreeSpace(tar.Length, $"content {digest}");
        var path = TemporaryPath("tar");
        try
        {
            using (var copy = new FileStream(path, FileMode.CreateNew, FileAccess.Write, FileShare.Read))
                tar.CopyTo(copy);
            return File.OpenHandle(path);
        }
        finally
        {
            File.Delete(path);
        }
    }

    private static SafeFileHandle? TryOpenFile(string path)
    {
        try
        {
            return File.Exists(path)
                ? File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete, FileOptions.SequentialScan)
                : null;
        }
        catch (FileNotFoundException)
        {
            return null; // it was deleted at this moment
        }
    }

    /// <summary>Stores a whole stream.</summary>
    internal Blob Put(Stream content, string? expected, Pins.Scope scope)
    {
        using var writer = Writer(scope);
        content.CopyTo(writer);
        return writer.Commit(expected);
    }

    internal Blob Put(ReadOnlySpan<byte> content, Pins.Scope scope)
    {
        var digest = Digests.Compute(SHA256.HashData(content));
        scope.Add(digest); // before the check, so that nothing deletes it after the check
        if (Has(digest))
            return new(digest, content.Length);
        var path = TemporaryPath("blob");
        try
        {
            using var file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write);
            RandomAccess.Write(file, content, 0);
            Keep(file, path, digest);
        }
        finally
        {
            File.Delete(path);
        }
        return new(digest, content.Length);
    }

    /// <summary>Flushes a temporary file to disk and gives it its name. After a crash the blob is complete or absent.</summary>
    internal void Keep(SafeFileHandle file, string path, string digest)
    {
        var target = PathOf(digest);
        if (Has(digest))
            return;
        Directory.CreateDirectory(Path.GetDirectoryName(target)!);
        FileOps.Sync(file, path);
        File.Move(path, target, overwrite: true);
        FileOps.SyncDirectory(Path.GetDirectoryName(target)!);
        if (!IsDamaged(digest))
            return;
        layers?.DeleteSplit(digest); // or the damaged files would take the place of this sound one
        MarkSound(digest);
    }

    /// <summary>All content that has a file, by any algorithm.</summary>
    internal IEnumerable<Blob> All() => new DirectoryInfo(Path.Combine(Root, "blobs")).GetDirectories()
        .SelectMany(algorithm => algorithm.GetFiles().Select(f => new Blob($"{algorithm.Name}:{f.Name}", f.Length)));

    /// <summary>Deletes a blob unless an operation has pinned it.</summary>
    internal bool TryDelete(string digest)
    {
        lock (pins.Gate)
        {
            if (pins.IsPinned(digest))
                return false;
            File.Delete(PathOf(digest));
            return true;
        }
    }

    /// <summary>
    /// Deletes the content that is neither in the result of <paramref name="needed"/> nor pinned. Returns the number of freed bytes.
    /// </summary>
    internal long Collect(Func<IReadOnlySet<string>> needed)
    {
        var freed = 0L;
        lock (pins.Gate)
        {
            var keep = needed();
            foreach (var file in new DirectoryInfo(blobs).GetFiles())
            {
                var digest = Digests.Sha256 + file.Name;
                if (keep.Contains(digest) || pins.IsPinned(digest))
                    continue;
                freed += file.Length;
                file.Delete();
            }
        }
        return freed;
    }
}
