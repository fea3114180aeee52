using System.Text.Json;
using Orchestrator.Files.Archives;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Images.Archives;

/// <summary>The files of a spooled tar by name, with links followed (older <c>docker save</c> links equal layers).</summary>
internal sealed class ArchiveIndex
{
    private const int MaxLinks = 8;
    private const long MaxDocumentBytes = 16 << 20;

    private readonly Spool spool;
    private readonly Dictionary<string, (long Offset, long Size)> files = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> links = new(StringComparer.Ordinal);

    internal ArchiveIndex(Spool spool)
    {
        this.spool = spool;
        using var file = spool.Open();
        var tar = new TarScanner(file);
        while (tar.Next() is { } entry)
        {
            var name = EntryPath.Clean(entry.Name);
            if (entry.Kind == TarKind.Regular)
                files[name] = (file.Position, entry.Size);
            else if (entry.Kind == TarKind.HardLink)
                links[name] = EntryPath.Clean(entry.LinkName);
            else if (entry.Kind == TarKind.Symlink)
                links[name] = Join(name, entry.LinkName);
        }
        if (!tar.SawEnd)
            throw ImageException.Bad("the archive is truncated: its end marker is missing");
    }

    internal bool Has(string name) => Resolve(name) is not null;

    /// <summary>The file's content.</summary>
    internal Stream Open(string name)
    {
        var (offset, size) = Resolve(name) ?? throw ImageException.Bad($"the archive refers to {name} but does not contain it");
        return new FilePart(spool.Open(), offset, size);
    }

    internal byte[] Bytes(string name)
    {
        using var content = Open(name);
        if (content.Length > MaxDocumentBytes)
            throw ImageException.Bad($"{name} in the archive is too large: {content.Length} bytes");
        var bytes = new byte[content.Length];
        content.ReadExactly(bytes);
        return bytes;
    }

    internal T Json<T>(string name, JsonType<T> type) => Parse(Bytes(name), name, type);

    internal static T Parse<T>(byte[] bytes, string name, JsonType<T> type)
    {
        try
        {
            return type.Read(bytes) ?? throw ImageException.Bad($"{name} in the archive is empty");
        }
        catch (JsonException e)
        {
            throw ImageException.Bad($"{name} in the archive is not valid JSON for its kind: {e.Message}", e);
        }
    }

    private (long Offset, long Size)? Resolve(string name)
    {
        name = EntryPath.Clean(name);
        for (var i = 0; i < MaxLinks; i++)
        {
            if (files.TryGetValue(name, out var file))
                return file;
            if (!links.TryGetValue(name, out name!))
                return null;
        }
        return null;
    }

    private static string Join(string from, string target)
    {
        var parts = new List<string>(EntryPath.Split(from).Parent.Split('/', StringSplitOptions.RemoveEmptyEntries));
        foreach (var part in target.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            if (part != "..")
                parts.Add(part);
            else if (parts.Count > 0)
                parts.RemoveAt(parts.Count - 1);
        }
        return string.Join('/', parts.Where(p => p != "."));
    }

    /// <summary>A seekable part of a file.</summary>
    private sealed class FilePart : Stream
    {
        private readonly FileStream file;
        private readonly long start;

        internal FilePart(FileStream file, long start, long length)
        {
            (this.file, this.start, Length) = (file, start, length);
            file.Position = start;
        }

        public override bool CanRead => true;
        public override bool CanSeek => true;
        public override bool CanWrite => false;
        public override long Length { get; }

        public override long Position
        {
            get => file.Position - start;
            set => file.Position = start + value;
        }

        public override int Read(Span<byte> buffer) => file.Read(buffer[..(int)Math.Min(buffer.Length, Math.Max(0, Length - Position))]);
        public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

        public override long Seek(long offset, SeekOrigin origin) => Position = origin switch
        {
            SeekOrigin.Begin => offset,
            SeekOrigin.Current => Position + offset,
            _ => Length + offset,
        };

        protected override void Dispose(bool disposing)
        {
            if (disposing)
                file.Dispose();
            base.Dispose(disposing);
        }

        public override void Flush()
        {
        }

        public override void SetLength(long value) => throw new NotSupportedException();
        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
    }
}
