using System.IO.Compression;
using System.Net;
using System.Net.Http.Headers;
using Orchestrator.Files.Archives;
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

    /// <param name="more">What is sent in front of the archive; null: nothing.</param>
    /// <param name="others">The folders that <paramref name="more"/> names.</param>
    internal BuildContextArchive(ContextFolder files, BuildExtras? more, IReadOnlyList<ContextFolder> others)
    {
        if (more?.Dockerfile is null && !files.Has(files.Dockerfile))
        {
            var path = Path.GetFullPath(files.Dockerfile, files.Top);
            throw new CommandException(
                $"unable to prepare context: there is no {path}{(File.Exists(path) ? ": the name differs in upper and lower case" : "")}");
        }

        (this.files, this.others) = (files, others);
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

    private static void Write(TarComposer tar, ContextFolder folder, string prefix, CancellationToken stop) =>
        folder.Walk(file => file.WriteTo(tar, folder.Files, prefix), stop);
}
