using System.Net;
using System.Net.Http.Headers;
using Orchestrator.Cli.Local;
using Orchestrator.Files;
using Orchestrator.Files.Archives;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.ProjectFiles;

/// <summary>The body of an upload: the changed files of a path with their directories. It is written while it is sent.</summary>
internal sealed class FolderArchive : HttpContent
{
    /// <summary>Over ssh, each write waits for other threads several times, whatever its length.</summary>
    private const int WriteBytes = 512 << 10;

    private readonly ILocalFiles files;
    private readonly FileUpload upload;
    private readonly List<ScannedFile> sent;

    /// <summary>Null if the scan has hashed the files.</summary>
    private readonly HashCache? hashes;

    /// <param name="baseImage">The image that has the unchanged files.</param>
    internal FolderArchive(ILocalFiles files, FolderScanner scan, IReadOnlyList<FileChange> changes, string? baseImage)
    {
        (this.files, hashes) = (files, scan.IsFirst ? scan.Hashes : null);
        var names = changes.Where(change => change.After is not null).Select(change => change.Name).Append("")
            .SelectMany(name => FileManifest.Ancestors(name).Append(name)).Distinct(StringComparer.Ordinal);
        sent = [.. names.Order(StringComparer.Ordinal).Select(name => scan.Found[name])];
        var classified = changes.Select(change => change.After).OfType<FileEntry>().Concat(sent.Select(file => file.Entry))
            .Concat(scan.Before.Values.Select(scan.Reclassify).Where(entry => entry != scan.Before[entry.Name]))
            .DistinctBy(entry => entry.Name, StringComparer.Ordinal).ToList();
        upload = new()
        {
            Base = baseImage,
            Deleted = [.. changes.Where(change => change.After is null).Select(change => change.Name)],
            Tracking = classified.ToDictionary(entry => entry.Name, entry => entry.Tracking),
            Origins = classified.Where(entry => entry.Origin != FileOrigin.Project)
                .ToDictionary(entry => entry.Name, entry => entry.Origin),
        };
        Headers.ContentType = new MediaTypeHeaderValue("application/x-tar");
    }

    protected override bool TryComputeLength(out long length)
    {
        length = 0;
        return false;
    }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken) =>
        Task.Run(() => Write(stream, cancellationToken), cancellationToken);

    private void Write(Stream to, CancellationToken stop)
    {
        var buffered = new BufferedStream(to, WriteBytes);
        var tar = new TarComposer(buffered);
        var header = ModelJson.Write(upload);
        tar.Write(new() { Name = FileUpload.EntryName, Kind = TarKind.Regular, Size = header.Length }, new MemoryStream(header));
        foreach (var (file, owner) in sent.Zip(FindOwners()))
        {
            stop.ThrowIfCancellationRequested();
            Write(tar, file, owner);
        }

        tar.Finish();
        buffered.Flush();
    }

    /// <summary>The folder that holds a single file gets that file's owner, which makes it the sender's.</summary>
    private IEnumerable<(uint Uid, uint Gid)> FindOwners() => sent.Find(file => file.File is not null)?.File is { } first
        ? files.FindOwners(sent.ConvertAll(file => (file.File ?? first).Path))
        : new (uint, uint)[sent.Count];

    private void Write(TarComposer tar, ScannedFile file, (uint Uid, uint Gid) owner)
    {
        var (entry, content) = file.File?.Open(files, $"{FileUpload.Top}/")
            ?? (new TarEntry { Name = $"{FileUpload.Top}/{file.Entry.Name}", Kind = TarKind.Directory }, null);
        using (content)
        {
            var mode = entry.Kind == TarKind.Directory ? file.Entry.Mode : entry.Mode;
            using var hashing =
                hashes is not null && file.Entry.Content is null && content is not null ? new HashingStream(content) : null;
            tar.Write(entry with { Uid = owner.Uid, Gid = owner.Gid, Mode = mode, Xattrs = TarEntry.NoXattrs }, hashing ?? content);
            if (hashing is not null)
                hashes!.Add(file.File!, file.Entry with { Content = hashing.Hash.Finish() });
        }
    }

    /// <summary>The first deploy reads a file only to send it.</summary>
    private sealed class HashingStream(Stream source) : ForwardStream
    {
        public override bool CanRead => true;

        internal ContentHash Hash { get; } = new();

        public override int Read(Span<byte> buffer)
        {
            var read = source.Read(buffer);
            Hash.Append(buffer[..read]);
            return read;
        }
    }
}
