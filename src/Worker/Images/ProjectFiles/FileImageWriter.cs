using System.Collections.Immutable;
using System.Text.Json;
using Orchestrator.Files.Archives;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.ProjectFiles;

/// <summary>
/// Makes an image of one upload. The changed files become a layer on those of the base, so the other nodes download only them. The
/// manifest says which files of the lower layers still count.
/// </summary>
internal sealed class FileImageWriter(ImageStorage content, TarScanner archive, string stack)
{
    /// <summary>An image with this many layers is written again, and so is a small one. Its large bottom layers stay.</summary>
    private const int MaxLayers = 16;

    private const long SmallBytes = 4 << 20;

    private const int TarHeaderBytes = 512;

    /// <summary>Linux's limits. The files are unpacked later, when a refusal would no longer reach the sender.</summary>
    private const int MaxNameBytes = 255, MaxLinkBytes = 4095;

    private readonly Dictionary<string, FileEntry> sent = new(StringComparer.Ordinal);
    private long sentBytes;

    internal FileUpload ReadUpload()
    {
        if (archive.Next() is not { Name: FileUpload.EntryName, Size: <= FileManifest.MaxJsonBytes })
            throw ImageException.Invalid($"the archive must begin with {FileUpload.EntryName}");
        try
        {
            return ModelJson.Read<FileUpload>(InputFile.ReadUpTo(archive.Content, (int)FileManifest.MaxJsonBytes));
        }
        catch (JsonException e)
        {
            throw ImageException.Invalid($"{FileUpload.EntryName}: {e.Message}", e);
        }
    }

    internal StoredImage Write(FileUpload upload, PackedFiles? below, Pins.Scope scope)
    {
        using var blob = content.Blobs.Writer(scope);
        using var layer = new FileLayerWriter(blob);
        return Describe(WriteLayer(upload, below, layer), scope);
    }

    /// <summary>Returns all layers of the image, with the new one last.</summary>
    private ImmutableArray<Descriptor> WriteLayer(FileUpload upload, PackedFiles? below, FileLayerWriter layer)
    {
        while (archive.Next() is { } entry)
            Add(entry, upload, layer);
        if (!archive.SawEnd)
            throw ImageException.Bad("the archive is truncated: its end marker is missing");

        var deleted = upload.Deleted.ToHashSet(StringComparer.Ordinal);
        var kept = (below?.Manifest.Entries ?? []).Where(old => !sent.ContainsKey(old.Name) && !deleted.Contains(old.Name)).ToList();
        var manifest = new FileManifest { Entries = WithSent(kept).ConvertAll(entry => WithTracking(entry, upload)) };
        DemandLimits(manifest.Entries.Count, manifest.Entries.Sum(entry => entry.Size));
        FileManifestCheck.Demand(manifest);
        var lower = below?.Image.Layers ?? [];
        var isMerged = lower.Length >= MaxLayers || kept.Sum(entry => entry.Size + TarHeaderBytes) <= SmallBytes;
        if (isMerged && below is not null)
            lower = Merge(below, kept, layer);

        var list = ModelJson.Write(manifest);
        var header = new TarEntry { Name = FileImages.ManifestName, Kind = TarKind.Regular, Mode = 0b110_000_000, Size = list.Length };
        layer.Write(header, new MemoryStream(list));
        var written = layer.Commit();
        return lower.Add(new() { MediaType = MediaTypes.Layer, Digest = written.Digest, Size = written.Size });
    }

    /// <summary>In ordinal order. The kept entries have that order already, so only the sent ones are sorted.</summary>
    private List<FileEntry> WithSent(List<FileEntry> kept)
    {
        var (all, next) = (new List<FileEntry>(kept.Count + sent.Count), 0);
        foreach (var entry in sent.Values.OrderBy(entry => entry.Name, StringComparer.Ordinal))
        {
            while (next < kept.Count && string.CompareOrdinal(kept[next].Name, entry.Name) < 0)
                all.Add(kept[next++]);
            all.Add(entry);
        }

        all.AddRange(kept.Skip(next));
        return all;
    }

    private static FileEntry WithTracking(FileEntry entry, FileUpload upload) =>
        upload.Tracking is { } all && all.TryGetValue(entry.Name, out var tracking)
            ? entry with { Tracking = tracking, Origin = upload.Origins.GetValueOrDefault(entry.Name) }
            : entry;

    private static void DemandLimits(int entries, long bytes)
    {
        if (entries > FileManifest.MaxEntries || bytes > FileManifest.MaxBytes)
            throw ImageException.Invalid($"a path can have at most {FileManifest.MaxEntries} files and {ByteSize.Format(FileManifest.MaxBytes)}");
    }

    /// <summary>Returns the bottom layers that are large and mostly in use. It copies the kept files of all others.</summary>
    private static ImmutableArray<Descriptor> Merge(PackedFiles below, List<FileEntry> kept, FileLayerWriter layer)
    {
        var (lower, staying) = (below.Image.Layers, 0);
        var used = new long[lower.Length];
        kept.ForEach(entry => used[below.Find(entry).Layer] += entry.Size + TarHeaderBytes);
        while (staying < Math.Min(lower.Length, MaxLayers / 2) && used[staying] > Math.Max(SmallBytes, lower[staying].Size / 2))
            staying++;
        foreach (var (header, file) in kept.Where(entry => below.Find(entry).Layer >= staying).Select(below.Open))
            layer.Write(header with { Name = $"{FileUpload.Top}/{header.Name}" }, file);
        return lower[..staying];
    }

    private static void DemandStorable(string name, TarEntry entry)
    {
        var leaf = Path.GetFileName(name);
        if (leaf.StartsWith(Whiteouts.Prefix, StringComparison.Ordinal))
            throw ImageException.Invalid($"'{name}': images reserve the names that begin with {Whiteouts.Prefix}");
        if (FileNames.Bytes(leaf).Length > MaxNameBytes)
            throw ImageException.Invalid($"'{name}': a name can have at most {MaxNameBytes} bytes on Linux");
        if (entry.Kind == TarKind.Symlink && FileNames.Bytes(entry.LinkName).Length is 0 or > MaxLinkBytes)
            throw ImageException.Invalid($"'{name}': the target of a link must have 1 to {MaxLinkBytes} bytes");
    }

    private void Add(TarEntry entry, FileUpload upload, FileLayerWriter layer)
    {
        var clean = EntryPath.Clean(entry.Name);
        var name = ProjectPath.Below(FileUpload.Top, clean) ?? throw ImageException.Invalid($"'{clean}' is not below {FileUpload.Top}");
        DemandStorable(name, entry);
        sentBytes += entry.Size;
        DemandLimits(sent.Count + 1, sentBytes);
        var described = new FileEntry(name, PackedFiles.KindOf(entry)
            ?? throw ImageException.Invalid($"'{name}' is neither a file, a directory nor a symbolic link"))
        {
            Size = entry.Size, Mode = entry.Mode, Uid = entry.Uid, Origin = upload.Origins.GetValueOrDefault(name),
            Content = entry.Kind == TarKind.Symlink ? entry.LinkName : null,
        };
        if (!sent.TryAdd(name, described))
            throw ImageException.Invalid($"the archive has '{name}' twice");
        var hash = layer.Write(entry with { Xattrs = TarEntry.NoXattrs }, archive.Content);
        if (described.Kind == FileEntryKind.File)
            sent[name] = described with { Content = hash };
    }

    /// <param name="layers">Not compressed, so a layer's digest is its diff ID.</param>
    private StoredImage Describe(ImmutableArray<Descriptor> layers, Pins.Scope scope)
    {
        var document = new ImageDocument
        {
            Created = content.Now,
            Architecture = Platforms.Host.Architecture,
            Os = Platforms.Host.Os,
            Comment = $"files of stack {stack}",
            Config = new() { Labels = ImmutableSortedDictionary<string, string>.Empty.Add(FileImages.StackLabel, stack) },
            Rootfs = new() { DiffIds = [.. layers.Select(layer => layer.Digest)] },
        };
        return content.Write(ImageJson.ImageDocument.Write(document), document, layers, scope);
    }
}
