using System.Net;
using Orchestrator.Files;
using Orchestrator.Linux;

namespace Orchestrator.Cli.Commands.Files;

/// <summary>A file or folder as a tar archive, which is written while it is sent.</summary>
/// <param name="name">Its name in the archive; <c>.</c>: the content of a folder without the folder itself.</param>
internal sealed class TarContent(IProgress<long>? progress, string path, string name) : HttpContent
{
    internal long Written { get; private set; }

    protected override bool TryComputeLength(out long length)
    {
        length = 0;
        return false;
    }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken) =>
        Task.Run(() =>
    {
        using var parent = FileOps.OpenDirectory(Path.GetDirectoryName(path) ?? "/");
        var counted = new CountingStream(stream, progress);
        var buffered = new BufferedStream(counted, 64 * 1024);
        new ArchiveWriter(buffered, new OwnerMapper(null), cancellationToken)
            .Write(parent, path == "/" ? "." : Path.GetFileName(path), name);
        buffered.Flush();
        Written = counted.Count;
    }, cancellationToken);
}
