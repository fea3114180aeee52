using System.Collections.Immutable;
using System.Text.Json;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Runtime.Archives;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Paths;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Paths;

/// <summary>
/// Makes an image of one upload. The changed files become a layer on those of the base, so the other nodes download only them. The
/// manifest says which files of the lower layers still count.
/// </summary>
internal sealed class FileImageWriter(ImageStorage content, TarScanner archive, string stack)
{
    /// <summary>An image with this many layers is written again as one, and so is a small one.</summary>
    private const int MaxLayers = 16;

    private const long SmallBytes = 4 << 20;

    private const int TarHeaderBytes = 512;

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

    internal StoredImage Write(FileUpload upload, (StoredImage Stored, FileImage Files)? below, Pins.Scope scope)
    {
        using var blob = content.Blobs.Writer(scope);
        var layers = ImmutableArray<Descriptor>.Empty;
        content.Layers.Add(unpacker =>
        {
            layers = WriteLayer(upload, below, new(blob, unpacker));
            return layers[^1].Digest;
        });
        return Describe(layers, scope);
    }

    /// <summary>Returns all layers of the image, with the new one last.</summary>
    private ImmutableArray<Descriptor> WriteLayer(FileUpload upload, (StoredImage Stored, FileImage Files)? below, FileLayerWriter layer)
    {
        while (archive.Next() is { } entry)
            Add(entry, upload, layer);
        if (!archive.SawEnd)
            throw ImageException.Bad("the archive is truncated: its end marker is missing");

        var deleted = upload.Deleted.ToHashSet(StringComparer.Ordinal);
        var kept = (below?.Files.Manifest.Entries ?? []).Where(old => !sent.ContainsKey(old.Name) && !deleted.Contains(old.Name)).ToList();
        if (upload.Tracking is null)
            KeepTracked(below?.Files.Manifest ?? new());
        var manifest = FileManifest.From(kept.Concat(sent.Values).Select(entry => WithTracking(entry, upload)));
        DemandLimits(manifest.Entries.Count, manifest.Entries.Sum(entry => entry.Size));
        FileManifestCheck.Demand(manifest);
        var lower = below?.Stored.Layers ?? [];
        if (lower.Length >= MaxLayers || kept.Sum(entry => entry.Size + TarHeaderBytes) <= SmallBytes)
        {
            kept.ForEach(entry => Copy(below!.Value.Files.Folder, entry.Name, layer));
            lower = [];
        }

        var list = ModelJson.Write(manifest);
        var header = new TarEntry { Name = FileImages.ManifestName, Kind = TarKind.Regular, Mode = 0b110_000_000, Size = list.Length };
        layer.Write(header, new MemoryStream(list));
        var written = layer.Commit();
        return lower.Add(new() { MediaType = MediaTypes.Layer, Digest = written.Digest, Size = written.Size });
    }

    /// <summary>A client of release 0.13.0 does not say what Git tracks, so the word of the last client that did stays.</summary>
    private void KeepTracked(FileManifest below)
    {
        foreach (var old in below.Entries.Where(old => old.Tracking == FileTracking.Tracked))
        {
            if (sent.TryGetValue(old.Name, out var entry))
                sent[old.Name] = entry with { Tracking = FileTracking.Tracked };
        }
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

    private static void Copy(string folder, string name, FileLayerWriter layer)
    {
        var path = $"{folder}/{name}";
        var entry = HostEntries.Describe(path, $"{FileUpload.Top}/{name}".TrimEnd('/'), FileOps.Status(path)!.Value)!;
        using var file = entry.Kind == TarKind.Regular ? FileOps.OpenForReading(path) : null;
        layer.Write(entry, file ?? Stream.Null);
    }

    private void Add(TarEntry entry, FileUpload upload, FileLayerWriter layer)
    {
        var clean = EntryPath.Clean(entry.Name);
        var name = ProjectPath.Below(FileUpload.Top, clean) ?? throw ImageException.Invalid($"'{clean}' is not below {FileUpload.Top}");
        if (Path.GetFileName(name).StartsWith(Whiteouts.Prefix, StringComparison.Ordinal))
            throw ImageException.Invalid($"'{name}': images reserve the names that begin with {Whiteouts.Prefix}");
        sentBytes += entry.Size;
        DemandLimits(sent.Count + 1, sentBytes);
        FileEntry described = entry.Kind switch
        {
            TarKind.Regular => new(name, FileEntryKind.File) { Size = entry.Size },
            TarKind.Directory => new(name, FileEntryKind.Directory),
            TarKind.Symlink => new(name, FileEntryKind.Link) { Content = entry.LinkName },
            _ => throw ImageException.Invalid($"'{name}' is neither a file, a directory nor a symbolic link"),
        };
        if (!sent.TryAdd(name, described with { Mode = entry.Mode, Uid = entry.Uid, Origin = upload.Origins.GetValueOrDefault(name) }))
            throw ImageException.Invalid($"the archive has '{name}' twice");
        var hash = layer.Write(entry with { Size = described.Size, Xattrs = TarEntry.NoXattrs }, archive.Content);
        if (described.Kind == FileEntryKind.File)
            sent[name] = sent[name] with { Content = hash };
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
