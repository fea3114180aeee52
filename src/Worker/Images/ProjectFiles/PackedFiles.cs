using Microsoft.Win32.SafeHandles;
using Orchestrator.Files.Archives;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.ProjectFiles;

/// <summary>An entry of a layer's archive.</summary>
/// <param name="Layer">Counts from the bottom.</param>
/// <param name="Offset">The position of its content in the layer's blob.</param>
internal sealed record PackedFile(TarEntry Header, int Layer, long Offset);

/// <summary>
/// Reads the files of one path from the blobs of its layers, which are plain archives. So a volume needs no unpacked image. The blobs stay
/// readable until it is disposed, also if the image is removed. One thread may use it at a time.
/// </summary>
public sealed class PackedFiles : IDisposable
{
    private const int BlockBytes = 512, ScanBufferBytes = 4 * BlockBytes, SearchBytes = 64 * BlockBytes;

    private readonly List<SafeFileHandle> blobs = [];
    private readonly List<FileStream> scanned = [];
    private readonly Dictionary<string, PackedFile> found = new(StringComparer.Ordinal);
    private readonly IEnumerator<PackedFile> unread;

    internal PackedFiles(string name, StoredImage image, BlobStore store)
    {
        (Name, Image, unread) = (name, image, Scan().GetEnumerator());
        try
        {
            foreach (var layer in image.Layers)
                blobs.Add(store.OpenHandle(layer.Digest));
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public string Name { get; }

    /// <exception cref="ImageException">The image has no list, or one that is not a tree.</exception>
    public FileManifest Manifest => field ??= FileManifestCheck.Demand(ModelJson.Read<FileManifest>(ReadManifestJson()));

    /// <summary>The uid of the top folder's owner on the client's machine.</summary>
    public uint Owner => Find(new("", FileEntryKind.Directory)).Header.Uid;

    internal StoredImage Image { get; }

    public byte[] ReadManifestJson()
    {
        var end = blobs.Count == 0 ? 0 : RandomAccess.GetLength(blobs[^1]);
        var at = FindManifestHeader(end) ?? throw ImageException.Bad($"the image {ImageIds.Short(Image.Id)} has no list of files");
        var tar = new TarScanner(new RangeStream(blobs[^1], at, end));
        var json = new byte[Math.Min(tar.Next()!.Size, end - at)];
        tar.Content.ReadExactly(json);
        return json;
    }

    /// <summary>The header has the file's name below the top folder.</summary>
    /// <exception cref="ImageException">The image lacks the file.</exception>
    public (TarEntry Header, Stream Content) Open(FileEntry entry)
    {
        var (header, layer, offset) = Find(entry);
        return (header, new RangeStream(blobs[layer], offset, offset + header.Size));
    }

    /// <summary>Writes all files into an empty directory.</summary>
    public void CopyTo(string into)
    {
        using var unpacker = new LayerUnpacker(into, WhiteoutMode.Keep);
        foreach (var (header, content) in Manifest.Entries.Select(Open))
            unpacker.Apply(header, content);
        unpacker.Finish();
    }

    public void Dispose()
    {
        unread.Dispose();
        scanned.ForEach(stream => stream.Dispose());
        blobs.ForEach(blob => blob.Dispose());
    }

    /// <summary>It reads the headers only as far as it must, and the top layer first. So the files of an edit are found at once.</summary>
    internal PackedFile Find(FileEntry entry)
    {
        while (!found.ContainsKey(entry.Name) && unread.MoveNext())
            found.TryAdd(unread.Current.Header.Name, unread.Current);
        return found.GetValueOrDefault(entry.Name) is { } file && KindOf(file.Header) == entry.Kind
            ? file
            : throw ImageException.Bad($"the image lacks '{entry.Name}', which its list of files has");
    }

    /// <summary>Null for a hard link, a device or a pipe.</summary>
    internal static FileEntryKind? KindOf(TarEntry header) => header.Kind switch
    {
        TarKind.Regular => FileEntryKind.File,
        TarKind.Directory => FileEntryKind.Directory,
        TarKind.Symlink => FileEntryKind.Link,
        _ => null,
    };

    /// <summary>The list is the last entry of the top layer. JSON has no zero byte, so no block of it passes for its header.</summary>
    private long? FindManifestHeader(long end)
    {
        var (expected, buffer) = (FileNames.Bytes($"{FileImages.ManifestName}\0"), new byte[SearchBytes]);
        for (var searched = end; searched > Math.Max(0, end - FileManifest.MaxJsonBytes); searched -= SearchBytes)
        {
            var start = Math.Max(0, searched - SearchBytes);
            var part = buffer.AsSpan(0, (int)(searched - start));
            new RangeStream(blobs[^1], start, searched).ReadExactly(part);
            for (var at = part.Length - BlockBytes; at >= 0; at -= BlockBytes)
            {
                if (part[at..].StartsWith(expected))
                    return start + at;
            }
        }

        return null;
    }

    private IEnumerable<PackedFile> Scan()
    {
        for (var layer = blobs.Count - 1; layer >= 0; layer--)
        {
            var blob = new FileStream(blobs[layer], FileAccess.Read, ScanBufferBytes);
            scanned.Add(blob); // disposing it closes the blob
            for (var tar = new TarScanner(blob); tar.Next() is { } header;)
            {
                if (ProjectPath.Below(FileUpload.Top, EntryPath.Clean(header.Name)) is { } name)
                    yield return new(header with { Name = name, Xattrs = TarEntry.NoXattrs }, layer, blob.Position);
            }
        }
    }

    private sealed class RangeStream(SafeFileHandle file, long start, long end) : ForwardStream
    {
        private long next = start;

        public override bool CanRead => true;

        public override int Read(Span<byte> buffer)
        {
            if (next == end || buffer.IsEmpty)
                return 0;
            var read = RandomAccess.Read(file, buffer[..(int)Math.Min(buffer.Length, end - next)], next);
            next += read;
            return read > 0 ? read : throw ImageException.Bad("a layer with the files of a stack is truncated");
        }
    }
}
