using System.Net;
using Orchestrator.Cli.Local;

namespace Orchestrator.Cli.Commands.Files;

/// <summary>A file or folder as a tar archive, which is written while it is sent.</summary>
/// <param name="name">Its name in the archive; <c>.</c>: the content of a folder without the folder itself.</param>
internal sealed class TarContent(ILocalFiles files, IProgress<long>? progress, string path, string name) : HttpContent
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
        var counted = new CountingStream(stream, progress);
        var buffered = new BufferedStream(counted, 64 * 1024);
        files.Pack(buffered, path, name, cancellationToken);
        buffered.Flush();
        Written = counted.Count;
    }, cancellationToken);
}
