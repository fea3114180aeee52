using System.IO.Compression;
using System.Net;
using System.Net.Http.Headers;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Images;

/// <summary>
/// A build context: a folder as a tar archive, which is written while it is sent. Files that <c>.dockerignore</c> excludes are left out.
/// </summary>
internal sealed class BuildContextArchive : HttpContent
{
    private readonly ContextFolder files;
    private readonly byte[] extras;
    private readonly IReadOnlyList<ContextFolder> others;

    /// <param name="dockerfile">Its path within the folder. It is sent even if it is ignored, because the daemon needs it.</param>
    /// <param name="more">What is sent in front of the archive; null: nothing.</param>
    /// <param name="others">The folders that <paramref name="more"/> names.</param>
    /// <param name="outside">The Dockerfile's path on this host, if it is outside the folder.</param>
    internal BuildContextArchive(string folder, string dockerfile, BuildExtras? more, IEnumerable<string> others, string? outside)
    {
        if (!Directory.Exists(folder))
            throw new CommandException($"unable to prepare context: there is no folder {folder}");
        if (more?.Dockerfile is null && !File.Exists(Path.Combine(folder, dockerfile)))
            throw new CommandException($"unable to prepare context: there is no {Path.Combine(folder, dockerfile)}");
        this.others = [.. others.Select(other => new ContextFolder(other))];
        files = new(folder, dockerfile, outside);
        extras = more is null ? [] : ModelJson.Write(more);
        Headers.ContentType = new MediaTypeHeaderValue("application/x-tar");
        if (extras.Length > 0)
            Headers.Add(BuildExtras.Header, $"{extras.Length}");
    }

    /// <summary>Packs the archive with gzip, for slow connections.</summary>
    internal bool Compresses { get; init; }

    /// <summary>Null: the archive is not only this folder.</summary>
    internal ContextFingerprint? Fingerprint(DateTimeOffset now, CancellationToken stop) =>
        extras.Length > 0 ? null : ContextFingerprint.Compute(files, now, stop);

    /// <summary>The whole archive, for a small folder.</summary>
    internal byte[] ToArray(CancellationToken stop)
    {
        using var archive = new MemoryStream();
        Write(archive, stop);
        return archive.ToArray();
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
        to.Write(extras);
        using var packed = Compresses ? new GZipStream(to, CompressionLevel.Fastest, leaveOpen: true) : null;
        var buffered = new BufferedStream(packed ?? to, 64 * 1024);
        var tar = new TarComposer(buffered);
        Write(tar, files, others.Count == 0 ? "" : "0/", stop);
        for (var i = 0; i < others.Count; i++)
            Write(tar, others[i], $"{i + 1}/", stop);
        tar.Finish();
        buffered.Flush();
    }

    private static void Write(TarComposer tar, ContextFolder files, string prefix, CancellationToken stop) => files.Walk(
        (path, name, status) =>
        {
            using var content = status.Kind == FileKind.Regular ? FileOps.OpenForReading(path) : null;
            tar.Write(HostEntries.Describe(path, prefix + name, status)! with { Size = content?.Length ?? 0 }, content);
        },
        stop);
}
