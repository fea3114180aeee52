using System.Buffers.Binary;
using System.Buffers.Text;
using System.IO.Hashing;
using System.Runtime.CompilerServices;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Reading;

namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>A part of a regular file, as a node has just read it. Parts have fixed bounds, so that no reply reveals single bytes.</summary>
/// <param name="Path">Below the tree's root, in Base64url, because a name may have any bytes.</param>
/// <param name="Size">That of the whole file.</param>
/// <param name="Modified">The file's mtime.</param>
/// <param name="Hash">Null: the disk cannot read the part.</param>
internal sealed record FilePart(string Path, long Size, string Modified, long Index, string? Hash);

/// <summary>The result of reading the parts of another tree's files in this tree.</summary>
internal sealed record PartComparison
{
    /// <summary>A file was written or removed since, so its bytes say nothing about the other tree's.</summary>
    public bool HasChanged { get; init; }

    /// <summary>The first file that cannot be read, or that has other bytes with the same length and time.</summary>
    public string? Differs { get; init; }
}

/// <summary>Compares the files of two trees on different nodes. Each side reads its disk, and uses no stored hash.</summary>
internal static class FileParts
{
    private const long PartBytes = 64 << 20;

    /// <summary>A batch is read within one call's time, and fits into its message.</summary>
    private const int MaxBatchBytes = 256 << 20, MaxBatchText = 32 << 10, TextOfPart = 200;

    /// <summary>Reads every regular file of the tree, one batch for each step.</summary>
    internal static async IAsyncEnumerable<IReadOnlyList<FilePart>> ListAsync(
        string tree, [EnumeratorCancellation] CancellationToken cancel)
    {
        using var batches = Batch(List(tree, cancel)).GetEnumerator();
        while (await BlockingWork.Start(batches.MoveNext, cancel))
            yield return batches.Current;
    }

    /// <summary>Reads the same parts in a tree that containers may write meanwhile.</summary>
    /// <exception cref="IOException">A part is invalid, or the tree cannot be opened.</exception>
    internal static Task<PartComparison> CompareAsync(string tree, IReadOnlyList<FilePart> parts, CancellationToken cancel) =>
        BlockingWork.Start(
            () =>
            {
                var hasChanged = false;
                foreach (var part in parts)
                {
                    cancel.ThrowIfCancellationRequested();
                    var one = Compare(tree, part);
                    if (one.Differs is not null)
                        return one;
                    hasChanged |= one.HasChanged;
                }

                return new PartComparison { HasChanged = hasChanged };
            },
            cancel);

    private static IEnumerable<FilePart> List(string tree, CancellationToken cancel)
    {
        using var walker = new PrefetchingWalker(tree, Path.GetDirectoryName(tree)!);
        while (walker.MoveNext())
        {
            cancel.ThrowIfCancellationRequested();
            if (walker.Status is not { Kind: FileKind.Regular, Size: > 0 } status)
                continue;
            using var pinned = Inodes.Pin(walker.Directory, walker.Name) ?? throw new IOException("a file of the copy has vanished");
            using var file = Inodes.OpenPinned(pinned, FileAccess.Read);
            FileBlocks.DropCache(file);
            var path = Base64Url.EncodeToString(FileNames.Bytes(walker.Path));
            for (var index = 0L; index * PartBytes < status.Size; index++)
                yield return new(path, status.Size, TimeOf(status), index, Hash(file, status.Size, index));
        }
    }

    private static IEnumerable<List<FilePart>> Batch(IEnumerable<FilePart> parts)
    {
        var (batch, bytes, text) = (new List<FilePart>(), 0L, 0);
        foreach (var part in parts)
        {
            batch.Add(part);
            (bytes, text) = (bytes + Math.Min(part.Size, PartBytes), text + TextOfPart + part.Path.Length);
            if (bytes < MaxBatchBytes && text < MaxBatchText)
                continue;
            yield return batch;
            (batch, bytes, text) = ([], 0, 0);
        }

        if (batch.Count > 0)
            yield return batch;
    }

    private static PartComparison Compare(string tree, FilePart part)
    {
        var names = Base64Url.IsValid(part.Path) ? FileNames.Read(Base64Url.DecodeFromChars(part.Path)).Split('/') : [""];
        var isValid = Array.TrueForAll(names, TreeEntry.IsName) && part.Index is >= 0 and < long.MaxValue / PartBytes;
        if (!isValid)
            throw new IOException("the other node names a part that no file can have");

        using var directories = new DirectoryStack(tree);
        var parent = names[..^1].All(directories.TryEnter) ? directories.Current : null;
        using var pinned = parent is null ? null : Inodes.Pin(parent, names[^1]);
        if (pinned is null || Inodes.Status(pinned) is not { Kind: FileKind.Regular } status)
            return new() { HasChanged = true };
        using var file = Inodes.OpenPinned(pinned, FileAccess.Read);

        // The pages of a file that a container writes stay in the cache, because its program needs them.
        if (IsSame(status))
            FileBlocks.DropCache(file, part.Index * PartBytes, PartBytes);
        var hash = Hash(file, status.Size, part.Index);
        var hasChanged = !IsSame(status) || !IsSame(Inodes.Status(file));
        var differs = hash is null || (!hasChanged && hash != part.Hash);
        return new() { HasChanged = hasChanged, Differs = differs ? ReplicationException.Printable($"/{string.Join('/', names)}") : null };

        bool IsSame(InodeStatus now) => now.Size == part.Size && TimeOf(now) == part.Modified;
    }

    private static string TimeOf(InodeStatus status) =>
        FormattableString.Invariant($"{status.Modified.Seconds}.{status.Modified.Nanoseconds:d9}");

    /// <summary>It leaves out blocks of zeros, because file systems turn them into holes and back. Null: the disk has an error.</summary>
    private static string? Hash(SafeFileHandle file, long size, long index)
    {
        using var hasher = new BlockHasher(key: 0);
        var (hash, start, entry) = (new XxHash128(), index * PartBytes, new byte[24]);
        try
        {
            foreach (var run in hasher.Read(new(file, start), Math.Clamp(size - start, 0, PartBytes)))
            {
                for (var i = 0; run.Hashes is not null && i < run.Count; i++)
                {
                    var rest = run.Data.Span[(i * BlockList.BlockBytes)..];
                    if (!rest[..Math.Min(rest.Length, BlockList.BlockBytes)].ContainsAnyExcept((byte)0))
                        continue;
                    BinaryPrimitives.WriteInt64LittleEndian(entry, run.First + i);
                    BinaryPrimitives.WriteUInt128LittleEndian(entry.AsSpan(sizeof(long)), run.Hashes[i]);
                    hash.Append(entry);
                }
            }
        }
        catch (LinuxException e) when (e.Errno == Errno.EIO)
        {
            return null;
        }

        return Convert.ToHexStringLower(hash.GetCurrentHash());
    }
}
