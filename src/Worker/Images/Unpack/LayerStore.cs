using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using Orchestrator.Linux;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Images.Archives;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Unpack;

/// <summary>
/// The layers, unpacked for overlayfs, with one folder for each diff ID: <c>layers/HEX/diff</c> and its size in <c>layers/HEX/size</c>. A
/// folder appears by rename after its content is on disk, so an existing one is complete. A layer that came as an uncompressed tar has
/// <c>layers/HEX/split</c> too, and then needs no blob.
/// </summary>
internal sealed class LayerStore(string root, Pins pins, SpaceRequests? space = null)
{
    /// <summary>A layer with less content keeps its blob, which takes few blocks more than a split.</summary>
    internal const int MinSplitBytes = 64 << 10;

    private const string TemporaryPrefix = "tmp-";
    private const string SplitName = "split";

    private readonly Lock gate = new();
    private readonly Lock deriving = new();
    private readonly Dictionary<string, Task> unpacking = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, long> sizes = new(StringComparer.Ordinal);
    private int next;

    /// <summary>Creates the folder and removes incomplete layers from a daemon that died.</summary>
    internal void Prepare()
    {
        PrivateFolder.Make(root);
        foreach (var left in Directory.EnumerateDirectories(root, TemporaryPrefix + "*"))
            FileTree.Delete(left);
    }

    /// <summary>The directory to mount; it exists if <see cref="Has"/> returns true.</summary>
    internal string DiffOf(string diffId) => Path.Combine(FolderOf(diffId), "diff");

    /// <summary>
    /// The directories of an image's layers for overlayfs, top layer first. A layer that the image has twice is mounted once, where it is
    /// on top: overlayfs refuses a directory that is named twice, and the upper one hides everything of the lower one.
    /// </summary>
    /// <param name="diffIds">Bottom layer first.</param>
    internal ImmutableArray<string> DirectoriesOf(IEnumerable<string> diffIds)
    {
        ImmutableArray<string> diffs = [.. diffIds.Reverse().Distinct(StringComparer.Ordinal).Select(DiffOf)];
        return diffs.SkipLast(1).Any(ImplicitDirectories.Any) && Restoring(diffs) is { } top ? [top, .. diffs] : diffs;
    }

    internal string FolderOf(string diffId) => Path.Combine(root, Digests.Hex(diffId));

    internal bool Has(string diffId) => Directory.Exists(FolderOf(diffId));

    /// <summary>Whether <see cref="OpenTar"/> provides the blob with this digest, which is then the layer's diff ID.</summary>
    internal bool HasTar(string digest) => Digests.IsValid(digest) && File.Exists(Path.Combine(FolderOf(digest), SplitName));

    /// <summary>Null unless <see cref="HasTar"/>.</summary>
    internal Stream? OpenTar(string digest)
    {
        try
        {
            return HasTar(digest) ? new TarSplitStream(Path.Combine(FolderOf(digest), SplitName), DiffOf(digest)) : null;
        }
        catch (IOException) when (!HasTar(digest))
        {
            return null; // it was collected at this moment
        }
    }

    /// <summary>The layer no longer provides its tar. Call it only when the blob's file is durable.</summary>
    internal void DeleteSplit(string digest)
    {
        if (HasTar(digest))
            File.Delete(Path.Combine(FolderOf(digest), SplitName));
    }

    /// <summary>Makes the names of all layers durable, also of one that is being added.</summary>
    internal void Sync() => FileOps.SyncDirectory(root);

    /// <summary>Bytes of regular files; 0 for a layer that is not unpacked yet.</summary>
    internal long SizeOf(string diffId)
    {
        // The size is remembered, because every description of an image needs it, and a layer's content never changes.
        if (sizes.TryGetValue(diffId, out var known))
            return known;
        var file = Path.Combine(FolderOf(diffId), "size");
        if (!File.Exists(file))
            return 0;
        return sizes[diffId] = long.Parse(File.ReadAllText(file), CultureInfo.InvariantCulture);
    }

    /// <summary>The layer's digest and size when it was last compressed for a push; null: it never was.</summary>
    internal Blob? CompressedAs(string diffId)
    {
        if (!File.Exists(CompressedRecordPath(diffId)))
            return null;
        return File.ReadAllText(CompressedRecordPath(diffId)).Split(' ') is [var digest, var size] && Digests.IsValid(digest)
            ? new(digest, long.Parse(size, CultureInfo.InvariantCulture))
            : null;
    }

    /// <summary>
    /// Records the compressed layer's digest and size, so that a later push can find it in a registry without compressing it again.
    /// </summary>
    internal void RecordCompressed(string diffId, Blob blob)
    {
        if (Has(diffId))
            DurableFile.Write(CompressedRecordPath(diffId),
                System.Text.Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{blob.Digest} {blob.Size}")));
    }

    /// <summary>Unpacks a layer unless it exists. Concurrent callers wait for the same work.</summary>
    /// <exception cref="ImageException">The blob's uncompressed content does not match the diff ID, or cannot be unpacked.</exception>
    internal Task EnsureAsync(string diffId, Func<Stream> openBlob, CancellationToken stop) =>
        EnsureAsync(diffId, unpacker => Fill(unpacker, diffId, openBlob), stop);

    /// <param name="fill">As for <see cref="Add"/>.</param>
    internal Task EnsureAsync(string diffId, Func<LayerUnpacker, string> fill, CancellationToken stop)
    {
        if (Has(diffId))
            return Task.CompletedTask;
        Task work;
        lock (gate)
        {
            if (!unpacking.TryGetValue(diffId, out work!))
            {
                if (Has(diffId))
                    return Task.CompletedTask;
                // Not bound to the first caller's token: other callers may be waiting, and later ones can use the result.
                work = Task.Run(() => Unpack(diffId, fill), CancellationToken.None);
                unpacking.Add(diffId, work);
            }
        }
        return work.WaitAsync(stop);
    }

    /// <summary>Adds a layer, unless the store has it by then.</summary>
    /// <param name="fill">Unpacks all entries, and returns their diff ID, which the caller has pinned.</param>
    internal void Add(Func<LayerUnpacker, string> fill) => AddOrMerge(fill, merge: null);

    /// <summary>Unpacks a layer beside its folder, and takes from that what the folder lacks.</summary>
    /// <param name="merge">Gets the new folder and the layer's. It must move the split after the files, as ordinal order does.</param>
    /// <exception cref="ImageException">The blob's uncompressed content does not match the diff ID. Nothing has changed.</exception>
    internal void UnpackAgain(string diffId, Func<Stream> openBlob, Action<string, string> merge)
    {
        AddOrMerge(unpacker => Fill(unpacker, diffId, openBlob), merge);
        FileOps.SyncFileSystem(root);
    }

    private void AddOrMerge(Func<LayerUnpacker, string> fill, Action<string, string>? merge)
    {
        var temporary = Temporary();
        try
        {
            var diff = Path.Combine(temporary, "diff");
            Directory.CreateDirectory(diff);
            using (var top = FileOps.OpenDirectory(diff))
                FileOps.ChangeMode(top, ".", 0x1ed);
            using var unpacker = new LayerUnpacker(diff, WhiteoutMode.Convert, space);
            var diffId = fill(unpacker);
            ImplicitDirectories.Save(diff, unpacker.Implied);
            File.WriteAllText(Path.Combine(temporary, "size"), unpacker.Size.ToString(CultureInfo.InvariantCulture));
            FileOps.SyncFileSystem(temporary);
            lock (gate)
            {
                if (!Has(diffId))
                    Directory.Move(temporary, FolderOf(diffId));
            }

            if (Directory.Exists(temporary))
                merge?.Invoke(temporary, FolderOf(diffId));
            Sync();
        }
        finally
        {
            if (Directory.Exists(temporary))
                FileTree.Delete(temporary);
        }
    }

    /// <summary>Deletes the layers that are neither in the result of <paramref name="needed"/> nor pinned. Returns their size.</summary>
    internal long Collect(Func<IReadOnlySet<string>> needed)
    {
        var (unused, freed) = (new List<string>(), 0L);
        lock (pins.Gate)
        {
            var keep = needed();
            foreach (var folder in Directory.GetDirectories(root))
            {
                var diffId = Digests.Sha256 + Path.GetFileName(folder);
                if (!Digests.IsValid(diffId) || keep.Contains(diffId) || pins.IsPinned(diffId))
                    continue;
                freed += SizeOf(diffId);
                sizes.TryRemove(diffId, out _);
                unused.Add(Temporary());
                Directory.Move(folder, unused[^1]);
            }
        }
        foreach (var path in unused)
            FileTree.Delete(path);
        return freed;
    }

    /// <summary>A folder that is made once from an image's layers. It is stored in the top layer's folder, and deleted with that.</summary>
    /// <param name="diffIds">Bottom layer first.</param>
    /// <param name="make">Fills an empty folder.</param>
    internal string Derive(IEnumerable<string> diffIds, string kind, Action<string> make) =>
        DeriveFrom([.. diffIds.Reverse().Select(DiffOf)], $"-{kind}", make);

    /// <summary>The layer of <see cref="ImplicitDirectories"/> for an image; null: it needs none.</summary>
    private string? Restoring(ImmutableArray<string> diffs)
    {
        var restoringPath = DeriveFrom(diffs, "", into =>
        {
            using var unpacker = new LayerUnpacker(into, WhiteoutMode.Keep);
            ImplicitDirectories.Restoring(diffs).ForEach(entry => unpacker.Apply(entry, Stream.Null));
            unpacker.Finish();
        });
        return FileTree.Names(restoringPath).Count > 0 ? restoringPath : null;
    }

    private string DeriveFrom(ImmutableArray<string> diffs, string suffix, Action<string> make)
    {
        var path = $"{diffs[0]}-{Convert.ToHexStringLower(SHA256.HashData(FileNames.Bytes(string.Join(':', diffs))), 0, 16)}{suffix}";
        if (Directory.Exists(path))
            return path;
        lock (deriving)
        {
            if (!Directory.Exists(path))
                Make(path, make);
        }

        return path;
    }

    private void Make(string path, Action<string> make)
    {
        var temporary = Directory.CreateDirectory(Temporary()).FullName;
        try
        {
            make(temporary);
            if (FileTree.Names(temporary).Count > 0)
                FileOps.SyncFileSystem(temporary);
            Directory.Move(temporary, path);
        }
        finally
        {
            if (Directory.Exists(temporary))
                FileTree.Delete(temporary);
        }
    }

    private void Unpack(string diffId, Func<LayerUnpacker, string> fill)
    {
        try
        {
            Add(fill);
        }
        finally
        {
            Forget(diffId);
        }
    }

    private void Forget(string diffId)
    {
        lock (gate)
            unpacking.Remove(diffId);
    }

    private string Fill(LayerUnpacker unpacker, string diffId, Func<Stream> openBlob)
    {
        using var blob = openBlob();
        var what = $"layer {ImageIds.Short(diffId)}";
        var folder = Path.GetDirectoryName(unpacker.Folder)!;

        // A split cannot replace a compressed blob, because another compressor gives other bytes.
        using var split = Compression.KindOf(blob) == CompressionKind.None
            ? new TarSplitWriter(blob, Path.Combine(folder, SplitName), new(folder, space))
            : null;
        using var hashing = new LayerStream(split ?? Compression.Open(blob, what), what);
        unpacker.Unpack(new(hashing), CancellationToken.None, split);
        hashing.Drain();
        if (unpacker is { HasReplaced: false, Size: >= MinSplitBytes })
            split?.Finish();
        else
            split?.Discard();
        var actual = hashing.Digest();
        return actual == diffId
            ? diffId
            : throw ImageException.Bad(
                $"layer content does not match the image's config: expected {diffId}, but the unpacked content has {actual}");
    }

    private string Temporary() => Path.Combine(root, $"{TemporaryPrefix}{Interlocked.Increment(ref next)}");

    private string CompressedRecordPath(string diffId) => Path.Combine(FolderOf(diffId), "compressed");
}
