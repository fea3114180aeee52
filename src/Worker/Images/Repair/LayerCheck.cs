using Microsoft.Win32.SafeHandles;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Images.Archives;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Repair;

/// <summary>Reads one layer of this host, and changes nothing. Each method blocks, and returns the damage or null.</summary>
/// <param name="blob">The digest of the layer's archive. Pin it and the diff ID before.</param>
internal sealed class LayerCheck(ImageStorage content, string diffId, string blob)
{
    /// <summary>Compares the archive with the diff ID, and the unpacked files with the archive.</summary>
    internal string? FindDamage(CancellationToken stop) => ReadArchive(tar => FindDifferingFile(tar, stop), stop);

    /// <summary>Compares only the archive. If the layer has a split, that reads the unpacked files.</summary>
    internal string? FindDamageInArchive(CancellationToken stop) => ReadArchive(tar =>
    {
        while (tar.Next() is not null)
            stop.ThrowIfCancellationRequested();
        return null;
    }, stop);

    private string? ReadArchive(Func<TarScanner, string?> read, CancellationToken stop)
    {
        try
        {
            using var stored = content.Blobs.Open(blob);
            using var plain = new LayerStream(Compression.Open(stored, "its archive"), "its archive");
            var damage = read(new(plain));
            plain.Drain();
            return plain.Digest() == diffId ? damage : "its content does not match its digest";
        }
        catch (Exception failure) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(failure))
        {
            return failure.Message; // each decompressor has its own exceptions for damaged input
        }
    }

    private string? FindDifferingFile(TarScanner tar, CancellationToken stop)
    {
        using var root = FileOps.OpenDirectory(content.Layers.DiffOf(diffId));
        var differing = new SortedSet<string>(StringComparer.Ordinal);
        while (tar.Next() is { } entry)
        {
            stop.ThrowIfCancellationRequested();
            var path = EntryPath.Clean(entry.Name);
            differing.Remove(path); // of several entries with one path, the last one counts
            if (!IsUnpacked(root, path, entry, tar.Content))
                differing.Add(path);
        }

        return differing.Min is { } first ? $"its file /{first} is missing or has changed" : null;
    }

    private static bool IsUnpacked(SafeFileHandle root, string path, TarEntry entry, Stream expected)
    {
        var (parent, leaf) = EntryPath.Split(path);
        var becomesFile = leaf.Length > 0 && Whiteouts.Parse(leaf).Kind == WhiteoutKind.None;
        if (!becomesFile)
            return true;
        using var folder = FileOps.FindDirectoryInRoot(root, parent);
        if (folder is null)
            return false;
        return entry.Kind == TarKind.HardLink
            ? FileOps.Status(folder, leaf) is not null
            : LayerFiles.Matches($"{FileOps.PathOf(folder)}/{leaf}", entry, expected);
    }
}
